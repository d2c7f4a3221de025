import type { Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { bytesInFlightMax, pendingRequestsMax } from '../machine/limits.ts';
import type { Voter } from '../paxos/voters.ts';
import type { Patience } from './group-commit.ts';
import { joinRenewals } from './joint-renewals.ts';
import type { SwarmState } from '../state-machine/state.ts';
import { isEssential } from '../state-machine/command-table.ts';
import { weighCommand } from './options.ts';
import type { Command, Request } from '../state-machine/command.ts';

const noRoom: Failure = { code: 'disk-full', message: 'the disk of the coordinator is full' };

/** What a coordinator has taken on and not yet proposed: requests while the window is full, and a change of voters. */
export class Proposals {
  readonly #self: NodeId;
  #pending: Request[] = [];
  /**
   * By client and sequence: taken on in this term and not yet applied, with their estimated bytes once they are proposed.
   * Nothing taken on is lost while the term lasts.
   */
  readonly #underWay = new Map<string, Map<number, number>>();
  #bytesInFlight = 0;
  /** How long the first `count` of this list can wait, until an entry is applied. Each input asks, and a crowd makes many of both. */
  #judged: { readonly list: readonly Request[]; count: number; least: Patience } | null = null;
  /** The voters to change to once nothing is in flight; requests wait behind it. */
  wantedVoters: readonly Voter[] | null = null;
  /** The disk is full: whatever begins something new is refused. */
  essentialOnly = false;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /**
   * Takes requests on, or answers why not. Between the phase-1 quorum and the barrier they wait here: refusing
   * them would only cost a retry. One that is under way already is left out: whoever asks again after a slow round
   * would otherwise make every later round slower.
   */
  admit(requests: readonly Request[], leading: boolean): Failure | null {
    if (!leading) return { code: 'no-coordinator', message: 'this machine does not coordinate' };
    const fresh = requests.filter(({ client, sequence }) => this.#underWay.get(client)?.has(sequence) !== true);
    if (this.#pending.length + fresh.length > pendingRequestsMax) {
      return { code: 'limit-reached', message: 'the coordinator has too many requests waiting' };
    }
    const taken = this.essentialOnly ? fresh.filter(({ command }) => isEssential(command)) : fresh;
    for (const request of taken) {
      this.#pending.push(request);
      this.#weigh(request, 0);
    }
    return taken.length === fresh.length ? null : noRoom;
  }

  #weigh({ client, sequence }: Request, bytes: number): void {
    const ofClient = this.#underWay.get(client);
    if (ofClient === undefined) this.#underWay.set(client, new Map([[sequence, bytes]]));
    else ofClient.set(sequence, bytes);
  }

  /** Seen applied. */
  settle({ client, sequence }: Request): void {
    this.#judged = null;
    const ofClient = this.#underWay.get(client);
    if (ofClient === undefined) return;
    this.#bytesInFlight -= ofClient.get(sequence) ?? 0;
    ofClient.delete(sequence);
    if (ofClient.size === 0) this.#underWay.delete(client);
  }

  /** In the coordinator's own name; conditional commands, so a repetition is harmless and needs no name. */
  addOwn(command: Command): void {
    this.#pending.push(this.#own(command));
  }

  #own(command: Command): Request {
    return { client: `${this.#self}#coordinator`, sequence: 0, answeredBelow: 0, command };
  }

  /** Takes the renewals that wait as one request, which must get the very next slot; none where that gains nothing. */
  takeRenewals(sessions: SwarmState['sessions']): readonly Request[] {
    const joint = this.wantedVoters === null ? joinRenewals(this.#pending, sessions) : null;
    if (joint === null) return [];
    this.#pending = this.#pending.filter((request) => !joint.requests.has(request));
    for (const request of joint.requests) this.settle(request);
    return [this.#own(joint.command)];
  }

  /** No other machine than these waits for anything here. */
  areAllOf(voters: readonly Voter[]): boolean {
    return this.#pending.every(({ client }) => voters.some(({ node }) => client.startsWith(`${node}#`)));
  }

  /** How long all that waits here can wait: as long as the least patient of it. */
  patience(of: (request: Request) => Patience): Patience {
    const list = this.#pending;
    if (list.length === 0) return 'none';
    if (this.#judged?.list !== list) this.#judged = { list, count: 0, least: 'beat' };
    const judged = this.#judged;
    for (; judged.least !== 'none' && judged.count < list.length; judged.count++) {
      const request = list[judged.count];
      const one = request === undefined ? 'beat' : of(request);
      if (one !== 'beat') judged.least = one;
    }
    return judged.least;
  }

  /** Up to `room` requests to propose now, in the order taken on, and no more bytes than may be in flight. */
  take(room: number): readonly Request[] {
    if (this.wantedVoters !== null || room <= 0) return [];
    let count = 0;
    for (const request of this.#pending) {
      const bytes = weighCommand(request.command);
      const full = this.#bytesInFlight > 0 && this.#bytesInFlight + bytes > bytesInFlightMax;
      if (count === room || full) break;
      // What is proposed in the coordinator's own name is small, and has no name to be counted under.
      if (request.sequence > 0) {
        this.#weigh(request, bytes);
        this.#bytesInFlight += bytes;
      }
      count += 1;
    }
    const taken = this.#pending.slice(0, count);
    this.#pending = count === this.#pending.length ? [] : this.#pending.slice(count);
    return taken;
  }

  /** Coordination is over: whoever asked asks again elsewhere. */
  clear(): void {
    this.#pending = [];
    this.#underWay.clear();
    this.#bytesInFlight = 0;
    this.wantedVoters = null;
  }
}
