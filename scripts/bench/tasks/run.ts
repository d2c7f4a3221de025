/**
 * How long whole commands take, and jobs of many short tasks, beside what people use for the same: ssh, which goes through a
 * server of the bench's own, GNU Parallel and xargs.
 */
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findProgram } from '../../programs.ts';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { NodeProcess } from '../../swarm/node-process.ts';
import { attempt } from '../attempt.ts';
import type { Missing } from '../contestant.ts';
import { calm } from '../files/calm.ts';
import { timeShell } from '../files/command.ts';
import { randomFolder } from '../files/random-files.ts';
import { startSshd, type Sshd } from '../files/sshd.ts';
import { inOwnFolder } from '../leaves-nothing.ts';
import { machine } from '../machine.ts';
import { note, quantile, round } from '../measure.ts';
import { builtNode } from '../skein.ts';
import { renderTable } from '../table.ts';
import type { TaskRow, TasksOptions } from './options.ts';
import { alone, fileCount, own, rivalNames, rows, slots, type RivalName } from './rows.ts';
import { Shares } from './shares.ts';
import { verdicts, type TaskResults } from './verdicts.ts';

const program = fileURLToPath(new URL('../../skein.cjs', import.meta.url));
const commandTurns = 20;
/** What each needs, with where Debian has it. */
const needs: Readonly<Record<RivalName, Readonly<Record<string, string>>>> = {
  [alone]: {},
  ssh: { sshd: 'openssh-server', ssh: 'openssh-client' },
  'GNU Parallel': { parallel: 'parallel', rsync: 'rsync' },
  xargs: { xargs: 'findutils' },
};

/** Runs the rows asked for, prints the table to standard error and one JSON document to standard output. */
export async function runTasks(options: TasksOptions): Promise<number> {
  const from = performance.now();
  const results: TaskResults = { seconds: {}, busyPercent: [], failed: [] };
  const missing = options.rivals ? missingPrograms() : [];
  const servers: Sshd[] = [];
  await inOwnFolder('tasks', servers, async (folder, leave) => {
    if (options.rivals && missing.every(({ name }) => !(name in needs.ssh)))
      await attempt(results, 'the server for ssh', async () => void servers.push(await startSshd(folder, [])));
    await builtNode();
    const shares = options.sharePercent === null ? null : new Shares(options.sharePercent);
    for (const [isSingle, names] of Map.groupBy(options.rows, (row) => rows[row].isSingle === true)) {
      leave.swarmTakesOver();
      const swarm = await foundSwarm(
        isSingle ? ['one'] : ['one', 'two', 'three'],
        (name) => shares?.inside(name) ?? [],
      );
      const bench = { options, folder, swarm, sshd: servers[0], missing, results };
      try {
        for (const row of names) await attempt(results, row, () => measure(row, bench));
      } finally {
        leave.swarmIsGone();
        await swarm.dispose();
        shares?.remove();
      }
    }
  });
  report(options, results, missing, performance.now() - from);
  return results.failed.length === 0 ? 0 : 1;
}

async function foundSwarm(
  machines: readonly string[],
  insideOf: (name: string) => readonly string[],
): Promise<LocalSwarm> {
  const program = await builtNode();
  const flags = ['--log-level', 'warn', '--slots', String(slots)];
  const build = (name: string, home: string): NodeProcess =>
    new NodeProcess({ name, home, flags, program, inside: insideOf(name) });
  return LocalSwarm.found({ name: 'tasks', machines, build });
}

interface Bench {
  readonly options: TasksOptions;
  readonly folder: string;
  readonly swarm: LocalSwarm;
  readonly sshd: Sshd | undefined;
  readonly missing: readonly Missing[];
  readonly results: TaskResults;
}

/** Everybody in turn, round by round, so that a disturbance meets all alike. */
async function measure(name: TaskRow, bench: Bench): Promise<void> {
  const { options, folder, results, swarm } = bench;
  const row = rows[name];
  const turns = row.isCommand ? commandTurns : options.rounds;
  note(`bench: ${name}, ${turns} turns`);
  const home = ['env', `SKEIN_HOME=${swarm.nodes[0]?.home ?? ''}`];
  const skein = (line: string) => (at: string) => timeShell(`cd "$2" && ${line}`, [program, at], options.limitMs, home);
  const contestants = [
    { who: own, turn: skein(row.skein) },
    ...(row.alone === undefined ? [] : [{ who: alone, turn: skein(row.alone) }]),
    ...rivalsOf(name, bench),
  ];
  const seconds: Record<string, number[]> = (results.seconds[name] = {});
  results.busyPercent.push(await calm());
  // Engines compile as they run: the first turn is not counted where it is short, or would do that for the next contestant.
  for (let turn = row.isCommand || row.alone !== undefined ? 0 : 1; turn <= turns; turn++) {
    for (const { who, turn: take } of contestants) {
      const at = join(folder, 'work');
      await mkdir(at);
      try {
        if (name === 'small-files') await randomFolder(join(at, 'files'), fileCount);
        // What the last one has left to do would be work of this one.
        if (!row.isCommand) await calm();
        const took = await take(at);
        if (name === 'small-files') await checkFiles(join(at, 'files'), who);
        if (turn > 0) (seconds[who] ??= []).push(took);
      } finally {
        await rm(at, { recursive: true, force: true });
      }
    }
  }
}

/** Those that can do this row here. */
function rivalsOf(name: TaskRow, { options, missing, sshd }: Bench) {
  const lines = options.rivals ? rows[name].rivals : {};
  return rivalNames.flatMap((who) => {
    const line = lines[who];
    const isThere = missing.every((program) => !(program.name in needs[who]));
    if (line === undefined || !isThere || (line.includes('rival') && sshd === undefined)) return [];
    const turn = async (at: string): Promise<number> => {
      const there = join(at, 'there');
      await mkdir(there);
      return timeShell(`cd "$3" && ${line}`, [sshd?.clientConfig ?? '', there, at], options.limitMs);
    };
    return [{ who, turn }];
  });
}

async function checkFiles(folder: string, who: string): Promise<void> {
  const packed = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.gz')).length;
  if (packed !== fileCount) throw new Error(`${who} brought ${packed} of ${fileCount} files back`);
}

function missingPrograms(): readonly Missing[] {
  return Object.entries(Object.assign({}, ...Object.values(needs)) as Record<string, string>).flatMap(([name, from]) =>
    findProgram(name) === null ? [{ name, missing: `apt-get install ${from}` }] : [],
  );
}

function report(options: TasksOptions, results: TaskResults, missing: readonly Missing[], elapsedMs: number): void {
  const table = verdicts(results);
  if (table.length > 0) note(`\n${renderTable([own, ...rivalNames], table)}\n`);
  const busy = quantile(results.busyPercent, 0.5);
  if (busy > 25) note(`other programs kept ${busy} % of the processors busy: ratios say something, times do not`);
  for (const { name, missing: how } of missing) note(`not installed: ${name} (${how})`);
  for (const { what, why } of results.failed) note(`FAILED: ${what}: ${why}`);
  const document = {
    v: 1,
    kind: 'TasksBench',
    at: new Date().toISOString(),
    elapsedSeconds: round(elapsedMs / 1_000, 0),
    machine: machine(),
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
