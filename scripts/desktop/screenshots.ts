/** `npm run screenshots`: takes the pictures in `docs/screenshots` from the packaged app. Needs root on Debian, and FFmpeg. */
import { Network } from '../lan/network.ts';
import { withPackedApp } from './packed-app.ts';
import { recordTour } from './record-tour.ts';
import { takeTutorialPictures } from './tutorial-pictures.ts';

await withPackedApp(async (installation) => {
  for (const scene of [recordTour, takeTutorialPictures]) {
    await using cleanUp = new AsyncDisposableStack();
    const network = cleanUp.adopt(await Network.create(), (each) => each.dispose());
    await scene({ installation, network, cleanUp });
  }
});
