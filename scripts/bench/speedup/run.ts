/** `npm run bench -- speedup`: how much sooner do three unequal machines finish real work than one of them? */
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Lan } from '../../lan/lan.ts';
import type { Machine } from '../../lan/machine.ts';
import { findSystemTool } from '../../tools/system-tools.ts';
import { withTempFolder } from '../cleanup.ts';
import { CpuQuotas } from '../cpu-quotas.ts';
import { whyLinksUnavailable } from '../files/throttled-links.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, round } from '../measure.ts';
import { runRecordingFailure, type FailedStep } from '../record-failure.ts';
import { renderTable } from '../report-table.ts';
import { builtNode } from '../skein-under-test.ts';
import { measureLink, measureSpeeds } from './capacity.ts';
import { runParallel, runSkein, runXargs, type LocalRun } from './contenders.ts';
import { lowerBoundSeconds } from './lower-bound.ts';
import type { SpeedupOptions, WorkloadName } from './options.ts';
import { columnNames, judgeSpeedup, mediansOf, type Figures, type SpeedupRow } from './targets.ts';
import { verifyResults } from './verify-results.ts';
import { workloads } from './workloads.ts';

/** In percent of a core; together they fit on two cores. The laptop submits. */
const shares = { laptop: 60, desktop: 90, old: 25 } as const;
type MachineName = keyof typeof shares;

interface Bench {
  readonly options: SpeedupOptions;
  readonly folder: string;
  /** Command prefixes that limit a process to a machine's share. */
  readonly quotas: Readonly<Record<MachineName, readonly string[]>>;
  readonly results: {
    speeds: number[];
    readonly rows: SpeedupRow[];
    readonly rounds: SpeedupRow[];
    readonly failed: FailedStep[];
  };
}

/** Prints the table to standard error and one JSON document to standard output. */
export async function runSpeedup(options: SpeedupOptions): Promise<number> {
  checkHost(options);
  const results: Bench['results'] = { speeds: [], rows: [], rounds: [], failed: [] };
  await withTempFolder('speedup', [], async (temporary) => {
    const groups = new CpuQuotas(100);
    const quota = (name: MachineName) => groups.inside(name, shares[name]);
    const quotas = { laptop: quota('laptop'), desktop: quota('desktop'), old: quota('old') };
    const bench = { options, folder: options.keep ?? temporary, quotas, results };
    try {
      await mkdir(bench.folder, { recursive: true });
      results.speeds = await reference(bench, 'speeds.json', () => measureSpeeds(Object.values(quotas)));
      for (const name of options.rows) await runRecordingFailure(results, name, () => measureWorkload(bench, name));
    } finally {
      groups.remove();
    }
  });
  const table = results.rows.flatMap(judgeSpeedup);
  logProgress(`\n${renderTable(columnNames, table)}\n`);
  for (const { workload, megabits, parallelFault } of results.rows)
    if (parallelFault !== undefined) logProgress(`${workload}, ${megabits} Mbit/s, GNU Parallel: ${parallelFault}`);
  for (const { what, why } of results.failed) logProgress(`FAILED: ${what}: ${why}`);
  const caveats = [
    'the machines are cgroups and network namespaces of one computer, and share its disk and memory',
    'Skein and GNU Parallel take turns, and their times are medians of the whole command; xargs runs once',
    'Skein has its default settings, and GNU Parallel reuses its ssh connections',
    "own processor time includes Skein's helper programs; the job's command is sampled ten times a second and subtracted",
    'what had to travel is the inputs of the tasks that succeeded on other machines, and the same share of the results',
    'the bound assumes that files are sent uncompressed, and that sending, cutting and joining use no processor time',
  ];
  const head = { v: 1, kind: 'SpeedupBench', at: new Date().toISOString(), machine: hostInfo() };
  process.stdout.write(`${JSON.stringify({ ...head, caveats, options, shares, ...results, table }, null, 2)}\n`);
  return results.failed.length === 0 ? 0 : 1;
}

function checkHost({ contenders }: SpeedupOptions): void {
  const reason = process.getuid?.() === 0 ? whyLinksUnavailable() : 'it must run as root on Linux';
  if (reason !== null) throw new Error(`the bench cannot limit processors and links: ${reason}`);
  const rival = contenders.includes('parallel') ? { parallel: 'parallel', rsync: 'rsync', sshd: 'ssh' } : {};
  for (const [tool, from] of Object.entries({ convert: 'imagemagick', ffmpeg: 'ffmpeg', ...rival }))
    if (findSystemTool(tool) === null) throw new Error(`${tool} is not installed (Debian: apt-get install ${from})`);
}

/** Takes a measurement that does not depend on Skein. A run without xargs reuses the one in the kept folder. */
async function reference<Value>(bench: Bench, name: string, measure: () => Promise<Value>): Promise<Value> {
  const file = join(bench.folder, name);
  if (bench.options.contenders.includes('xargs') || !existsSync(file)) {
    await rm(file, { force: true });
    await writeFile(file, JSON.stringify(await measure()));
  } else logProgress(`bench: reusing ${file}`);
  return JSON.parse(await readFile(file, 'utf8')) as Value;
}

