import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { watch, type FSWatcher } from 'chokidar';
import type { Plan, WatchFailure } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { toFailure, unwrapResult } from '../../../shared/domain/failure.ts';
import { formatStamp, hasSameStat } from '../../../shared/domain/file-stamp.ts';
import { jobId } from '../../../shared/domain/ids.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { tasksPerJobMax } from '../../core/machine/limits.ts';
import type { Seen, StoredPlan } from '../../formats/job-records.ts';
import type { Run } from '../../formats/ledger.ts';
import { toFsPath } from '../../os/fs-path.ts';
import { openForWriting } from '../../os/wait-for-writers.ts';
import type { Clock } from '../../ports/clock.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import { readFailure } from '../common/file-failure.ts';
import { elementsOf } from '../common/placeholders.ts';
import { succeeds } from '../common/succeeds.ts';
import { selectFiles } from '../files/inputs/file-selection.ts';
import type { SelectedFile } from '../files/inputs/folder-walk.ts';
import { gitRulesFor } from '../files/inputs/git-rules.ts';
import { InputPatterns, parseGlob } from '../files/inputs/input-patterns.ts';
import { runIdOf } from '../files/ledger/runs.ts';
import { pathWithin } from '../files/paths/path-matching.ts';
import { realFolder, realPath } from '../files/paths/real-path.ts';
import type { ResultLookupDependencies } from '../jobs/submit/record/recorded-results.ts';
import { findSuperseded, ResultIndex } from '../jobs/submit/record/result-index.ts';
import { findEarlierResults } from '../jobs/submit/select/earlier-results.ts';
import type { Feed } from './feeds.ts';
import { HiddenEdits } from './hidden-edits.ts';
import { isRunUnfinished } from './run-state.ts';
import { appliesChanges } from '../jobs/submit/resolve/file-rules.ts';

/** A file counts as complete once it has not changed for this long and no process is writing it. */
const settleMs = 3_000;
/** How long an empty file must stay unchanged. It has usually just been created and is about to be written. */
const emptySettleMs = 60_000;
/** Network shares send no change events, so the folder is also listed at this interval, or less often if that is slow. */
const scanMs = 10_000;
const batchMax = 2_000;
const failuresMax = 1_000;
/** Vanished files are remembered up to this number, since a share that is not mounted looks empty. */
const vanishedMax = 20_000;
/** The names that browsers and office programs use while they write. */
const unfinishedName = /\.(part|partial|crdownload|download|tmp)$|(^|\/)~\$[^/]*$/i;

export interface WatchPeer extends ResultLookupDependencies {
  readonly runTool: RunTool;
}

export interface FolderFeedOptions {
  readonly peer: () => WatchPeer;
  readonly clock: Clock;
  readonly update: (id: number, shown: Partial<Unrendered<Plan>>, more?: Pick<StoredPlan, 'seen'>) => Promise<void>;
}

export const stampsOf = (files: readonly SelectedFile[]): Seen =>
  Object.fromEntries(files.map((file) => [file.absolute, { stamp: formatStamp(file, 'portable') }]));

/** Only files that a job reads anyway get a ctime, since that has them hashed. Others may be placeholders of a cloud drive. */
const stampsForJob = (files: readonly SelectedFile[]): Seen =>
  Object.fromEntries(
    files.map((file) => [file.absolute, { stamp: formatStamp(file, 'portable'), changedMs: file.changedMs }]),
  );

/** The files that a watch covers now, without those in a separate folder for its results. Throws a FailureError. */
export async function watchedFiles(
  peer: WatchPeer,
  submission: CheckedSubmission,
  pattern: string,
): Promise<readonly SelectedFile[]> {
  const { cwd, outputFolder = '.' } = submission;
  const options = {
    cwd,
    inputs: new InputPatterns(cwd, { ...submission, gitignore: await gitRulesFor(peer.runTool, submission) }),
    includesFolderContents: false,
    filesMax: tasksPerJobMax,
    allowsNoMatch: true,
  };
  const { entries } = unwrapResult(await selectFiles([pattern], { ...options, statReader: peer.store.statReader }));
  const [root, results] = await Promise.all([
    realFolder(watchRoot(cwd, pattern)),
    realFolder(resolve(cwd, outputFolder)),
  ]);
  const isResult = ({ absolute }: SelectedFile): boolean =>
    pathWithin(root, results) !== null && pathWithin(results, absolute) !== null;
  const files = entries
    .filter((entry) => entry.type === 'file')
    .filter((file) => !isResult(file) && !unfinishedName.test(file.path));
  const earlier = await findEarlierResults(peer, files, submission);
  const superseded = await findSuperseded(peer, files);
  return files.filter((file) => !earlier.has(file) && !superseded.has(file));
}

