/** UI benchmark with a lot of data: measures frame times, input latency, and traffic from the node process. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { openBrowser } from '../../../test/e2e/windowed-fake/browser.ts';
import { buildRenderer } from '../../build/build-renderer.ts';
import { findChromium } from '../../tools/chromium.ts';
import { NodeProcess, until } from '../../swarm/node-process.ts';
import { runRecordingFailure, type FailedStep } from '../record-failure.ts';
import { waitForIdleHost } from '../files/wait-for-idle.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress } from '../measure.ts';
import { builtNode } from '../skein-under-test.ts';
import { renderTable, type ReportRow } from '../report-table.ts';
import { writeManyJobs } from './many-jobs.ts';
import type { WindowOptions, WindowRow } from './options.ts';
import { InstrumentedPage, type PageInteraction, type FrameStats } from './instrumented-page.ts';

const paintedWithinMs = 100;
const frameWithinMs = 20;

interface Figures {
  readonly frames: FrameStats;
  /** Milliseconds from a click or key press until the result is painted. */
  readonly painted: Readonly<Record<string, number>>;
}
type Results = Partial<Record<WindowRow, Figures>>;

/** A new job in the machine's own job log would trim that log to its usual 1,000 jobs. */
const inConsensusLog = { atOnce: 4 };

interface Bench {
  readonly options: WindowOptions;
  readonly node: NodeProcess;
  readonly page: InstrumentedPage;
}

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runWindow(options: WindowOptions): Promise<number> {
  const failed: FailedStep[] = [];
  const results: Results = {};
  if (findChromium(logProgress) === null) return 1;
  await withTempFolder('window', [], async (folder) => {
    const node = await nodeWithJobs(folder, options);
    let browser: Browser | undefined;
    try {
      browser = await openBrowser();
      const page = await InstrumentedPage.open(browser, node.address);
      const each = { type: 'range', from: 1, to: options.tasks } as const;
      // A job with many short tasks keeps updates coming.
      await node.api.tasks.submit({
        name: 'Busy',
        argv: ['sleep', '0.2'],
        cwd: folder,
        each,
        ...inConsensusLog,
      });
      for (const row of options.rows) {
        await runRecordingFailure({ failed }, row, async () => {
          await page.reset();
          logProgress(`bench: ${row}, ${await waitForIdleHost()} % of the processors busy before it`);
          results[row] = await page.profiled(options.profiles, row, () => rows[row]({ options, node, page }));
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
    const painted = await timeInteractions(page, {
      open: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Busy'] },
      filter: { at: 'input[type=search]', types: 'reel-77/', shows: ['[data-row]', 'Reel 77,'] },
      'filter away': { at: 'input[type=search]', types: ' ', shows: ['[data-row]', 'Busy'] },
      'sort by name': { at: 'select.order', types: 'name', shows: ['[data-row]:nth-child(2)', 'Reel 0,'] },
    });
    await timeInteractions(page, {
      back: { at: 'select.order', types: 'newest', shows: ['[data-row]:nth-child(2)', `Reel ${options.jobs - 1},`] },
    });
    return { painted, frames: await page.frames(1_000 * options.seconds, true) };
  },
  job: async ({ options, page }) => {
    await timeInteractions(page, { open: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Busy'] } });
    const painted = await timeInteractions(page, {
      open: { at: '[data-row] .row-link', shows: ['[data-row]', 'Task '] },
      'next page': { at: '.pages button:last-of-type', shows: ['.pages', '51 to 100'] },
      details: { at: '#tab-details', shows: ['#section-timeline', 'Timeline'] },
      timeline: { at: '#section-timeline', shows: ['[open] > #section-timeline', 'Timeline'] },
      tasks: { at: '#tab-progress', shows: ['[data-row]', 'Task '] },
    });
    return { painted, frames: await page.frames(1_000 * options.seconds, true) };
  },
  output: async ({ options, node, page }) => {
    const { linesPerSecond, seconds } = options;
    const lines = linesPerSecond * seconds;
    const argv = [process.execPath, '-e', writer, String(linesPerSecond), String(lines)];
    const { job } = await node.api.tasks.submit({
      name: 'Talkative',
      argv,
      cwd: '/',
      onlyNamed: true,
      ...inConsensusLog,
    });
    await until('its first lines', 60_000, async () => {
      const { totalBytes } = await node.api.tasks.readLog({ selector: String(job), stream: 'stdout' });
      return totalBytes > 0 ? true : null;
    });
    await timeInteractions(page, { list: { at: 'nav a[href^="#/tasks"]', shows: ['[data-row]', 'Talkative'] } });
    const painted = await timeInteractions(page, {
      open: { at: '[data-row] .row-link', shows: ['[role=log]', `line`] },
    });
    const frames = await page.frames(1_000 * seconds);
    // Check that the UI ends up showing the last line written.
    await until(`the last line of job ${job}`, 60_000, async () =>
      (await page.page.getByText(`line ${lines} of`).count()) > 0 ? true : null,
    );
    return { painted, frames };
  },
};

/** A script that prints a given number of lines per second, in batches every 10 ms. */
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

async function timeInteractions(
  page: InstrumentedPage,
  all: Readonly<Record<string, PageInteraction>>,
): Promise<Record<string, number>> {
  const painted: Record<string, number> = {};
  for (const [name, interaction] of Object.entries(all)) painted[name] = await page.time(interaction);
  return painted;
}

/** Starts a single node that has as many jobs as a large swarm. */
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

function report(options: WindowOptions, results: Results, failed: readonly FailedStep[]): void {
  const line = (work: string, value: number, unit: string, most: number | null): ReportRow => ({
    work,
    values: { Skein: `${value}${unit}` },
    ratio: '-',
    aim: most === null ? '' : `at most ${most}${unit}`,
    reached: most === null ? null : value <= most,
  });
  const table = Object.entries(results).flatMap(([row, { frames, painted }]) => [
    ...Object.entries(painted).map(([interaction, ms]) =>
      line(`${row}: ${interaction}, painted after`, ms, ' ms', paintedWithinMs),
    ),
    line(`${row}: frames, p95`, frames.p95Ms, ' ms', frameWithinMs),
    line(`${row}: longest frame`, frames.longestMs, ' ms', null),
    line(`${row}: from the node process`, frames.kilobytesPerSecond, ' kB/s', null),
    line(`${row}: memory of the page`, frames.heapMegabytes, ' MB', null),
  ]);
  if (table.length > 0) logProgress(`\n${renderTable(['Skein'], table)}\n`);
  for (const { what, why } of failed) logProgress(`FAILED: ${what}: ${why}`);
  const at = new Date().toISOString();
  const document = { v: 1, kind: 'WindowBench', at, machine: hostInfo(), options, results, failed };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}
