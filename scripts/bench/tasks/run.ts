/**
 * Task benchmark: times CLI commands and jobs of many short tasks, compared with ssh (through a private sshd), GNU
 * Parallel and xargs.
 */
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findSystemTool } from '../../tools/system-tools.ts';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { NodeProcess } from '../../swarm/node-process.ts';
import { runRecordingFailure } from '../record-failure.ts';
import type { MissingTool } from '../system-under-test.ts';
import { waitForIdleHost } from '../files/wait-for-idle.ts';
import { timeShell } from '../files/time-shell.ts';
import { writeRandomFolder } from '../files/random-files.ts';
import { startSshd, type Sshd } from '../files/sshd.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, quantile, round } from '../measure.ts';
import { builtNode, profilingEnvironment } from '../skein-under-test.ts';
import { renderTable } from '../report-table.ts';
import type { TaskRow, TasksOptions } from './options.ts';
import { fileCount, taskScenarios, slots } from './scenarios.ts';
import { checkoutName, own, rivalNames, type RivalName, singleMachineName } from './task-scenario.ts';
import { measureTurn } from './measure-turn.ts';
import { CpuQuotas } from '../cpu-quotas.ts';
import { taskReportRows, type TaskResults } from './targets.ts';

const program = fileURLToPath(new URL('../../skein.cjs', import.meta.url));
const commandRounds = 20;
/** The executables that each competitor needs, with their Debian packages. */
const needs: Readonly<Record<RivalName, Readonly<Record<string, string>>>> = {
  [singleMachineName]: {},
  [checkoutName]: {},
  ssh: { sshd: 'openssh-server', ssh: 'openssh-client' },
  'GNU Parallel': { parallel: 'parallel', rsync: 'rsync' },
  Dask: { 'dask-scheduler': 'python3-distributed' },
  xargs: { xargs: 'findutils' },
};

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runTasks(options: TasksOptions): Promise<number> {
  const from = performance.now();
  const results: TaskResults = { seconds: {}, busyPercent: [], failed: [] };
  const missing = options.rivals ? missingPrograms() : [];
  const servers: Sshd[] = [];
  await withTempFolder('tasks', servers, async (folder, cleanup) => {
    if (options.rivals && missing.every(({ name }) => !(name in needs.ssh)))
      await runRecordingFailure(
        results,
        'the server for ssh',
        async () => void servers.push(await startSshd(folder, [])),
      );
    await builtNode();
    const shares = options.sharePercent === null ? null : new CpuQuotas(options.sharePercent);
    for (const [layout, names] of Map.groupBy(options.rows, swarmLayoutOf)) {
      const machines = names.some((row) => taskScenarios[row].isSingle) ? ['one'] : ['one', 'two', 'three'];
      const insideOf = (name: string) => shares?.inside(name) ?? [];
      logProgress(`bench: a swarm for ${layout}`);
      cleanup.swarmTakesOver();
      const swarm = await createSwarm(await builtNode(), machines, insideOf, options.profiles);
      const versions: Version[] = [{ who: own, program, swarm }];
      const bench = { options, folder, swarm, versions, sshd: servers[0], missing, results };
      try {
        if (options.checkout !== undefined)
          versions.push({
            who: checkoutName,
            program: join(options.checkout, 'scripts/skein.cjs'),
            swarm: await createSwarm(join(options.checkout, 'out/node/main.js'), machines, insideOf, null),
          });
        for (const row of names) await runRecordingFailure(results, row, () => measure(row, bench));
      } finally {
        cleanup.swarmIsGone();
        for (const version of versions) await version.swarm.dispose();
        shares?.remove();
      }
    }
  });
  report(options, results, missing, performance.now() - from);
  return results.failed.length === 0 ? 0 : 1;
}

/** Rows with the same layout share a swarm. */
function swarmLayoutOf(row: TaskRow): string {
  const { addJobs, isSingle } = taskScenarios[row];
  if (addJobs !== undefined) return row;
  return isSingle === true ? 'one machine' : 'three machines';
}

async function createSwarm(
  program: string,
  machines: readonly string[],
  insideOf: (name: string) => readonly string[],
  profiles: string | null,
): Promise<LocalSwarm> {
  const flags = ['--log-level', 'warn', '--slots', String(slots)];
  const build = (name: string, home: string): NodeProcess =>
    new NodeProcess({
      name,
      home,
      flags,
      program,
      environment: profilingEnvironment(profiles),
      inside: insideOf(name),
    });
  return LocalSwarm.found({ name: 'tasks', machines, build });
}

/** The command line and the swarm of one version of Skein. */
interface Version {
  readonly who: string;
  readonly program: string;
  readonly swarm: LocalSwarm;
}

interface Bench {
  readonly options: TasksOptions;
  readonly folder: string;
  readonly swarm: LocalSwarm;
  readonly versions: readonly Version[];
  readonly sshd: Sshd | undefined;
  readonly missing: readonly MissingTool[];
  readonly results: TaskResults;
}

