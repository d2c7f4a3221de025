import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { Rest } from '../../../shared/domain/lending.ts';
import { absences, type Absence } from '../../../shared/domain/member.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { Command } from '../../core/state-machine/command.ts';
import type { SwarmState } from '../../core/state-machine/state.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import { parseJson } from '../common/node-record.ts';
import type { PeerHints, ReplicaStatement } from '../common/peer-hints.ts';
import { restIn } from '../common/rest-words.ts';
import { isRecord } from '../common/stream-messages.ts';

export const loadTopic = 'skein/load/1';
/** Between looks whether there is news. */
const lookMs = 2_000;
/**
 * Everybody checks the signature of every message, so the more machines there are, the less each of them says: so many
 * milliseconds per machine lie between its messages with news, and between those without.
 */
const newsMsPerMachine = 500;
const calmMsPerMachine = 4_000;
/** The same for a few machines. */
const calmMsMin = 12_000;
/** What counts as news: a tenth of all cores, or entries that came in meanwhile. */
const loadNews = 0.1;
const slotsNews = 20;
/** Of the entries each machine makes one every so often for its session, also when nothing happens. */
const renewalMs = 2_500;
/** Between measurements of round trips. Several at once only where nothing is known yet. */
const pingMs = 20_000;
const firstPingsAtOnce = 3;
/** A statement says nothing about now when its machine has kept silent for so many times as long as it does without news. */
const staleAfter = 2.5;
const messageBytesMax = 256;

export interface LoadStatement {
  /** 0 to 1 of all cores. */
  readonly load: number;
  readonly running: number;
  readonly heardAt: Instant;
}

export interface HintsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly connected: () => readonly NodeId[];
  readonly isMember: (node: NodeId) => boolean;
  readonly running: () => number;
  /** The share of all cores that worked since the last call. */
  readonly ownLoad: () => number;
  /** How far this machine has the log, and how fast its disk is: told to the others for their screens. */
  readonly committed: () => number;
  readonly sync: () => { readonly p50Ms: number; readonly p99Ms: number } | null;
  readonly ping: (node: NodeId) => Promise<number | null>;

  readonly sessions: () => SwarmState['sessions'];
  /** The log says that this machine has renewed its session. */
  readonly renewed: (node: NodeId) => void;
  /** What `ownLoad` has answered. */
  readonly looked: (load: number) => void;
  /** Stands for the list of members that this machine has. */
  readonly members: () => string;
  readonly membersHeard: (node: NodeId, members: string) => void;
}

const isAbsence = (word: unknown): word is Absence => absences.some((absence) => absence === word);

/** What is known of other machines without any promise: load, round trips, when they were last here. */
export class Hints implements PeerHints {
  readonly #options: HintsOptions;
  readonly #loads = new Map<NodeId, LoadStatement>();
  readonly #replicas = new Map<NodeId, Omit<ReplicaStatement, 'ageMs'> & { readonly heardAt: Instant }>();
  /** The one measured longest ago comes first. */
  readonly #roundTrips = new Map<NodeId, number | null>();
  readonly #lastSeen = new Map<NodeId, number>();
  readonly #absences = new Map<NodeId, Absence>();
  #absence: Absence | null = null;
  readonly #rests = new Map<NodeId, Rest>();
  /** When this machine saw a session's last sign of life applied. */
  readonly #renewals = new Map<SessionId, Instant>();
  #cancelLook: (() => void) | null = null;
  #published: Published | null = null;
  #cancelPing: (() => void) | null = null;
  #coordinatorLostAt: Instant | null;
  #steadyLoad = 0;
  #coordinatorSince = { at: 0, reason: '' };

