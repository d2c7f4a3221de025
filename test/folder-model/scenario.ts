/** The scenario of one seed: several jobs on one folder, their undo and redo, and the faults and user actions that disturb them. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { FailureError } from '../../shared/domain/failure.ts';
import { type Random, seededRandom } from '../../src-main/core/machine/random.ts';
import { chance, pick } from '../simulator/random-streams.ts';
import { disk, diskKinds, endFaults, type Moment, realFs as fs, spelled, tick, useDisk } from './faulty-disk.ts';
import { formatJob, JobGenerator } from './generated-jobs.ts';
import * as invariants from './invariants.ts';
import { type SubmittedJob, Submitter } from './submitter.ts';
import { differingNames, formatTree, readTree, type Tree } from './tree.ts';
import { User } from './user.ts';

type Disturbance = 'user' | 'crash' | 'full disk' | 'full home' | 'lock';

interface Submission {
  readonly job: SubmittedJob;
  /** The number of the user's last action before it. */
  readonly submitted: number;
  readonly sent: Tree;
}

interface Delivered extends Submission {
  readonly before: Tree;
  readonly after: Tree;
  readonly started: number;
}

export class Scenario {
  readonly transcript: string[] = [];
  readonly #random: Random;
  readonly #root: string;
  readonly #folder: string;
  readonly #user: User;
  readonly #submitter: Submitter;
  readonly #generator: JobGenerator;
  #disturbances = 0;
  /** Without room in the home, delivery goes ahead although it cannot be undone. */
  #hasLackedRoom = false;

  constructor(seed: number, root: string) {
    this.#random = seededRandom(seed);
    this.#root = root;
    this.#folder = join(root, 'folder');
    this.#user = new User(this.#folder, this.#random, (event) => this.transcript.push(event));
    this.#submitter = new Submitter(join(root, 'home'), this.#folder);
    this.#generator = new JobGenerator(this.#random);
  }

