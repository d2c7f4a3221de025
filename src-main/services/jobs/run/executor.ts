import {
  isChoosy,
  isPlain,
  mayStart,
  whyLimited,
  type AcceptLimits,
  type GivenToTask,
} from '../../../../shared/domain/accept-limits.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId, SessionId, SwarmId } from '../../../../shared/domain/ids.ts';
import type { AcceptPolicy, Role } from '../../../../shared/domain/member.ts';
import type { Rest } from '../../../../shared/domain/lending.ts';
import type { JobSpec, StagedFile } from '../../../../shared/domain/task.ts';
import { isOfBook } from '../../../core/book/book.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { attemptOwner, type LiveAttempt } from '../../../core/tasks/job.ts';
import { lentOf, offerOf, shareOf } from '../../../core/tasks/share.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ProcessRunner, SharedPart } from '../../../ports/process-runner.ts';
import type { ProgramPath, ProgramSearch } from '../../../ports/program-search.ts';
import type { ProgramVersion } from '../../../ports/program-version.ts';
import { attemptFolder, folderName, type AttemptFolder } from '../../files/attempt-folder.ts';
import { EndedFolders, ownerIn } from '../../files/ended-folders.ts';
import { ownPrograms } from './own-programs.ts';
import { AttemptReports } from './attempt-reports.ts';
import { Backlog } from './backlog.ts';
import { givenToTask } from './given-to-task.ts';
import { Guests } from './guests.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { runAttempt, type AttemptEnd, type AttemptSurroundings } from './attempt.ts';
import type { ContentExchange } from '../../files/content-exchange.ts';
import type { Courier } from '../../files/courier.ts';
import type { Manifests } from '../../files/manifests.ts';
import { bytesOf, filesOf } from '../../files/staged-entries.ts';
import type { TailSender } from '../../files/tail-sender.ts';
import type { Transfers } from '../../files/transfers.ts';
import { WorkFolders } from '../../files/work-folders.ts';
import { untilAnsweredMs, type Replica } from '../../log/replica.ts';
import type { Inputs } from '../inputs.ts';
import { JobSignatures } from '../job-signature.ts';
import type { Confinement } from './confinement.ts';
import { roomElsewhere } from './room-elsewhere.ts';
import { Room } from './room.ts';
import type { SessionKeeper } from '../../log/session-keeper.ts';
import type { LostLocks } from '../../locks/lost-locks.ts';
import { timeLimitOf } from './time-limit.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import { acquireLock } from '../../locks/task-locks.ts';
import { notNow } from '../../common/rest-words.ts';

export interface ExecutorOptions {
  readonly self: NodeId;
  readonly swarm: SwarmId;
  readonly attemptsHome: string;
  readonly replica: Replica;
  readonly keeper: SessionKeeper;
  /** As which this machine works for those who give out their tasks themselves. It needs no majority, and lasts as long as it runs. */
  readonly bookSession: SessionId;
  readonly lostLocks: LostLocks;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly manifests: Manifests;
  readonly transfers: Transfers;
  readonly progress: Pick<TaskProgress, 'follow'>;
  readonly runner: ProcessRunner;
  readonly confinement: Pick<Confinement, 'isOn' | 'refusal' | 'within'>;
  readonly hasProgram: ProgramSearch;
  readonly programPath: ProgramPath;
  readonly versionOf: ProgramVersion;
  readonly courier: Courier;
  readonly tailSender: Pick<TailSender, 'send' | 'flush'>;
  readonly inputs: Pick<Inputs, 'of'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Time a program gets to end by itself once asked. */
  readonly killGraceMs: number;
  /** The owner's word, as it is now. */
  readonly policy: () => { readonly accepts: AcceptPolicy; readonly limits: AcceptLimits; readonly slots: number };
  /** Why this machine does not work for others just now: as last seen, and by a look at it. */
  readonly rest: () => Rest | null;
  readonly lookAtRest: () => Promise<Rest | null>;
  /** The submitter's role now; null for a machine that is no member any more. */
  readonly roleOf: (node: NodeId) => Role | null;
  /** Whether a job goes on without its submitter. */
  readonly isAway: (job: JobId) => boolean;
  /** Members that are connected, to ask for files when the submitter cannot give them. */
  readonly connected: () => readonly NodeId[];
}

