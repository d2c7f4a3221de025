import { assertNever } from '../../../shared/assert.ts';
import type { NodeInput, NodeMessage } from '../../../src-main/core/node/messages.ts';
import { compareBallots, formatBallot, type Ballot } from '../../../src-main/core/paxos/ballot.ts';
import { majority } from '../../../src-main/core/machine/quorum.ts';
import type { VoterConfig } from '../../../src-main/core/paxos/voters.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { AppliedEvent, ReportViolation, Checker, NodeRun } from './checker.ts';

const voterKey = (run: NodeRun): string => `${run.node}/${run.incarnation}`;

/**
 * Checks E1: at most one node completes phase 1 of a ballot. Checks P4: an acceptor never responds below a promise it
 * has sent, even across restarts, and everything it sent survives a crash.
 */
export class BallotChecker implements Checker {
  readonly name = 'ballots';
  readonly #fail: ReportViolation;
  readonly #winners = new Map<string, string>();
  /** The highest ballot that each voter has sent in a promise or a vote. */
  readonly #highestSent = new Map<string, Ballot>();
  /** The ballot of each voter's latest sent vote, by slot. */
  readonly #votes = new Map<string, Map<number, Ballot>>();
  /** The highest ballot among the messages that each node has decided to send since it booted, in decision order. */
  readonly #decided = new Map<string, Ballot | null>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onBoot(run: NodeRun): void {
    this.#decided.set(run.node, run.machine.promised);
    const shown = this.#highestSent.get(voterKey(run));
    const { promised, committed, config } = run.machine;
    if (shown !== undefined && (promised === null || compareBallots(promised, shown) < 0)) {
      const now = promised === null ? 'none' : formatBallot(promised);
      this.#fail('promise durability', `${run.node} showed ballot ${formatBallot(shown)} and recovers ${now}`);
    }
    const recoveredVotes = votesOf(run);
    for (const [slot, ballot] of this.#votes.get(voterKey(run)) ?? []) {
      if (slot <= committed || ballot.config !== config?.id) continue;
      const vote = recoveredVotes.get(slot);
      if (vote !== undefined && compareBallots(vote, ballot) >= 0) continue;
      this.#fail(
        'vote durability',
        `${run.node} showed its vote at slot ${slot} in ${formatBallot(ballot)} and lost it`,
      );
    }
  }

  onStep(run: NodeRun, _input: NodeInput, effects: readonly NodeEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'send') this.#decide(run, effect.message);
      if (effect.type !== 'emit' || effect.event.type !== 'coordinator-changed') continue;
      const { coordinator, ballot } = effect.event;
      if (coordinator !== run.node || ballot === null) continue;
      const winner = `${run.node}/${run.incarnation}/${run.boot}`;
      const known = this.#winners.get(formatBallot(ballot));
      if (known !== undefined)
        this.#fail('one proposer', `${formatBallot(ballot)} completed phase 1 at ${known} and again at ${winner}`);
      this.#winners.set(formatBallot(ballot), winner);
    }
  }

  onSent(run: NodeRun, message: NodeMessage): void {
    switch (message.type) {
      case 'promise':
        this.#recordBallot(run, message.ballot);
        break;
      case 'accepted':
        this.#recordBallot(run, message.ballot);
        for (let slot: number = message.firstSlot; slot <= message.lastSlot; slot++)
          this.#recordVote(run, slot, message.ballot);
        break;
      default:
    }
  }

  #decide(run: NodeRun, message: NodeMessage): void {
    if (message.type !== 'promise' && message.type !== 'accepted') return;
    const known = this.#decided.get(run.node) ?? null;
    if (known !== null && compareBallots(message.ballot, known) < 0) {
      this.#fail(
        'promise durability',
        `${run.node} answers ${message.type} ${formatBallot(message.ballot)} after ${formatBallot(known)}`,
      );
    }
    this.#decided.set(run.node, message.ballot);
  }

  #recordBallot(run: NodeRun, ballot: Ballot): void {
    const known = this.#highestSent.get(voterKey(run));
    if (known === undefined || compareBallots(ballot, known) > 0) this.#highestSent.set(voterKey(run), ballot);
  }

  #recordVote(run: NodeRun, slot: number, ballot: Ballot): void {
    const votes = this.#votes.get(voterKey(run)) ?? new Map<number, Ballot>();
    this.#votes.set(voterKey(run), votes);
    votes.set(slot, ballot);
    // Drop old votes: they were chosen long ago, and only slots above the commit index are ever checked.
    if (votes.size > 8_192) for (const old of [...votes.keys()].slice(0, 4_096)) votes.delete(old);
  }
}

function votesOf(run: NodeRun): ReadonlyMap<number, Ballot> {
  const votes = new Map<number, Ballot>();
  for (const record of run.machine.durableRecords()) {
    switch (record.type) {
      case 'accepted':
        record.entries.forEach((_, index) => votes.set(record.firstSlot + index, record.ballot));
        break;
      case 'promised':
      case 'epoch-promised':
      case 'set-aside':
      case 'reviewed':
      case 'learned':
      case 'committed':
        break;
      default:
        assertNever(record);
    }
  }
  return votes;
}