export const watchRoot = (cwd: string, pattern: string): string => resolve(cwd, parseGlob(pattern).start);

/** Reports each new or changed file of a watched folder once. Listing the folder decides; change events only hurry it. */
export class FolderFeed implements Feed {
  readonly #options: FolderFeedOptions;
  readonly #watcher: FSWatcher;
  readonly #hiddenEdits = new HiddenEdits(() => this.#options.peer().store);
  /** Since when each unprocessed file has looked the same, by this machine's clock: that of a share may differ. */
  #settling = new Map<string, { readonly look: string; readonly since: number }>();

  constructor(options: FolderFeedOptions, { shown: { when }, submission }: StoredPlan, wake: () => void) {
    this.#options = options;
    // A watch on every file would exhaust the system's limit, and a folder's raw events cover its files.
    const ignored = (_: string, stats?: { isFile(): boolean }): boolean => stats?.isFile() === true;
    const depth = when.text.includes('**') ? 3 : 0;
    this.#watcher = watch(watchRoot(submission.cwd, when.text), {
      ignored,
      depth,
      ignoreInitial: true,
      followSymlinks: false,
    })
      .on('raw', () => this.#settling.size === 0 && wake())
      .on('error', wake);
  }

  close(): void {
    this.#hiddenEdits.close();
    void this.#watcher.close();
  }

  async next(plan: StoredPlan): ReturnType<Feed['next']> {
    const { clock, update } = this.#options;
    const { shown, submission, seen = {} } = plan;
    const startedAt = clock.now();
    const root = watchRoot(submission.cwd, shown.when.text);
    let error = await realPath(root).then(
      (real) => (real === null ? msg('files.noSuchFolder', { path: root }) : ''),
      (reason: unknown) => readFailure(root, reason).message,
    );
    const files = await watchedFiles(this.#options.peer(), submission, shown.when.text).catch((reason: unknown) => {
      error = toFailure(reason).message;
      return [];
    });
    const listingMs = clock.now() - startedAt;
    const { edited, confirmed, isPending } = this.#hiddenEdits.review(files, seen);
    const changed = files.filter(
      (file) => edited.has(file) || seen[file.absolute]?.stamp !== formatStamp(file, 'portable'),
    );
    const complete = await this.#complete(changed);
    const own = await this.#ownResults(plan, complete);
    const ready = complete.filter((file) => !own.has(file));

    const watch = { waiting: changed.length - complete.length, failed: await this.#failures(plan), error };
    const isBloated = files.length > 0 && Object.keys(seen).length > files.length + vanishedMax;
    const removed = await this.#removedByJobs(plan, files);
    if (own.size > 0 || isBloated || removed.size > 0 || Object.keys(confirmed).length > 0) {
      const kept = isBloated
        ? Object.fromEntries(files.flatMap(({ absolute }) => (seen[absolute] ? [[absolute, seen[absolute]]] : [])))
        : Object.fromEntries(Object.entries(seen).filter(([path]) => !removed.has(path)));
      await update(shown.id, { watch }, { seen: { ...kept, ...confirmed, ...stampsOf([...own]) } });
    } else if (JSON.stringify(watch) !== JSON.stringify(shown.watch)) await update(shown.id, { watch });

    const cwd = await realFolder(submission.cwd);
    const each = { type: 'files' as const, globs: ready.map(({ absolute }) => pathWithin(cwd, absolute) ?? absolute) };
    const origin = { ...submission.origin, watch: shown.when.text };
    const isBusy = changed.length > 0 || isPending || shown.runs.some(isRunUnfinished);
    return {
      batch:
        ready.length === 0
          ? null
          : { submission: { ...submission, each, origin, mayReadInPlace: true }, seen: stampsForJob(ready) },
      againMs: isBusy ? Math.max(settleMs / 2, 5 * listingMs) : Math.max(scanMs, 100 * listingMs),
    };
  }

  async #complete(changed: readonly SelectedFile[]): Promise<readonly SelectedFile[]> {
    const now = this.#options.clock.now();
    this.#settling = new Map(
      changed.map((file) => {
        const known = this.#settling.get(file.absolute);
        const look = formatStamp(file, 'contents');
        return [file.absolute, known?.look === look ? known : { look, since: now }];
      }),
    );
    const quiet = changed.filter(
      ({ absolute, bytes }) =>
        now - (this.#settling.get(absolute)?.since ?? now) >= (bytes === 0 ? emptySettleMs : settleMs),
    );
    const written = new Set(await openForWriting(quiet, 'any'));
    const complete: SelectedFile[] = [];
    // Windows refuses to open a file while it is being copied.
    for (const file of quiet)
      if (
        complete.length < batchMax &&
        !written.has(file.absolute) &&
        (await succeeds(open(toFsPath(file.absolute)).then((handle) => handle.close())))
      )
        complete.push(file);
    // A stalled writer may have finished between the listing and the check for open files.
    const current = await this.#options.peer().store.statReader.stat(complete.map(({ absolute }) => absolute));
    return complete.filter((file, at) => current[at] && hasSameStat(current[at], file));
  }

  /** The files that are gone after a job with `apply` has deleted some. One that is dropped in again is new, even with the same time. */
  async #removedByJobs(
    { submission, seen = {} }: StoredPlan,
    files: readonly SelectedFile[],
  ): Promise<ReadonlySet<string>> {
    if (!appliesChanges(submission)) return new Set();
    const { replica, submissions } = this.#options.peer();
    const present = new Set(files.map(({ absolute }) => absolute));
    const removed = new Set<string>();
    for (const [path, { job }] of Object.entries(seen)) {
      const listed = job === undefined || present.has(path) ? null : replica.state().tasks.job(jobId(job));
      const notices = listed && (await submissions.read(listed.manifest))?.settlement?.notices;
      if (notices?.some(({ kind }) => kind === 'deleted') === true) removed.add(path);
    }
    return removed;
  }

  /** The files that this plan's jobs, or others of the same name, have delivered. */
  async #ownResults(
    { shown, submission, seen = {} }: StoredPlan,
    files: readonly SelectedFile[],
  ): Promise<ReadonlySet<SelectedFile>> {
    const folder = await realFolder(resolve(submission.cwd, submission.outputFolder ?? '.'));
    const suspects = files.filter(({ absolute }) => pathWithin(folder, absolute) !== null);
    if (suspects.length === 0) return new Set();
    const jobs = new Set([...shown.runs, ...Object.values(seen)].map(({ job }) => job));
    // The ledger also has the runs of earlier swarms, which used the same numbers.
    const isOwnRun = ({ id, job }: Run): boolean => {
      const listed = this.#options.peer().replica.state().tasks.job(jobId(job));
      return jobs.has(job) && (listed === null || runIdOf(listed.manifest) === id);
    };
    const results = await ResultIndex.of(
      this.#options.peer(),
      suspects,
      (run) => isOwnRun(run) || run.name === submission.name,
    );
    // A file that the jobs append to equals none of their results.
    return new Set(suspects.filter((file) => results.has(file) || results.collectsLines(file)));
  }

  /** The files whose latest task did not succeed. They stay listed after the log has forgotten their jobs. */
  async #failures({ shown, seen = {} }: StoredPlan): Promise<Unrendered<WatchFailure>[]> {
    const { replica, manifests } = this.#options.peer();
    const { tasks } = replica.state();
    const isFailed = ({ job, task }: Unrendered<WatchFailure>): boolean =>
      failedStates.includes(tasks.task(jobId(job), task)?.state ?? 'failed');
    const failures = new Map(shown.watch?.failed.map((failure) => [failure.file, failure]));
    for (const job of shown.runs.flatMap((run) => tasks.job(jobId(run.job ?? 0)) ?? [])) {
      const failed = failedStates.flatMap((state) => tasks.tasksPage(job.id, 0, failuresMax, state).tasks);
      if (failed.length === 0) continue;
      const items = (await manifests.read(job.manifest))?.items ?? [];
      // A task's file name can match several paths, such as `a.pdf` and `old/a.pdf`. The shortest match is its file.
      const sent = Object.keys(seen)
        .filter((file) => seen[file]?.job === job.id)
        .sort((a, b) => a.length - b.length);
      for (const { index, reason } of failed)
        for (const element of elementsOf(items[index] ?? { index })) {
          const file = sent.find((path) => path.replaceAll('\\', '/').endsWith(`/${element.file}`));
          if (file !== undefined)
            failures.set(file, { file, job: job.id, task: index, reason: currentWording(reason) });
        }
    }
    return [...failures.values()]
      .filter((failure) => seen[failure.file]?.job === failure.job && isFailed(failure))
      .slice(-failuresMax);
  }
}

const failedStates: readonly TaskState[] = ['failed', 'timed-out', 'cancelled'];