  constructor(options: HintsOptions) {
    this.#options = options;
    this.#coordinatorLostAt = options.clock.now();
    options.broadcast.subscribe(loadTopic, (from, bytes) => this.#heard(from, bytes));
  }

  start(): void {
    this.#look();
    this.#pingSome();
  }

  stop(): void {
    this.#cancelLook?.();
    this.#cancelPing?.();
  }

  load(node: NodeId): LoadStatement | null {
    const statement = this.#loads.get(node);
    const staleMs = staleAfter * calmMs(this.#options.connected().length);
    return statement === undefined || this.#options.clock.now() - statement.heardAt > staleMs ? null : statement;
  }

  loadAgeMs(node: NodeId): number | null {
    const statement = this.#loads.get(node);
    return statement === undefined ? null : this.#options.clock.now() - statement.heardAt;
  }

  /** What a machine last said of its copy of the log, with the age of it; null when it never did. */
  replica(node: NodeId): ReplicaStatement | null {
    const said = this.#replicas.get(node);
    if (said === undefined) return null;
    return { slot: said.slot, sync: said.sync, ageMs: this.#options.clock.now() - said.heardAt };
  }

  roundTripMs(node: NodeId): number | null {
    return this.#options.connected().includes(node) ? (this.#roundTrips.get(node) ?? null) : null;
  }

  /** Wall time at which the machine was last connected; null when never in this run. */
  lastSeen(node: NodeId): number | null {
    return this.#lastSeen.get(node) ?? null;
  }

  /** Tells everybody that this machine will not be here for a while, and why; null: it is back. */
  noteAbsence(absence: Absence | null): void {
    this.#absence = absence;
    if (this.#published !== null) this.#publish(this.#published);
  }

  /** Why a machine is not here, if it said so. */
  absenceOf(node: NodeId): Absence | null {
    return this.#options.connected().includes(node) ? null : (this.#absences.get(node) ?? null);
  }

  /** Tells everybody why this machine does not work for others just now; null: it does. */
  noteRest(rest: Rest | null): void {
    this.#keepRest(this.#options.self, rest);
    if (this.#published !== null) this.#publish(this.#published);
  }

  /** Why a machine does not work for others just now, if it said so. */
  restOf(node: NodeId): Rest | null {
    return this.#rests.get(node) ?? null;
  }

  #keepRest(node: NodeId, rest: Rest | null): void {
    if (rest === null) this.#rests.delete(node);
    else this.#rests.set(node, rest);
  }

  seen(node: NodeId): void {
    this.#lastSeen.set(node, this.#options.clock.wall());
  }

  heard(event: NodeEvent): void {
    if (event.type === 'coordinator-changed') {
      this.coordinatorHeard(event.coordinator !== null);
      if (event.coordinator !== null) this.#coordinatorSince = { at: this.#options.clock.wall(), reason: event.reason };
    }
    if (event.type !== 'applied') return;
    const { clock, sessions, renewed } = this.#options;
    for (const { id, node } of renewedBy(event.request?.command, sessions())) {
      this.#renewals.set(id, clock.now());
      renewed(node);
    }
    for (const change of event.events) if (change.type === 'session-ended') this.#renewals.delete(change.session);
  }

  /** Since when this machine knows of the present coordinator, and why it is the one. */
  coordinatorSince(): { readonly at: number; readonly reason: string } {
    return this.#coordinatorSince;
  }

  /** What is left of a session's lease, by its last renewal seen here; null when none was. */
  leaseLeftMs(session: SessionId, ttlMs: number): number | null {
    const seen = this.#renewals.get(session);
    return seen === undefined ? null : Math.max(0, ttlMs - (this.#options.clock.now() - seen));
  }

  coordinatorHeard(isHeard: boolean): void {
    this.#coordinatorLostAt = isHeard ? null : (this.#coordinatorLostAt ?? this.#options.clock.now());
  }

  /** 0 while a coordinator is heard. */
  coordinatorSilentMs(): number {
    return this.#coordinatorLostAt === null ? 0 : this.#options.clock.now() - this.#coordinatorLostAt;
  }

  /** Measures this machine, and tells the others when that is news. */
  #look(): void {
    const { clock, connected, running, self, committed, members } = this.#options;
    const load = this.#options.ownLoad();
    this.#loads.set(self, { load, running: running(), heardAt: clock.now() });

    this.#options.looked(load);
    const listeners = connected().length;
    // What is told stands until the next message: the longer that is, the less a moment counts.
    const weight = this.#published === null ? 1 : Math.min(1, lookMs / (newsMsPerMachine * listeners));
    this.#steadyLoad += weight * (load - this.#steadyLoad);
    const now = {
      load: this.#steadyLoad,
      running: running(),
      slot: committed(),
      members: members(),
      listeners,
      at: clock.now(),
    };
    if (this.#published === null || isDue(now, this.#published)) {
      this.#published = now;
      this.#publish(now);
    }
    this.#cancelLook = clock.setTimer(lookMs, () => this.#look());
  }

  #publish({ load, running, slot, members }: Published): void {
    const sync = roundedSync(this.#options.sync());
    const away = this.#absence === null ? {} : { away: this.#absence };
    const rest = this.restOf(this.#options.self);
    const rests = rest === null ? {} : { rests: rest };
    const statement = { load: Math.round(load * 100) / 100, running, slot, members, ...away, ...rests, ...sync };
    this.#options.broadcast.publish(loadTopic, Buffer.from(JSON.stringify(statement)));
  }

  #heard(from: NodeId, bytes: Uint8Array): void {
    const { clock, isMember, membersHeard } = this.#options;
    if (bytes.length > messageBytesMax || !isMember(from)) return;
    const message = parseJson(Buffer.from(bytes).toString('utf8'));
    if (!isRecord(message) || typeof message['load'] !== 'number' || typeof message['running'] !== 'number') return;
    this.seen(from);
    const load = Math.min(1, Math.max(0, message['load']));
    this.#loads.set(from, { load, running: Math.max(0, Math.floor(message['running'])), heardAt: clock.now() });

    const { slot, sync50, sync99, members, away } = message;
    if (isAbsence(away)) this.#absences.set(from, away);
    else this.#absences.delete(from);
    this.#keepRest(from, restIn(message['rests']));
    // Absent from machines of an earlier version.
    if (typeof members === 'string') membersHeard(from, members);
    if (typeof slot !== 'number' || !Number.isSafeInteger(slot) || slot < 0) return;
    const timed = typeof sync50 === 'number' && typeof sync99 === 'number' && sync50 >= 0 && sync99 >= 0;
    this.#replicas.set(from, {
      slot,
      sync: timed ? { p50Ms: sync50, p99Ms: sync99 } : null,
      heardAt: clock.now(),
    });
  }

  #pingSome(): void {
    const { clock, connected } = this.#options;
    const here = connected();
    for (const node of here) this.seen(node);
    const unknown = here.filter((node) => !this.#roundTrips.has(node));
    const known = [...this.#roundTrips.keys()].filter((node) => here.includes(node));
    for (const node of unknown.length > 0 ? unknown.slice(0, firstPingsAtOnce) : known.slice(0, 1)) this.#measure(node);
    this.#cancelPing = clock.setTimer(pingMs, () => this.#pingSome());
  }

  #measure(node: NodeId): void {
    const before = this.#roundTrips.get(node) ?? null;
    this.#roundTrips.delete(node);
    this.#roundTrips.set(node, before);
    void this.#options.ping(node).then((rttMs) => {
      if (rttMs !== null) this.#roundTrips.set(node, rttMs);
    });
  }
}

/** By the sessions as they are now, which may be some entries later. */
function renewedBy(
  command: Command | undefined,
  sessions: SwarmState['sessions'],
): readonly { readonly id: SessionId; readonly node: NodeId }[] {
  if (command?.type === 'sessions-renewed')
    return sessions.list().filter(({ renewal }, place) => renewal > 0 && renewal === command.renewals[place]);
  if (command?.type !== 'session-opened' && command?.type !== 'session-renewed') return [];
  const session = sessions.get(command.session);
  return session === null ? [] : [session];
}

/** What was last told, to how many, and when. */
interface Published {
  readonly load: number;
  readonly running: number;
  readonly slot: number;
  readonly members: string;
  readonly listeners: number;
  readonly at: Instant;
}

const calmMs = (listeners: number): number => Math.max(calmMsMin, calmMsPerMachine * listeners);

const isDue = (now: Published, last: Published): boolean => {
  const pauseMs = now.at - last.at;
  return pauseMs >= calmMs(now.listeners) || (pauseMs >= newsMsPerMachine * now.listeners && isNews(now, last));
};

const isNews = (now: Published, last: Published): boolean =>
  Math.abs(now.load - last.load) >= loadNews ||
  now.running !== last.running ||
  now.members !== last.members ||
  now.slot - last.slot >= slotsNews + ((now.at - last.at) * now.listeners) / renewalMs ||
  now.listeners > last.listeners;

const hundredths = (ms: number): number => Math.round(ms * 100) / 100;

function roundedSync(sync: { readonly p50Ms: number; readonly p99Ms: number } | null): object {
  return sync === null ? {} : { sync50: hundredths(sync.p50Ms), sync99: hundredths(sync.p99Ms) };
}
