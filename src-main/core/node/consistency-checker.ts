import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { entriesPerCheckpoint } from '../machine/limits.ts';
import type { Replica } from '../paxos/replica.ts';
import type { LoggedRequest } from '../state-machine/command.ts';
import { Checkpoints, compareCheckpoints, type Checkpoint, type Divergence } from './checkpoints.ts';
import type { ComparisonMessage, NodeEvent, NodeMessage } from './messages.ts';

export interface ConsistencyCheckerOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica<LoggedRequest>, 'phase' | 'config' | 'chainAt' | 'adoptChain'>;
  readonly coordinator: () => NodeId | null;
  /** Returns the digest of the current state. `turn` is the checkpoint's sequence number. */
  readonly digest: (turn: number) => string;
  readonly send: (to: NodeId, message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
}

/** Number of checkpoints after which a voter's report is no longer waited for. */
const lateAfterCheckpoints = 2;

/**
 * Machines send the coordinator digests of their log and state at every thousandth slot. A machine that differs from a
 * majority of the voters stops, because its memory, disk or software has failed in a way that no checksum caught.
 */
export class ConsistencyChecker {
  readonly #options: ConsistencyCheckerOptions;
  readonly #checkpoints: Checkpoints;
  #diverged: Divergence | null = null;

  constructor(options: ConsistencyCheckerOptions) {
    this.#options = options;
    this.#checkpoints = new Checkpoints(options.self);
  }

  /** Set if this machine differs from a majority; it must then no longer act on its state. */
  get diverged(): Divergence | null {
    return this.#diverged;
  }

  get latest(): Checkpoint | null {
    return this.#checkpoints.latest;
  }

  /** Must be called when the state is exactly that of slot `at`. */
  onApplied(at: Slot): void {
    if (at % entriesPerCheckpoint !== 0) return;
    const { replica } = this.#options;
    const chain = replica.chainAt(at);
    if (chain === undefined || replica.config === null) return;
    const { epoch } = replica.config;
    this.#checkpoints.recordOwn({ epoch, slot: at, chain, state: this.#options.digest(at / entriesPerCheckpoint) });
    if (!this.#isCoordinator) return this.onFollowing();
    this.#checkSlot(at);
    this.#checkSlot(slot(at - lateAfterCheckpoints * entriesPerCheckpoint), true);
  }

  /** In a new term, the other machines report their checkpoints again. */
  beginTerm(): void {
    this.#checkpoints.beginTerm();
  }

  /** Sends the latest checkpoint to the coordinator. Called after each checkpoint and when the coordinator changes. */
  onFollowing(): void {
    const coordinator = this.#options.coordinator();
    const { latest } = this.#checkpoints;
    if (coordinator === null || coordinator === this.#options.self || latest === null) return;
    this.#options.send(coordinator, { type: 'checkpoint', checkpoint: latest });
  }

  onMessage(from: NodeId, message: ComparisonMessage): void {
    const { checkpoint } = message;
    if (this.#isCoordinator) {
      if (message.type === 'checkpoint') this.#onReport(from, checkpoint);
      return;
    }
    const own = this.#checkpoints.ownAt(checkpoint.slot);
    if (from !== this.#options.coordinator() || own === undefined) return;
    if (message.type === 'checkpoint') return this.#adoptChain(checkpoint);
    const which = compareCheckpoints(own, checkpoint);
    if (which === null) return;
    const { settled } = message;
    this.#onDivergence({ slot: own.slot, node: this.#options.self, which, own, theirs: checkpoint, settled });
  }

  get #isCoordinator(): boolean {
    return this.#options.replica.phase === 'leading';
  }

  #onReport(from: NodeId, checkpoint: Checkpoint): void {
    this.#checkpoints.report(from, checkpoint);
    this.#adoptChain(checkpoint);
    this.#checkSlot(checkpoint.slot);
    const own = this.#checkpoints.ownAt(checkpoint.slot);
    if (own !== undefined && own.chain.origin < checkpoint.chain.origin)
      this.#options.send(from, { type: 'checkpoint', checkpoint: own });
  }

  /** Adopts another machine's hash chain if it has an earlier origin and the states agree. */
  #adoptChain(checkpoint: Checkpoint): void {
    const own = this.#checkpoints.ownAt(checkpoint.slot);
    if (own === undefined || compareCheckpoints(own, checkpoint) !== null) return;
    if (this.#options.replica.adoptChain(checkpoint.slot, checkpoint.chain))
      this.#checkpoints.relink((at) => this.#options.replica.chainAt(at));
  }

  #checkSlot(at: Slot, late = false): void {
    const { config } = this.#options.replica;
    if (config === null) return;
    for (const divergence of this.#checkpoints.findDivergences(at, config, late)) this.#onDivergence(divergence);
  }

  #onDivergence(divergence: Divergence): void {
    const { self, send, emit } = this.#options;
    const { node, theirs, settled } = divergence;
    if (node === self && settled) this.#diverged = divergence;
    if (node !== self) send(node, { type: 'divergence', checkpoint: theirs, settled });
    emit({ type: 'diverged', divergence });
  }
}
