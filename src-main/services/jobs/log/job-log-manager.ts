import type { NodeId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../core/levels/feature-levels.ts';
import type { Capacity, Command } from '../../../core/state-machine/command.ts';
import { toCanonicalJson } from '../../../core/state-machine/canonical-json.ts';
import type { RequestOf } from '../../../formats/request-type.ts';
import { requests } from '../../../formats/requests.ts';
import type { Exchange } from '../../common/exchange.ts';
import { version } from '../../../../shared/domain/version.ts';
import { noTimeoutMs } from '../../replica/replica.ts';
import type { LogService } from './job-log-protocol.ts';
import { JobLog } from './job-log.ts';
import type { JobStores, StoreEvent } from './job-store.ts';
import { mayWriteLogs, type JobLogContext } from './job-log-context.ts';
import type { JobLogFolder } from './job-log-storage.ts';
import { WriterStream } from './writer-stream.ts';

const tickMs = 500;
/** A session must state a lease, although in a job log it ends with its stream. */
const leaseMs = 20_000;
/** A machine's capacity also changes with the time of day and with its role, so it is rechecked every this many ticks. */
const ticksPerAnnouncement = 10;
/** How long a stopping machine waits for its sessions to be closed. */
const leaveTimeoutMs = 1_000;

export interface JobLogManagerOptions extends JobLogContext {
  readonly stores: JobStores;
  readonly name: () => string;
  readonly isRemoved: (node: NodeId) => boolean;
  /** The capacity that this machine offers to a log's owner, depending on whether the owner is away. */
  readonly capacity: (isOwnerAway: boolean) => Capacity;
  readonly folders: {
    /** The owners of all logs on this disk. */
    owners(): Promise<readonly NodeId[]>;
    of(owner: NodeId): JobLogFolder;
    /** Skein 0.2 stored balanced jobs in a second log, which has no deputies. It gets no new jobs. */
    readonly balancedLog: JobLogFolder;
    hasBalancedLog(): Promise<boolean>;
  };
}

/** Opens the job logs of all members, and keeps this machine's session in each up to date. */
export class JobLogManager {
  readonly own: JobLog;
  readonly #options: JobLogManagerOptions;
  readonly #logs = new Map<string, JobLog>();
  /** The logs in which an announcement of this machine is waiting for its answer. */
  readonly #announcing = new Set<JobLog>();
  #cancelTick: (() => void) | null = null;
  #ticks = 0;
  #isStarted = false;
  #isLeaving = false;

  constructor(options: JobLogManagerOptions) {
    const { self, rpc, stores, folders } = options;
    this.#options = options;
    this.own = this.#open(requests.followLog, self, folders.of(self));
    for (const service of [requests.followLog, requests.followBalancedLog])
      rpc.serve(service, (hello, stream) => this.#follow(service, hello, stream));
    stores.onEvent((event, { owner }) => {
      const type = event.type === 'applied' ? event.request?.command.type : event.type;
      if (owner === null && (type === 'machine-described' || type === 'level-raised' || type === 'state-replaced'))
        this.announce();
    });
  }

  get all(): readonly JobLog[] {
    return [...this.#logs.values()];
  }

  /** False until this machine has loaded its own logs and so knows which jobs it has. */
  get knowsOwnJobs(): boolean {
    return this.#isStarted && this.all.every(({ owner, isLoaded }) => isLoaded || owner !== this.#options.self);
  }

  async start(): Promise<void> {
    const { self, folders } = this.#options;
    if (await folders.hasBalancedLog()) this.#open(requests.followBalancedLog, self, folders.balancedLog);
    for (const owner of await folders.owners()) this.#open(requests.followLog, owner, folders.of(owner));
    for (const log of this.all) await log.load();
    this.#isStarted = true;
    this.#tick();
  }

  /** Closes this machine's sessions, so that its tasks are reassigned at once. */
  async leave(): Promise<void> {
    this.#isLeaving = true;
    const command = { type: 'session-closed', session: this.#options.run } as const;
    await Promise.all(
      this.all
        .filter(({ writer }) => writer !== null)
        .map((log) => log.propose(command, { timeoutMs: leaveTimeoutMs })),
    );
  }

  async stop(): Promise<void> {
    this.#isLeaving = true;
    this.#cancelTick?.();
    await Promise.all(this.all.map((log) => log.stop()));
  }

  /** Announces this machine's capacity in every log. Called when the capacity may have changed. */
  announce(): void {
    for (const log of this.#logs.values()) void this.#announceIn(log);
  }

  #tick(): void {
    if (this.#isLeaving) return;
    // `clock.onTick` is not used: two of its ticks can be slightly closer than the interval, which would make a grace
    // period last one tick longer.
    this.#cancelTick = this.#options.clock.setTimer(tickMs, () => this.#tick());
    for (const log of this.#logs.values()) log.tick();
    this.#ticks += 1;
    if (this.#ticks % ticksPerAnnouncement === 0) this.announce();
  }

  #open(service: LogService, owner: NodeId, folder: JobLogFolder | null): JobLog {
    const key = `${service.service}/${owner}`;
    const existing = this.#logs.get(key);
    if (existing !== undefined) return existing;

    const { stores } = this.#options;
    const emit = (event: StoreEvent): void => {
      const mayNeedAnnouncement =
        event.type !== 'applied' ||
        event.events.some(
          ({ type }) => type === 'session-ended' || type === 'level-raised' || type === 'job-submitted',
        );
      if (mayNeedAnnouncement) void this.#announceIn(log);
      stores.emit(event, log);
    };
    const log = new JobLog({ ...this.#options, service, owner, folder, emit });
    this.#logs.set(key, log);
    stores.add(log);
    return log;
  }

  /** Handles a stream from a machine that claims to write a job log. */
  async #follow(
    service: LogService,
    { author: owner, edition, level }: RequestOf<LogService>,
    stream: Exchange,
  ): Promise<void> {
    const { roleOf, isRemoved, folders, clock } = this.#options;
    const isMainLog = service === requests.followLog;
    const mayWrite = stream.peer === owner || (isMainLog && mayWriteLogs(roleOf(stream.peer)));
    const isOwnerKnown = roleOf(owner) !== null || isRemoved(owner);
    const upstream = new WriterStream(stream, { epoch: edition, level }, clock);
    if (this.#isLeaving || !mayWrite || !isOwnerKnown) return upstream.decline();
    await this.#open(service, owner, isMainLog ? folders.of(owner) : null).follow(upstream);
  }

  async #announceIn(log: JobLog): Promise<void> {
    if (this.#announcing.has(log) || this.#isLeaving || log.writer === null) return;
    const command = this.#nextAnnouncement(log);
    if (command === null) return;
    this.#announcing.add(log);
    const answer = await log.propose(command, { timeoutMs: noTimeoutMs });
    this.#announcing.delete(log);
    this.#options.clock.setTimer(answer.ok ? 0 : 2 * tickMs, () => void this.#announceIn(log));
  }

  /** The next command that brings this machine's session, capacity or attributes in a log up to date; null if all are. */
  #nextAnnouncement({ owner, writer, state: { sessions, inventory } }: JobLog): Command | null {
    const { self, run: session, name, consensus } = this.#options;
    const loggedSession = sessions.get(session);
    const capacity = this.#options.capacity(writer !== owner);
    if (loggedSession === null) {
      const program = { version, supports: supportedLevel };
      return { type: 'session-opened', session, node: self, name: name(), ttlMs: leaseMs, capacity, program };
    }
    if (toCanonicalJson(loggedSession.capacity) !== toCanonicalJson(capacity))
      return { type: 'capacity-changed', session, capacity };

    const facts = consensus.state.inventory.attributesOf(self);
    if (facts === null || toCanonicalJson(facts) === toCanonicalJson(inventory.attributesOf(self) ?? {})) return null;
    return { type: 'machine-described', session, facts };
  }
}