interface Running {
  readonly work: AttemptWork;
  readonly stop: AbortController;
  readonly done: Promise<void>;
}

/** Runs the attempts that the log, or the book of a submitter, assigns to this run of this machine, and nothing else. */
export class Executor {
  readonly #options: ExecutorOptions;
  readonly #running = new Map<string, Running>();
  /** Attempts that are over here while the log still waits to hear of it: they must not begin a second time. */
  readonly #over = new Set<string>();
  readonly #reports: AttemptReports;
  readonly #bookReports: AttemptReports;
  readonly #room: Room;
  readonly #guests: Guests;
  readonly #backlog: Backlog;
  readonly #signatures: JobSignatures;
  readonly #ended: EndedFolders;
  readonly #folders: WorkFolders;
  readonly #jobsWithProgram = new WeakSet<JobSpec>();
  /** Tasks of each job that have ended well here: the log hears of them later. */
  readonly #succeeded = new WeakMap<JobSpec, number>();
  #unsubscribe: (() => void)[] = [];

  constructor(options: ExecutorOptions) {
    const { replica, keeper, bookSession, clock, logger } = options;
    this.#options = options;
    this.#folders = new WorkFolders(options);
    this.#room = new Room(() => {
      const { slots, limits } = options.policy();
      const all = offerOf(slots, replica.state().inventory.factsOf(options.self));
      return { all, lent: lentOf(all, limits) };
    });
    this.#guests = new Guests({
      ...{ clock, room: this.#room, rest: options.rest },
      mayGoElsewhere: ({ key }) => this.#roomElsewhere()(key),
    });
    this.#backlog = new Backlog({
      clock,
      isLive: (key) => this.#isLive(key),
      roomElsewhere: () => {
        const hasRoom = this.#roomElsewhere();
        return (key) => !this.#hasWaiting(key.job) && hasRoom(key);
      },
    });
    this.#signatures = new JobSignatures(options.swarm, () => replica.state().tasks.jobs());
    this.#ended = new EndedFolders(
      options.attemptsHome,
      (name) => [...this.#running.values()].some(({ work: { key } }) => folderName(key) === name),
      (name) => ownerIn(replica.state().tasks, name),
    );
    const reportsAs = (session: () => SessionId | null): AttemptReports =>
      new AttemptReports({
        clock,
        logger,
        session,
        propose: (command) => replica.propose(command, { timeoutMs: untilAnsweredMs }),
        live: (key) => this.#isLive(key),
        next: () => Math.max(this.#room.waiting, this.#running.size - options.policy().slots),
        hasWaiting: (job) => this.#hasWaiting(job),
      });
    this.#reports = reportsAs(() => keeper.session);
    this.#bookReports = reportsAs(() => bookSession);
  }

  /** Attempts under way here, in whatever phase. */
  get running(): number {
    return this.#running.size;
  }

  /** Something runs here for others, or is about to. */
  get isLent(): boolean {
    return [...this.#running.values()].some(({ work }) => work.submitter !== this.#options.self);
  }

  /** Slots of programs that stand still. */
  get slotsHeld(): number {
    return this.#guests.slotsHeld;
  }

  /** Programs of others stand still from now on, or go on, as the machine rests or not. */
  attendGuests(): void {
    this.#guests.attend();
  }

  start(): void {
    const { replica, keeper } = this.#options;
    this.#unsubscribe = [
      replica.onEvent((event) => this.#heard(event)),
      keeper.onState((state) => {
        if (state === 'held') this.#reconcile();
        else if (state === 'closed') this.#stopAll('this machine is stopping');
        else
          this.#stopAll('this machine was out of touch with the swarm for too long', ({ key }) => !isOfBook(key.job));
      }),
    ];
    this.#reconcile();
  }

  /** Ends every attempt and its process tree before it resolves. */
  async stop(): Promise<void> {
    for (const end of this.#unsubscribe) end();
    // What has ended by itself need not be done again elsewhere.
    for (const reports of [this.#reports, this.#bookReports]) reports.flush();
    this.#stopAll('this machine is stopping');
    await Promise.all([...this.#running.values()].map((running) => running.done));
    this.#options.tailSender.flush();
    this.#reports.stop();
    this.#bookReports.stop();
    this.#guests.stop();
    this.#backlog.stop();
    await this.#folders.stop();
  }

  #heard(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#reconcile();
    if (event.type !== 'applied') return;
    for (const change of event.events) {
      if (change.type === 'attempt-assigned' && this.#sessions().has(change.session) && this.#isLive(change.key))
        this.#begin(change);
      if (change.type === 'attempt-ended') {
        this.#over.delete(nameOf(change.key));
        this.#running.get(nameOf(change.key))?.stop.abort(`it is ${change.state} in the log`);
      }
    }
  }

  /** Begins what the state says is ours and ends what it no longer does. */
  #reconcile(): void {
    const live = this.#live();
    const names = new Set(live.map(({ key }) => nameOf(key)));
    for (const [name, running] of this.#running)
      if (!names.has(name)) running.stop.abort('it is no longer assigned to this machine');
    for (const name of this.#over) if (!names.has(name)) this.#over.delete(name);
    for (const attempt of live) this.#begin(attempt);
  }

  #sessions(): ReadonlySet<SessionId> {
    const { keeper, bookSession } = this.#options;
    return new Set(keeper.session === null ? [bookSession] : [keeper.session, bookSession]);
  }

  #live(): readonly LiveAttempt[] {
    const { tasks } = this.#options.replica.state();
    return [...this.#sessions()].flatMap((session) => tasks.attemptsOfSession(session));
  }

  #begin(attempt: Pick<LiveAttempt, 'key' | 'session'>): void {
    const name = nameOf(attempt.key);
    const { replica, keeper } = this.#options;
    const job = replica.state().tasks.job(attempt.key.job);
    if (job === null || this.#running.has(name) || this.#over.has(name)) return;
    const { key, session } = attempt;
    const { submitter, spec, taskCount, manifest, signature } = job;
    const work: AttemptWork = { key, session, submitter, spec, taskCount, manifest, signature };
    const stop = new AbortController();
    const refusal = this.#refusalOf(work);
    const obstacle =
      keeper.held === attempt.session || isOfBook(key.job)
        ? this.#whyNotNow(work, this.#options.rest())
        : 'this machine was out of touch with the swarm';
    const ending =
      refusal !== null
        ? Promise.resolve<AttemptEnd>({ outcome: { type: 'rejected', reason: refusal }, outputs: null })
        : obstacle === null
          ? runAttempt(work, this.#surroundings(work, stop), stop.signal)
          : Promise.resolve<AttemptEnd>({
              outcome: { type: 'broken', reason: obstacle, retryable: true },
              outputs: null,
            });
    this.#running.set(name, { work, stop, done: this.#see(name, work, ending) });
  }

  async #see(name: string, work: AttemptWork, ending: Promise<AttemptEnd>): Promise<void> {
    const { logger, tailSender, attemptsHome } = this.#options;
    const folder = attemptFolder(attemptsHome, work.key);
    let [hasExited, wasQuiet] = [false, false];
    try {
      const { isQuiet = false, ...end } = await ending;
      [hasExited, wasQuiet] = [end.outcome.type === 'exited', isQuiet];
      if (end.outcome.type === 'exited' && end.outcome.exitCode === 0)
        this.#succeeded.set(work.spec, (this.#succeeded.get(work.spec) ?? 0) + 1);
      const isLast = hasExited && this.#running.size === 1;
      if (this.#isLive(work.key)) this.#reportsOn(work).finished({ ...work.key, ...end }, isLast);
    } catch (error) {
      logger.error('an attempt failed in a way that was not foreseen', { attempt: name, reason: String(error) });
      const reason = 'An unforeseen error on the machine; its log has the details.';
      if (this.#isLive(work.key))
        this.#reportsOn(work).finished({
          ...work.key,
          outcome: { type: 'broken', reason, retryable: true },
          outputs: null,
        });
    } finally {
      this.#running.delete(name);
      if (this.#isLive(work.key)) this.#over.add(name);
    }
    const moreFollow = this.#room.waiting > 0 || this.#hasWaiting(work.key.job);
    tailSender.send(work, wasQuiet ? null : folder, moreFollow);
    if (!(await this.#folders.release(folder, hasExited, moreFollow))) return;
    await this.#ended
      .ended(folderName(work.key))
      .catch((error: unknown) => logger.warn('folders of old attempts stay', { reason: String(error) }));
  }

  /** Tasks of the job wait for a machine. */
  #hasWaiting(job: JobId): boolean {
    return (this.#options.replica.state().tasks.job(job)?.counts.waiting ?? 0) > 0;
  }

  /** Why this machine does not run the work of a submitter, by the policy and the membership as they are now. */
  #refusalOf(work: AttemptWork, given?: GivenToTask): string | null {
    const { policy, roleOf, self, confinement } = this.#options;
    const submitter = { id: work.submitter, role: roleOf(work.submitter) };
    return (
      this.#signatures.refusalOf(work, work.key.job) ??
      refusalOf(policy(), submitter, self) ??
      (work.submitter === self ? null : (whyLimited(policy().limits, { ...work, given }) ?? confinement.refusal()))
    );
  }

  /** What starts programs for others, as their owner and the sandbox have it. */
  #lentRunner({ spec }: AttemptWork, folder: AttemptFolder): Pick<ProcessRunner, 'start'> {
    const { policy, runner, confinement, programPath } = this.#options;
    const { limits } = policy();
    const lent = lendingPart(confinement.isOn ? confinement.within(runner, folder) : runner, limits);
    // A job with variables of its own is here by a yes to all that it does.
    return isChoosy(limits) && isPlain({ spec }) ? ownPrograms(lent, programPath) : lent;
  }

  /** Owners have their machine to themselves at times; their own work always runs there. */
  #whyNotNow({ submitter }: AttemptWork, rest: Rest | null): string | null {
    const { self, clock } = this.#options;
    return rest === null || submitter === self ? null : notNow(rest, clock.wall());
  }

  #surroundings(work: AttemptWork, stop: AbortController): AttemptSurroundings {
    const {
      self,
      store,
      runner,
      confinement,
      hasProgram,
      versionOf,
      courier,
      replica,
      lostLocks,
      attemptsHome,
      killGraceMs,
      logger,
      manifests,
      exchange,
      progress,
    } = this.#options;
    const folder = attemptFolder(attemptsHome, work.key);
    const isOwn = work.submitter === self;
    const progressed: AttemptSurroundings['progressed'] = (state) => {
      if (this.#isLive(work.key)) this.#reportsOn(work).progressed(work.key, state);
    };
    return {
      self,
      folder,
      refusal: (manifest, item) => this.#refusalOf(work, isOwn ? undefined : givenToTask(work.spec, manifest, item)),
      rest: async () => (work.submitter === self ? null : this.#whyNotNow(work, await this.#options.lookAtRest())),
      attend: (program, argv) => {
        const isPrivate = work.spec.private === true;
        const endFollowing = progress.follow({ key: work.key, folder, argv, isPrivate });
        const endVisit = isOwn ? null : this.#guests.welcome(work, program, (reason) => stop.abort(reason));
        return () => {
          endFollowing();
          endVisit?.();
        };
      },
      timeLimit: ({ key, spec }) =>
        timeLimitOf({ id: key.job, spec }, self, (job) => replica.state().tasks.expected(job)),
      succeeded: () =>
        Math.max(replica.state().tasks.job(work.key.job)?.counts.succeeded ?? 0, this.#succeeded.get(work.spec) ?? 0),
      level: () => replica.state().levels.level,
      killGraceMs,
      store,
      runner: isOwn ? runner : this.#lentRunner(work, folder),
      isConfined: confinement.isOn && !isOwn,
      hasProgram,
      jobsWithProgram: this.#jobsWithProgram,
      // A program that says its version has to start for that.
      versionOf: async (program) =>
        isOwn || mayStart(this.#options.policy().limits, work.submitter, program) ? versionOf(program) : null,
      logger,
      fetchManifest: async ({ manifest }, signal) => {
        const here = await manifests.read(manifest);
        if (here !== null) return here;
        progressed('fetching');
        return manifests.fetch(manifest, exchange, { sources: () => this.#sources(work), signal });
      },
      fetchFiles: (of, files, signal) => this.#fetchFiles(of, filesOf(files), () => progressed('fetching'), signal),
      prepareFolder: (inputs) => this.#folders.prepare(folder, inputs),
      underLock: async ({ key, session, spec }, name, signal, program) => {
        const owner = attemptOwner(key.job, key.index, key.attempt);
        const wish = { name, session, owner, label: spec.name, wait: true };
        const held = await acquireLock(replica, wish, signal, () => undefined);
        const endUse = lostLocks.use([name], session);
        return program(held).finally(endUse);
      },
      whenRoom: (of, signal, program) => {
        const endWait = this.#backlog.add(of, (reason) => stop.abort(reason));
        const begin = (): ReturnType<typeof program> => {
          endWait();
          return program();
        };
        return this.#room.use(shareOf(of.spec), !isOwn, signal, begin).finally(endWait);
      },
      deliver: (of, files, hold, signal) => courier.deliver(of, files, hold, signal),
      fedInput: (of, signal) => this.#options.inputs.of(of, signal),
      progressed,
    };
  }

  async #fetchFiles(
    work: AttemptWork,
    files: readonly StagedFile[],
    begins: () => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, exchange, transfers, isAway } = this.#options;
    const missing = await store.missing(files.map((file) => file.hash));
    if (missing.size === 0) return;
    begins();
    const transfer = transfers.begin(work.key, bytesOf(files.filter((file) => missing.has(file.hash))));
    const { arrived } = transfer;
    const isPublic = work.spec.private !== true;
    const fetching = { sources: () => this.#sources(work), signal, arrived, isPublic };
    let fetched = await exchange.fetch([...missing], fetching);
    // The submitter has them, and the task is nobody's fault while that is away.
    while (!fetched.ok && !signal.aborted && isAway(work.key.job))
      fetched = await exchange.fetch([...missing], fetching);
    transfer.end();
    if (!fetched.ok) throw new FailureError(fetched.failure);
  }

  #roomElsewhere(): (key: AttemptKey) => boolean {
    const { replica, connected, self } = this.#options;
    const others = connected().filter((node) => node !== self);
    return roomElsewhere(replica.state(), others);
  }

  #sources(work: AttemptWork): readonly NodeId[] {
    const { self, connected, isAway } = this.#options;
    const others = connected().filter((node) => node !== work.submitter);
    return (isAway(work.key.job) ? others : [work.submitter, ...others]).filter((node) => node !== self);
  }

  #reportsOn({ key }: AttemptWork): AttemptReports {
    return isOfBook(key.job) ? this.#bookReports : this.#reports;
  }

  #stopAll(reason: string, which: (work: AttemptWork) => boolean = () => true): void {
    for (const { work, stop } of this.#running.values()) if (which(work)) stop.abort(reason);
  }

  #isLive(key: AttemptKey): boolean {
    const task = this.#options.replica.state().tasks.task(key.job, key.index);
    return task !== null && task.attempts.at(-1)?.token === key.token && task.attempts.at(-1)?.endedAt === null;
  }
}

const nameOf = (key: AttemptKey): string => `${key.job}.${key.index}#${key.token}`;

/** Programs of others share a part of this machine, however much their jobs say that they take. */
const lendingPart = (
  runner: Pick<ProcessRunner, 'start'>,
  { cores, memoryBytes }: SharedPart,
): Pick<ProcessRunner, 'start'> => ({
  start: (request) => runner.start({ ...request, part: { cores, memoryBytes } }),
});

/** Why a machine does not run the work of another; null when it does. */
export function refusalOf(
  policy: { readonly accepts: AcceptPolicy; readonly slots: number },
  submitter: { readonly id: NodeId; readonly role: Role | null },
  self: NodeId,
): string | null {
  if (policy.slots === 0) return 'its owner has set it to run nothing';
  if (submitter.role === null) return 'the submitter is no member any more';
  if (submitter.role === 'observer') return 'the submitter may only look on';
  if (submitter.id === self || policy.accepts.from === 'everyone') return null;
  if (policy.accepts.from === 'listed' && policy.accepts.members.includes(submitter.id)) return null;
  return 'its owner does not run the work of this submitter';
}
