import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { slot, ownerOf, type NodeId, type Slot } from '../../../../shared/domain/ids.ts';
import { LogCopy, type LogEntry, type LogUpdate } from '../../../core/job-log/log-copy.ts';
import type { FollowerContact } from '../../../core/job-log/writer-maintenance.ts';
import { baseLevel, supportedLevel } from '../../../core/levels/feature-levels.ts';
import type { Instant } from '../../../core/machine/time.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import { messages } from '../../../formats/requests.ts';
import { pause } from '../../common/backoff.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { malformed, type Exchange } from '../../common/exchange.ts';
import { jobDigests, jobDigest, type JobDigests } from './job-digests.ts';
import { mayWriteLogs, type JobLogContext } from './job-log-context.ts';
import {
  keepAliveMs,
  readRequests,
  readUpdate,
  writeUpdate,
  type LogPosition,
  type LogService,
} from './job-log-protocol.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';

const redialMs = 400;
/** How long a new job waits for machines that were just contacted to announce their capacity. */
const gatherMs = 1_000;
/** How long a writer that stops waits for its last entries to be received. */
const drainMs = 500;
/** How many recent entries are retained for followers that are slightly behind. Followers further behind get a snapshot. */
const recentMax = 4_096;
const entriesPerMessage = 64;
/** With more followers than this, entries about other machines' tasks are sent to a follower in batches. */
const promptFollowersMax = 8;
const batchMsPerFollower = 20;
const waitPollMs = 5;

interface FollowerStreamsOptions extends JobLogContext {
  readonly service: LogService;
  readonly epoch: string;
  /** The epoch and slot of the copy that this writer started from. */
  readonly base: LogPosition;
  readonly copy: () => LogCopy;
  /** Merges a follower's branch, and resolves when it is part of the log. */
  readonly merge: (branch: LogCopy) => Promise<void>;
  /**
   * Accepts a follower's requests, and resolves when the writer can take more. Throws if the sender may not make one of
   * them.
   */
  readonly acceptRequests: (from: NodeId, requests: readonly Request[]) => Promise<void>;
}

interface Follower {
  readonly since: Instant;
  state: 'opening' | 'answered' | 'following' | 'closed';
  /** Called when there is something to send. */
  wake: () => void;
}

/** The writer's side of the streams to all machines that follow a job log. */
export class FollowerStreams {
  readonly #options: FollowerStreamsOptions;
  readonly #followers = new Map<NodeId, Follower>();
  /** For each other epoch, the slot up to which it has been merged into this one. */
  readonly #merged: Map<string, Slot>;
  readonly #stopping = new AbortController();
  #recent: LogEntry[] = [];
  /** Branches are read one at a time, since most followers have the same one. */
  readonly #merging = new ConcurrencyLimiter(1);
  readonly #batchTimer: EarliestTimer;
  #isDraining = false;

  constructor(options: FollowerStreamsOptions) {
    this.#options = options;
    this.#batchTimer = new EarliestTimer(options.clock, () => this.#wake());
    this.#merged = new Map([[options.base.epoch, options.base.slot]]);
  }

  stop(): void {
    this.#stopping.abort();
    this.#batchTimer.stop();
    this.#wake();
  }

