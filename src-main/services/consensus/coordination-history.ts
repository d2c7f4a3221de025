/**
 * The coordination history since this node started: coordinator changes and their reasons, voter changes, and the most
 * recent log entries. It is in memory, bounded, and for display only; the replicated log is authoritative.
 *
 * - The *coordinator* is the Paxos leader, and its *ballot* identifies its term. *Silence* is a time without a coordinator.
 * - A *slot* is a position in the replicated log.
 * - A *divergence* is the finding that a machine's log or state differs from the others'.
 */
import type { CoordinationEvent as ShownEvent } from '../../../shared/contract/consensus.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Divergence } from '../../core/node/checkpoints.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { formatBallot, type Ballot } from '../../core/paxos/ballot.ts';
import type { CommandResult, Request } from '../../core/state-machine/command.ts';
import type { Clock } from '../../ports/clock.ts';
import { divergenceReason, divergenceText } from './divergence-format.ts';

const eventsMax = 100;
/** How many applied entries are retained for display. Kept small because each holds a whole command of up to 64 KiB. */
export const recentEntriesMax = 200;

/**
 * An event as the API shows it (`ShownEvent`), but before rendering: its texts are messages that have not been translated
 * yet, and `node` is the id of the machine that it concerns, if any.
 */
export interface CoordinationEvent extends Omit<Unrendered<ShownEvent>, 'node'> {
  readonly node: NodeId | null;
}

/** A log entry with the result of applying it on this machine. */
export interface AppliedEntry {
  readonly slot: Slot;
  /** The wall-clock time at which the entry was applied. */
  readonly at: number;
  /** Null for entries that carry no command: no-ops, barriers and the stop-signs that end a configuration. */
  readonly request: Request | null;
  readonly result: CommandResult;
}

export class CoordinationHistory {
  readonly #self: NodeId;
  readonly #clock: Clock;
  readonly #name: (node: NodeId) => string;
  #events: CoordinationEvent[] = [];
  /** A ring buffer: once it is full, each new entry overwrites the oldest. */
  readonly #entries: AppliedEntry[] = [];
  /** The latest divergence of each machine. */
  readonly #divergences = new Map<NodeId, Divergence>();
  /** The index in `#entries` that the next applied entry gets. */
  #nextEntryIndex = 0;
  #nextEventId = 1;
  /** Null while there is a coordinator. */
  #noCoordinatorSince: number | null;
  #coordinator: NodeId | null = null;
  #ballot: Ballot | null = null;
  #snapshot: { readonly slot: number; readonly at: number | null } | null;

  /** `snapshotSlot` is the slot of the snapshot that this node started from; null if it has the whole log. */
  constructor(self: NodeId, clock: Clock, name: (node: NodeId) => string, snapshotSlot: number | null) {
    this.#self = self;
    this.#clock = clock;
    this.#name = name;
    this.#noCoordinatorSince = clock.now();
    // A founder's first snapshot is the empty initial state and covers no entries.
    this.#snapshot = snapshotSlot === null || snapshotSlot === 0 ? null : { slot: snapshotSlot, at: null };
  }

  /** The recorded events, newest first. */
  events(): readonly CoordinationEvent[] {
    return this.#events;
  }

