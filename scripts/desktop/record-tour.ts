/** Records the README's animation: a job, a lock and an election on three machines, in real time. */
import { once } from 'node:events';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import type { Desktop } from './desktop.ts';
import { addMachine, clickWithMouse, openApp, pictures, run, type Stage } from './stage.ts';

/** Enough that the job outlasts the election. */
const fileCount = 60;

/** Shows a line under the picture from now until the next. */
type Caption = (text: string) => void;

interface Machines {
  readonly laptop: Desktop;
  /** Ends the desk's outage early. */
  readonly plugIn: () => Promise<unknown>;
}

/** The desk founds the swarm, and so is its first coordinator. */
async function setUpSwarm(stage: Stage): Promise<Machines> {
  const launcher = join(stage.installation, 'resources/skein/skein');
  const start = async (name: string, ...enter: readonly string[]): Promise<Desktop> => {
    const machine = await addMachine(stage, name);
    await machine.run(launcher, 'daemon', 'start', '--slots', '1');
    await machine.run(launcher, ...enter);
    await machine.run(launcher, 'accept', 'commands', '--from', 'everyone');
    return machine;
  };
  const desk = await start('desk', 'init', 'home');
  const invite = async (): Promise<string> => (await desk.run(launcher, 'invite', '--yes', '--role', 'admin')).trim();
  const laptop = await start('laptop', 'join', await invite());
  const oldPc = await start('old-pc', 'join', await invite());
  await oldPc.run(launcher, 'lock', 'hold', 'printer', '--until-released');
  await run(laptop, `mkdir logs; for day in $(seq -w ${fileCount}); do seq 1$day 7 1400000 >logs/day-$day.log; done`);
  return { laptop, plugIn: () => desk.run(launcher, 'peer', 'plug') };
}

async function tour({ laptop, plugIn }: Machines, page: Page, caption: Caption): Promise<void> {
  const click = (name: string | RegExp) => clickWithMouse(laptop, page.getByRole('button', { name, exact: true }));
  const visit = (name: string) =>
    clickWithMouse(laptop, page.getByRole('navigation').getByRole('link', { name }).first());

  caption('Three machines have formed a swarm, and desk coordinates it');
  await sleep(2_000);
  caption('Run a command on each of many files');
  await click('New job');
  await click('More');
  await page.getByRole('textbox', { name: 'Command' }).pressSequentially('xz -k {file}', { delay: 60 });
  await page.getByRole('combobox', { name: 'Folder on this machine' }).fill('/home/me/logs');
  await page.getByLabel('names or patterns in').fill('*.log');
  await page.getByText(`${fileCount} tasks`).first().waitFor();
  await sleep(1_000);
  await page.keyboard.press('Control+Enter');
  await page.getByRole('region', { name: 'Timeline' }).waitFor();
  caption('The coordinator assigns the tasks, and each machine fills its lane');
  await sleep(5_000);
  const job = page.url();

  caption('One machine holds a lock, so the laptop waits for it');
  await visit('Locks');
  await clickWithMouse(laptop, page.getByText('printer', { exact: true }));
  await click('Wait for it');
  await page.getByRole('button', { name: 'Stop waiting' }).waitFor();
  await sleep(2_000);

  caption('Unplug the coordinator');
  await visit('Overview');
  await clickWithMouse(laptop, page.getByRole('main').getByRole('button', { name: /^desk/ }));
  await click('Pull the plug…');
  await click('Pull the plug');
  caption('The other two elect a new one, and the job goes on');
  await page
    .getByText(/(laptop|old-pc) is the coordinator: (after|in place of) desk/)
    .first()
    .waitFor();
  await page.getByText('2 of 3 online').waitFor();
  await sleep(2_500);
  await page.goto(job);
  await sleep(4_000);
  await plugIn();
  await page.getByText('3 of 3 online').waitFor();
  caption('Desk returns, and reports what it has done');
  await page.getByText(`all ${fileCount} tasks succeeded`).first().waitFor();
  caption('Every result arrives on the laptop, once');
  await sleep(4_000);
}

/** Records the screen while `action` runs, and saves it with its captions. */
async function record(desktop: Desktop, action: (caption: Caption) => Promise<void>): Promise<void> {
  const grab = 'exec ffmpeg -v error -f x11grab -framerate 8 -i $DISPLAY -c:v rawvideo -progress pipe:1 tour.nut';
  const recorder = desktop.start(['sh', '-c', grab]);
  const exited = once(recorder, 'exit');
  await once(recorder.stdout, 'data');
  recorder.stdout.resume();
  const startedAt = performance.now();
  const captions: { readonly text: string; readonly at: number }[] = [];
  await action((text) =>
    captions.push({ text, at: captions.length === 0 ? 0 : (performance.now() - startedAt) / 1_000 }),
  );
  recorder.stdin.end('q');
  await exited;
  const style = "font='Noto Sans':fontsize=24:fontcolor=white:x=(w-text_w)/2:y=h-38";
  const filters = [
    'pad=iw:ih+52:color=0x1c2330',
    ...captions.map(
      ({ text, at }, index) =>
        `drawtext=${style}:text='${text}':enable='gte(t,${at})*lt(t,${captions[index + 1]?.at ?? 'inf'})'`,
    ),
    'split[a][b];[a]palettegen[colours];[b][colours]paletteuse=dither=none:diff_mode=rectangle',
  ];
  await desktop.run('ffmpeg', '-v', 'error', '-i', 'tour.nut', '-vf', filters.join(), 'tour.gif');
  await copyFile(join(desktop.folder, 'tour.gif'), join(pictures, 'app-tour.gif'));
}

export async function recordTour(stage: Stage): Promise<void> {
  const machines = await setUpSwarm(stage);
  const app = await openApp(stage, machines.laptop);
  await app.sees('3 of 3 online');
  const page = await app.page();
  await record(machines.laptop, (caption) => tour(machines, page, caption));
}