  /** Sends the remaining entries and closes the streams gracefully. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    this.#wake();
    const until = this.#options.clock.now() + drainMs;
    await this.#waitWhile((_node, { state }, now) => state === 'following' && now < until);
  }

  /** Resolves when the machines that were just contacted have opened their sessions, so that all are considered for a job. */
  sessionsOpened(): Promise<void> {
    const { copy } = this.#options;
    return this.#waitWhile(
      (node, { since, state }, now) =>
        state !== 'closed' && now - since < gatherMs && copy().state.sessions.ofNode(node) === null,
    );
  }

  /** Sends a committed update to the followers. */
  publish(update: LogUpdate): void {
    if (update.type === 'snapshot') {
      this.#recent = [];
      return this.#wake();
    }
    this.#recent.push(...update.entries);
    if (this.#recent.length >= 2 * recentMax) this.#recent = this.#recent.slice(-recentMax);

    const concerned = this.#followers.size > promptFollowersMax ? concernedBy(update.entries) : null;
    if (concerned === null) return this.#wake();
    for (const [node, follower] of this.#followers)
      if (concerned.has(node) || node === this.#options.consensus.writer) follower.wake();
    this.#batchTimer.within(batchMsPerFollower * this.#followers.size);
  }

  contactWith(node: NodeId): FollowerContact {
    if (this.#followers.get(node)?.state === 'following') return 'following';
    return this.#options.connected().includes(node) ? 'connected' : 'unreachable';
  }

  /** Opens a stream to every connected member that has none. */
  dial(): void {
    const { connected, clock, logger } = this.#options;
    for (const node of connected()) {
      if (this.#followers.has(node)) continue;
      const follower: Follower = { since: clock.now(), state: 'opening', wake: () => undefined };
      this.#followers.set(node, follower);
      void this.#serve(node, follower)
        .catch((error: unknown) => logger.debug('a job log stream ended', { node, reason: String(error) }))
        .then(() => {
          follower.state = 'closed';
          return pause(clock, redialMs, this.#stopping.signal);
        })
        .finally(() => this.#followers.delete(node));
    }
  }

  async #waitWhile(isPending: (node: NodeId, follower: Follower, now: Instant) => boolean): Promise<void> {
    const { clock } = this.#options;
    while ([...this.#followers].some(([node, follower]) => isPending(node, follower, clock.now())))
      if (!(await pause(clock, waitPollMs, this.#stopping.signal))) return;
  }

  #wake(): void {
    for (const follower of this.#followers.values()) follower.wake();
  }

  /**
   * The level that a follower must support. While the swarm is below the base level, the machines of every earlier release work by that
   * lower level's rules, so none of them may run this log's tasks.
   */
  #levelToFollow(): number {
    const { consensus, copy } = this.#options;
    return consensus.state.levels.isBelowBase ? supportedLevel : Math.max(baseLevel, copy().state.levels.level);
  }

  #serve(node: NodeId, follower: Follower): Promise<void> {
    const { rpc, service, epoch, copy } = this.#options;
    const hello = { author: copy().owner, edition: epoch, level: this.#levelToFollow() };
    return rpc.exchange(service, node, hello, this.#stopping.signal, (stream) =>
      this.#lead(stream, follower).finally(() => {
        stream.abort('the stream is no longer needed');
        follower.wake();
      }),
    );
  }

  /** Runs one stream: merges the follower's branch if it has one, then sends it updates and accepts its requests. */
  async #lead(stream: Exchange, follower: Follower): Promise<void> {
    const {
      known: followerSlot,
      branch,
      elsewhere: hasDeclined,
      ...reply
    } = await stream.read(this.#options.service.response);
    follower.state = 'answered';
    if (hasDeclined === true) return;

    const digests = new Map(reply.digests);
    await this.#merging.run(async () => {
      if (branch) return this.#mergeBranch({ epoch: branch.edition, slot: branch.slot }, digests, stream);
    });

    follower.state = 'following';
    this.#sendUpdates(stream, follower, followerSlot, digests).catch((error: unknown) => stream.abort(String(error)));
    for (;;) {
      const batch = await readRequests(stream);
      if (batch === null) return;
      await this.#options.acceptRequests(stream.peer, batch);
    }
  }

  async #mergeBranch(branch: LogPosition, digests: JobDigests, stream: Exchange): Promise<void> {
    const { copy, roleOf, merge } = this.#options;
    const isMerged = (this.#merged.get(branch.epoch) ?? -1) >= branch.slot;
    if (!mayWriteLogs(roleOf(stream.peer)) || isMerged)
      return stream.send(messages.logWanted, { wanted: false, except: null });

    // The follower leaves out the jobs on which both copies agree.
    const except = [...jobDigests(copy())].flatMap(([job, digest]) => (digests.get(job) === digest ? job : []));
    await stream.send(messages.logWanted, { wanted: true, except });
    const update = await readUpdate(stream);
    if (update?.type !== 'snapshot') throw malformed('no snapshot of its job log');
    await merge(unwrapResult(LogCopy.restore(copy().owner, { ...update.snapshot, jobs: undefined })));
    this.#merged.set(branch.epoch, branch.slot);
  }

  async #sendUpdates(stream: Exchange, follower: Follower, followerSlot: Slot, digests: JobDigests): Promise<void> {
    while (follower.state === 'following' && !this.#stopping.signal.aborted) {
      const copy = this.#options.copy();
      const recentIndex = followerSlot + 1 - (this.#recent[0]?.slot ?? Infinity);
      if (followerSlot === copy.slot) {
        if (this.#isDraining) return stream.closeWrite();
        const isKeepAliveDue = await this.#waitForWork(follower);
        if (isKeepAliveDue) await writeUpdate(stream, null);
      } else if (recentIndex >= 0 && followerSlot < copy.slot) {
        const entries = this.#recent.slice(recentIndex, recentIndex + entriesPerMessage);
        followerSlot = slot(followerSlot + entries.length);
        await writeUpdate(stream, { type: 'entries', entries });
      } else {
        // An unfinished job may have changed at the follower and then changed back here, so it is always sent.
        const snapshot = copy.snapshot((job) => job.endedAt === null || digests.get(job.id) !== jobDigest(job));
        followerSlot = copy.slot;
        digests = jobDigests(copy);
        await writeUpdate(stream, { type: 'snapshot', snapshot });
      }
    }
  }

  /** Resolves to true when a keep-alive is due, and to false when woken. */
  #waitForWork(follower: Follower): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = this.#options.clock.setTimer(keepAliveMs, () => resolve(true));
      follower.wake = () => {
        cancel();
        resolve(false);
      };
    });
  }
}

/** The commands that matter at once only to their sender and to the workers that they name. */
const routineCommands = /^(tasks-assigned|attempts-|inputs-copied|session-opened|machine-described)/;

/** The machines that are waiting for these entries; null if any machine may be. */
function concernedBy(entries: readonly LogEntry[]): ReadonlySet<NodeId> | null {
  const nodes = new Set<NodeId>();
  for (const { client, command } of entries.map(({ logged }) => logged.request)) {
    if (!routineCommands.test(command.type)) return null;
    nodes.add(ownerOf(client));
    if (command.type === 'tasks-assigned') for (const { node } of command.assignments) nodes.add(node);
  }
  return nodes;
}
