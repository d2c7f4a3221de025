import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { entriesPerMessageMax } from '../machine/limits.ts';
import type { Acceptor } from './acceptor.ts';
import type { EffectList } from './effects.ts';
import { lastSlotOfEpoch, firstConfigOf, type Epochs } from './epochs.ts';
import type { Entry } from './messages.ts';
import type { Proposer } from './proposer.ts';
import { entriesToRepropose } from './repropose.ts';
import type { SlotLog } from './slot-log.ts';
import { isValidVoterSet, type Voter, type VoterConfig } from './voters.ts';

interface EpochChangeParts<Payload> {
  readonly self: NodeId;
  readonly log: SlotLog<Payload>;
  readonly acceptor: Acceptor<Payload>;
  readonly proposer: Proposer<Payload>;
  readonly epochs: Epochs<Payload>;
  readonly out: EffectList<Payload>;
}

/**
 * Progress of opening an epoch: another machine's log must be fetched first, or the epoch has started with these
 * entries.
 */
type OpeningStep<Payload> =
  | { readonly type: 'behind'; readonly node: NodeId; readonly committed: Slot }
  | { readonly type: 'opened'; readonly config: VoterConfig; readonly entries: readonly Entry<Payload>[] };

/** Carries out a forced new quorum on a replica's components. `Epochs` only holds the state. */
export class EpochChange<Payload> {
  readonly #parts: EpochChangeParts<Payload>;

  constructor(parts: EpochChangeParts<Payload>) {
    this.#parts = parts;
  }

  /**
   * When a later epoch takes over, sets aside the local entries that it lacks. They are kept for users to review and
   * never merged.
   */
  setTailAside(next: VoterConfig): void {
    const { log, epochs, out } = this.#parts;
    const { config } = log;
    if (config === null || next.epoch <= config.epoch) return;
    const lastSlot = lastSlotOfEpoch(config.epoch, next.cuts);
    const entries = lastSlot === null ? [] : log.entriesAfter(lastSlot).filter(({ type }) => type === 'payload');
    for (let start = 0; start < entries.length; start += entriesPerMessageMax) {
      const aside = { epoch: config.epoch, entries: entries.slice(start, start + entriesPerMessageMax) };
      epochs.keepAside(aside);
      out.persist({ type: 'set-aside', ...aside });
    }
  }

  forgetAside(): void {
    this.#parts.epochs.forgetAside();
    this.#parts.out.persist({ type: 'reviewed' });
  }

  /**
   * A user ordered a new epoch: durably promises to refuse lower ones, and sends this node's commit index and votes to
   * `to`.
   */
  promise(epoch: number, to: NodeId): boolean {
    const { log, acceptor, proposer, epochs, out } = this.#parts;
    if (!epochs.mayPromise(epoch, to, log.config)) return false;
    proposer.stop();
    epochs.promise(epoch, to);
    acceptor.ignoreBelow(epoch);
    out.persist({ type: 'epoch-promised', epoch, to });
    out.send(to, { type: 'epoch-promise', epoch, committed: log.committed, votes: log.votes() });
    return true;
  }

  /**
   * Requests that the epoch promised to this machine be opened once all of `from` have promised it. Two users may
   * request this at once, so an epoch that has already started is ignored.
   */
  requestOpen(epoch: number, voters: readonly Voter[], from: ReadonlySet<NodeId>): boolean {
    const { self, log, epochs } = this.#parts;
    if (!isValidVoterSet(voters) || epochs.promised?.to !== self || epoch <= (log.config?.epoch ?? 0)) return false;
    epochs.open({ epoch, voters, from });
    return true;
  }

  /**
   * Opens the epoch once the local log has reached the most advanced one among the promises. Entries that were only
   * voted for may have been acknowledged, so they are repeated in the new epoch: a duplicate is harmless, a loss is
   * not. Returns null while promises are missing.
   */
  advance(): OpeningStep<Payload> | null {
    const { log, epochs } = this.#parts;
    const { report } = epochs;
    const { config } = log;
    if (report === null || config === null) return null;
    if (report.committed > log.committed) return { type: 'behind', node: report.at, committed: report.committed };
    const { entries } = entriesToRepropose(slot(log.committed + 1), report.votes);
    const { epoch, voters } = report.opening;
    const first = firstConfigOf(epoch, config, log.committed, voters);
    epochs.opened();
    log.beginEpoch(first);
    return { type: 'opened', config: first, entries: entries.filter(({ type }) => type === 'payload') };
  }
}
