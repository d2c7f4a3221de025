import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeInput } from '../../../src-main/core/node/messages.ts';
import { compareBallots, formatBallot } from '../../../src-main/core/paxos/ballot.ts';
import { isVoter } from '../../../src-main/core/paxos/voters.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { ReportViolation, Checker, NodeRun } from './checker.ts';

/**
 * Checks rules at every step that would cause visible harm only after several faults within a second or two: only
 * voters respond in elections and acknowledge heartbeat rounds, and a heartbeat of an outdated ballot does not count as
 * proof of life.
 */
export class VoterRuleChecker implements Checker {
  readonly name = 'seats';
  readonly #fail: ReportViolation;
  /** Whether each machine was a voter before the step. */
  readonly #wasVoter = new Map<NodeId, boolean>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onBoot(run: NodeRun): void {
    this.#wasVoter.set(run.node, votes(run));
  }

  onStep(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void {
    const before = this.#wasVoter.get(run.node) ?? false;
    const after = votes(run);
    this.#wasVoter.set(run.node, after);
    if (!before && !after) this.#checkNonVoter(run, effects);
    if (input.type === 'received' && input.message.type === 'heartbeat') this.#onHeartbeat(run, input.message, effects);
  }

  #checkNonVoter(run: NodeRun, effects: readonly NodeEffect[]): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { message } = effect;
      if (message.type === 'pre-vote-answer')
        this.#fail('elections are of voters', `${run.node} has no seat and answers a pre-vote of ${effect.to}`);
      if (message.type === 'heartbeat-ack' && message.seated)
        this.#fail(
          'rounds are of voters',
          `${run.node} has no seat and says to ${effect.to} that it follows as a voter`,
        );
    }
  }

  #onHeartbeat(
    run: NodeRun,
    { ballot }: { readonly ballot: Parameters<typeof formatBallot>[0] },
    effects: readonly NodeEffect[],
  ) {
    const { promised } = run.machine;
    const waits = effects.some((effect) => effect.type === 'set-timer' && effect.timer === 'suspect');
    if (waits && promised !== null && compareBallots(ballot, promised) < 0)
      this.#fail(
        'signs of life',
        `${run.node} promised ${formatBallot(promised)} and takes ${formatBallot(ballot)} as alive`,
      );
  }
}

function votes({ machine, node, incarnation }: NodeRun): boolean {
  return machine.config !== null && isVoter(machine.config, node, incarnation);
}
