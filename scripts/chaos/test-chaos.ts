/**
 * Chaos test: real node processes under real faults. `npm run test:chaos -- --help` lists the options. During the
 * faults, clients use locks, keys, tasks, calls, mailboxes, a queue, a topic and the hash table, and record the results. Afterwards all
 * faults are healed, everything must work again, and the records are checked. The last line is a summary. The exit code
 * is 0 only if work was done and there was no violation.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '../../src-main/core/machine/random.ts';
import { writeHistory } from '../../test/checkers/history.ts';
import { ChaosWorkloads } from './workloads.ts';
import { injectFaults, unavailableFaults } from './faults.ts';
import { buildNodeBundle } from '../build/build-desktop.ts';
import { healAndVerify } from './heal-and-verify.ts';
import { runIsolated, whyIsolationUnavailable } from './isolation.ts';
import { checkRecordedHistories } from './check-histories.ts';
import { createChaosCluster, type ChaosCluster } from './machines.ts';
import { parseChaosOptions, usage, type ChaosOptions } from './options.ts';
import { startBusyThreads, runSeries } from './seed-series.ts';
import { ChaosRecorder } from './chaos-recorder.ts';
import { VirtualNetwork } from './virtual-network.ts';

/** Set inside the namespaces, to the path of the node bundle that was built outside. */
const insideVariable = 'SKEIN_CHAOS_INSIDE';

async function main(): Promise<number> {
  if (process.argv.includes('--help')) {
    process.stdout.write(`${usage}\n`);
    return 0;
  }
  const options = parseChaosOptions(process.argv.slice(2), Date.now());
  if (typeof options === 'string') {
    process.stderr.write(`${options}\n${usage}\n`);
    return 2;
  }
  if (options.seeds > 1) return runSeries(fileURLToPath(import.meta.url), process.argv.slice(2), options);
  const built = process.env[insideVariable];
  if (built !== undefined) return chaos(options, built, true);
  // The run uses this as its temporary folder, so its files are removed even if it is killed.
  const folder = mkdtempSync(join(tmpdir(), 'skein-chaos-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  // A bundled node starts with a sixth of the CPU time. From source, five nodes would not all be ready in time on a
  // busy machine.
  const program = await buildNodeBundle(folder);
  if (options.loopback || whyIsolationUnavailable() !== null) return chaos(options, program, false);
  const args = ['--seed', String(options.seed), ...process.argv.slice(2)];
  return runIsolated(fileURLToPath(import.meta.url), args, { [insideVariable]: program, TMPDIR: folder });
}

async function chaos(requested: ChaosOptions, program: string, inside: boolean): Promise<number> {
  const recorder = new ChaosRecorder((line) => void process.stdout.write(`${line}\n`));
  const unavailable = unavailableFaults(inside);
  const options = { ...requested, faults: requested.faults.filter((kind) => !unavailable.has(kind)) };
  recorder.logAndPrint(
    `chaos: ${options.nodes} nodes ${inside ? 'in network namespaces' : 'on loopback'} for ${options.minutes} min, seed ${options.seed}, faults ${options.faults.join(' ')}`,
  );
  for (const [kind, reason] of unavailable)
    if (requested.faults.includes(kind)) recorder.logAndPrint(`skipped: ${kind} (${reason})`);
  if (options.faults.length === 0) return 1;
  const machines = await createChaosCluster(
    options,
    program,
    inside ? new VirtualNetwork(options.nodes) : null,
    recorder,
  );
  let used = 'nothing was used to the end';
  try {
    const { tasks, calls, mail, queue, topic, posts } = await injectFaultsAndHeal(options, machines, recorder);
    const done = new Map([
      ['jobs acknowledged', tasks.ledger.size],
      ['calls answered', calls.answered],
      ['messages read', mail.confirmed],
      ['messages of a queue done', queue.confirmed],
      ['posts heard', topic.receivedCount],
      ['posts accepted without the log', posts.acceptedCount],
    ]);
    used = [...done].map(([what, count]) => `${count} ${what}`).join(', ');
    const lost = posts.silentlyLost('outside the window');
    used += `, ${lost} silently lost, and ${posts.silentlyLost('anywhere') - lost} within the window`;
    if (lost > 0) recorder.violation(`${lost} posts were lost silently, among: ${posts.absent}`);
    for (const [what, count] of done) if (count === 0) recorder.violation(`no ${what}`);
    for (const problem of tasks.problems()) recorder.violation(problem);
    for (const message of mail.open) recorder.violation(`message ${message} is lost`);
    for (const message of queue.open) recorder.violation(`message ${message} of the queue was never completed`);
    checkRecordedHistories(recorder);
  } catch (error) {
    recorder.violation(`the run broke off: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  } finally {
    saveRecords(options, machines, recorder);
    await machines.swarm.dispose();
  }
  const kinds = [...recorder.faults].map(([kind, count]) => `${kind}:${count}`).join(' ');
  recorder.logAndPrint(`faults ${kinds}; ${used}`);
  const done = recorder.operations.filter(({ end }) => end !== null).length;
  process.stdout.write(
    `chaos: nodes=${options.nodes} faults=${recorder.faultCount} operations=${done} violations=${recorder.violations.length} seed=${options.seed}\n`,
  );
  return recorder.violations.length === 0 && done > 0 && recorder.faultCount > 0 ? 0 : 1;
}

/** Runs the workloads under fault injection, then heals everything and verifies recovery. */
async function injectFaultsAndHeal(
  options: ChaosOptions,
  machines: ChaosCluster,
  recorder: ChaosRecorder,
): Promise<ChaosWorkloads> {
  const clients = await ChaosWorkloads.start(machines, recorder, options.seed);
  startBusyThreads(options.load);
  const { all, wires } = machines;
  const random = seededRandom(options.seed);
  const faultsEndAt = recorder.now + options.minutes * 60_000;
  await injectFaults(
    { machines: all, network: wires, options, recorder, random },
    options.faults,
    () => recorder.now < faultsEndAt,
  );
  await healAndVerify(machines, clients, recorder);
  await clients.stop();
  return clients;
}

function saveRecords(options: ChaosOptions, { all }: ChaosCluster, recorder: ChaosRecorder): void {
  if (options.keep === null && recorder.violations.length === 0) return;
  const folder = keepFolder(options);
  writeFileSync(join(folder, 'history.jsonl'), writeHistory(recorder.operations));
  writeFileSync(join(folder, 'story.log'), `${recorder.lines.join('\n')}\n`);
  for (const { name, log } of all) cpSync(log, join(folder, `${name}.log`), { force: true });
  process.stdout.write(`records are in ${folder}\n`);
}

function keepFolder(options: ChaosOptions): string {
  const folder = options.keep ?? fileURLToPath(new URL(`../../test-results/chaos-${options.seed}`, import.meta.url));
  mkdirSync(folder, { recursive: true });
  return folder;
}

const code = await main().catch((error: unknown) => {
  process.stderr.write(`chaos: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  return 1;
});
// After a failure clients may still wait for nodes that are gone.
process.exit(code);
