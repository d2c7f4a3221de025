import type { NodeId } from '../../../shared/domain/ids.ts';
import type { ReplicaPosition } from '../../core/paxos/journal-replay.ts';
import { findVoter } from '../../core/paxos/voters.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { Replica } from '../replica/replica.ts';
import { countVotes, encodeSurvivorStatus, type VoteCount } from './survivors.ts';

/** The delay after a change, in which an ordinary election ends and further machines connect. */
const soonMs = 1_000;
/** The interval while a connected voter does not answer, as when it is still starting. */
const retryMs = 5_000;
const repeatMs = 60_000;

const nothingKnown: VoteCount = { voters: [], abandon: [], renewed: [] };

interface LostVotesOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'status'>;
  readonly rpc: Pick<PeerRpc, 'askAll'>;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  readonly advance: () => ReplicaPosition;
  readonly changed: () => void;
}

/**
 * Finds the voters that are reachable but cannot vote, because their journal is not the one that held their seat. It
 * asks only while there is no coordinator, since a coordinator gives them new seats at once.
 */
export class LostVotes {
  readonly #options: LostVotesOptions;
  #count = nothingKnown;
  #cancelTimer: () => void = () => undefined;
  /** Numbers the rounds of questions, so that a slow one cannot overwrite a later one. */
  #round = 0;
  #isStopped = false;

  constructor(options: LostVotesOptions) {
    this.#options = options;
  }

  /** What the most advanced machine that answered knows of the voters; empty while there is a coordinator. */
  get count(): VoteCount {
    return this.#hasCoordinator ? nothingKnown : this.#count;
  }

  /** Call at the start, and whenever the coordinator or the connected machines change. */
  recount(): void {
    if (this.#hasCoordinator) this.#count = nothingKnown;
    this.#askAfter(soonMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  get #hasCoordinator(): boolean {
    return this.#options.replica.status().coordinator !== null;
  }

  #askAfter(delayMs: number): void {
    this.#cancelTimer();
    this.#round += 1;
    if (!this.#isStopped) this.#cancelTimer = this.#options.clock.setTimer(delayMs, () => void this.#ask(this.#round));
  }

  async #ask(round: number): Promise<void> {
    if (this.#hasCoordinator) return;
    const { self, rpc, advance, changed } = this.#options;
    const nodes = this.#connectedVoters();
    const answers = await rpc.askAll(requests.recoveryStatus, nodes, { ask: 'status' });
    if (round !== this.#round || this.#isStopped) return;
    const own = [self, encodeSurvivorStatus(advance(), [])] as const;
    this.#count = countVotes([own, ...answers].map(([node, status]) => ({ node, ...status })));
    changed();
    this.#askAfter(answers.size < nodes.length ? retryMs : repeatMs);
  }

  /** A machine that has lost its log does not know the voters, so it asks everyone. */
  #connectedVoters(): readonly NodeId[] {
    const { self, replica, connected } = this.#options;
    const { config } = replica.status();
    return connected().filter((node) => node !== self && (config === null || findVoter(config, node) !== undefined));
  }
}
