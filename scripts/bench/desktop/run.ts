/** What the desktop app costs in the tray, without its node, beside an empty Electron app. Needs root on Debian. */
import { cp, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Desktop } from '../../desktop/desktop.ts';
import { withPackedApp } from '../../desktop/packed-app.ts';
import { Namespace } from '../../lan/namespace.ts';
import { until } from '../../swarm/node-process.ts';
import { renderTable, type ReportRow } from '../report-table.ts';
import { cpuSecondsOf } from '../resource-usage.ts';

const settleMs = 30_000;
const reopenings = 5;

type Cost = Readonly<Record<'hiddenMegabytes' | 'closedMegabytes' | 'cpuPercent' | 'reopenMs', number>>;

async function processesOf(executable: string): Promise<number[]> {
  const pids = (await readdir('/proc')).map(Number).filter(Number.isInteger);
  const executables = await Promise.all(pids.map((pid) => readlink(`/proc/${pid}/exe`).catch(() => '')));
  return pids.filter((_pid, at) => executables[at] === executable);
}

/** The proportional set size counts a page that the processes share only once. */
async function megabytesOf(executable: string): Promise<number> {
  let kilobytes = 0;
  for (const pid of await processesOf(executable))
    kilobytes += Number(/^Pss: +(\d+)/m.exec(await readFile(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1]);
  return kilobytes / 1_024;
}

/** Skein's title names the swarm as soon as its page shows the node's state. */
async function timeReopening(desktop: Desktop): Promise<number> {
  const clickedAt = performance.now();
  await desktop.run('xdotool', 'mousemove', '24', '14', 'click', '1');
  const { id } = await desktop.window(/^Bench/);
  const tookMs = performance.now() - clickedAt;
  await sleep(2_000);
  await desktop.run('wmctrl', '-ic', id);
  await sleep(2_000);
  return tookMs;
}

async function measure(desktop: Desktop, argv: readonly [string, ...string[]], icon: string): Promise<Cost> {
  const [executable] = argv;
  const app = desktop.start(argv, { ICON: icon });
  await sleep(settleMs);
  const hiddenMegabytes = await megabytesOf(executable);
  const times: number[] = [];
  while (times.length < reopenings) times.push(await timeReopening(desktop));
  await sleep(settleMs);
  const pids = await processesOf(executable);
  const before = await cpuSecondsOf(pids);
  await sleep(settleMs);
  const cpuPercent = (100 * ((await cpuSecondsOf(pids)) - before)) / (settleMs / 1_000);
  const closedMegabytes = await megabytesOf(executable);
  app.kill();
  await until('the app to exit', 60_000, async () => (await desktop.trayIcons()) === 0 || null);
  return {
    hiddenMegabytes,
    closedMegabytes,
    cpuPercent,
    reopenMs: times.sort((a, b) => a - b)[reopenings >> 1] ?? NaN,
  };
}

function rowsOf(skein: Cost, empty: Cost): ReportRow[] {
  const row = (work: string, name: keyof Cost, aim: string, most: number): ReportRow => ({
    work,
    values: { Skein: skein[name].toFixed(1), empty: empty[name].toFixed(1) },
    ratio: empty[name] === 0 ? '-' : (skein[name] / empty[name]).toFixed(2),
    aim,
    reached: skein[name] <= most,
  });
  return [
    row('MB, started hidden', 'hiddenMegabytes', 'at most 1.25 x', 1.25 * empty.hiddenMegabytes),
    row('MB, window closed', 'closedMegabytes', 'at most 1.25 x', 1.25 * empty.closedMegabytes),
    row('% of a core, window closed', 'cpuPercent', 'under 1', 1),
    row('ms to reopen', 'reopenMs', 'at most 1,000', 1_000),
  ];
}

export const runDesktop = (): Promise<number> =>
  withPackedApp(async (installation, electron) => {
    const desktop = await Desktop.logIn('laptop', await Namespace.create());
    try {
      await cp(electron.folder, join(desktop.folder, 'electron'), { recursive: true, dereference: true });
      await cp(join(import.meta.dirname, 'empty-app.mjs'), join(desktop.folder, 'empty-app.mjs'));
      desktop.ownFiles();
      const cli = (line: string) => desktop.run(join(installation, 'resources/skein/skein'), ...line.split(' '));
      await cli('daemon start --listen 127.0.0.1 --no-mdns --slots 4');
      await cli('init Bench');
      // Four tasks end each second, throughout both measurements.
      await cli('submit --array 1-1500 -- sleep 1');
      const icon = join(installation, 'resources/icon.png');
      const skein = await measure(desktop, [join(installation, 'skein-desktop'), '--hidden'], icon);
      const empty = await measure(desktop, [join(desktop.folder, 'electron/electron'), 'empty-app.mjs'], icon);
      console.error(renderTable(['Skein', 'empty'], rowsOf(skein, empty)));
      console.log(JSON.stringify({ electron: electron.description, skein, empty }));
      return 0;
    } finally {
      await desktop.dispose();
    }
  });
