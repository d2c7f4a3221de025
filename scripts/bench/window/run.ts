/** How quick the window stays with much to show: its frames, what a click takes, and what comes over the line. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { openBrowser } from '../../../test/e2e/windowed-fake/browser.ts';
import { buildRenderer } from '../../build-renderer.ts';
import { findChromium } from '../../chromium.ts';
import { NodeProcess, until } from '../../swarm/node-process.ts';
import { attempt, type Failed } from '../attempt.ts';
import { calm } from '../files/calm.ts';
import { inOwnFolder } from '../leaves-nothing.ts';
import { machine } from '../machine.ts';
import { note } from '../measure.ts';
import { builtNode } from '../skein.ts';
import { renderTable, type Line } from '../table.ts';
import { writeManyJobs } from './many-jobs.ts';
import type { WindowOptions, WindowRow } from './options.ts';
import { WatchedPage, type Deed, type Frames } from './watched-page.ts';

const paintedWithinMs = 100;
const frameWithinMs = 20;

interface Figures {
  readonly frames: Frames;
  /** Milliseconds from the click or key until it is painted. */
  readonly painted: Readonly<Record<string, number>>;
}
type Results = Partial<Record<WindowRow, Figures>>;

interface Bench {
  readonly options: WindowOptions;
  readonly node: NodeProcess;
  readonly page: WatchedPage;
  /** A job with many short tasks, so that there is something new all the time. */
  readonly busy: number;
}

/** Runs the rows asked for, prints the table to standard error and one JSON document to standard output. */
export async function runWindow(options: WindowOptions): Promise<number> {
  const failed: Failed[] = [];
  const results: Results = {};
  if (findChromium(note) === null) return 1;
  await inOwnFolder('window', [], async (folder) => {
    const node = await nodeWithJobs(folder, options);
    let browser: Browser | undefined;
    try {
      browser = await openBrowser();
      const page = await WatchedPage.open(browser, node.address);
      const each = { type: 'range', from: 1, to: options.tasks } as const;
      const { job: busy } = await node.api.tasks.submit({ name: 'Busy', argv: ['sleep', '0.2'], cwd: folder, each });
      for (const row of options.rows) {
        await attempt({ failed }, row, async () => {
          await page.begin();
          note(`bench: ${row}, ${await calm()} % of the processors busy before it`);
          results[row] = await page.profiled(options.profiles, row, () => rows[row]({ options, node, page, busy }));
        });
      }
    } finally {
      await browser?.close();
      await node.stop();
    }
  });
  report(options, results, failed);
  return failed.length === 0 ? 0 : 1;
}

