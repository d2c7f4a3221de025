import { formatApproximateDuration } from '../../../shared/domain/approximate-duration.ts';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { codeOf } from '../../../shared/language/message-codes.ts';
import { amount, isMessage, joined, sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { compareBallots, formatBallot, type Ballot } from '../../core/paxos/ballot.ts';
import type { Victory } from '../../core/paxos/replica-outcome.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';

export interface ElectionReportsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly rpc: Pick<PeerRpc, 'ask' | 'serve' | 'retry'>;
  readonly voters: () => readonly { readonly node: NodeId }[];
  readonly nameOf: (node: NodeId) => string;
  readonly announce: (text: Text, more: { readonly details: Text; readonly agoMs?: number }) => void;
}

/**
 * Explains each election in one sentence. Only the winner knows why it went first and who promised, so the others ask it
 * when they start to follow it. A machine that slept or joined later thus gets the same sentence, with its age.
 */
export class ElectionReports {
  readonly #options: ElectionReportsOptions;
  /** How this machine last became the coordinator. */
  #own: { readonly id: string; readonly how: Text; readonly details: Text; readonly at: number } | null = null;
  #announcedId = '';
  #followed: Ballot | null = null;
  /** Since when, and why, this machine has been without a coordinator. */
  #vacancy: { readonly since: number; readonly reason: Text } | null;
  /** A handover starts here, with no vacancy before it. */
  #candidateSince = 0;
  #asking = new AbortController();

  constructor(options: ElectionReportsOptions) {
    this.#options = options;
    this.#vacancy = { since: options.clock.now(), reason: '' };
    options.rpc.serve(
      requests.election,
      () => this.#own && { ...this.#own, agoMs: Math.round(options.clock.now() - this.#own.at) },
    );
  }

  stop(): void {
    this.#asking.abort();
  }

  onEvent(event: NodeEvent): void {
    const { clock } = this.#options;
    if (event.type === 'role-changed' && event.role === 'candidate') this.#candidateSince = clock.now();
    if (event.type !== 'coordinator-changed') return;
    if (event.ballot === null) return void (this.#vacancy ??= { since: clock.now(), reason: event.reason });
    if (event.victory === undefined) void this.#ask(event.ballot);
    else this.#won(event.ballot, event.reason, event.victory);
    this.#followed = event.ballot;
    this.#vacancy = null;
  }

  #won(ballot: Ballot, reason: Text, { promisedBy, predecessor }: Victory): void {
    const { self, clock, voters, nameOf } = this.#options;
    const followed = this.#followed;
    const missedTerm = predecessor !== null && (followed === null || compareBallots(predecessor, followed) > 0);
    const previous = missedTerm ? predecessor : followed;
    const code = codeOf(reason);
    // Each change of voters, and each sleep of a sole voter, needs a new ballot although nobody else could have won.
    const isFormality = code === 'log.previousCoordinator' || code === 'log.onlyVoter';
    if (isFormality && previous?.voter === self && this.#own !== null) return;
    const handOverReason = valueOf(reason, 'reason');
    const tookMs = clock.now() - (this.#vacancy?.since ?? this.#candidateSince);
    const names = promisedBy.filter((node) => node !== self).map(nameOf);
    const votes = { names: joined(names, ' and '), votes: promisedBy.length, voters: voters().length };
    const how = msg(
      code === 'log.handedOver' || code === 'log.previousCoordinator' ? 'election.tookOver' : 'election.won',
      {
        cause: this.#whoWent(
          previous,
          ballot,
          code === 'log.handedOver' ? reason : missedTerm ? '' : this.#vacancy?.reason,
        ),
        took: tookMs < 1_000 ? amount(Math.ceil(tookMs), 'ms') : formatApproximateDuration(tookMs),
        why: handOverReason ?? reason,
        confirmed: names.length === 0 ? '' : msg('election.confirmed', votes),
      },
    );
    this.#own = { id: formatBallot(ballot), how, details: describeBallot(ballot), at: clock.now() };
    this.#announce(self, this.#own);
  }

  #whoWent(before: Ballot | null, ballot: Ballot, reason: Text | undefined): Text {
    const { self, voters, nameOf } = this.#options;
    if (before === null || before.voter === self) return msg('election.vacant');
    const previous = nameOf(before.voter);
    if (before.epoch === ballot.epoch && !voters().some(({ node }) => node === before.voter))
      return msg('election.retired', { previous });
    return msg(causes.get(codeOf(reason)) ?? 'election.replaces', { previous });
  }

  async #ask(ballot: Ballot): Promise<void> {
    const { rpc, nameOf } = this.#options;
    const winner = ballot.voter;
    this.#asking.abort();
    const { signal } = (this.#asking = new AbortController());
    const report = await rpc.retry(requests.election, signal, () =>
      rpc.ask(requests.election, winner, {}, signal).catch(fallbackOnFailure(null)),
    );
    if (signal.aborted) return;
    const details = sentences(describeBallot(ballot), msg('election.unreported', { machine: nameOf(winner) }));
    this.#announce(winner, report ?? { id: winner, how: msg('log.elected'), details });
  }

  #announce(
    winner: NodeId,
    { id, how, details, agoMs = 0 }: { id: string; how: Text; details: Text; agoMs?: number },
  ): void {
    const { announce, nameOf } = this.#options;
    if (id === this.#announcedId) return;
    this.#announcedId = id;
    announce(msg('swarm.coordinatorIs', { machine: nameOf(winner), reason: how }), { details, agoMs });
  }
}

const causes = new Map<ReturnType<typeof codeOf>, `election.${'disconnected' | 'silent' | 'handedOver'}`>([
  ['log.coordinatorDisconnected', 'election.disconnected'],
  ['log.coordinatorSilent', 'election.silent'],
  ['log.coordinatorSilentFor', 'election.silent'],
  ['log.handedOver', 'election.handedOver'],
]);

const describeBallot = ({ epoch, config, round, rank }: Ballot): Text =>
  msg('election.ballot', { epoch, config, round, rank });

const valueOf = (text: Text, name: string): Text | number | undefined =>
  isMessage(text) && text.form.type === 'catalog' ? text.form.values[name] : undefined;
