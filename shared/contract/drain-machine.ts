import type { ClientOptions } from '@orpc/client';
import { backoffMs } from '../domain/backoff.ts';
import { failureError } from '../domain/failure.ts';
import { sentences, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import type { SkeinClient } from './client.ts';
import { dependentPrograms } from './dependent-programs.ts';

const polling = { firstMs: 250, longestMs: 2_000 };
/** Unlike a task, a program that uses the node may never end, and a pause does not keep the next from starting. */
export const programWaitMsMax = 60_000;

export interface MachineRef {
  readonly id: string;
  readonly name: string;
}

/** What a long operation needs from the command line or the window. */
export interface Waiting {
  readonly signal: NonNullable<ClientOptions<object>['signal']> & { readonly aborted: boolean };
  /** Must wait even after `signal` has aborted. */
  readonly sleep: (ms: number) => Promise<unknown>;
  /** Called repeatedly with what is being waited for. */
  readonly onProgress: (text: Text) => void;
}

/** Pauses a machine until it is resumed, and waits until its work has left. Returns what still needs it. `client` leads to that machine. */
export async function drainMachine(
  client: SkeinClient,
  machine: MachineRef,
  waiting: Waiting,
  handOver = async (): Promise<readonly string[]> =>
    (await client.swarm.handOver(undefined, { signal: waiting.signal })).neededFor,
): Promise<{ moving: number; withState: readonly string[]; neededFor: readonly string[]; warnings: readonly Text[] }> {
  const { moving, withState = [] } = await client.policy.drain();
  await waitWhile(() => tasksLeft(client, machine), waiting);
  const deadline = Date.now() + programWaitMsMax;
  await waitWhile(async () => {
    const programs = Date.now() < deadline ? await dependentPrograms(client, machine) : null;
    return programs === null ? null : msg('restart.waitsForPrograms', { programs });
  }, waiting);
  const neededFor = await handOver();
  const programs = await dependentPrograms(client, machine);
  return {
    moving,
    withState,
    neededFor,
    warnings: programs === null ? [] : [msg('restart.wouldInterrupt', { programs })],
  };
}

/** Polls until there is no reason to wait. Throws `cancelled`. */
export async function waitWhile(reason: () => Promise<Text | null>, waiting: Waiting): Promise<void> {
  for (let polls = 1; ; polls++) {
    const text = await reason();
    if (waiting.signal.aborted) throw failureError('cancelled', msg('restart.interrupted'));
    if (text === null) return;
    waiting.onProgress(text);
    await waiting.sleep(backoffMs(polling, polls));
  }
}

/** Describes the tasks on a machine. Null if there are none, or if it has gone offline, which the next call to it reports. */
export async function tasksLeft(
  client: SkeinClient,
  { id, name }: MachineRef,
  { withJobs = false } = {},
): Promise<Text | null> {
  const peer = (await client.peers.list()).view.peers.find((other) => other.id === id);
  if (peer?.state !== 'online' || !peer.assigned?.count) return null;
  const { count, first } = peer.assigned;
  const jobs = [...new Set(first.map((task) => `${task.job} (${task.name})`))].join(', ');
  const text = count === 1 ? msg('restart.waitsForTask', { name }) : msg('restart.waitsForTasks', { count, name });
  const { job = 0, status } = first.find((task) => task.status?.kind === 'suspended') ?? {};
  const suspended =
    status &&
    sentences(msg('status.jobIsSuspended', { job, status: status.text }), msg('machine.shareAlways', { name }));
  return sentences(text, withJobs ? msg('restart.ofJobs', { jobs }) : '', suspended);
}
