import { setTimeout as pause } from 'node:timers/promises';
import type { CliContext } from './cli-context.ts';
import { exitCodes } from './exit-codes.ts';
import { startGroup, type ProcessGroup } from './process-group.ts';
import { formatArgv } from './format.ts';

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
const labelCharsMax = 200;

/** The options of a lock request other than the name. */
export interface LockTerms {
  /** Additional locks, acquired all or none. */
  readonly also: readonly string[];
  readonly mode: 'exclusive' | 'shared' | 'permit';
  /** The number of permits, for a semaphore. */
  readonly permits: number;
  /** The lock delay after a loss; null for the default. */
  readonly delayMs: number | null;
}

/** Converts lock terms to the fields of the API request. */
export const lockTermsFields = ({ also, mode, permits, delayMs }: LockTerms) => ({
  also: [...also],
  mode,
  permits,
  ...(delayMs === null ? {} : { delayMs }),
});

export interface HoldRequest {
  readonly name: string;
  readonly terms: LockTerms;
  readonly argv: readonly string[];
  readonly label: string | null;
  readonly wait: boolean;
  readonly waitMs: number | null;
  /** Called if the lock was lost before or while the command ran. */
  readonly onLost?: () => void;
}

/** A held lock with its fencing token and the process group running under it. */
interface HeldLock {
  readonly name: string;
  readonly token: number;
  readonly group: ProcessGroup;
}

/**
 * Runs a command while holding a lock and returns its exit code. The command and its descendants are killed before the
 * lease expires or when the node is gone; since another holder may then get the lock, the exit code is 5. The node also
 * kills them if this process is killed.
 */
export async function holdAndRun(context: CliContext, request: HoldRequest): Promise<number> {
  const node = await context.node();
  const stop = new AbortController();
  let group: ProcessGroup | null = null;
  let interrupted = false;
  const unhook = context.world.onInterrupt(() => {
    interrupted = true;
    if (group === null) stop.abort();
    else group.interrupt();
  });
  try {
    const events = await node.client.locks.hold(
      {
        name: request.name,
        ...lockTermsFields(request.terms),
        label: (request.label ?? formatArgv(request.argv)).slice(0, labelCharsMax),
        wait: request.wait,
        ...(request.waitMs === null ? {} : { waitMs: request.waitMs }),
      },
      { signal: stop.signal },
    );
    for await (const event of events) {
      if (event.type === 'waiting')
        context.note(`Waiting for “${request.name}”, place ${event.position} in the queue.`);
      if (event.type === 'lost') return reportLockLost(context, request, event.reason);
      if (event.type !== 'granted') continue;
      const { token, mark } = event;
      // Register with the node before spawning, so that nothing is left running if this process is killed before it
      // reports the pid.
      if (mark !== undefined && !(await succeeds(node.client.locks.guard({ name: request.name, token }))))
        return reportLockLost(context, request, lostEarly);
      group = startUnderLock(context, request, event);
      return await runUntilLost(context, request, { name: request.name, token, group }, events, () => interrupted);
    }
    return reportLockLost(context, request, 'the node ended the call');
  } catch (error) {
    if (stop.signal.aborted) return exitCodes.interrupted;
    group?.stop(stopGraceMs);
    throw error;
  } finally {
    unhook();
    stop.abort();
  }
}

function startUnderLock(
  { world }: CliContext,
  { name, argv }: HoldRequest,
  { token, mark }: { readonly token: number; readonly mark?: string | undefined },
): ProcessGroup {
  // Keep the enclosing tree marks, so that killing the outer process tree also finds this child.
  const trees = [world.env['SKEIN_TREE'], mark].filter((each) => each !== undefined).join(',');
  const env = { ...world.env, SKEIN_LOCK: name, SKEIN_FENCING_TOKEN: String(token), SKEIN_TREE: trees };
  return startGroup({ argv, cwd: world.cwd, env, mark });
}

/** Tells the node which process to kill if this process dies first. */
async function registerProcess(context: CliContext, { name, token, group }: HeldLock): Promise<void> {
  if (group.pid === undefined) return;
  const { client } = await context.node();
  const { guarded } = await client.locks.guard({ name, token, pid: group.pid });
  if (!guarded)
    context.note(
      context.paint(
        'warn',
        `The node could not attach process ${group.pid} to “${name}”; only this command can stop it if the lock is lost.`,
      ),
    );
}

type HoldEvents = AsyncIterable<
  { readonly type: 'waiting' } | { readonly type: 'granted' } | { readonly type: 'lost'; readonly reason: string }
>;

async function runUntilLost(
  context: CliContext,
  request: HoldRequest,
  held: HeldLock,
  events: HoldEvents,
  wasInterrupted: () => boolean,
): Promise<number> {
  const { group } = held;
  const unguarded = new Promise<string>((resolve) => {
    void succeeds(registerProcess(context, held)).then((isGuarded) => isGuarded || resolve(lostEarly));
  });
  const lost = Promise.race([watchForLoss(events), unguarded]);
  const first = await Promise.race([group.exit, lost]);
  if (typeof first !== 'string') {
    const endedByItself = !first.signalled && !wasInterrupted();
    const reason = first.signalled && !wasInterrupted() ? await findLossReason(context, held, lost) : null;
    // No process of the group may keep running once the lock is released.
    group.stop(0);
    if (endedByItself) await reportExit(context, held, lost);
    if (reason !== null) return reportLockLost(context, request, reason);
    if (first.problem !== '') context.note(`skein: ${first.problem}`);
    return first.code;
  }
  group.stop(first === lostEarly ? 0 : stopGraceMs);
  await group.exit;
  return reportLockLost(context, request, first);
}

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );

/**
 * Reports a normal exit. Otherwise the node kills everything the command started, including daemons that are meant to
 * keep running.
 */
async function reportExit(context: CliContext, { name, token, group }: HeldLock, lost: Promise<string>): Promise<void> {
  if (group.pid === undefined) return;
  const { client } = await context.node();
  const reported = client.locks.guard({ name, token, pid: group.pid, isOver: true }).catch(() => lost);
  await Promise.race([reported, lost, pause(exitReportTimeoutMs, null, { ref: false })]);
}

/**
 * Finds out whether the command was killed because the lock was lost: the node kills first and reports the reason
 * afterwards. Returns null if the lock is still held, meaning that something else killed it.
 */
async function findLossReason(context: CliContext, held: HeldLock, lost: Promise<string>): Promise<string | null> {
  const isHeld = registerProcess(context, held).then(
    () => null,
    () => lost,
  );
  return Promise.race([lost, isHeld, pause(lossReportTimeoutMs, nodeHangs, { ref: false })]);
}

/** Resolves with the reason as soon as the lock can no longer be relied on. */
async function watchForLoss(events: HoldEvents): Promise<string> {
  try {
    for await (const event of events) {
      if (event.type === 'lost') return event.reason;
    }
    return 'the node ended the call';
  } catch {
    return 'the node stopped or is gone'; // Whatever broke the connection, the lease can no longer be monitored.
  }
}

function reportLockLost(context: CliContext, { name, onLost }: HoldRequest, reason: string): number {
  onLost?.();
  context.note(`skein: the lock “${name}” is lost: ${reason}`);
  context.note('  The command was stopped. See who holds the lock now: skein lock list');
  return exitCodes.unavailable;
}
