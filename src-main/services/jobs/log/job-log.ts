import { toFailure, unwrapResult, makeFailure, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId, SessionId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { outranks, takeoverDelayMs } from '../../../core/job-log/deputies.ts';
import { LogCopy, type LogUpdate } from '../../../core/job-log/log-copy.ts';
import { baseLevel } from '../../../core/levels/feature-levels.ts';
import type { Instant } from '../../../core/machine/time.ts';
import type { Command, CommandResult, Request } from '../../../core/state-machine/command.ts';
import type { SwarmState } from '../../../core/state-machine/state.ts';
import { requests } from '../../../formats/requests.ts';
import { createBatcher } from '../../../runtime/batcher.ts';
import { RequestTracker } from '../../../runtime/request-tracker.ts';
import { malformed } from '../../common/exchange.ts';
import type { ProposeOptions } from '../../replica/replica.ts';
import type { LogService } from './job-log-protocol.ts';
import type { JobStore, StoreEvent } from './job-store.ts';
import { mayWriteLogs, type JobLogContext } from './job-log-context.ts';
import { JobLogStorage, type JobLogFolder } from './job-log-storage.ts';
import { JobLogWriter } from './job-log-writer.ts';
import type { WriterStream } from './writer-stream.ts';

/** How long to wait after a disk failure before using the disk again. */
const diskRetryMs = 3_000;

interface JobLogOptions extends JobLogContext {
  readonly owner: NodeId;
  readonly service: LogService;
  /** Null for a log that is only followed in memory. */
  readonly folder: JobLogFolder | null;
  readonly emit: (event: StoreEvent) => void;
}

/** The jobs of one machine. This machine writes the log if it is the owner or the best reachable deputy, and otherwise follows it. */
export class JobLog implements JobStore {
  readonly owner: NodeId;
  readonly session: SessionId;
  readonly #options: JobLogOptions;
  readonly #disk: JobLogStorage | null;
  readonly #requests: RequestTracker;
  /**
   * This machine's pending requests by sequence number. They are resent to each new writer until the log shows their
   * result.
   */
  readonly #pending = new Map<number, Request>();
  #copy: LogCopy;
  /** The epoch of the local copy; an empty string while the copy is empty. */
  #epoch = '';
  /** How often this run has begun to write the log. */
  #epochs = 0;
  #loading: 'due' | 'running' | 'done' = 'due';
  #storedAt = 0;
  #writer: JobLogWriter | null = null;
  /** Resolves when the last write of the previous writer has taken effect. */
  #steppedDown: Promise<void> = Promise.resolve();
  #upstream: WriterStream | null = null;
  /** Whether the local copy is in the epoch of the upstream writer. */
  #isInSync = false;
  /** Since when no other machine has been writing the log, as far as this one knows. */
  #silentSince: Instant;
  #fault: { readonly failure: Failure; readonly at: Instant } | null = null;
  #isStopped = false;

  constructor(options: JobLogOptions) {
    const { owner, run, clock, folder } = options;
    this.owner = owner;
    this.session = run;
    this.#options = options;
    this.#disk = folder === null ? null : new JobLogStorage(folder);
    this.#copy = LogCopy.empty(owner, options.random());
    this.#silentSince = clock.now();
    const send = createBatcher<Request>((requests) => this.#send(requests));
    const submit = (request: Request): void => {
      this.#pending.set(request.sequence, request);
      send(request);
    };
    this.#requests = new RequestTracker({ client: run, clock, submit });
  }

  get state(): SwarmState {
    return this.#copy.state;
  }

  get writer(): NodeId | null {
    if (this.#writer !== null) return this.#options.self;
    return this.#isInSync ? (this.#upstream?.peer ?? null) : null;
  }

  get isLoaded(): boolean {
    return this.#loading === 'done';
  }

  /** The time of the last entry that an earlier run stored; 0 if there is none. */
  get storedAt(): number {
    return this.#storedAt;
  }

  /** The last failure to read or write the log; null once it works again. */
  get failure(): Failure | null {
    return this.#fault?.failure ?? null;
  }

  holdsLease(): boolean {
    return this.writer === this.owner;
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    return this.#requests.propose(command, options);
  }

  /** Reads the log from disk. After a failure, `tick` tries again. */
  async load(): Promise<void> {
    const { self, run, folder } = this.#options;
    if (this.#loading !== 'due') return;
    this.#loading = 'running';
    try {
      const stored = await this.#disk?.load(this.owner);
      if (stored) {
        this.#copy = stored.copy;
        this.#storedAt = stored.updatedAt;
        this.#epoch = `${run}/stored`;
      }
      this.#loading = 'done';
      this.#fault = null;
      this.#options.emit({ type: 'state-replaced', slot: this.#copy.slot });
      this.tick();
    } catch (error) {
      const failure = toFailure(error);
      this.#recordFault(failure);
      await this.#disk?.close();
      // The other members' copies will restore the damaged log.
      if (failure.code === 'corrupt' || failure.code === 'malformed')
        await folder?.setAside().catch((cause: unknown) => this.#recordFault(toFailure(cause)));
      this.#loading = this.owner === self ? 'due' : 'done';
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#requests.end(makeFailure('not-running', msg('status.leavingOrStopping')));
    this.#upstream?.close();
    await this.#writer?.followers.drain();
    await this.#stepDown();
    await this.#disk?.close();
  }

  /** Called twice a second. */
  tick(): void {
    if (this.#isStopped || this.#upstream !== null || this.#isDiskBackingOff) return;
    if (!this.isLoaded) {
      void this.load();
      return;
    }
    if (this.#writer === null && this.#shouldBecomeWriter()) this.#startWriting();
    const hasJobs = this.state.tasks.records().next().done !== true;
    if (hasJobs) this.#writer?.followers.dial();
    void this.#writer?.tick();
  }

  /** Before a submission: brings the log to the swarm's feature level, and lets all reachable machines join it. */
  async prepare(): Promise<void> {
    this.#writer?.followers.dial();
    await this.#writer?.followers.sessionsOpened();
    if (this.state.levels.level < this.#options.consensus.state.levels.level) await this.#writer?.tick();
  }

  /** Follows another writer until its stream ends, unless the current writer outranks it. */
  async follow(upstream: WriterStream): Promise<void> {
    const { self, service, clock, emit } = this.#options;
    await this.load();
    if (this.#isStopped || !this.isLoaded) return upstream.decline();
    if (upstream.hello.level < baseLevel) {
      // The writer dials again once it has raised the log's level, and needs no deputy meanwhile.
      this.#silentSince = clock.now();
      return upstream.decline();
    }
    const currentWriter = this.owner === self || this.#writer !== null ? self : this.#upstream?.peer;
    if (currentWriter !== undefined && outranks(this.owner, currentWriter, upstream.peer)) {
      // A deputy is dialling, so the log has jobs even if this machine has lost them.
      this.#writer?.followers.dial();
      return upstream.decline();
    }

    this.#upstream?.close();
    this.#upstream = upstream;
    this.#isInSync = false;
    try {
      await this.#stepDown();
      const offersBranch = service === requests.followLog && this.#epoch !== '';
      await upstream.handshake(this.#copy, this.#epoch, offersBranch);
      while (this.#upstream === upstream) {
        if (!this.#isInSync && this.#epoch === upstream.hello.epoch) {
          this.#isInSync = true;
          this.#resume();
        }
        const update = await upstream.next();
        if (update === null) break;
        this.#receive(update, upstream.hello.epoch);
      }
    } finally {
      upstream.close();
      if (this.#upstream === upstream) {
        this.#upstream = null;
        this.#isInSync = false;
        this.#silentSince = clock.now();
        emit({ type: 'contact-changed' });
      }
    }
  }

  get #isDiskBackingOff(): boolean {
    return this.#fault !== null && this.#options.clock.now() - this.#fault.at < diskRetryMs;
  }

  #shouldBecomeWriter(): boolean {
    const { self, clock, connected, consensus, roleOf } = this.#options;
    if (self === this.owner) return true;
    // An owner that has yet to be updated may be running, and could not read the log once a deputy has raised its level.
    if (this.state.levels.isBelowBase && consensus.state.levels.isBelowBase) return false;
    return (
      this.state.tasks.jobs().length > 0 &&
      mayWriteLogs(roleOf(self)) &&
      clock.now() - this.#silentSince >= takeoverDelayMs(this.owner, self, connected())
    );
  }

  #startWriting(): void {
    const { self, run, logger, emit } = this.#options;
    if (this.#disk === null) return;
    if (self !== this.owner) logger.info('taking over the job log of an unreachable machine', { owner: this.owner });
    const base = { epoch: this.#epoch, slot: this.#copy.slot };
    this.#epochs += 1;
    const epoch = `${run}/${this.#epochs}`;
    this.#epoch = epoch;
    this.#writer = new JobLogWriter({
      ...this.#options,
      epoch,
      base,
      disk: this.#disk,
      copy: () => this.#copy,
      commit: (update) => {
        this.#fault = null;
        this.#apply(update, epoch);
      },
      failed: (failure) => {
        this.#recordFault(failure);
        void this.#stepDown();
        emit({ type: 'contact-changed' });
      },
    });
    this.#resume();
  }

  #stepDown(): Promise<void> {
    if (this.#writer !== null) this.#steppedDown = this.#writer.stop();
    this.#writer = null;
    return this.#steppedDown;
  }

  /** Called when the log has a new writer, which gets all pending requests. */
  #resume(): void {
    this.#send([...this.#pending.values()]);
    this.#options.emit({ type: 'contact-changed' });
  }

  #send(requests: readonly Request[]): void {
    if (this.#isInSync) this.#upstream?.send(requests);
    else for (const request of requests) this.#writer?.accept(this.#options.self, request);
  }

  /**
   * Applies an update from the writer. A follower does not wait for its disk, and continues in memory while the disk
   * fails.
   */
  #receive(update: LogUpdate, epoch: string): void {
    const sync =
      update.type === 'snapshot' ||
      update.entries.some(({ logged }) => logged.request.command.type === 'job-submitted');
    if (!this.#isDiskBackingOff)
      this.#disk?.append(this.#copy, update, sync).then(
        () => (this.#fault = null),
        (error: unknown) => this.#recordFault(toFailure(error)),
      );
    try {
      this.#apply(update, epoch);
    } catch (error) {
      // The invalid update is on disk: closing makes the next write replace it.
      void this.#disk?.close();
      throw error;
    }
  }

  #apply(update: LogUpdate, epoch: string): void {
    const { emit } = this.#options;
    if (update.type === 'snapshot') {
      this.#copy = unwrapResult(LogCopy.restore(this.owner, update.snapshot, this.#copy));
      this.#epoch = epoch;
      emit({ type: 'state-replaced', slot: this.#copy.slot });
      for (const request of [...this.#pending.values()])
        this.#answer(request, this.state.clients.resultOf(request.client, request.sequence));
      return;
    }
    // All entries are applied before any is announced, so that a task which was assigned and then cancelled never starts.
    const events = update.entries.map((entry) => {
      const applied = this.#copy.apply(entry);
      if (applied === null) throw malformed('an entry that does not continue its job log');
      return { type: 'applied', slot: entry.slot, request: entry.logged.request, ...applied } as const;
    });
    for (const event of events) {
      emit(event);
      this.#answer(event.request, event.result);
    }
  }

  /** Resolves the `propose` call that made a request, if it is one of this machine's. */
  #answer(request: Request, result: CommandResult | null): void {
    if (result === null || request.client !== this.session) return;
    const wasPending = this.#pending.delete(request.sequence);
    if (wasPending) this.#requests.onEvent({ type: 'request-answered', request, result });
  }

  #recordFault(failure: Failure): void {
    const { clock, logger } = this.#options;
    if (this.#fault === null) logger.error('a job log cannot be read or written', { owner: this.owner, ...failure });
    this.#fault = { failure, at: clock.now() };
  }
}
