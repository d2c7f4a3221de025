/**
 * `npm run screenshots`: follows the tutorial in the packaged app on two emulated machines, and saves its pictures and
 * the README's animation in `docs/screenshots`. Needs root on Debian, and FFmpeg.
 */
import { once } from 'node:events';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Locator } from 'playwright-core';
import { Network } from '../lan/network.ts';
import { Desktop } from './desktop.ts';
import { withPackedApp } from './packed-app.ts';
import { RunningApp } from './running-app.ts';

const pictures = join(import.meta.dirname, '../../docs/screenshots');
const screen = '1200x760';
const skies = ['#4a90d9-#ffe3b3', '#27306b-#ff9a6b', '#3bb3d0-#eaf7ff', '#6b4a9b-#ffc2a1'];

const run = (desktop: Desktop, line: string): Promise<string> => desktop.run('sh', '-c', line);

async function drawPhotos(desktop: Desktop): Promise<void> {
  await run(desktop, 'mkdir -p Pictures/Holiday');
  for (let at = 0; at < 8; at++) {
    const [sun, peak] = [60 + 55 * at, 480 - 45 * at];
    const scene = [
      `-size 600x400 gradient:'${skies[at % skies.length]}'`,
      `-fill '#fff6d6' -draw 'circle ${sun},130 ${sun},170'`,
      `-fill '#46627f' -draw 'polygon 0,330 ${peak},150 600,320 600,400 0,400'`,
      `-fill '#25483c' -draw 'polygon 0,290 ${sun},260 600,380 600,400 0,400'`,
      '-resize 3000x2000 -attenuate 0.2 +noise Gaussian',
    ];
    await run(desktop, `convert ${scene.join(' ')} Pictures/Holiday/IMG_${2041 + at}.jpg`);
  }
}

/** Moves the pointer as a hand would. */
async function glide(desktop: Desktop, x: number, y: number): Promise<void> {
  const [fromX = 0, fromY = 0] = (await run(desktop, 'xdotool getmouselocation')).match(/\d+/g)?.map(Number) ?? [];
  const shares = Array.from({ length: 20 }, (_, at) => Math.sin(((at + 1) * Math.PI) / 40));
  const moves = shares.map(
    (share) => `mousemove ${Math.round(fromX + share * (x - fromX))} ${Math.round(fromY + share * (y - fromY))}`,
  );
  await run(desktop, `xdotool ${moves.join(' sleep 0.04 ')} sleep 0.4`);
}

/** The window is maximised, so its page ends at the bottom of the screen. */
async function clickWithMouse(desktop: Desktop, button: Locator): Promise<void> {
  const box = await button.boundingBox();
  if (box === null) throw new Error('the button is not on the screen');
  const top = Number(await button.page().evaluate('screen.height - innerHeight'));
  await glide(desktop, box.x + box.width / 2, top + box.y + box.height / 2);
  await run(desktop, 'xdotool click 1');
}

async function pair(desktop: Desktop, laptop: RunningApp, desk: RunningApp): Promise<void> {
  await laptop.click('Start a swarm together with desk');
  await laptop.sees('Same words');
  await sleep(1_000);
  await desktop.screenshot(join(pictures, 'app-pairing.png'));
  for (const button of [/^Same words/, 'Yes, for all', 'Done'])
    for (const app of [laptop, desk]) await app.click(button);
}

async function shrinkPhotos(desktop: Desktop, app: RunningApp): Promise<void> {
  const page = await app.page();
  await glide(desktop, 240, 580);
  await run(desktop, 'xdotool mousedown 1');
  await glide(desktop, 800, 330);
  await run(desktop, 'xdotool sleep 0.5 mouseup 1 sleep 0.3; wmctrl -a Skein');
  const recipe = page.getByRole('form', { name: 'Shrink photos' });
  await recipe.getByText(/Runs on .* and /).waitFor();
  await sleep(1_000);
  await desktop.screenshot(join(pictures, 'app-recipes.png'));
  await clickWithMouse(desktop, recipe.getByRole('button', { name: 'Start' }));
  await page.getByText(/^8 files\s+in\s+\//).waitFor();
  await sleep(2_500);
  await desktop.screenshot(join(pictures, 'app-results.png'));
}

/** Records the screen in real time. */
async function record(desktop: Desktop, action: () => Promise<void>): Promise<void> {
  const grab = 'exec ffmpeg -v error -f x11grab -framerate 10 -i $DISPLAY -c:v rawvideo tour.nut';
  const recorder = desktop.start(['sh', '-c', grab]);
  const exited = once(recorder, 'exit');
  await sleep(1_500);
  await action();
  recorder.stdin.end('q');
  await exited;
  const filters = 'split[a][b];[a]palettegen[colours];[b][colours]paletteuse=dither=none:diff_mode=rectangle';
  await run(desktop, `ffmpeg -v error -i tour.nut -vf '${filters}' tour.gif`);
  await copyFile(join(desktop.folder, 'tour.gif'), join(pictures, 'app-tour.gif'));
}

await withPackedApp(async (installation) => {
  await using cleanUp = new AsyncDisposableStack();
  const network = cleanUp.adopt(await Network.create(), (each) => each.dispose());
  const start = async (name: string) => {
    const desktop = await Desktop.logIn(name, (await network.addHost()).namespace, { screen, hasTray: false });
    cleanUp.defer(() => desktop.dispose());
    const app = new RunningApp(desktop, [join(installation, 'skein-desktop'), '--slots', '1']);
    await run(desktop, `wmctrl -ir ${await app.windowId()} -b add,maximized_vert,maximized_horz`);
    return { desktop, app };
  };
  const { desktop, app } = await start('laptop');
  await pair(desktop, app, (await start('desk')).app);
  await drawPhotos(desktop);
  desktop.start(['thunar', 'Pictures']);
  const { id } = await desktop.window(/^Pictures/);
  await run(desktop, `wmctrl -ir ${id} -e 0,24,440,480,240; sleep 3`);
  await record(desktop, () => shrinkPhotos(desktop, app));
});