  /** Throws if an invariant is broken. */
  async run(): Promise<void> {
    const kind = pick(this.#random, [diskKinds[0]!, ...diskKinds]);
    useDisk(kind, this.#folder);
    process.env['HOME'] = chance(this.#random, 0.4) ? this.#folder : this.#root;
    for (const name of ['folder', 'home']) fs.mkdirSync(join(this.#root, name));
    fs.writeFileSync(join(this.#root, 'clock'), '');
    this.#user.fillFolder();
    this.transcript.push(`on ${kind.name}:\n${formatTree(readTree(this.#folder))}`);
    if (chance(this.#random, 0.1)) this.#limitRoom();
    await this.#submitter.start();
    try {
      const delivered: Delivered[] = [];
      for (let jobs = pick(this.#random, [1, 2, 3]); jobs > 0; jobs--) {
        delivered.push(...(await this.#runJobs()));
        if (jobs > 1 && chance(this.#random, 0.3)) this.#actOnFilesOf(delivered.at(-1)!.job);
      }
      await this.#undoAll(delivered);
    } finally {
      await this.#submitter.stop();
    }
  }

  #limitRoom(): void {
    this.#submitter.roomBytes = pick(this.#random, [0, 15, 35]);
    this.#hasLackedRoom = true;
    this.transcript.push(`room for ${this.#submitter.roomBytes} bytes of copies`);
  }

  /** Runs a job, or two that overlap. */
  async #runJobs(): Promise<Delivered[]> {
    const disturbances = this.#disturbances;
    const first = await this.#submit();
    if (chance(this.#random, 0.15)) {
      const second = await this.#submit(chance(this.#random, 0.5) ? first.job : undefined);
      this.#disturbances++;
      return [await this.#deliver(second, disturbances), await this.#deliver(first, disturbances)];
    }
    if (chance(this.#random, 0.25)) this.#actOnFilesOf(first.job);
    return [await this.#deliver(first, disturbances)];
  }

  #actOnFilesOf({ differences }: SubmittedJob): void {
    this.#disturbances++;
    this.#user.act(differences.flatMap((difference) => [...difference.keys()].map((name) => join(this.#folder, name))));
  }

  async #submit(like?: SubmittedJob): Promise<Submission> {
    const folder = readTree(this.#folder);
    const generated = like?.generated ?? this.#generator.generate(folder);
    const job = await this.#submitter.submit(generated, folder, tick(join(this.#root, 'clock')));
    if (like !== undefined) await this.#changeResults(job, 'again');
    this.transcript.push(`job ${job.id}: ${formatJob(generated)}`);
    return { job, sent: folder, submitted: this.#user.actions };
  }

  /** The same command gives other content in another run or attempt. */
  async #changeResults(job: SubmittedJob, suffix: string): Promise<void> {
    for (const [index, difference] of job.differences.entries()) {
      const results: Tree = new Map();
      for (const [name, entry] of difference)
        if (entry?.type === 'file' && /^job \d+\n$/.test(entry.text))
          results.set(name, { ...entry, text: `${suffix} ${entry.text}` });
      (difference as Tree).clear();
      for (const [name, entry] of results) (difference as Tree).set(name, entry);
      await this.#submitter.receiveAgain(job, index, results);
    }
  }

  async #deliver(submission: Submission, disturbances: number): Promise<Delivered> {
    const { job, submitted } = submission;
    const before = readTree(this.#folder);
    const started = this.#user.actions;
    const indexes = chance(this.#random, 0.5) ? [...job.tasks.keys()] : [...job.tasks.keys()].reverse();
    await this.#disturbed(`deliver job ${job.id}`, async () => {
      // After a fault, any task may be the first to be tried again.
      indexes.push(...indexes.splice(0, pick(this.#random, [0, 1])));
      for (const index of indexes) await this.#submitter.deliver(job, index);
      await this.#submitter.settle(job);
    });
    const summary = await this.#submitter.summaryOf(job);
    const after = this.#check(submission, before, started, false, summary.text);
    invariants.checkNoFalseDeletion(summary, before, invariants.touchedSince(this.#user, submitted));
    const isUndisturbed = this.#disturbances === disturbances;
    if (summary.isSuccess && job.generated.apply && isUndisturbed && !job.generated.isSentFromElsewhere)
      invariants.checkLocalResult(job, before, after, summary);
    if (summary.isSuccess && (isUndisturbed || !this.#hasLackedRoom))
      invariants.checkNothingHidden(job, after, summary, [
        ...invariants.touchedSince(this.#user, submitted),
        ...differingNames(submission.sent, before),
      ]);
    const haveCommandsSucceeded = job.generated.tasks.every(({ hasFailed }) => !hasFailed);
    const { remedy = 'undo' } = summary.unfinished ?? {};
    if (remedy !== 'undo' && haveCommandsSucceeded && chance(this.#random, 0.6))
      await this.#finish(submission, remedy === 'force');
    else if (chance(this.#random, 0.1)) await this.#deliverAnotherAttempt(submission);
    else if (chance(this.#random, 0.3)) await this.#change(submission, 'apply');
    return { ...submission, before, started, after: readTree(this.#folder) };
  }

  /** Runs the command that a failed job names. */
  async #finish({ job, submitted, sent }: Submission, isForced: boolean): Promise<void> {
    const before = readTree(this.#folder);
    const started = this.#user.actions;
    this.transcript.push(`finish job ${job.id}${isForced ? ' by force' : ''}`);
    const outcome = await this.#submitter.change(job, 'apply', false, isForced);
    this.#check({ job, submitted, sent }, before, started, isForced, JSON.stringify(outcome));
    // The user may have saved files while the job was settled, after its remedy was chosen.
    if (outcome !== null && (isForced || started === submitted)) invariants.checkFinished(outcome);
  }

  async #deliverAnotherAttempt(submission: Submission): Promise<void> {
    const { job } = submission;
    const before = readTree(this.#folder);
    const started = this.#user.actions;
    await this.#changeResults(job, 'retried');
    await this.#disturbed(`deliver job ${job.id} again`, () => this.#submitter.deliver(job, 0, { isRepeated: true }));
    this.#check(submission, before, started, false);
  }

  /** Undoes the jobs, latest first. Stops once the folder is no longer known to be as the previous job left it. */
  async #undoAll(delivered: readonly Delivered[]): Promise<void> {
    for (const delivery of delivered.toReversed()) {
      const { job, before, after, started } = delivery;
      const hasChanged = differingNames(before, after).length > 0;
      if (this.#disturbances === 0 && hasChanged)
        assert.equal(await this.#submitter.latestChange(), job.id, 'undo without a job takes the latest change');
      const isComplete = await this.#undo(delivery);
      if (!isComplete || this.#user.actions > started) return;
      if (chance(this.#random, 0.5)) continue;
      const disturbances = this.#disturbances;
      const redone = await this.#change(delivery, 'apply');
      const isSame = differingNames(after, readTree(this.#folder)).length === 0;
      const wasFinished = (await this.#submitter.summaryOf(job)).notices.length === 0;
      if (this.#disturbances === disturbances && redone?.left.length === 0 && wasFinished && this.#disturbances === 0)
        assert(
          isSame || !job.generated.apply || job.generated.namesOutsideFolder,
          'F3: apply has not taken the undo back',
        );
      if (!(await this.#undo(delivery)) || this.#user.actions > started) return;
    }
  }

  /** Returns whether everything was taken back. */
  async #undo(delivered: Delivered): Promise<boolean> {
    const beforeUndo = readTree(this.#folder);
    const outcome = await this.#change(delivered, 'undo');
    if (outcome === undefined) return false;
    if (this.#disturbances === 0) invariants.checkNotLockedOut(delivered.before, outcome);
    const touched = invariants.touchedSince(this.#user, delivered.started);
    const isUnlogged = this.transcript.some((event) => event.startsWith('full home'));
    if (!isUnlogged)
      invariants.checkRestored(
        invariants.withLaterTimes(delivered, beforeUndo),
        readTree(this.#folder),
        outcome,
        touched,
        this.#disturbances === 0 && !delivered.job.generated.isSentFromElsewhere,
      );
    return !isUnlogged && (outcome?.left.length ?? 0) === 0;
  }

  /** Undefined if Skein has refused, because it does not recognise the folder. */
  async #change(submission: Submission, action: 'apply' | 'undo') {
    const before = readTree(this.#folder);
    const started = this.#user.actions;
    const disturbances = this.#disturbances;
    const run = (isPreview: boolean) =>
      this.#submitter.change(submission.job, action, isPreview).catch((error: unknown) => {
        if (error instanceof FailureError && error.failure.code === 'precondition-failed') return undefined;
        throw error;
      });
    const preview = await run(true);
    assert.deepEqual(readTree(this.#folder), before, 'a preview changes nothing');
    const outcome = await this.#disturbed(`${action} job ${submission.job.id}`, () => run(false));
    this.#check(submission, before, started, false, JSON.stringify(outcome));
    if (disturbances === 0 && this.#disturbances === 0 && !this.#hasLackedRoom)
      assert.deepEqual(preview, outcome, 'a preview lists what will be done');
    return outcome;
  }

  #check({ submitted }: Submission, before: Tree, started: number, isForced: boolean, output = ''): Tree {
    const after = readTree(this.#folder);
    this.transcript.push(`${output}\n${formatTree(after)}`);
    const undoFolder = join(this.#root, 'home', '.skein-undo');
    const copies: Tree = fs.existsSync(undoFolder) ? readTree(undoFolder) : new Map();
    invariants.checkNothingLost(this.#user, { before, after, copies }, { submitted, started, isForced });
    invariants.checkTidy(after);
    invariants.checkWholeLines(after);
    return after;
  }

  /** Runs `work` amid disturbances, and again after each crash or error, as the node or the user would. */
  async #disturbed<Value>(description: string, work: () => Promise<Value>): Promise<Value> {
    this.transcript.push(description);
    const kinds = chance(this.#random, 0.45) ? [] : this.#chooseDisturbances();
    const rate = pick(this.#random, [0.03, 0.08, 0.2]);
    let remaining = pick(this.#random, [1, 2, 3]);
    // An operation is disturbed at most once: a user's save that Skein has just displaced is lost if a second fault
    // comes before it is put back.
    let isOperationDisturbed = false;
    disk.onMoment = (moment) => {
      if (moment.kind === 'operation') isOperationDisturbed = false;
      if (moment.kind === 'retry') return this.#whileLocked(moment);
      if (remaining === 0 || disk.hasCrashed || isOperationDisturbed) return;
      const kind = this.#disturbanceAt(moment, kinds, rate);
      if (kind === null || !this.#disturb(kind, moment)) return;
      isOperationDisturbed = true;
      this.#disturbances++;
      remaining--;
    };
    for (;;) {
      const result = await work().then(
        (value) => ({ value }),
        (error: unknown) => ({ error }),
      );
      const { hasCrashed, isFull, isHomeFull, lockedPath } = disk;
      if (hasCrashed) await this.#submitter.stop();
      endFaults();
      if (hasCrashed) await this.#restart();
      else if ('value' in result) {
        disk.onMoment = () => undefined;
        return result.value;
      } else if (!isFull && !isHomeFull && lockedPath === null && !this.transcript.at(-1)?.startsWith('user'))
        throw result.error;
      // A locked file cannot be cut, so a torn append stays until the next try.
      if (lockedPath === null) invariants.checkWholeLines(readTree(this.#folder));
      this.transcript.push('again');
    }
  }

  async #restart(): Promise<void> {
    const { onMoment } = disk;
    disk.onMoment = () => undefined;
    await this.#submitter.start();
    for (const name of readTree(this.#folder).keys()) assert(!name.endsWith('.moving'), `F1: ${name} was not put back`);
    disk.onMoment = onMoment;
  }

  #chooseDisturbances(): readonly Disturbance[] {
    return pick<readonly Disturbance[]>(this.#random, [
      ['user'],
      ['user'],
      ['crash'],
      ['user', 'crash'],
      ['user', 'crash', 'full disk', 'lock'],
      ['full disk', 'full home', 'lock'],
      ['lock'],
    ]);
  }

  #disturbanceAt({ paths }: Moment, kinds: readonly Disturbance[], rate: number): Disturbance | null {
    // Files are seldom parked, so those moments are used whatever else was planned.
    if (paths.some((path) => path.endsWith('.moving')) && chance(this.#random, 0.08))
      return pick<Disturbance>(this.#random, ['crash', 'crash', 'user', 'lock']);
    // So are appends.
    if (disk.isAppending && chance(this.#random, 0.08)) return pick<Disturbance>(this.#random, ['crash', 'full disk']);
    if (kinds.length === 0) return null;
    // Most operations only read or prepare.
    const changesUsersFile = disk.operation.some((path) => !path.includes('.skein-'));
    if (changesUsersFile && disk.kind.platform === 'win32' && chance(this.#random, 0.15)) return 'lock';
    return chance(this.#random, rate * (changesUsersFile ? 2 : 0.4)) ? pick(this.#random, kinds) : null;
  }

  /** Returns false if that cannot happen at this moment. */
  #disturb(kind: Disturbance, { kind: moment, call, paths }: Moment): boolean {
    const [path] = paths.filter(
      (candidate) => candidate.startsWith(`${this.#folder}/`) && !candidate.includes('.skein-'),
    );
    if (kind === 'user') {
      // Between a check and a change, only an atomic rename leaves no gap.
      const isAtomicRename =
        disk.kind.hasExchange && (call === 'renameat2' || call === 'rename') && disk.lockedPath === null;
      if (moment === 'call' && !isAtomicRename) return false;
      this.#user.act(paths, { mayKeepTime: moment !== 'call' });
      return true;
    }
    // A folder is made, and a file cut back, just before it gets its attributes or its time. A crash in between loses those.
    if (kind === 'crash' && path !== undefined && (call === 'chmod' || call === 'utimes')) return false;
    if (kind === 'lock' && (path === undefined || moment !== 'operation')) return false;
    this.transcript.push(`${kind} before ${call ?? moment} ${paths.join(' ').replaceAll(this.#root, '')}`);
    if (kind === 'lock') disk.lockedPath = spelled(path!);
    if (kind === 'crash') disk.hasCrashed = true;
    if (kind === 'full disk') disk.isFull = true;
    if (kind === 'full home') {
      disk.isHomeFull = true;
      this.#hasLackedRoom = true;
    }
    return true;
  }

  /** On Windows, the program that has a file open may save it, and close it, while Skein waits. */
  #whileLocked({ paths }: Moment): void {
    if (disk.hasCrashed || chance(this.#random, 0.5)) return;
    if (chance(this.#random, 0.7)) {
      this.#disturbances++;
      this.#user.act(paths);
    }
    disk.lockedPath = null;
  }
}