  /** The most recently applied entries, newest first. */
  entries(limit: number): readonly AppliedEntry[] {
    const count = Math.min(limit, this.#entries.length);
    const newestIndex = this.#nextEntryIndex - 1;
    return Array.from({ length: count }, (_, stepsBack) => {
      const index = (newestIndex - stepsBack + this.#entries.length) % this.#entries.length;
      return this.#entries[index];
    }).filter((entry): entry is AppliedEntry => entry !== undefined);
  }

  /** The latest divergence of each machine whose log or state differed from the others'. */
  divergences(): readonly Divergence[] {
    return [...this.#divergences.values()];
  }

  /** The latest local snapshot; `at` is null if it predates this run. */
  get snapshot(): { readonly slot: number; readonly at: number | null } | null {
    return this.#snapshot;
  }

  /** The ballot of the most recent coordinator; null before the first one. */
  get lastBallot(): Ballot | null {
    return this.#ballot;
  }

  /** Records that this node has stopped taking part in consensus. A halt is not a `NodeEvent`, so `record` never sees it. */
  recordHalt(reason: Text): void {
    this.#addEvent('halted', { text: msg('log.halted'), reason });
  }

  record(event: NodeEvent): void {
    switch (event.type) {
      case 'applied':
        this.#entries[this.#nextEntryIndex] = {
          slot: event.slot,
          at: this.#clock.wall(),
          request: event.request,
          result: event.result,
        };
        this.#nextEntryIndex = (this.#nextEntryIndex + 1) % recentEntriesMax;
        return;
      case 'coordinator-changed':
        this.#recordCoordinatorChange(event.coordinator, event.ballot, event.reason);
        return;
      case 'config-changed': {
        const { voters, id, firstSlot } = event.config;
        const names = voters.map((voter) => this.#name(voter.node)).join(', ');
        this.#addEvent('voters', {
          text: msg('log.voters', { names }),
          reason: msg('log.configuration', { id, firstSlot }),
        });
        return;
      }
      case 'snapshot-taken':
        this.#snapshot = { slot: event.snapshot.slot, at: this.#clock.wall() };
        this.#addEvent('snapshot', {
          text: msg('log.snapshot', { slot: event.snapshot.slot }),
          reason: msg('log.snapshotCreated'),
        });
        return;
      case 'state-replaced':
        this.#snapshot = { slot: event.slot, at: this.#clock.wall() };
        this.#addEvent('snapshot', {
          text: msg('log.snapshot', { slot: event.slot }),
          reason: msg('log.snapshotReceived'),
        });
        return;
      case 'diverged':
        this.#divergences.set(event.divergence.node, event.divergence);
        this.#addEvent('divergence', {
          node: event.divergence.node,
          text: divergenceText(event.divergence, this.#name),
          reason: divergenceReason(event.divergence),
        });
        return;
      case 'outdated':
      case 'hours-counted':
      case 'leases-extended':
      case 'role-changed':
      case 'request-answered':
      case 'request-refused':
      case 'read-ready':
      case 'read-failed':
        return;
    }
  }

  #recordCoordinatorChange(node: NodeId | null, ballot: Ballot | null, reason: Text): void {
    const now = this.#clock.now();
    if (node === null) {
      const before = this.#coordinator;
      this.#noCoordinatorSince ??= now;
      this.#coordinator = null;
      const ended = before === this.#self ? 'log.coordinatorSteppedDown' : 'log.coordinatorLost';
      const text = before === null ? msg('log.noCoordinator') : msg(ended, { machine: this.#name(before) });
      this.#addEvent('silence', { node: before, text, reason });
      return;
    }
    const silentMs = this.#noCoordinatorSince === null ? null : now - this.#noCoordinatorSince;
    this.#noCoordinatorSince = null;
    this.#coordinator = node;
    this.#ballot = ballot ?? this.#ballot;
    this.#addEvent('coordinator', {
      node,
      ballot: ballot === null ? '' : formatBallot(ballot),
      text: msg('log.coordinatorIs', { machine: this.#name(node) }),
      reason,
      silentMs,
    });
  }

  #addEvent(
    kind: CoordinationEvent['kind'],
    fields: Pick<CoordinationEvent, 'text' | 'reason'> &
      Partial<Pick<CoordinationEvent, 'node' | 'ballot' | 'silentMs'>>,
  ): void {
    this.#events = [
      { id: this.#nextEventId++, at: this.#clock.wall(), kind, node: null, ballot: '', silentMs: null, ...fields },
      ...this.#events.slice(0, eventsMax - 1),
    ];
  }
}
