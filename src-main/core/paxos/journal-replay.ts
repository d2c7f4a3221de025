import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { assertNever } from '../../../shared/assert.ts';
import type { Acceptor } from './acceptor.ts';
import type { Ballot } from './ballot.ts';
import type { Epochs } from './epochs.ts';
import type { PaxosDurableRecord, Snapshot } from './durable-records.ts';
import type { ChosenEntry, SlotLog } from './slot-log.ts';
import type { VoterConfig } from './voters.ts';

/** The components of a replica whose state survives a restart. */
export interface DurableParts<Payload> {
  readonly log: SlotLog<Payload>;
  readonly acceptor: Acceptor<Payload>;
  readonly epochs: Epochs<Payload>;
}

/** How advanced one machine's log is, shown to users who must choose between machines. */
export interface ReplicaPosition {
  readonly incarnation: string;
  readonly config: VoterConfig | null;
  readonly promised: Ballot | null;
  /** The most recently promised epoch, or the configuration's epoch if none was promised. */
  readonly epochPromised: number;
  /** The node that was to open the promised epoch; null if none was promised. */
  readonly epochPromisedTo: NodeId | null;
  readonly committed: Slot;
  /** The last slot for which the machine has voted. */
  readonly votedThrough: Slot;
}

/** The result of a replay: the chosen entries after the snapshot, in order, and the highest round of any ballot. */
export interface JournalReplayResult<Payload> {
  readonly chosen: readonly ChosenEntry<Payload>[];
  readonly highestRound: number;
}

/** Replays a snapshot and journal records into newly created components. */
export function replayJournal<Payload>(
  { log, acceptor, epochs }: DurableParts<Payload>,
  snapshot: Snapshot | null,
  records: readonly PaxosDurableRecord<Payload>[],
): JournalReplayResult<Payload> {
  if (snapshot !== null) log.install(snapshot);
  const chosen: ChosenEntry<Payload>[] = [];
  let highestRound = 0;
  for (const record of records) {
    if (record.type === 'promised' || record.type === 'accepted') {
      acceptor.restore(record.ballot);
      highestRound = Math.max(highestRound, record.ballot.round);
    }
    switch (record.type) {
      case 'promised':
        break;
      case 'accepted':
        record.entries.forEach((entry, index) => {
          log.restoreVote(slot(record.firstSlot + index), record.ballot, entry);
        });
        break;
      case 'learned':
        record.entries.forEach((entry, index) => {
          if (record.firstSlot + index === log.committed + 1) chosen.push(log.commit(entry));
        });
        break;
      case 'epoch-promised':
        epochs.promise(record.epoch, record.to);
        acceptor.ignoreBelow(record.epoch);
        break;
      case 'set-aside':
        epochs.keepAside(record);
        break;
      case 'reviewed':
        epochs.forgetAside();
        break;
      case 'committed':
        for (let at = slot(log.committed + 1); at <= record.slot; at = slot(at + 1)) {
          const vote = log.voteAt(at);
          if (vote === undefined) break;
          chosen.push(log.commit(vote.entry));
        }
        break;
      default:
        assertNever(record);
    }
  }
  return { chosen, highestRound };
}

/**
 * The records that the journal needs besides the snapshot: the promise, later chosen entries, and the votes above them.
 */
export function durableRecordsOf<Payload>({
  log,
  acceptor,
  epochs,
}: DurableParts<Payload>): PaxosDurableRecord<Payload>[] {
  const records: PaxosDurableRecord<Payload>[] = [];
  const snapshotSlot = log.snapshot?.slot ?? 0;
  const entries = [];
  for (let at = slot(snapshotSlot + 1); at <= log.committed; at = slot(at + 1)) {
    const entry = log.chosenAt(at);
    if (entry !== undefined) entries.push(entry);
  }
  if (entries.length > 0) records.push({ type: 'learned', firstSlot: slot(snapshotSlot + 1), entries });
  for (const vote of log.votes()) {
    records.push({ type: 'accepted', ballot: vote.ballot, firstSlot: vote.slot, entries: [vote.entry] });
  }
  if (acceptor.promised !== null) records.push({ type: 'promised', ballot: acceptor.promised });
  if (epochs.promised !== null) records.push({ type: 'epoch-promised', ...epochs.promised });
  for (const aside of epochs.setAside) records.push({ type: 'set-aside', ...aside });
  return records;
}

export function replicaPositionOf<Payload>(
  incarnation: string,
  { log, acceptor, epochs }: DurableParts<Payload>,
): ReplicaPosition {
  const { config, committed } = log;
  return {
    incarnation,
    config,
    promised: acceptor.promised,
    epochPromised: Math.max(epochs.floor, config?.epoch ?? 0),
    epochPromisedTo: epochs.promised?.to ?? null,
    committed,
    votedThrough: log.votes().at(-1)?.slot ?? committed,
  };
}