/**
 * Checks the Paxos rules behind P1: a ballot proposes one value per slot, nothing is applied before a majority of the
 * configuration's voters voted for it in one ballot, and no slot is chosen twice with different values. A ballot that
 * proposes a stop-sign proposes nothing after it, where the next configuration begins (Stoppable Paxos, 2008).
 */
export class ChosenValueChecker implements Checker {
  readonly name = 'choice';
  readonly #fail: ReportViolation;
  readonly #configs = new Map<number, VoterConfig>();
  /** Configuration objects that were already compared. A node exposes the same object at every step. */
  readonly #compared = new WeakSet<VoterConfig>();
  readonly #proposed = new Map<string, string>();
  /** The slot of the stop-sign that a ballot proposes. */
  readonly #stopSigns = new Map<string, number>();
  readonly #votes = new Map<string, Set<string>>();
  readonly #chosen = new Map<number, string>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onBoot(run: NodeRun): void {
    this.#recordConfig(run.machine.config);
  }

  onStep(run: NodeRun): void {
    this.#recordConfig(run.machine.config);
  }

  #recordConfig(config: VoterConfig | null): void {
    if (config === null || this.#compared.has(config)) return;
    this.#compared.add(config);
    const known = this.#configs.get(config.id);
    if (known === undefined) {
      this.#configs.set(config.id, config);
      this.#checkConfigOrigin(config);
    } else if (JSON.stringify(known) !== JSON.stringify(config)) {
      this.#fail(
        'one configuration',
        `configuration ${config.id} is ${JSON.stringify(known)} and ${JSON.stringify(config)}`,
      );
    }
  }

  /** Checks M1: a configuration matches the stop-sign chosen just before its first slot. */
  #checkConfigOrigin(config: VoterConfig): void {
    if (config.id === 1) return;
    const stopSign = this.#chosen.get(config.firstSlot - 1);
    if (stopSign === JSON.stringify({ type: 'stop-sign', voters: config.voters })) return;
    this.#fail(
      'one configuration',
      `configuration ${config.id} begins behind slot ${config.firstSlot - 1}, where ${stopSign ?? 'nothing'} was chosen`,
    );
  }

  onSent(run: NodeRun, message: NodeMessage): void {
    if (message.type === 'accept') {
      message.entries.forEach((entry, index) => {
        this.#checkStopSign(run, message.ballot, message.firstSlot + index, entry.type === 'stop-sign');
        const key = `${message.firstSlot + index}@${formatBallot(message.ballot)}`;
        const value = JSON.stringify(entry);
        const known = this.#proposed.get(key);
        if (known === undefined) this.#proposed.set(key, value);
        else if (known !== value)
          this.#fail('one value per ballot', `${run.node} proposes ${value} at ${key}, after ${known}`);
      });
    } else if (message.type === 'accepted') {
      const config = this.#configs.get(message.ballot.config);
      const isVoter = config?.voters.some((voter) => voter.node === run.node && voter.incarnation === run.incarnation);
      if (isVoter !== true) return;
      for (let slot: number = message.firstSlot; slot <= message.lastSlot; slot++)
        this.#vote(run, slot, message.ballot, config);
    }
  }

  #checkStopSign(run: NodeRun, ballot: Ballot, slot: number, isStopSign: boolean): void {
    const end = this.#stopSigns.get(formatBallot(ballot));
    if (end === undefined && isStopSign) this.#stopSigns.set(formatBallot(ballot), slot);
    if (end === undefined || slot <= end) return;
    this.#fail(
      'nothing behind a stop-sign',
      `${run.node} proposes slot ${slot} in ${formatBallot(ballot)}, behind the stop-sign at ${end}`,
    );
  }

  #vote(run: NodeRun, slot: number, ballot: Ballot, config: VoterConfig | undefined): void {
    const key = `${slot}@${formatBallot(ballot)}`;
    const voters = this.#votes.get(key) ?? new Set();
    this.#votes.set(key, voters);
    voters.add(run.node);
    if (config === undefined || voters.size !== majority(config.voters.length)) return;
    const value = this.#proposed.get(key) ?? 'nothing';
    const known = this.#chosen.get(slot);
    if (known === undefined) this.#chosen.set(slot, value);
    else if (known !== value)
      this.#fail('agreement', `slot ${slot} is chosen as ${value} in ${formatBallot(ballot)}, and was as ${known}`);
  }

  onApplied(run: NodeRun, applied: AppliedEvent): void {
    const value = this.#chosen.get(applied.slot);
    if (value === undefined)
      this.#fail('applied before chosen', `${run.node} applies slot ${applied.slot}, which no majority holds`);
  }
}
