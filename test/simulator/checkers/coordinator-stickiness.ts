import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeInput, NodeMessage } from '../../../src-main/core/node/messages.ts';
import { sameBallot, formatBallot, type Ballot } from '../../../src-main/core/paxos/ballot.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { ReportViolation, Checker, NodeRun } from './checker.ts';

/** Well below the shortest silence after which a coordinator may be suspected. */
const freshMs = 900;

interface LastHeartbeat {
  readonly from: NodeId;
  readonly ballot: Ballot;
  readonly at: number;
}

/**
 * Checks E3: a node that is receiving a live coordinator's heartbeats promises no other candidate a ballot in that
 * configuration, unless the candidate names the coordinator's ballot, which means that the coordinator has handed over.
 */
export class StickinessChecker implements Checker {
  readonly name = 'stickiness';
  readonly #fail: ReportViolation;
  readonly #now: () => number;
  readonly #lastHeartbeats = new Map<NodeId, LastHeartbeat>();

  constructor(fail: ReportViolation, now: () => number) {
    this.#fail = fail;
    this.#now = now;
  }

  onBoot(run: NodeRun): void {
    this.#lastHeartbeats.delete(run.node);
  }

  onStep(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void {
    const last = this.#lastHeartbeats.get(run.node);
    if (input.type === 'woke' || (input.type === 'peer-disconnected' && input.peer === last?.from)) {
      this.#lastHeartbeats.delete(run.node);
    }
    if (input.type !== 'received') return;
    // A coordinator that asks for votes has evidently stopped coordinating.
    const asks = input.message.type === 'pre-vote' || input.message.type === 'election';
    if (asks && input.from === last?.from) this.#lastHeartbeats.delete(run.node);
    if (input.message.type === 'prepare') this.#onPrepare(run, input.from, input.message, effects);
    // Only accepted heartbeats count: those after which the voter restarts its suspicion timer for the sender.
    const known = run.machine.coordinator;
    // A coordinator follows no other node, and may yield to any candidate.
    if (known?.node === run.node) this.#lastHeartbeats.delete(run.node);
    const isHeartbeat = input.message.type === 'heartbeat' || input.message.type === 'accept';
    const obeyed = effects.some((effect) => effect.type === 'set-timer' && effect.timer === 'suspect');
    if (isHeartbeat && obeyed && known?.node === input.from && known.node !== run.node) {
      this.#lastHeartbeats.set(run.node, { from: input.from, ballot: known.ballot, at: this.#now() });
    }
  }

  #onPrepare(
    run: NodeRun,
    from: NodeId,
    message: Extract<NodeMessage, { type: 'prepare' }>,
    effects: readonly NodeEffect[],
  ): void {
    const last = this.#lastHeartbeats.get(run.node);
    if (last === undefined || last.from === from || this.#now() - last.at > freshMs) return;
    if (last.ballot.config !== message.ballot.config || sameBallot(message.leave, last.ballot)) return;
    const promised = effects.some((effect) => effect.type === 'send' && effect.message.type === 'promise');
    if (!promised) return;
    this.#fail(
      'a living coordinator is not deposed',
      `${run.node} promises ${formatBallot(message.ballot)} while it hears ${formatBallot(last.ballot)}`,
    );
  }
}