/** Makes `folder` a fresh copy of a workload's inputs. */
async function copyInputs(bench: Bench, name: WorkloadName, folder: string): Promise<string> {
  const inputs = join(bench.folder, `${name}-inputs`);
  if (!existsSync(inputs)) {
    logProgress(`bench: generating the inputs for ${name}`);
    const partial = await mkdtemp(`${inputs}-`);
    await workloads[name].writeInputs(partial);
    await rename(partial, inputs);
  }
  await rm(folder, { recursive: true, force: true });
  await cp(inputs, folder, { recursive: true, preserveTimestamps: true });
  return folder;
}

async function measureWorkload(bench: Bench, name: WorkloadName): Promise<void> {
  const folder = join(bench.folder, `${name}-local`);
  const local = await reference(bench, `${name}-local.json`, async () =>
    runXargs(workloads[name], await copyInputs(bench, name, folder), bench.quotas.laptop),
  );
  const megabytes = round(local.tasks.reduce((sum, task) => sum + task.inputBytes, 0) / 1e6, 0);
  logProgress(`bench: ${name}, ${megabytes} MB, xargs: ${round(local.seconds, 1)} s`);
  for (const megabits of bench.options.linkMegabits) {
    const rounds: SpeedupRow[] = [];
    while (rounds.length < bench.options.rounds)
      rounds.push(await measureRow(bench, name, megabits, { ...local, folder }));
    bench.results.rounds.push(...rounds);
    bench.results.rows.push({ workload: name, megabits, ...mediansOf(rounds) });
  }
}

/** Adds the three machines, with this version of Skein or that of `checkout`. Returns the laptop and the desktop. */
async function addMachines(bench: Bench, lan: Lan, megabits: number, checkout?: string) {
  // `npm ci` has built another checkout's node.
  const program = checkout === undefined ? await builtNode() : join(checkout, 'out/node/main.js');
  const add = (name: MachineName) => lan.add(name, { checkout, program, flags: [], inside: bench.quotas[name] });
  const laptop = await add('laptop');
  const desktop = await add('desktop');
  await add('old');
  for (const { host } of lan.machines) host.throttle(megabits);
  return { laptop, desktop };
}

async function measureRow(
  bench: Bench,
  name: WorkloadName,
  megabits: number,
  local: LocalRun & { readonly folder: string },
): Promise<SpeedupRow> {
  const { options, results } = bench;
  const workload = workloads[name];
  const keep = join(bench.folder, `${name}-${megabits}`);
  await rm(keep, { recursive: true, force: true });
  await using lan = await Lan.create({ keep });
  const { laptop, desktop } = await addMachines(bench, lan, megabits);

  const bytesPerSecond = await measureLink(laptop.host, desktop.host);
  const bound = lowerBoundSeconds(local.tasks, { speeds: results.speeds, bytesPerSecond }, 'pieces' in workload);
  const figures: Required<Figures> = {
    seconds: { xargs: round(local.seconds), bound: round(bound) },
    ownSeconds: {},
    firstStartSeconds: {},
    networkMegabytes: {},
    networkRatio: {},
  };
  let parallelFault: string | undefined;
  const outputs = local.tasks.map((task) => task.output);
  const verify = (folder: string) => verifyResults(outputs, folder, local.folder, workload.isFromPhone);
  const total = (of: 'inputBytes' | 'outputBytes'): number => local.tasks.reduce((sum, task) => sum + task[of], 0);

  const measureSkein = async (version: 'skein' | 'checkout', folder: string, on: Lan, submitter: Machine) => {
    const run = await runSkein(workload, folder, on, submitter);
    await verify(folder);
    const hadToTravel = run.remoteInputBytes * (1 + total('outputBytes') / total('inputBytes'));
    figures.ownSeconds[version] = round(run.ownSeconds);
    figures.firstStartSeconds[version] = round(run.firstStartSeconds);
    figures.networkMegabytes[version] = round(run.networkBytes / 1e6);
    if (Number.isNaN(hadToTravel)) logProgress('bench: the sampling missed a task, which counts as own processor time');
    if (hadToTravel > 0) figures.networkRatio[version] = run.networkBytes / hadToTravel;
    return run.seconds;
  };
  const measure = {
    skein: (folder: string) => measureSkein('skein', folder, lan, laptop),
    checkout: async (folder: string) => {
      await using other = await Lan.create({ keep: join(keep, 'other') });
      const machines = await addMachines(bench, other, megabits, options.checkout);
      return await measureSkein('checkout', folder, other, machines.laptop);
    },
    parallel: async (folder: string) => {
      const seconds = await runParallel(workload, folder, lan, laptop);
      await verify(folder).catch((error: unknown) => {
        if (workload.isFromPhone !== true || !(error instanceof Error)) throw error;
        parallelFault = error.message;
      });
      return seconds;
    },
  };
  const others = options.checkout === undefined ? [] : (['checkout'] as const);
  for (const contender of [...options.contenders.filter((one) => one !== 'xargs'), ...others]) {
    const step = `${name}, ${megabits} Mbit/s, ${contender}`;
    await runRecordingFailure(results, step, async () => {
      const folder = await copyInputs(bench, name, join(keep, `${contender}-files`));
      const took = await measure[contender](folder);
      await rm(folder, { recursive: true });
      figures.seconds[contender] = round(took);
      logProgress(`bench: ${step}: ${round(took, 1)} s`);
    });
  }
  return { workload: name, megabits, bytesPerSecond, ...figures, parallelFault };
}
