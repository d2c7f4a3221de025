/**
 * Lock guard test: processes append to one file while they hold a lock, and their nodes, `skein lock` commands and
 * spawn helpers are suspended, killed or disconnected. No holder may write after the next one has started. Tasks do the
 * same under a separate lock.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { seededRandom } from '../../src-main/core/machine/random.ts';
import { buildNodeBundle } from '../build/build-desktop.ts';
import { runIsolated, whyIsolationUnavailable } from '../chaos/isolation.ts';
import { VirtualNetwork } from '../chaos/virtual-network.ts';
import { holderFaults } from './holder-faults.ts';
import { LockUser, submitTasks } from './lock-users.ts';
import { TokenLog } from './token-log.ts';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { NodeProcess, until } from '../swarm/node-process.ts';

/** Set inside the namespaces, to the path of the node bundle that was built outside. */
const insideVariable = 'SKEIN_GUARD_INSIDE';
const machines = ['one', 'two', 'three'];
const sessionTtlMs = 4_000;
const holderWithinMs = 120_000;
const log = (line: string): void => void process.stdout.write(`${line}\n`);

async function main(): Promise<number> {
  const { values } = parseArgs({ options: { rounds: { type: 'string', default: '200' }, seed: { type: 'string' } } });
  const rounds = Number(values.rounds);
  const seed = Number(values.seed ?? Date.now() % 1_000_000);
  if (!Number.isInteger(rounds) || rounds < 1 || rounds > 10_000 || !Number.isInteger(seed)) {
    process.stderr.write('usage: npm run test:guard -- [--rounds 1..10000] [--seed N]\n');
    return 2;
  }
  const built = process.env[insideVariable];
  if (built !== undefined) return injectHolderFaults(rounds, seed, built, new VirtualNetwork(machines.length));
  // The run uses this as its temporary folder, so its files are removed even if it is killed.
  const folder = mkdtempSync(join(tmpdir(), 'skein-guard-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  const program = await buildNodeBundle(folder);
  const whyNot = whyIsolationUnavailable();
  if (whyNot === null) {
    const args = ['--rounds', String(rounds), '--seed', String(seed)];
    return runIsolated(fileURLToPath(import.meta.url), args, { [insideVariable]: program, TMPDIR: folder });
  }
  log(`no machine is cut off: ${whyNot}`);
  return injectHolderFaults(rounds, seed, program, null);
}

async function injectHolderFaults(
  rounds: number,
  seed: number,
  program: string,
  network: VirtualNetwork | null,
): Promise<number> {
  log(`guard test: rounds=${rounds} seed=${seed}`);
  const swarm = await createSwarm(program, network);
  const byCommands = new TokenLog(join(swarm.folder, 'commands'));
  const byTasks = new TokenLog(join(swarm.folder, 'tasks'));
  const users = swarm.nodes.map((node, at) => new LockUser(node, byCommands.file, seededRandom(seed + at + 1)));
  let running = true;
  let needless = 0;
  try {
    const tasks = submitTasks(swarm, byTasks.file, seededRandom(seed + 9), () => running);
    const random = seededRandom(seed);
    const faults = [...holderFaults(network)];
    for (let round = 1; round <= rounds; round++) {
      const { token, machine } = await nextWrite(byCommands);
      await sleep(random.below(500));
      const index = users.findIndex(({ node }) => node.name === machine);
      const user = users[index];
      if (user === undefined) throw new Error(`${machine} is no machine of this run`);
      const fitting = faults.filter(([, { missesDaemons }]) => missesDaemons !== true || !user.hasDaemon);
      const [name = '', fault] = fitting[random.below(fitting.length)] ?? [];
      if (fault === undefined) continue;
      await fault.run({ index, node: user.node, command: user.command }, sessionTtlMs, random);
      const isEnded = fault.isHarmless === true && (await nextWrite(byCommands)).token !== token;
      if (fault.isHarmless !== true) await nextWrite(byCommands, token);
      if (isEnded) needless += 1;
      log(`  ${round}. ${machine} with token ${token}: ${name}${isEnded ? ', which ended the program' : ''}`);
      // A process that outlived its lock keeps writing, so further rounds would be meaningless.
      if (byCommands.check().violations.length > 0) break;
    }
    running = false;
    await tasks;
    const commands = byCommands.check();
    const ofTasks = byTasks.check();
    const violations = [...commands.violations, ...ofTasks.violations];
    for (const violation of violations) log(`VIOLATION ${violation}`);
    log(
      `guard: rounds=${rounds} holders=${commands.holders} tasks=${ofTasks.holders} needless=${needless} overlaps=${violations.length} seed=${seed}`,
    );
    return violations.length === 0 && commands.holders > 0 ? 0 : 1;
  } finally {
    for (const user of users) user.stop();
    await swarm.dispose();
  }
}

function createSwarm(program: string, network: VirtualNetwork | null): Promise<LocalSwarm> {
  let built = 0;
  const build = (name: string, home: string): NodeProcess => {
    const index = built++;
    const listen = network === null ? [] : ['--listen', network.address(index)];
    const flags = [...listen, '--slots', '2', '--session-ttl-ms', String(sessionTtlMs), '--log-level', 'info'];
    return new NodeProcess({ name, home, program, flags, inside: network?.inside(index) ?? [] });
  };
  return LocalSwarm.found({ name: 'guard', machines, build });
}

/** Waits for a new write whose token is not `after`, and returns its writer. */
async function nextWrite(
  tokenLog: TokenLog,
  after: number | null = null,
): Promise<{ readonly token: number; readonly machine: string }> {
  const before = tokenLog.latest()?.bytes ?? 0;
  return until('somebody to write', holderWithinMs, () => {
    const latest = tokenLog.latest();
    return Promise.resolve(latest !== null && latest.bytes > before && latest.token !== after ? latest : null);
  });
}

const code = await main().catch((error: unknown) => {
  process.stderr.write(`guard test: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  return 1;
});
// Commands may still wait for nodes that are gone.
process.exit(code);
