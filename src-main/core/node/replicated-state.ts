import { english } from '../../../shared/language/message.ts';
import { bytesPerSnapshot, entriesPerSnapshot } from '../machine/limits.ts';
import { precomputeMessageBlocks } from '../state-machine/serialize-queues.ts';
import { precomputeTaskRows } from '../state-machine/snapshot-task-rows.ts';
import type { OutdatedVersion } from './level-gate.ts';
import { estimateRequestBytes } from './options.ts';
import type { Request, CommandResult, LoggedRequest } from '../state-machine/command.ts';
import type { Snapshot } from '../paxos/durable-records.ts';
import type { ChosenEntry } from '../paxos/slot-log.ts';
import { apply } from '../state-machine/apply.ts';
import type { StateEvent } from '../state-machine/events.ts';
import { restoreSnapshot, snapshotLevel, serializeSnapshotParts } from '../state-machine/snapshot.ts';
import { createState, type SwarmState } from '../state-machine/state.ts';
import { LazyText, type TextPart } from '../machine/lazy-text.ts';

export interface AppliedEntry {
  /** Null for barriers, stop-signs and no-ops. */
  readonly request: Request | null;
  readonly result: CommandResult;
  readonly events: readonly StateEvent[];
}

/** Blocks of tasks and messages serialised per `prepareSnapshot` call, which takes a few milliseconds. */
const blocksPerPreparation = 8;

/** A job adds only its number to this log. Counted as one entry, a year's jobs would be replayed at every start. */
const entriesPerJob = 30;

const emptyResult: AppliedEntry = { request: null, result: { type: 'done' }, events: [] };

/** The replicated state machine: it applies chosen entries in slot order, or is restored from a snapshot. */
export class ReplicatedState {
  readonly #supports: number;
  #state: SwarmState = createState();
  #outdated: OutdatedVersion | null = null;
  /** Entries applied since the last snapshot. */
  #entries = 0;
  #bytes = 0;
  /** Length of the last snapshot in characters. */
  #snapshotChars = 0;

  /** `supports` is the highest feature level that this version supports. */
  constructor(supports: number) {
    this.#supports = supports;
  }

  /** Set once the log's feature level exceeds what this version supports. No further entries may be applied. */
  get outdated(): OutdatedVersion | null {
    return this.#outdated;
  }

  /** Records the swarm's feature level, which the coordinator may report before the local log has reached it. */
  observeLevel(level: number): void {
    if (level > this.#supports) this.#outdated ??= { level, supports: this.#supports };
  }

  get state(): SwarmState {
    return this.#state;
  }

  apply({ slot, entry }: ChosenEntry<LoggedRequest>): AppliedEntry {
    this.#entries += 1;
    if (entry.type !== 'payload') return emptyResult;
    this.#bytes += estimateRequestBytes(entry.payload);
    const { command } = entry.payload.request;
    // Count the batch as the entries it replaces, or an idle swarm would keep a whole day of them in memory.
    if (command.type === 'sessions-renewed') this.#entries += command.renewals.length - 1;
    if (command.type === 'job-numbered') this.#entries += entriesPerJob - 1;
    const { result, events } = apply(this.#state, slot, entry.payload);
    this.observeLevel(this.#state.levels.level);
    return { request: entry.payload.request, result, events };
  }

  /**
   * A snapshot from a newer version only sets `outdated`.
   * @throws Error for a corrupt snapshot, which the earlier checksum should have caught.
   */
  restore(snapshot: Snapshot): void {
    const restored = restoreSnapshot(snapshot.state.toString(), this.#supports);
    if (!restored.ok && restored.failure.code === 'unsupported-version') {
      this.#outdated = { level: snapshotLevel(snapshot.state.toString()), supports: this.#supports };
      return;
    }
    if (!restored.ok)
      throw new Error(`snapshot at slot ${snapshot.slot} cannot be read: ${english(restored.failure.message)}`);
    this.#state = restored.value;
    this.#resetCounters(snapshot.state);
  }

  /**
   * Whether to take a snapshot now. A large state waits for more entries, so that the bytes written for snapshots stay
   * within a few times those written for entries.
   */
  get snapshotDue(): boolean {
    const heavy = this.#bytes >= Math.max(bytesPerSnapshot, this.#snapshotChars);
    return heavy || (this.#entries >= entriesPerSnapshot && this.#bytes >= this.#snapshotChars / 4);
  }

  toSnapshot(): Pick<Snapshot, 'state'> {
    const state = new LazyText(serializeSnapshotParts(this.#state));
    this.#resetCounters(state);
    return { state };
  }

  /** Does a small part of the next snapshot's serialisation in advance. */
  prepareSnapshot(): void {
    const rows = precomputeTaskRows(this.#state.tasks.records(), blocksPerPreparation);
    precomputeMessageBlocks(this.#state.queues.list(), blocksPerPreparation - rows);
  }

  #resetCounters(text: TextPart): void {
    this.#entries = 0;
    this.#bytes = 0;
    this.#snapshotChars = text.length;
  }
}
