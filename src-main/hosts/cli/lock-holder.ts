import { setTimeout as pause } from 'node:timers/promises';
import type { CliContext } from './cli-context.ts';
import { exitCodes } from './exit-codes.ts';
import { startGroup, type ProcessGroup } from './process-group.ts';
import { commandWords } from './words.ts';

/** A group that must stop working under its lock has this long to do so by itself. */
const stopGraceMs = 2_000;
/** A node kills a program for up to two seconds before it says that the lock is lost. One that says nothing by then hangs. */
const lossNewsWithinMs = 4_000;
const lostEarly = 'it could no longer be relied on when the program was to begin';
const nodeHangs = 'the node does not answer, so the lease could not be renewed in time';
/** A node that hangs hears later that a program has ended. */
const endHeardWithinMs = 1_000;
const labelCharsMax = 200;

/** What kind of lock is wanted, beside its name. */
export interface LockTerms {
  /** Further locks, all or none. */
  readonly also: readonly string[];
  readonly mode: 'exclusive' | 'shared' | 'permit';
  /** Of a semaphore. */
  readonly permits: number;
  /** Null for the usual one. */
  readonly delayMs: number | null;
}

/** As the contract wants it. */
export const termsFields = ({ also, mode, permits, delayMs }: LockTerms) => ({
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
  /** Told when the lock was lost while, or before, the program ran. */
  readonly onLost?: () => void;
}

/** A lock in use: whose program runs, and under which token. */
interface Held {
  readonly name: string;
  readonly token: number;
  readonly group: ProcessGroup;
}

/**
 * Runs a program while holding a lock and answers with its exit code. The program is killed, with all it started, before the
 * lease is over, and when the node is gone: then somebody else may hold the lock, and the answer is 5. The node sees to it
 * also when this process is killed.
 */
export async function holdAndRun(context: CliContext, request: HoldRequest): Promise<number> {
  const node = await context.node();
  const leaving = new AbortController();
  let group: ProcessGroup | null = null;
  let interrupted = false;
  const unhook = context.world.onInterrupt(() => {
    interrupted = true;
    if (group === null) leaving.abort();
    else group.interrupt();
  });
  try {
    const events = await node.client.locks.hold(
      {
        name: request.name,
        ...termsFields(request.terms),
        label: (request.label ?? commandWords(request.argv)).slice(0, labelCharsMax),
        wait: request.wait,
        ...(request.waitMs === null ? {} : { waitMs: request.waitMs }),
      },
      { signal: leaving.signal },
    );
    for await (const event of events) {
      if (event.type === 'waiting')
        context.note(`Waiting for “${request.name}”, place ${event.position} in the queue.`);
      if (event.type === 'lost') return gaveUp(context, request, event.reason);
      if (event.type !== 'granted') continue;
      const { token, mark } = event;
      // Killed between the start and its news of it, this command must leave nothing behind.
      if (mark !== undefined && !(await succeeds(node.client.locks.guard({ name: request.name, token }))))
        return gaveUp(context, request, lostEarly);
      group = startUnderLock(context, request, event);
      return await runUntilLost(context, request, { name: request.name, token, group }, events, () => interrupted);
    }
    return gaveUp(context, request, 'the node ended the call');
  } catch (error) {
    if (leaving.signal.aborted) return exitCodes.interrupted;
    group?.stop(stopGraceMs);
    throw error;
  } finally {
    unhook();
    leaving.abort();
  }
}

function startUnderLock(
  { world }: CliContext,
  { name, argv }: HoldRequest,
  { token, mark }: { readonly token: number; readonly mark?: string | undefined },
): ProcessGroup {
  // Whoever ends what surrounds this command finds its program, too.
  const trees = [world.env['SKEIN_TREE'], mark].filter((each) => each !== undefined).join(',');
  const env = { ...world.env, SKEIN_LOCK: name, SKEIN_FENCING_TOKEN: String(token), SKEIN_TREE: trees };
  return startGroup({ argv, cwd: world.cwd, env, mark });
}

/** Tells the node whom to kill if this process dies first. */
async function guard(context: CliContext, { name, token, group }: Held): Promise<void> {
  if (group.pid === undefined) return;
  const { client } = await context.node();
  const { guarded } = await client.locks.guard({ name, token, pid: group.pid });
  if (!guarded)
    context.note(
      context.paint(
        'warn',
        `The node could not put “${name}” in charge of process ${group.pid}; it will only be stopped from here.`,
      ),
    );
}

type HoldEvents = AsyncIterable<
  { readonly type: 'waiting' } | { readonly type: 'granted' } | { readonly type: 'lost'; readonly reason: string }
>;

async function runUntilLost(
  context: CliContext,
  request: HoldRequest,
  held: Held,
  events: HoldEvents,
  wasInterrupted: () => boolean,
): Promise<number> {
  const { group } = held;
  const unguarded = new Promise<string>((resolve) => {
    void succeeds(guard(context, held)).then((isGuarded) => isGuarded || resolve(lostEarly));
  });
  const lost = Promise.race([watchForLoss(events), unguarded]);
  const first = await Promise.race([group.exit, lost]);
  if (typeof first !== 'string') {
    const endedByItself = !first.signalled && !wasInterrupted();
    const reason = first.signalled && !wasInterrupted() ? await lossBehind(context, held, lost) : null;
    // Nothing of its group may go on working once the lock is given back.
    group.stop(0);
    if (endedByItself) await noteEnd(context, held, lost);
    if (reason !== null) return gaveUp(context, request, reason);
    if (first.problem !== '') context.note(`skein: ${first.problem}`);
    return first.code;
  }
  group.stop(first === lostEarly ? 0 : stopGraceMs);
  await group.exit;
  return gaveUp(context, request, first);
}

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );

/** Without this the node ends whatever the program has started: also a service that is meant to stay. */
async function noteEnd(context: CliContext, { name, token, group }: Held, lost: Promise<string>): Promise<void> {
  if (group.pid === undefined) return;
  const { client } = await context.node();
  const heard = client.locks.guard({ name, token, pid: group.pid, isOver: true }).catch(() => lost);
  await Promise.race([heard, lost, pause(endHeardWithinMs, null, { ref: false })]);
}

/**
 * Whoever gives up a lock kills the program first and says why afterwards. Null when the lock is held as before: then somebody
 * else has ended the program.
 */
async function lossBehind(context: CliContext, held: Held, lost: Promise<string>): Promise<string | null> {
  const isHeld = guard(context, held).then(
    () => null,
    () => lost,
  );
  return Promise.race([lost, isHeld, pause(lossNewsWithinMs, nodeHangs, { ref: false })]);
}

/** Resolves with the reason as soon as the lock can no longer be relied on. */
async function watchForLoss(events: HoldEvents): Promise<string> {
  try {
    for await (const event of events) {
      if (event.type === 'lost') return event.reason;
    }
    return 'the node ended the call';
  } catch {
    return 'the node stopped or is gone'; // Whatever broke the line, the lease can no longer be watched.
  }
}

function gaveUp(context: CliContext, { name, onLost }: HoldRequest, reason: string): number {
  onLost?.();
  context.note(`skein: the lock “${name}” is lost: ${reason}`);
  context.note('  What ran under it was stopped. See who holds it now: skein lock list');
  return exitCodes.unavailable;
}
