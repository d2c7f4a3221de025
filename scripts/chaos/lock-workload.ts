import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';

const lockNames = ['ledger', 'printer'];
const waitMs = 8_000;
/** Longer than any call should take. Needed because a suspended process never replies. */
const giveUpMs = 40_000;

/** A resource protected by fencing tokens: it rejects writes with a token lower than the highest it has seen. */
export class FencedResource {
  readonly #recorder: ChaosRecorder;
  readonly #highest = new Map<string, number>();

  constructor(recorder: ChaosRecorder) {
    this.#recorder = recorder;
  }

  write(resource: string, client: string, token: number): boolean {
    const accepted = token >= (this.#highest.get(resource) ?? 0);
    if (accepted) this.#highest.set(resource, token);
    this.#recorder.effects.push({ resource, client, token, at: this.#recorder.now, accepted });
    return accepted;
  }
}

/** Repeatedly acquires a lock, writes under it and releases it while `running()` is true. */
export async function runLockWorkload(options: {
  machine: ChaosMachine;
  recorder: ChaosRecorder;
  resource: FencedResource;
  random: Random;
  client: string;
  running: () => boolean;
}): Promise<void> {
  const { machine, random, running } = options;
  while (running()) {
    if (machine.awake) await holdOnce(options, lockNames[random.below(lockNames.length)] ?? 'ledger');
    await sleep(20 + random.below(60));
  }
}

type WorkloadContext = Parameters<typeof runLockWorkload>[0];

async function holdOnce(load: WorkloadContext, name: string): Promise<void> {
  const { machine, recorder, client } = load;
  const start = recorder.now;
  const abort = new AbortController();
  const tooLong = setTimeout(() => abort.abort(), giveUpMs);
  let token: number | null = null;
  try {
    const input = { name, label: client, waitMs };
    const events = await machine.node.api.locks.hold(input, { signal: abort.signal });
    const iterator = events[Symbol.asyncIterator]();
    for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) {
      if (next.value.type === 'waiting') continue;
      if (next.value.type === 'lost') break;
      token = next.value.token;
      const granted = recorder.now;
      const result = { token };
      recorder.operations.push({
        client,
        kind: 'acquire',
        key: name,
        arguments: {},
        result,
        start,
        end: granted,
        index: token,
      });
      await writeUnderLock(load, name, token, start, watchForLoss(iterator.next(), recorder));
      break;
    }
  } catch (error) {
    // Refused or disconnected before a grant. A grant that the client never receives ends with its session.
    if (token === null) recorder.log(`${client} did not get ${name}: ${String(error).slice(0, 150)}`);
  } finally {
    clearTimeout(tooLong);
    abort.abort();
  }
}

interface Loss {
  /** When the holder learned that the lock was lost or the call had ended; null until then. */
  at: number | null;
  readonly notified: Promise<void>;
}

/** Any event after the grant ends the hold: a `lost` event, or the end of the call to the node. */
function watchForLoss(next: Promise<unknown>, recorder: ChaosRecorder): Loss {
  const onLoss = (): void => {
    loss.at ??= recorder.now;
  };
  const loss: Loss = { at: null, notified: next.then(onLoss, onLoss) };
  return loss;
}

/** Holds the lock briefly, writing with its token, and stops as soon as the lock is lost. */
async function writeUnderLock(
  load: WorkloadContext,
  name: string,
  token: number,
  asked: number,
  loss: Loss,
): Promise<void> {
  const { machine, recorder, resource, random, client } = load;
  const granted = recorder.now;
  const pid = machine.node.pid;
  const holdMs = random.below(10) === 0 ? random.below(800) : 5 + random.below(60);
  while (recorder.now - granted < holdMs && loss.at === null) {
    resource.write(name, client, token);
    await Promise.race([sleep(Math.min(20, holdMs)), loss.notified]);
  }
  const end = loss.at ?? recorder.now;
  if (loss.at !== null) recorder.log(`${client} lost ${name}#${token}`);
  const disturbed = machine.disturbedSince(asked, pid);
  recorder.tenures.push({ resource: name, client, token, start: granted, end: disturbed ? granted : end });
  // A release is never acknowledged. If the session may have expired unnoticed, the release may date from right after
  // the grant.
  const release = { client, kind: 'release', key: name, arguments: { token }, result: null, end: null };
  recorder.operations.push({ ...release, start: disturbed ? granted : end });
}

/** Checks after healing that a lock can be acquired through `machine`. Throws if that takes longer than `withinMs`. */
export async function probeLock(machine: ChaosMachine, withinMs: number): Promise<number> {
  const signal = AbortSignal.timeout(withinMs);
  for await (const event of await machine.node.api.locks.hold({ name: `probe-${machine.name}` }, { signal })) {
    if (event.type === 'granted') return event.token;
    if (event.type === 'lost') throw new Error(`the probe's lock was lost: ${event.reason}`);
  }
  throw new Error('the call ended without a grant');
}
