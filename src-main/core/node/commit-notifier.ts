import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { NodeTiming } from '../machine/timing.ts';
import type { Replica } from '../paxos/replica.ts';
import type { LoggedRequest } from '../state-machine/command.ts';
import type { WaitingNodes } from './waiting-nodes.ts';
import type { HeartbeatAudience } from './heartbeat-audience.ts';
import type { NodeTimer } from './messages.ts';

export interface CommitNotifierOptions {
  readonly replica: Replica<LoggedRequest>;
  readonly waitingNodes: WaitingNodes;
  readonly audience: HeartbeatAudience;
  readonly connected: ReadonlySet<NodeId>;
  /** How long commit notices may be delayed for machines with no pending request. */
  readonly timing: Pick<NodeTiming, 'commitNoticeMs' | 'learnerBatchMs'>;
  /** Whether no client is waiting for the latest entries. */
  readonly isIdle: () => boolean;
  readonly arm: (timer: NodeTimer, afterMs: number) => void;
}

/**
 * Decides when other machines are told that entries are chosen. The next accept message carries the commit index
 * anyway, and under load it follows within a millisecond or two; a separate message would cost every machine a wake-up
 * per write. So only machines that may be waiting for a result are notified at once, and the rest a little later unless
 * an accept has informed them. Voters not needed for the quorum receive the entries themselves with the same delay.
 * Batched learners are notified later still, of everything at once. When nobody is waiting, the next heartbeat carries
 * the commit index.
 */
export class CommitNotifier {
  readonly #options: CommitNotifierOptions;
  #armed = false;
  #learnerTimerArmed = false;
  /** The commit index last sent to the batched learners. */
  #learnersNotifiedUpTo = 0;

  constructor(options: CommitNotifierOptions) {
    this.#options = options;
  }

  /** Called after each step of a coordinator. */
  notifyWaiting(now: Instant): void {
    const { replica, waitingNodes, connected, timing, isIdle, arm } = this.#options;
    const affected = waitingNodes.takeAffected();
    if (replica.hasUnannouncedCommit) {
      const waiting = [...connected].filter((node) => affected.has(node) || waitingNodes.waits(now, node));
      replica.announceCommit(now, waiting, waiting.length === connected.size);
    } else if (affected.size > 0) {
      replica.sendCommitIndex(
        now,
        [...affected].filter((node) => connected.has(node)),
      );
    }
    this.#armLearnerTimer();
    if (this.#armed || isIdle() || !(replica.hasUnannouncedCommit || replica.hasHeldEntries)) return;
    this.#armed = true;
    arm('commit-news', timing.commitNoticeMs);
  }

  /** Called when `commitNoticeMs` has elapsed: notifies all machines except the batched learners. */
  notifyOthers(now: Instant): void {
    this.#armed = false;
    const { replica, connected, audience } = this.#options;
    replica.sendHeld(now);
    if (!replica.hasUnannouncedCommit) return;
    const { batchedLearners } = audience;
    replica.announceCommit(
      now,
      [...connected].filter((node) => !batchedLearners.has(node)),
      true,
    );
  }

  /** Called when `learnerBatchMs` has elapsed: notifies the batched learners. */
  notifyLearners(now: Instant): void {
    const { replica, audience } = this.#options;
    this.#learnerTimerArmed = false;
    this.#learnersNotifiedUpTo = replica.committed;
    replica.sendCommitIndex(now, [...audience.batchedLearners]);
  }

  #armLearnerTimer(): void {
    const { replica, audience, timing, isIdle, arm } = this.#options;
    if (
      this.#learnerTimerArmed ||
      isIdle() ||
      replica.committed === this.#learnersNotifiedUpTo ||
      audience.batchedLearners.size === 0
    )
      return;
    this.#learnerTimerArmed = true;
    arm('crowd-news', timing.learnerBatchMs);
  }
}
