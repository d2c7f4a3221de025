/** Follows `docs/getting-started.md` on two machines, and saves its pictures. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Desktop } from './desktop.ts';
import type { RunningApp } from './running-app.ts';
import { addMachine, clickWithMouse, glide, openApp, pictures, run, type Stage } from './stage.ts';

const skies = ['#4a90d9-#ffe3b3', '#27306b-#ff9a6b', '#3bb3d0-#eaf7ff', '#6b4a9b-#ffc2a1'];

async function drawPhotos(desktop: Desktop): Promise<void> {
  await run(desktop, 'mkdir -p Pictures/Holiday');
  for (let at = 0; at < 8; at++) {
    const sun = 60 + 55 * at;
    const peak = 480 - 45 * at;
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
  await clickWithMouse(desktop, recipe.getByRole('button', { name: 'Run', exact: true }));
  await page.getByText(/^8 files\s+in\s+\//).waitFor();
  await sleep(2_500);
  await desktop.screenshot(join(pictures, 'app-results.png'));
}

export async function takeTutorialPictures(stage: Stage): Promise<void> {
  const laptop = await addMachine(stage, 'laptop');
  const app = await openApp(stage, laptop);
  await pair(laptop, app, await openApp(stage, await addMachine(stage, 'desk')));
  await drawPhotos(laptop);
  laptop.start(['thunar', 'Pictures']);
  const { id } = await laptop.window(/^Pictures/);
  await run(laptop, `wmctrl -ir ${id} -e 0,24,440,480,240; sleep 3`);
  await shrinkPhotos(laptop, app);
}