const rows: Readonly<Record<WindowRow, (bench: Bench) => Promise<Figures>>> = {
  jobs: async ({ options, page }) => {
    const painted = await deeds(page, {
      open: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Busy'] },
      filter: { at: 'input[type=search]', types: 'reel-77/', shows: ['[data-row]', 'Reel 77,'] },
      'filter away': { at: 'input[type=search]', types: ' ', shows: ['[data-row]', 'Busy'] },
      'sort by name': { at: 'select.order', types: 'name', shows: ['[data-row]:nth-child(2)', 'Reel 0,'] },
    });
    await deeds(page, {
      back: { at: 'select.order', types: 'newest', shows: ['[data-row]:nth-child(2)', `Reel ${options.jobs - 1},`] },
    });
    return { painted, frames: await page.frames(1_000 * options.seconds, true) };
  },
  job: async ({ options, page, busy }) => {
    await deeds(page, { open: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Busy'] } });
    const painted = await deeds(page, {
      open: { at: '[data-row] .row-link', shows: ['[data-row]', `${busy}.`] },
      'next page': { at: '.pages button:last-child', shows: ['[data-row]', `${busy}.50`] },
      timeline: { at: '#tab-timeline', shows: ['#tab-timeline[aria-selected=true]', 'Timeline'] },
      tasks: { at: '#tab-tasks', shows: ['[data-row]', `${busy}.`] },
    });
    return { painted, frames: await page.frames(1_000 * options.seconds, true) };
  },
  output: async ({ options, node, page }) => {
    const { linesPerSecond, seconds } = options;
    const lines = linesPerSecond * seconds;
    const argv = [process.execPath, '-e', writer, String(linesPerSecond), String(lines)];
    const { job } = await node.api.tasks.submit({ name: 'Talkative', argv, cwd: '/' });
    await until('its first lines', 60_000, async () => {
      const { totalBytes } = await node.api.tasks.readLog({ selector: String(job), stream: 'stdout' });
      return totalBytes > 0 ? true : null;
    });
    await deeds(page, { list: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Talkative'] } });
    const painted = await deeds(page, { open: { at: '[data-row] .row-link', shows: ['[role=log]', `line`] } });
    const frames = await page.frames(1_000 * seconds);
    // What is shown at the end is all that was written.
    await until(`the last line of job ${job}`, 60_000, async () =>
      (await page.page.getByText(`line ${lines} of`).count()) > 0 ? true : null,
    );
    return { painted, frames };
  },
};

/** So many lines a second, in a hundred portions. */
const writer = `
const [perSecond, all] = process.argv.slice(1).map(Number);
const begun = performance.now();
let written = 0;
const timer = setInterval(() => {
  const due = Math.min(all, Math.floor((perSecond * (performance.now() - begun)) / 1000));
  let text = '';
  while (written < due) text += 'frame line ' + ++written + ' of ' + all + ', at 24.0 fps, 4096 kbit/s\\n';
  process.stdout.write(text);
  if (written === all) clearInterval(timer);
}, 10);`;

async function deeds(page: WatchedPage, all: Readonly<Record<string, Deed>>): Promise<Record<string, number>> {
  const painted: Record<string, number> = {};
  for (const [name, deed] of Object.entries(all)) painted[name] = await page.time(deed);
  return painted;
}

/** One machine alone, which knows as many jobs as a large swarm does. */
async function nodeWithJobs(folder: string, options: WindowOptions): Promise<NodeProcess> {
  const home = join(folder, 'studio');
  const { profiles } = options;
  const environment = profiles === null ? {} : { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${profiles}` };
  if (profiles !== null) await mkdir(profiles, { recursive: true });
  const flags = ['--log-level', 'warn', '--slots', '4', '--ui', await buildRenderer()];
  const node = new NodeProcess({ name: 'studio', home, flags, program: await builtNode(), environment });
  await node.start();
  await node.api.swarm.create({ name: 'bench' });
  const { view } = await node.api.swarm.overview();
  await node.stop();

  await writeManyJobs(home, view.self.id, options.jobs);
  await node.start();
  await until('the jobs', 30_000, async () =>
    (await node.api.tasks.list()).view.jobs.length >= options.jobs ? true : null,
  );
  return node;
}

function report(options: WindowOptions, results: Results, failed: readonly Failed[]): void {
  const line = (work: string, value: number, unit: string, most: number | null): Line => ({
    work,
    values: { Skein: `${value}${unit}` },
    ratio: '-',
    aim: most === null ? '' : `at most ${most}${unit}`,
    reached: most === null ? null : value <= most,
  });
  const table = Object.entries(results).flatMap(([row, { frames, painted }]) => [
    ...Object.entries(painted).map(([deed, ms]) => line(`${row}: ${deed}, painted after`, ms, ' ms', paintedWithinMs)),
    line(`${row}: frames, p95`, frames.p95Ms, ' ms', frameWithinMs),
    line(`${row}: longest frame`, frames.longestMs, ' ms', null),
    line(`${row}: from the node process`, frames.kilobytesPerSecond, ' kB/s', null),
    line(`${row}: memory of the page`, frames.heapMegabytes, ' MB', null),
  ]);
  if (table.length > 0) note(`\n${renderTable(['Skein'], table)}\n`);
  for (const { what, why } of failed) note(`FAILED: ${what}: ${why}`);
  const at = new Date().toISOString();
  const document = { v: 1, kind: 'WindowBench', at, machine: machine(), options, results, failed };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}
