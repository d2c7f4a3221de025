/**
 * Real node processes under real faults: `npm run test:chaos -- --help` tells the options. Clients take locks, write keys, submit
 * tasks, call each other, send messages, share a queue and a topic meanwhile, and record what they are told; afterwards everything
 * is healed, must work again, and the records are judged. The last line sums up; the exit code is 0 only if nothing was wrong and
 * something was done.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '../src-main/core/machine/random.ts';
import { writeHistory } from '../test/checkers/history.ts';
import { Clients } from './chaos/clients.ts';
import { storm, unavailableFaults } from './chaos/faults.ts';
import { buildNodeProgram } from './build-desktop.ts';
import { heal } from './chaos/healing.ts';
import { runIsolated, whyNotIsolated } from './chaos/isolation.ts';
import { judge } from './chaos/judgement.ts';
import { foundMachines, type Machines } from './chaos/machines.ts';
import { parseOptions, usage, type ChaosOptions } from './chaos/options.ts';
import { loadProcessors, runSeries } from './chaos/series.ts';
import { Story } from './chaos/story.ts';
import { Wires } from './chaos/wires.ts';

/** Set inside the namespaces: the node's program, built outside. */
const insideVariable = 'SKEIN_CHAOS_INSIDE';

async function main(): Promise<number> {
  if (process.argv.includes('--help')) {
    process.stdout.write(`${usage}\n`);
    return 0;
  }
  const options = parseOptions(process.argv.slice(2), Date.now());
  if (typeof options === 'string') {
    process.stderr.write(`${options}\n${usage}\n`);
    return 2;
  }
  if (options.seeds > 1) return runSeries(fileURLToPath(import.meta.url), process.argv.slice(2), options);
  const built = process.env[insideVariable];
  if (built !== undefined) return chaos(options, built, true);
  // Whatever the run leaves in its folder goes with it, even when the run was killed.
  const folder = mkdtempSync(join(tmpdir(), 'skein-chaos-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  // As one file a node starts with a sixth of the work: on a busy machine five of them would not all be ready in time.
  const program = await buildNodeProgram(folder);
  if (options.loopback || whyNotIsolated() !== null) return chaos(options, program, false);
  const args = ['--seed', String(options.seed), ...process.argv.slice(2)];
  return runIsolated(fileURLToPath(import.meta.url), args, { [insideVariable]: program, TMPDIR: folder });
}

async function chaos(wanted: ChaosOptions, program: string, inside: boolean): Promise<number> {
  const story = new Story((line) => void process.stdout.write(`${line}\n`));
  const unavailable = unavailableFaults(inside);
  const options = { ...wanted, faults: wanted.faults.filter((kind) => !unavailable.has(kind)) };
  story.say(
    `chaos: ${options.nodes} nodes ${inside ? 'in network namespaces' : 'on loopback'} for ${options.minutes} min, seed ${options.seed}, faults ${options.faults.join(' ')}`,
  );
  for (const [kind, reason] of unavailable) if (wanted.faults.includes(kind)) story.say(`skipped: ${kind} (${reason})`);
  if (options.faults.length === 0) return 1;
  const machines = await foundMachines(options, program, inside ? new Wires(options.nodes) : null, story);
  let used = 'nothing was used to the end';
  try {
    const { tasks, calls, mail, queue, topic } = await weather(options, machines, story);
    const done = new Map([
      ['jobs acknowledged', tasks.ledger.size],
      ['calls answered', calls.answered],
      ['messages read', mail.confirmed],
      ['messages of a queue done', queue.confirmed],
      ['posts heard', topic.heard],
    ]);
    used = [...done].map(([what, count]) => `${count} ${what}`).join(', ');
    for (const [what, count] of done) if (count === 0) story.violation(`no ${what}`);
    for (const problem of tasks.problems()) story.violation(problem);
    for (const message of mail.open) story.violation(`message ${message} is lost`);
    for (const message of queue.open) story.violation(`message ${message} of the queue was never completed`);
    judge(story);
  } catch (error) {
    story.violation(`the run broke off: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  } finally {
    keepRecords(options, machines, story);
    await machines.swarm.dispose();
  }
  const kinds = [...story.faults].map(([kind, count]) => `${kind}:${count}`).join(' ');
  story.say(`faults ${kinds}; ${used}`);
  const done = story.operations.filter(({ end }) => end !== null).length;
  process.stdout.write(
    `chaos: nodes=${options.nodes} faults=${story.faultCount} operations=${done} violations=${story.violations.length} seed=${options.seed}\n`,
  );
  return story.violations.length === 0 && done > 0 && story.faultCount > 0 ? 0 : 1;
}

/** The storm, and the calm after it. */
async function weather(options: ChaosOptions, machines: Machines, story: Story): Promise<Clients> {
  const clients = await Clients.start(machines, story, options.seed);
  loadProcessors(options.load);
  const { all, wires } = machines;
  const random = seededRandom(options.seed);
  const stormEnds = story.now + options.minutes * 60_000;
  await storm({ machines: all, wires, options, story, random }, options.faults, () => story.now < stormEnds);
  await heal(machines, clients, story);
  await clients.end();
  return clients;
}

function keepRecords(options: ChaosOptions, { all }: Machines, story: Story): void {
  if (options.keep === null && story.violations.length === 0) return;
  const folder = keepFolder(options);
  writeFileSync(join(folder, 'history.jsonl'), writeHistory(story.operations));
  writeFileSync(join(folder, 'story.log'), `${story.lines.join('\n')}\n`);
  for (const { name, log } of all) cpSync(log, join(folder, `${name}.log`), { force: true });
  process.stdout.write(`records are in ${folder}\n`);
}

function keepFolder(options: ChaosOptions): string {
  const folder = options.keep ?? fileURLToPath(new URL(`../test-results/chaos-${options.seed}`, import.meta.url));
  mkdirSync(folder, { recursive: true });
  return folder;
}

const code = await main().catch((error: unknown) => {
  process.stderr.write(`chaos: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  return 1;
});
// After a failure clients may still wait for nodes that are gone.
process.exit(code);