/** Alternates between the systems in each round, so that background noise affects all alike. */
async function measure(name: TaskRow, bench: Bench): Promise<void> {
  const { options, folder, results, swarm, versions } = bench;
  const row = taskScenarios[name];
  const rounds = row.isCommand ? commandRounds : options.rounds;
  logProgress(`bench: ${name}, ${rounds} turns`);
  const skein = (version: Version, line: string) => {
    const home = ['env', `SKEIN_HOME=${version.swarm.nodes[0]?.home ?? ''}`];
    const turn = (at: string) => timeShell(`cd "$2" && ${line}`, [version.program, at], options.limitMs, home);
    return { ...version, turn };
  };
  const contestants = [
    ...versions.map((version) => skein(version, row.skein)),
    ...(row.singleMachineName === undefined
      ? []
      : [skein({ who: singleMachineName, program, swarm }, row.singleMachineName)]),
    ...availableCompetitors(name, bench).map((competitor) => ({ ...competitor, swarm })),
  ];
  const seconds: Record<string, number[]> = (results.seconds[name] = {});
  const at = join(folder, name);
  const shell = (line = 'true'): Promise<number> =>
    timeShell(`mkdir -p "$1" && cd "$1" && ${line}`, [at], options.limitMs);
  await shell(row.prepare);
  for (const { api } of versions.flatMap((version) => version.swarm.nodes.slice(0, 1))) await row.addJobs?.(api, at);
  results.busyPercent.push(await waitForIdleHost());
  // The rounds before 1 are an uncounted JIT warm-up. One runs where rounds are short, or where one Skein variant would
  // otherwise warm up the next.
  const { warmUps = row.isCommand || row.singleMachineName !== undefined ? 1 : 0 } = row;
  for (let turn = 1 - warmUps; turn <= rounds; turn++) {
    for (const { who, swarm: measured, turn: take } of contestants) {
      await mkdir(at, { recursive: true });
      try {
        if (name === 'small-files') await writeRandomFolder(join(at, 'files'), fileCount);
        // Wait, so that work left over from the previous system is not charged to this one.
        if (!row.isCommand) await waitForIdleHost();
        const elapsed = await measureTurn(row, measured, at, () => take(at));
        const took = await readFile(join(at, 'seconds'), 'utf8').then(Number, () => elapsed);
        await shell(row.check);
        if (name === 'small-files') await checkFiles(join(at, 'files'), who);
        if (!row.isCommand) logProgress(`bench: ${who}, turn ${turn}: ${round(took, 2)}`);
        if (turn > 0) (seconds[who] ??= []).push(took);
      } finally {
        if (row.prepare === undefined) await rm(at, { recursive: true, force: true });
      }
    }
  }
}

/** Returns the competitors that have a command for this row and are installed. */
function availableCompetitors(name: TaskRow, { options, missing, sshd }: Bench) {
  const lines = options.rivals ? taskScenarios[name].rivals : {};
  return rivalNames.flatMap((who) => {
    const line = lines[who];
    const isInstalled = missing.every((program) => !(program.name in needs[who]));
    if (line === undefined || !isInstalled || (line.includes('rival') && sshd === undefined)) return [];
    const turn = async (at: string): Promise<number> => {
      const there = join(at, 'there');
      await mkdir(there, { recursive: true });
      return timeShell(`cd "$3" && ${line}`, [sshd?.clientConfig ?? '', there, at], options.limitMs);
    };
    return [{ who, turn }];
  });
}

async function checkFiles(folder: string, who: string): Promise<void> {
  const packed = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.gz')).length;
  if (packed !== fileCount) throw new Error(`${who} brought ${packed} of ${fileCount} files back`);
}

function missingPrograms(): readonly MissingTool[] {
  return Object.entries(Object.assign({}, ...Object.values(needs)) as Record<string, string>).flatMap(([name, from]) =>
    findSystemTool(name) === null ? [{ name, missing: `apt-get install ${from}` }] : [],
  );
}

function report(options: TasksOptions, results: TaskResults, missing: readonly MissingTool[], elapsedMs: number): void {
  const table = taskReportRows(results);
  if (table.length > 0) logProgress(`\n${renderTable([own, ...rivalNames], table)}\n`);
  const busy = quantile(results.busyPercent, 0.5);
  if (busy > 25)
    logProgress(`other programs kept ${busy} % of the processors busy: ratios say something, times do not`);
  for (const { name, missing: how } of missing) logProgress(`not installed: ${name} (${how})`);
  for (const { what, why } of results.failed) logProgress(`FAILED: ${what}: ${why}`);
  const document = {
    v: 1,
    kind: 'TasksBench',
    at: new Date().toISOString(),
    elapsedSeconds: round(elapsedMs / 1_000, 0),
    machine: hostInfo(),
    caveats: [
      'all machines are processes of this one: they share its processors, disk and memory, and so do both ends of the rivals',
      'times are of whole processes, from their start to their end; the command line runs on the Node that PATH names',
    ],
    options,
    missing,
    ...results,
    table,
  };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}
