import { setTimeout as pause } from 'node:timers/promises';
import { acquireLock, type Grant, type LockRequest } from '../../operations/acquire-lock.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { startGroup, type ProcessGroup } from '../child-processes/process-group.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { hasTerminal } from '../task-streams/terminal-sharing.ts';
import { createFenceMarker } from './fence-marker.ts';
import { fencesIn, fencesVariable, withMarker } from '../../../../shared/domain/fence.ts';
import { removeFileSync } from '../../../os/single-files.ts';

/** How long a process group gets to exit by itself after its lock is lost. */
const stopGraceMs = 2_000;
/**
 * A node spends up to two seconds killing the process before it reports the lock as lost. A node still silent after
 * this timeout is considered hung.
 */
const lossReportTimeoutMs = 4_000;
const lostEarly = 'its lease was no longer valid when the command was about to start';
const nodeHangs = 'the node does not answer, so the lease could not be renewed in time';
/** How long to wait for the node to acknowledge the process's exit. A hung node receives the report later. */
const exitReportTimeoutMs = 1_000;

interface HeldLock extends Grant {
  readonly name: string;
}

/** The command's exit code, or why the lock was lost. */
type Outcome = { readonly code: number } | { readonly loss: string };

/**
 * Runs a command while holding a lock and returns its exit code. The command and its descendants are killed before the
 * lease expires or when the node is gone; a latch then waits for the lock again, and otherwise the exit code is 5. The
 * node also kills them if this process is killed.
 */
export async function holdAndRun(
  context: CliContext,
  request: LockRequest,
  { argv, isLatch }: { readonly argv: readonly string[]; readonly isLatch: boolean },
): Promise<number> {
  const { name } = request;
  const interruption = new AbortController();
  const { signal } = interruption;
  let isRunning = false;
  const isDetached = isLatch && !hasTerminal();
  // To a daemon, SIGHUP means that it should reload its settings. A standby ends only with its terminal.
  const unhook = context.world.onInterrupt(
    (received) => (isLatch && (isRunning || isDetached) && received === 'SIGHUP') || interruption.abort(),
  );
  const onWaiting = (position: number): void => context.note(`Waiting for “${name}”, place ${position} in the queue.`);
  try {
    for (let isRequeued = false; ; isRequeued = true) {
      const grant = await acquireLock(reconnectorOf(context), request, { signal, onWaiting, isLatch, isRequeued });
      isRunning = true;
      const outcome = await runCommand(context, { ...grant, name }, argv, signal).finally(grant.release);
      isRunning = false;
      if (outcome === null && request.wait !== false) continue;
      if (outcome !== null && 'code' in outcome) return outcome.code;
      context.note(`skein: the lock “${name}” is lost: ${outcome?.loss ?? lostEarly}`);
      context.note('  The command was stopped. See who holds the lock now: skein lock list');
      if (!isLatch || signal.aborted) return exitCodes.unavailable;
      context.note(`Waiting to lead “${name}” again.`);
    }
  } catch (error) {
    if (signal.aborted) return exitCodes.interrupted;
    throw error;
  } finally {
    unhook();
  }
}

/** Returns null if the lock was lost before the command could start, as when it was granted just before a sleep. */
async function runCommand(
  context: CliContext,
  held: HeldLock,
  argv: readonly string[],
  interrupted: AbortSignal,
): Promise<Outcome | null> {
  const { world } = context;
  const { client, name, token, mark } = held;
  // Register with the node before spawning, so that nothing is left running if this process is killed before it reports
  // the pid.
  const isHeld = mark === undefined || (await succeeds(client.locks.guard({ name, token }, { signal: interrupted })));
  interrupted.throwIfAborted();
  if (!isHeld) return null;
  const marker = createFenceMarker(context.home);
  const ownFences = held.fences.map((fence) => (marker === null ? fence : withMarker(fence, marker)));
  const env = {
    ...world.env,
    SKEIN_LOCK: name,
    SKEIN_FENCING_TOKEN: String(token),
    [fencesVariable]: [...fencesIn(world.env), ...ownFences].join(' '),
  };
  const group = startGroup({ argv, cwd: world.cwd, env, mark });
  const unhook = world.onInterrupt((signal) => group.interrupt(signal));
  const outcome = await awaitOutcome(context, held, group, interrupted).finally(unhook);
  if (marker !== null && 'code' in outcome) removeFileSync(marker);
  return outcome;
}

async function awaitOutcome(
  context: CliContext,
  held: HeldLock,
  group: ProcessGroup,
  interrupted: AbortSignal,
): Promise<Outcome> {
  const { client, name, token, leaseMs } = held;
  const { pid } = group;
  /** Tells the node which process to kill if this process dies first. Fails unless the lock is still held. */
  const guard = (isOver = false): Promise<boolean> => succeeds(client.locks.guard({ name, token, pid, isOver }));
  const lost = Promise.race([held.lost, guard().then((isHeld) => (isHeld ? held.lost : lostEarly))]);
  const exit = await Promise.race([group.exit, lost]);
  if (typeof exit === 'string') {
    group.stop(exit === lostEarly ? 0 : stopGraceMs);
    await group.exit;
    return { loss: exit };
  }
  // The node stops the command first and reports the loss afterwards, and a command may answer SIGTERM with any exit code.
  // So that counts only once the node has confirmed the lock.
  const endedByItself = !exit.signalled && !interrupted.aborted;
  const silence = pause(endedByItself ? leaseMs : lossReportTimeoutMs, nodeHangs, { ref: false });
  const loss = await Promise.race([lost, guard().then((isHeld) => (isHeld ? null : lost)), silence]);
  // No process of the group may keep running once the lock is released.
  group.stop(0);
  if (loss !== null) return { loss };
  // Without this report, the node would also kill the daemons that the command has left on purpose.
  if (endedByItself) await Promise.race([guard(true), pause(exitReportTimeoutMs, null, { ref: false })]);
  if (exit.problem !== '') context.note(`skein: ${exit.problem}`);
  return exit;
}

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );
