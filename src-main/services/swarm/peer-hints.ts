import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { Unavailability } from '../../../shared/domain/sharing-conditions.ts';
import type { Absence } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { SwarmState } from '../../core/state-machine/state.ts';
import type { MachineSpeed } from '../../../shared/domain/machine-attributes.ts';
import type { MachineReport } from '../../formats/machine-report.ts';
import { decodeMessage } from '../../formats/request-type.ts';
import { messages } from '../../formats/requests.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerHints, ReplicaStatement } from '../common/peer-hints.ts';
import type { CoordinatorContact } from './coordinator-contact.ts';
import type { MachineReports } from './machine-reports.ts';

export const loadTopic = 'skein/load/1';
/** Interval for sampling this machine's load and checking whether to publish it. */
const sampleMs = 2_000;
/**
 * Every member verifies the signature of every report, so each machine publishes less often as the swarm grows. These
 * are the intervals per connected machine: after a significant change, and when idle.
 */
const changedMsPerMachine = 500;
const idleMsPerMachine = 4_000;
/** The shortest idle interval, which applies in small swarms. */
const idleMsMin = 12_000;
/** A significant change is a tenth of all cores in load, or `significantSlotChange` new log entries. */
const significantLoadChange = 0.1;
const significantSlotChange = 20;
/** Each machine may add a session renewal to the log this often; those entries do not count as a change. */
const renewalMs = 2_500;
/** Interval between round-trip measurements. Several machines are pinged at once only if they were never measured. */
const pingMs = 20_000;
const initialPingsMax = 3;
/** A report is stale once its machine has been silent for this many idle intervals. */
const staleAfterIntervals = 2.5;

export interface PeerLoadReport {
  /** Fraction of all cores in use, from 0 to 1. */
  readonly load: number;
  readonly running: number;
  readonly memoryPercent: number | undefined;
  readonly heardAt: Instant;
}

export interface PeerHintsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly connected: () => readonly NodeId[];
  readonly isMember: (node: NodeId) => boolean;
  readonly running: () => number;
  /** Returns the fraction of all cores that was busy since the last call. */
  readonly ownLoad: () => number;
  /** Returns the fraction of the memory that is in use. */
  readonly ownMemory: () => number;
  readonly reports: Pick<MachineReports, 'of' | 'announce'>;
  readonly contact: Pick<CoordinatorContact, 'ageMs' | 'setHeard' | 'tick' | 'stop'>;
  readonly ownSpeed: () => MachineSpeed;
  /** This machine's committed slot and, in `sync`, its disk latency. Published for display on other machines. */
  readonly committed: () => number;
  readonly sync: () => { readonly p50Ms: number; readonly p99Ms: number } | null;
  readonly ping: (node: NodeId) => Promise<number | null>;

  readonly sessions: () => SwarmState['sessions'];
  /** Called when `node` has renewed its session. */
  readonly renewed: (node: NodeId) => void;
  /** Called with each sample from `ownLoad`. */
  readonly onLoadSampled: (load: number) => void;
  /** Returns a digest of this machine's member list. */
  readonly members: () => string;
  readonly onMembersDigest: (node: NodeId, members: string) => void;
}

/** Best-effort information about other machines: load, round-trip times, and when they were last seen. */
export class HintExchange implements PeerHints {
  readonly #options: PeerHintsOptions;
  readonly #loads = new Map<NodeId, PeerLoadReport>();
  readonly #replicas = new Map<NodeId, Omit<ReplicaStatement, 'ageMs'> & { readonly heardAt: Instant }>();
  /** Round-trip times, least recently measured first. */
  readonly #roundTrips = new Map<NodeId, number | null>();
  readonly #speeds = new Map<NodeId, MachineSpeed>();
  readonly #lastSeen = new Map<NodeId, number>();
  readonly #absences = new Map<NodeId, Absence>();
  #absence: Absence | null = null;
  /** When this machine learned of each session's latest renewal. */
  readonly #renewals = new Map<SessionId, Instant>();
  #cancelSample: (() => void) | null = null;
  #published: Published | null = null;
  #cancelPing: (() => void) | null = null;
  #coordinatorLostAt: Instant | null;
  #smoothedLoad = 0;
  #memoryPercent = 0;
  #coordinatorSince = { at: 0, reason: '' as Text };

