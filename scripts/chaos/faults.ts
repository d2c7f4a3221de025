import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import { findSystemTool } from '../tools/system-tools.ts';
import { whyIsolationUnavailable } from './isolation.ts';
import { whyFaultLibraryUnavailable, type ChaosMachine } from './machines.ts';
import type { ChaosOptions, FaultKind } from './options.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import type { VirtualNetwork } from './virtual-network.ts';

/** How long a process is suspended, in session TTLs: usually drawn around the mean, and one time in six the maximum. */
const stopTtlsMean = 1.5;
const stopTtlsMax = 10;
const backWithinMs = 20_000;
const hour = 3_600;
const clockJumps = [hour, -hour, 24 * hour, -24 * hour, 3_650 * 24 * hour, 5, -5];

/** Returns the reason for each kind of fault that cannot be injected on this system. */
export function unavailableFaults(isolated: boolean): Map<FaultKind, string> {
  const reasons = new Map<FaultKind, string>();
  const noNamespaces = isolated ? null : (whyIsolationUnavailable() ?? '--loopback was given');
  const noFilter = findSystemTool('nft') === null ? 'nft is not installed (Debian: apt-get install nftables)' : null;
  const markUnavailable = (kinds: readonly FaultKind[], reason: string | null): void => {
    if (reason !== null) for (const kind of kinds) if (!reasons.has(kind)) reasons.set(kind, reason);
  };
  markUnavailable(['cut', 'partition', 'loss', 'flap', 'full-disk'], noNamespaces);
  markUnavailable(['cut', 'partition', 'loss'], noFilter);
  markUnavailable(['disk-error'], whyFaultLibraryUnavailable('disk'));
  markUnavailable(['clock'], whyFaultLibraryUnavailable('clock'));
  if (process.platform === 'win32') markUnavailable(['stop'], 'Windows has no signal that stops a process');
  return reasons;
}

interface FaultContext {
  readonly machines: readonly ChaosMachine[];
  readonly network: VirtualNetwork | null;
  readonly options: ChaosOptions;
  readonly recorder: ChaosRecorder;
  readonly random: Random;
}

/** Injects random faults, some overlapping, while `until()` returns true. Each fault undoes itself. */
export async function injectFaults(
  context: FaultContext,
  kinds: readonly FaultKind[],
  until: () => boolean,
): Promise<void> {
  const { random } = context;
  const underway = new Set<Promise<void>>();
  while (until()) {
    const kind = kinds[random.below(kinds.length)];
    const machine = context.machines[random.below(context.machines.length)];
    if (kind === undefined || machine === undefined) return;
    const fault = injectFault(context, kind, machine).finally(() => underway.delete(fault));
    underway.add(fault);
    // Usually wait for recovery between faults, but sometimes let the next one overlap.
    if (random.below(10) < 7 || underway.size > 2) await Promise.race([Promise.all(underway), ended(until)]);
    await sleep(500 + random.below(2_500));
  }
  await Promise.all(underway);
}

async function ended(until: () => boolean): Promise<void> {
  while (until()) await sleep(100);
}

/** Draws from an exponential distribution with mean `meanMs`, capped at ten times the mean. */
const exponential = (random: Random, meanMs: number): number =>
  Math.min(10 * meanMs, -Math.log(1 - random.next()) * meanMs);

const stopTtls = (random: Random): number =>
  random.below(6) === 0 ? stopTtlsMax : Math.min(stopTtlsMax, exponential(random, stopTtlsMean));

