/**
 * Journal records: protobuf messages with a format version and either one durable record (`fact`) or one part of a
 * snapshot. A journal starts with the parts of its snapshot, if it has one, followed by the later durable records.
 * `describeAsProto(journalRecord)` prints the layout.
 */
import { fail, ok, type Result } from '../../shared/domain/failure.ts';
import type { Slot } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { entriesPerMessageMax } from '../core/machine/limits.ts';
import type { NodeDurableRecord, RecoveredNodeData } from '../core/node/messages.ts';
import type { Snapshot } from '../core/paxos/durable-records.ts';
import { decode, encode, uint53, type Infer, type SameType } from './codec.ts';
import { message, nullable, cachedList, required, union } from './composite-codecs.ts';
import { node } from './common-fields.ts';
import { ballot, entry, logChain, voterConfig } from './message-codecs.ts';
import { losslessText } from './lossless-text.ts';

export const journalVersion = 1;

/**
 * The maximum record size, set by the journal's file format. A log entry is far smaller, so every durable record can be
 * split to fit.
 */
export const recordBytesMax = 4 * 1_024 * 1_024;

/** A character takes at most three bytes, which leaves space for the rest of the record. */
const snapshotCharsPerRecord = 1_024 * 1_024;
const snapshotRecordsMax = 4_096;
/** How much of a snapshot is written at a time; other work runs between parts. */
const snapshotCharsPerPart = 256 * 1_024;

const slot = uint53<Slot>();
const entries = cachedList(3, entry, entriesPerMessageMax);

export const durableRecordCodec = union('NodeFact', 'type', {
  promised: [1, message('PromisedFact', { ballot: required(1, ballot) })],
  accepted: [2, message('AcceptedFact', { ballot: required(1, ballot), firstSlot: required(2, slot), entries })],
  learned: [3, message('LearnedFact', { firstSlot: required(2, slot), entries })],
  'epoch-promised': [5, message('EpochPromisedFact', { epoch: required(1, uint53()), to: required(2, node) })],
  'set-aside': [6, message('SetAsideFact', { epoch: required(1, uint53()), entries })],
  reviewed: [7, message('ReviewedFact', {})],
  committed: [4, message('CommittedFact', { slot: required(1, slot) })],
});

const snapshotPart = message('SnapshotRecord', {
  slot: required(1, slot),
  config: required(2, voterConfig),
  part: required(3, uint53(snapshotRecordsMax)),
  parts: required(4, uint53(snapshotRecordsMax)),
  state: required(5, losslessText(snapshotCharsPerRecord)),
  chain: nullable(6, logChain),
});

export const journalRecord = message('JournalRecord', {
  version: required(1, uint53()),
  fact: nullable(2, durableRecordCodec),
  snapshot: nullable(3, snapshotPart),
});

/** Encodes one durable record, as several journal records if its entries are large. */
export function encodeDurableRecord(fact: NodeDurableRecord): readonly Uint8Array[] {
  const record = encode(journalRecord, { version: journalVersion, fact, snapshot: null });
  if (record.length <= recordBytesMax || (fact.type !== 'accepted' && fact.type !== 'learned')) return [record];
  const half = Math.ceil(fact.entries.length / 2);
  return [
    ...encodeDurableRecord({ ...fact, entries: fact.entries.slice(0, half) }),
    ...encodeDurableRecord({ ...fact, firstSlot: (fact.firstSlot + half) as Slot, entries: fact.entries.slice(half) }),
  ];
}

/** Encodes a snapshot as the records at the head of a journal. */
export function* encodeSnapshotParts({ slot: at, config, state, chain }: Snapshot): Generator<Uint8Array> {
  const parts = Math.max(1, Math.ceil(state.length / snapshotCharsPerPart));
  for (let part = 0; part < parts; part++)
    yield encode(journalRecord, {
      version: journalVersion,
      fact: null,
      snapshot: {
        slot: at,
        config,
        part,
        parts,
        state: state.slice(part * snapshotCharsPerPart, (part + 1) * snapshotCharsPerPart),
        chain,
      },
    });
}

export const encodeSnapshot = (snapshot: Snapshot): readonly Uint8Array[] => [...encodeSnapshotParts(snapshot)];

/**
 * Decodes a whole journal. An unreadable record is a failure, because an acceptor that forgets is unsafe:
 * `unsupported-version` if a newer version wrote it, in which case the journal must be left untouched, and `corrupt`
 * otherwise.
 */
export function decodeJournal(records: readonly Uint8Array[]): Result<RecoveredNodeData> {
  const facts: NodeDurableRecord[] = [];
  const parts: Infer<typeof snapshotPart>[] = [];
  for (const [position, bytes] of records.entries()) {
    const record = decode(journalRecord, bytes);
    if (!record.ok && record.failure.code === 'unsupported-version')
      return fail(
        'unsupported-version',
        `Journal record ${position}: ${english(record.failure.message)}.`,
        newerVersionHint,
      );
    if (!record.ok) return corrupt(position, english(record.failure.message));
    const { version, fact, snapshot } = record.value;
    if (version !== journalVersion)
      return fail('unsupported-version', `Journal record ${position} has version ${version}.`, newerVersionHint);
    if ((fact === null) === (snapshot === null))
      return corrupt(position, 'it is neither a log record nor a part of a snapshot');
    if (fact !== null) facts.push(fact);
    if (snapshot !== null && (snapshot.part !== position || facts.length > 0))
      return corrupt(position, 'a part of a snapshot is out of place');
    if (snapshot !== null) parts.push(snapshot);
  }
  const [first] = parts;
  if (first === undefined) return ok({ snapshot: null, facts });
  if (parts.some((part) => part.parts !== parts.length || part.slot !== first.slot))
    return corrupt(0, 'its snapshot is incomplete');
  return ok({
    snapshot: {
      slot: first.slot,
      config: first.config,
      state: parts.map((part) => part.state).join(''),
      chain: first.chain,
    },
    facts,
  });
}

const newerVersionHint = 'It was written by a newer Skein: start that one.';

const corrupt = (position: number, why: string): Result<never> =>
  fail(
    'corrupt',
    `Journal record ${position} cannot be read: ${why}.`,
    'Move the state directory away and join again: the machine returns as a new voter.',
  );

true satisfies SameType<Infer<typeof durableRecordCodec>, NodeDurableRecord>;