  constructor(options: PeerHintsOptions) {
    this.#options = options;
    this.#coordinatorLostAt = options.clock.now();
    options.broadcast.subscribe(loadTopic, (from, bytes) => this.#receive(from, bytes));
  }

  start(): void {
    this.#memoryPercent = Math.round(100 * this.#options.ownMemory());
    this.#sample();
    this.#pingSome();
  }

  stop(): Promise<void> {
    this.#cancelSample?.();
    this.#cancelPing?.();
    return this.#options.contact.stop();
  }

  load(node: NodeId): PeerLoadReport | null {
    const report = this.#loads.get(node);
    const staleMs = staleAfterIntervals * idleIntervalMs(this.#options.connected().length);
    return report === undefined || this.#options.clock.now() - report.heardAt > staleMs ? null : report;
  }

  speedOf(node: NodeId): MachineSpeed | null {
    return this.#speeds.get(node) ?? null;
  }

  loadAgeMs(node: NodeId): number | null {
    const report = this.#loads.get(node);
    return report === undefined ? null : this.#options.clock.now() - report.heardAt;
  }

  /** Returns a machine's latest report about its replica, with the report's age; null if it never sent one. */
  replica(node: NodeId): ReplicaStatement | null {
    const report = this.#replicas.get(node);
    if (report === undefined) return null;
    return { slot: report.slot, sync: report.sync, ageMs: this.#options.clock.now() - report.heardAt };
  }

  roundTripMs(node: NodeId): number | null {
    return this.#options.connected().includes(node) ? (this.#roundTrips.get(node) ?? null) : null;
  }

  /** Wall time at which the machine was last connected; null if not since this process started. */
  lastSeen(node: NodeId): number | null {
    return this.#lastSeen.get(node) ?? null;
  }

  /** Announces that this machine is going offline, and why; null announces that it is back. */
  announceAbsence(absence: Absence | null): void {
    this.#absence = absence;
    if (this.#published !== null) this.#publish(this.#published);
  }

  /** Returns why a machine is offline, if it announced that. */
  absenceOf(node: NodeId): Absence | null {
    return this.#options.connected().includes(node) ? null : (this.#absences.get(node) ?? null);
  }

  /** Returns why a machine is unavailable for other members' tasks, if it announced that. */
  unavailabilityOf(node: NodeId): Unavailability | null {
    return this.reportOf(node)?.unavailable ?? null;
  }

  /** Called when this machine's settings have changed. */
  announceReport(): void {
    this.#options.reports.announce();
  }

  reportOf(node: NodeId): MachineReport | null {
    return this.#options.reports.of(node);
  }

  isManaged(node: NodeId): boolean | undefined {
    return this.reportOf(node)?.managed;
  }

  markSeen(node: NodeId): void {
    this.#lastSeen.set(node, this.#options.clock.wall());
  }

  onEvent(event: NodeEvent): void {
    if (event.type === 'coordinator-changed') {
      this.coordinatorHeard(event.coordinator !== null);
      if (event.coordinator !== null) this.#coordinatorSince = { at: this.#options.clock.wall(), reason: event.reason };
    }
    const { clock, sessions, renewed } = this.#options;
    for (const { id, node } of renewedBy(event, sessions())) {
      this.#renewals.set(id, clock.now());
      renewed(node);
    }
    if (event.type !== 'applied') return;
    for (const change of event.events) if (change.type === 'session-ended') this.#renewals.delete(change.session);
  }

  /** Since when this machine has known the current coordinator, and why that one was elected. */
  coordinatorSince(): { readonly at: number; readonly reason: Text } {
    return this.#coordinatorSince;
  }

  /** Returns the time left on a session's lease, from the latest renewal seen here; null if none was seen. */
  leaseLeftMs(session: SessionId, ttlMs: number): number | null {
    const markSeen = this.#renewals.get(session);
    return markSeen === undefined ? null : Math.max(0, ttlMs - (this.#options.clock.now() - markSeen));
  }

  coordinatorHeard(isHeard: boolean): void {
    this.#options.contact.setHeard(isHeard);
    this.#coordinatorLostAt = isHeard ? null : (this.#coordinatorLostAt ?? this.#options.clock.now());
  }

  /** How long ago this machine's copy of the state was last current, even if that was before a restart. */
  dataAgeMs(): number {
    return this.#options.contact.ageMs;
  }

  /** Counts from this process's start at most. Returns 0 while there is a coordinator. */
  coordinatorSilentMs(): number {
    return this.#coordinatorLostAt === null ? 0 : this.#options.clock.now() - this.#coordinatorLostAt;
  }

  /** Samples this machine's load, and publishes a report if one is due. */
  #sample(): void {
    const { clock, connected, running, self, committed, members } = this.#options;
    this.#options.contact.tick();
    const load = this.#options.ownLoad();
    this.#loads.set(self, { load, running: running(), memoryPercent: this.#memoryPercent, heardAt: clock.now() });

    this.#options.onLoadSampled(load);
    const speed = this.#options.ownSpeed();
    this.#speeds.set(self, speed);
    const listeners = connected().length;
    // A report stands until the next one, so the longer the interval, the more the load is smoothed.
    const weight = this.#published === null ? 1 : Math.min(1, sampleMs / (changedMsPerMachine * listeners));
    this.#smoothedLoad += weight * (load - this.#smoothedLoad);
    const now = {
      load: this.#smoothedLoad,
      speed,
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
    this.#cancelSample = clock.setTimer(sampleMs, () => this.#sample());
  }

  #publish({ speed, load, running, slot, members }: Published): void {
    const sync = roundedSync(this.#options.sync());
    const away = this.#absence === null ? {} : { away: this.#absence };
    // Measured only for a report, because on macOS that starts a process.
    this.#memoryPercent = Math.round(100 * this.#options.ownMemory());
    const usage = { load: roundToHundredths(load), mem: this.#memoryPercent, running };
    const report = { ...usage, slot, members, speed, ...away, ...sync };
    this.#options.broadcast.publish(loadTopic, Buffer.from(JSON.stringify(report)));
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    const { clock, isMember, onMembersDigest } = this.#options;
    const report = isMember(from) ? decodeMessage(messages.loadReport, bytes) : undefined;
    if (report === undefined) return;
    const { load, running, slot, sync50, sync99, members, speed, away } = report;
    this.markSeen(from);
    this.#loads.set(from, {
      load: Math.min(1, Math.max(0, load)),
      running: Math.max(0, Math.floor(running)),
      memoryPercent: report.mem,
      heardAt: clock.now(),
    });
    if (speed !== undefined) this.#speeds.set(from, speed);
    if (away === undefined) this.#absences.delete(from);
    else this.#absences.set(from, away);
    if (members !== undefined) onMembersDigest(from, members);
    const sync = sync50 === undefined || sync99 === undefined ? null : { p50Ms: sync50, p99Ms: sync99 };
    if (slot !== undefined) this.#replicas.set(from, { slot, sync, heardAt: clock.now() });
  }

  #pingSome(): void {
    const { clock, connected } = this.#options;
    const online = connected();
    for (const node of online) this.markSeen(node);
    const unknown = online.filter((node) => !this.#roundTrips.has(node));
    const known = [...this.#roundTrips.keys()].filter((node) => online.includes(node));
    for (const node of unknown.length > 0 ? unknown.slice(0, initialPingsMax) : known.slice(0, 1)) this.#measure(node);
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

/** Returns the sessions that an event renewed, judging by the current sessions, which may be a few entries newer. */
function renewedBy(
  event: NodeEvent,
  sessions: SwarmState['sessions'],
): readonly { readonly id: SessionId; readonly node: NodeId }[] {
  if (event.type === 'leases-extended') return event.sessions.flatMap((id) => sessions.get(id) ?? []);
  const command = event.type === 'applied' ? event.request?.command : undefined;
  if (command?.type === 'sessions-renewed')
    return sessions.list().filter(({ renewal }, position) => renewal > 0 && renewal === command.renewals[position]);
  if (command?.type !== 'session-opened' && command?.type !== 'session-renewed') return [];
  const session = sessions.get(command.session);
  return session === null ? [] : [session];
}

/** The last published report, with the number of connected machines and the time. */
interface Published {
  readonly speed: MachineSpeed;
  readonly load: number;
  readonly running: number;
  readonly slot: number;
  readonly members: string;
  readonly listeners: number;
  readonly at: Instant;
}

const idleIntervalMs = (listeners: number): number => Math.max(idleMsMin, idleMsPerMachine * listeners);

const isDue = (now: Published, last: Published): boolean => {
  const pauseMs = now.at - last.at;
  return (
    pauseMs >= idleIntervalMs(now.listeners) ||
    (pauseMs >= changedMsPerMachine * now.listeners && hasChangedSignificantly(now, last))
  );
};

const hasChangedSignificantly = (now: Published, last: Published): boolean =>
  Math.abs(now.load - last.load) >= significantLoadChange ||
  now.running !== last.running ||
  now.speed.quota !== last.speed.quota ||
  now.speed.core > (1 + significantLoadChange) * last.speed.core ||
  now.members !== last.members ||
  now.slot - last.slot >= significantSlotChange + ((now.at - last.at) * now.listeners) / renewalMs ||
  now.listeners > last.listeners;

const roundToHundredths = (ms: number): number => Math.round(ms * 100) / 100;

function roundedSync(sync: { readonly p50Ms: number; readonly p99Ms: number } | null): object {
  return sync === null ? {} : { sync50: roundToHundredths(sync.p50Ms), sync99: roundToHundredths(sync.p99Ms) };
}