async function injectFault(context: FaultContext, kind: FaultKind, machine: ChaosMachine): Promise<void> {
  const { recorder, random, options } = context;
  switch (kind) {
    case 'kill':
      recorder.fault(kind, machine.name);
      await machine.kill();
      await sleep(exponential(random, 400));
      return restartAndWait([machine]);
    case 'outage': {
      const victims = context.machines.filter(() => random.below(10) < 7);
      recorder.fault(kind, victims.map(({ name }) => name).join(', '));
      await Promise.all(victims.map((victim) => victim.kill()));
      await sleep(exponential(random, 300));
      return restartAndWait(victims);
    }
    case 'stop':
      return suspend(context, machine, options.sessionTtlMs * stopTtls(random));
    case 'clock':
      return jumpClock(context, machine);
    case 'disk-error':
      if (!machine.awake) return;
      recorder.fault(kind, `half of the syncs of ${machine.name} fail`);
      machine.failSyncs();
      await sleep(exponential(random, 3_000));
      // A process that never noticed the errors would keep its failing disk forever. A restart gives it a healthy one.
      if (machine.node.running && machine.diskFailed) await machine.kill();
      return restartAndWait([machine]);
    case 'full-disk': {
      const forMs = exponential(random, 3_000);
      recorder.fault(kind, `${machine.name} for ${forMs.toFixed(0)} ms`);
      await machine.fillDisk();
      await sleep(forMs);
      machine.freeDisk();
      return;
    }
    default:
      return disturbNetwork(context, kind, machine);
  }
}

/** Restarts machines and waits for them. Without the wait, faults would mostly hit machines that are still starting. */
async function restartAndWait(machines: readonly ChaosMachine[]): Promise<void> {
  for (const machine of machines) machine.revive();
  for (let waited = 0; waited < backWithinMs && !machines.every(({ awake }) => awake); waited += 100) await sleep(100);
}

async function suspend({ recorder }: FaultContext, machine: ChaosMachine, forMs: number): Promise<void> {
  if (!machine.awake) return;
  recorder.fault('stop', `${machine.name} for ${forMs.toFixed(0)} ms`);
  const over = machine.disturb();
  machine.freeze(true);
  await sleep(forMs);
  machine.freeze(false);
  // A resumed node needs a moment to correct its stale state.
  setTimeout(over, 1_000).unref();
}

async function jumpClock({ recorder, random, options }: FaultContext, machine: ChaosMachine): Promise<void> {
  const seconds = clockJumps[random.below(clockJumps.length)] ?? hour;
  recorder.fault('clock', `${machine.name} by ${seconds} s`);
  machine.setClock(seconds);
  await sleep(1_000 + exponential(random, options.sessionTtlMs));
  machine.setClock(0);
}

async function disturbNetwork(context: FaultContext, kind: FaultKind, machine: ChaosMachine): Promise<void> {
  const { network, recorder, random, machines } = context;
  if (network === null) return;
  const others = machines.filter((other) => other !== machine);
  const other = others[random.below(others.length)];
  if (other === undefined) return;
  const forMs = exponential(random, 3_000);
  switch (kind) {
    case 'cut':
      recorder.fault(kind, `${machine.name} -> ${other.name} for ${forMs.toFixed(0)} ms`);
      network.drop(machine.index, other.index, 1);
      break;
    case 'partition':
      recorder.fault(kind, `${machine.name} from all others for ${forMs.toFixed(0)} ms`);
      for (const { index } of others) {
        network.drop(machine.index, index, 1);
        network.drop(index, machine.index, 1);
      }
      break;
    case 'loss': {
      const share = (1 + random.below(4)) / 10;
      recorder.fault(kind, `${share * 100} % of what ${machine.name} receives for ${forMs.toFixed(0)} ms`);
      for (const { index } of others) network.drop(index, machine.index, share);
      break;
    }
    default: {
      const times = 1 + random.below(4);
      recorder.fault('flap', `${machine.name}, ${times} times`);
      for (let time = 0; time < times; time++) {
        network.setLink(machine.index, 'down');
        await sleep(100 + random.below(600));
        network.setLink(machine.index, 'up');
        await sleep(100 + random.below(600));
      }
      return;
    }
  }
  await sleep(forMs);
  // What a machine accepted while it was cut off is nowhere else.
  const losesPower = kind === 'partition' && random.below(2) === 0;
  if (losesPower) {
    recorder.fault('kill', `${machine.name}, while it is cut off`);
    await machine.kill();
  }
  // This also heals overlapping network faults early, which is just another valid change of the network.
  network.heal();
  if (losesPower) await restartAndWait([machine]);
}
