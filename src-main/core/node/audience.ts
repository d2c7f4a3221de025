import type { NodeId } from '../../../shared/domain/ids.ts';
import { crowdLevel, jointRenewalsLevel } from '../levels/feature-levels.ts';
import type { NodeTiming } from '../machine/timing.ts';
import { voterIn, type VoterConfig } from '../paxos/voters.ts';

/** Heartbeats from one sign of life to the next where nobody waits for anything. */
const beatsWhenCalm = 2;
/** The same where the coordinator has a crowd to pay for as well. With five, a silent one is replaced too late. */
const beatsWhenCalmAndLarge = 4;
/** The same for the crowd, whatever happens. */
const beatsOfCrowd = 14;

export interface AudienceOptions {
  readonly timing: Pick<NodeTiming, 'heartbeatMs' | 'crowdFrom'>;
  readonly connected: ReadonlySet<NodeId>;
  readonly config: () => VoterConfig | null;
  readonly level: () => number;
  /** Nobody waits for the latest entries. */
  readonly calm: () => boolean;
}

/**
 * Whom a coordinator tells what, and how soon. In a small swarm everybody hears everything at once. In a large one most machines
 * are a crowd: they do not vote, and what happens seldom concerns them. They are told in batches, so that neither they nor
 * the coordinator are busy with each other all day.
 */
export class Audience {
  readonly #options: AudienceOptions;
  /** Heartbeats until the next sign of life. */
  #beats = 1;
  #sinceCrowdBeat = 0;
  /** Those of the crowd that know that they will hear less. */
  #informed: ReadonlySet<NodeId> = new Set();

  constructor(options: AudienceOptions) {
    this.#options = options;
  }

  get isLarge(): boolean {
    return this.#options.connected.size >= this.#options.timing.crowdFrom;
  }

  get crowd(): ReadonlySet<NodeId> {
    const voters = this.#options.config()?.voters;
    if (voters === undefined || !this.#severalVote || !this.isLarge) return nobody;
    const crowd = new Set(this.#options.connected);
    for (const { node } of voters) crowd.delete(node);
    return crowd;
  }

  isInCrowd(node: NodeId): boolean {
    const { connected, config } = this.#options;
    const voters = config();
    if (voters === null || !this.#severalVote || !this.isLarge) return false;
    return connected.has(node) && voterIn(voters, node) === undefined;
  }

  /** Where one votes alone, each of the others may be the one that keeps the second copy. */
  get #severalVote(): boolean {
    return (this.#options.config()?.voters.length ?? 0) >= 3;
  }

  /** How long this machine hears nothing if nothing happens; 0 for one that hears every heartbeat. */
  pauseMs(node: NodeId): number {
    const beats = this.#tellsSeldom && this.isInCrowd(node) ? beatsOfCrowd : this.#beats;
    return beats === 1 ? 0 : beats * this.#options.timing.heartbeatMs;
  }

  /** Until the next sign of life. */
  get beatMs(): number {
    return this.#beats * this.#options.timing.heartbeatMs;
  }

  /** A sign of life is due: who gets it. */
  forBeat(): readonly NodeId[] {
    const { connected } = this.#options;
    const isForAll = this.#sinceCrowdBeat + this.#beats >= beatsOfCrowd;
    this.#sinceCrowdBeat = isForAll ? 0 : this.#sinceCrowdBeat + this.#beats;
    this.#beats = this.#nextBeats();
    const seldom = this.#tellsSeldom ? this.crowd : nobody;
    const informed = this.#informed;
    this.#informed = seldom;
    return [...connected].filter((node) => isForAll || !seldom.has(node) || !informed.has(node));
  }

  #nextBeats(): number {
    if (!this.#tellsSeldom || !this.#severalVote || !this.#options.calm()) return 1;
    return this.#votersWait ? Math.min(beatsWhenCalmAndLarge, beatsOfCrowd - this.#sinceCrowdBeat) : beatsWhenCalm;
  }

  /** The crowd renews its sessions when it hears the coordinator: a later heartbeat than the one that is due will carry that. */
  get awaitsCrowd(): boolean {
    return this.#votersWait && this.#options.calm() && this.#sinceCrowdBeat > 0;
  }

  /** How long the renewal of this machine's session may take, where its coordinator has announced this pause. */
  renewalMs(pauseMs: number): number {
    return pauseMs > 0 && this.#votersWait ? beatsOfCrowd * this.#options.timing.heartbeatMs : pauseMs;
  }

  /** In the calm, voters go at the pace of the crowd. Not every older one waits for so long. */
  get #votersWait(): boolean {
    return this.isLarge && this.#severalVote && this.#options.level() >= jointRenewalsLevel;
  }

  /** The next sign of life is for these machines, too: they are about to matter. */
  invite(nodes: readonly NodeId[]): void {
    this.#informed = new Set([...this.#informed].filter((node) => !nodes.includes(node)));
  }

  /** Somebody waits for something again. */
  endCalm(): void {
    this.#beats = 1;
  }

  /** A new term: nobody was told anything. */
  begin(): void {
    this.#beats = 1;
    this.#informed = nobody;
  }

  /** Older programs take a pause for the end of the coordinator. */
  get #tellsSeldom(): boolean {
    return this.#options.level() >= crowdLevel;
  }
}

const nobody: ReadonlySet<NodeId> = new Set();
