/** `npm run test:desktop [-- NAME]`: packs the app with a real Electron, and tests it on emulated machines. Needs root on Debian. */
import { reportTestRun } from '../test/test-counts.ts';
import { runVitest, suiteMsMax } from '../test/test-suites.ts';
import { DownloadError } from './electron-for-tests.ts';
import { withPackedApp } from './packed-app.ts';

try {
  await withPackedApp(async (installation, electron) => {
    const environment = { SKEIN_TEST_APP: installation, SKEIN_TEST_ELECTRON: electron.folder };
    const counts = await runVitest(['desktop'], { timeoutMs: suiteMsMax, args: process.argv.slice(2), environment });
    reportTestRun({ ...counts, notes: [`the desktop tests ran on ${electron.description}`] });
  });
} catch (error) {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof DownloadError) {
    reportTestRun({ passed: 0, failed: 0, skipped: 1, notes: [`THE DESKTOP TESTS WERE SKIPPED: ${message}`] });
    process.exitCode = 0;
  } else reportTestRun({ passed: 0, failed: 1, skipped: 0, failures: [message] });
}
