/**
 * A later step of a workflow must get what the earlier ("upstream") steps produced in this run. The file at a result's
 * own path may be older, because a result whose name is taken is saved beside it under another name.
 */
import { resolve } from 'node:path';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { forEachConcurrently } from '../../../common/concurrency.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { isSameJob, pathKey, targetOf } from '../../../files/ledger/runs.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import { hasWildcard } from '../record/expected-outputs.ts';
import { throwResultsForgotten, throwResultGone, submissionRecordOf } from './gather-results.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex, withoutRenameSuffix } from '../record/result-index.ts';
import type { Producer as StepProducer, StepResults } from '../record/step-results.ts';
import type { UpstreamStep } from '../record/upstream-steps.ts';

/** A step depends on all earlier ones of its chain, and reading the results of each mostly waits for the disk. */
const concurrentStepsMax = 8;

type StepResult = StepResults['files'][number];

interface Producer extends Omit<StepProducer, 'expected'> {
  readonly expected: Awaited<ReturnType<StepProducer['expected']>>;
  /** Tests for the step's wildcard outputs that the submission also uses, verbatim, to select files. */
  readonly sharedPatterns: readonly ((name: string) => boolean)[];
}

/** How a submission selected a file: by its path, through a parent folder, or by a glob or a command argument. */
export type SelectedBy = 'path' | 'folder' | 'match';

/** Overlays the submitter's files with the results that upstream steps produced in this run. */
export class UpstreamOverlay {
  readonly #byTarget = new Map<string, StepResult>();
  readonly #byCurrentPath = new Map<string, StepResult>();
  /**
   * The paths for which no single file has all the content: new lines were saved beside the file, or each task has its
   * own version.
   */
  readonly #scattered = new Map<string, 'appended' | 'versions'>();
  readonly #producers: Producer[] = [];
  /** The jobs whose results are no longer on record, and so cannot be told from older files. */
  readonly #forgotten = new Set<number>();
  #earlierRuns = new ResultIndex();

  /** `globs` are the absolute patterns by which the submission selects the files to be resolved. */
  static async of(
    peer: ResultLookupDependencies,
    upstream: readonly UpstreamStep[],
    globs: readonly string[],
    selected: readonly SelectedFile[],
  ): Promise<UpstreamOverlay> {
    const overlay = new UpstreamOverlay();
    await forEachConcurrently(upstream, concurrentStepsMax, (step) => step.results());
    for (const step of upstream) {
      const { files, producers, forgotten } = await step.results();
      for (const job of forgotten) overlay.#forgotten.add(job);
      for (const stepResult of files) await overlay.#add(peer, stepResult);
      for (const { run, isPending, expected } of producers) {
        const isShared = (output: string): boolean => globs.includes(resolve(run.folder, output));
        overlay.#producers.push({
          run,
          isPending,
          expected: await expected(),
          sharedPatterns: run.outputs.filter(hasWildcard).filter(isShared).map(compileGlobMatcher),
        });
      }
    }
    const runs = overlay.#producers.map(({ run }) => run);
    if (runs.length > 0)
      overlay.#earlierRuns = await ResultIndex.of(peer, selected, (earlier) =>
        runs.some((run) => isSameJob(earlier, run)),
      );
    return overlay;
  }

  /**
   * Returns the result of this run that replaces a selected file; `duplicate` for another copy of such a result,
   * `left-over` for a file that only an earlier run produced, and undefined for a file unrelated to upstream steps.
   * Throws `precondition-failed` if the task would get an outdated file that cannot be left out.
   */
  resolve(file: SelectedFile, selectedBy: SelectedBy): SelectedFile | 'duplicate' | 'left-over' | undefined {
    const stepResult = this.#byTarget.get(pathKey(file.absolute));
    const pendingProducer = this.#producers.find((producer) => producer.isPending && this.#mayMake(producer, file));
    if (pendingProducer !== undefined) throwResultPending(file, pendingProducer.run.job);
    if (this.#scattered.get(pathKey(withoutRenameSuffix(file.absolute))) === 'appended') return file;
    if (stepResult !== undefined)
      return { ...(stepResult.file ?? throwResultGone(stepResult.result)), path: file.path };
    if (this.#byTarget.has(pathKey(withoutRenameSuffix(file.absolute))))
      return selectedBy === 'path' || this.#isSibling(file) ? file : 'duplicate';
    const job = this.#staleFor(file, selectedBy);
    if (job === undefined) return undefined;
    if (this.#forgotten.has(job)) throwResultsForgotten(job);
    if (selectedBy !== 'path') return 'left-over';
    throw failureError(
      'precondition-failed',
      msg('submit.staleUpstreamFile', { job, path: readableName(file.path) }),
      msg('submit.showJob', { job }),
    );
  }

  /** The result of this run that belongs at the file's path and was saved beside it, or else the file itself. */
  currentVersionOf(file: SelectedFile): SelectedFile {
    const key = pathKey(file.absolute);
    const stepResult = this.#scattered.has(key) ? null : this.#byTarget.get(key)?.file;
    return stepResult ? { ...stepResult, path: file.path } : file;
  }

  /** Throws `precondition-failed` if no single file has all that upstream steps wrote to this one. */
  requireWhole({ absolute, path }: SelectedFile): void {
    if (!this.#scattered.has(pathKey(absolute))) return;
    const values = { path: readableName(path) };
    throw failureError(
      'precondition-failed',
      msg('submit.upstreamScattered', values),
      msg('submit.collectLines', values),
    );
  }

  /** Throws `precondition-failed` if lines would be added to an old file, because its new version was saved beside it. */
  requireInPlace({ absolute, path }: SelectedFile): void {
    const key = pathKey(absolute);
    const currentPath = this.#byTarget.get(key)?.file?.absolute ?? absolute;
    if (this.#scattered.has(key) || pathKey(currentPath) === key) return;
    throw failureError('precondition-failed', msg('submit.upstreamBeside', { path: readableName(path) }));
  }

  /**
   * Whether a result was renamed because of a name collision with another task of the same step, so that both are
   * current.
   */
  #isSibling(file: SelectedFile): boolean {
    const stepResult = this.#byCurrentPath.get(pathKey(file.absolute));
    const winner = stepResult === undefined ? undefined : this.#byTarget.get(pathKey(targetOf(stepResult.result)));
    return stepResult !== undefined && winner !== undefined && winner !== stepResult && areSiblings(stepResult, winner);
  }

  /** The upstream job that was expected to produce the file but did not. */
  #staleFor(file: SelectedFile, selectedBy: SelectedBy): number | undefined {
    // A file that a step was given and left unchanged is still part of the run.
    if (this.#producers.some(({ expected }) => expected.wasSent(file.path))) return undefined;
    const earlier = this.#earlierRuns.find(file);
    return this.#producers.findLast(({ run, expected, sharedPatterns }) => {
      const name = pathWithin(run.folder, file.absolute);
      if (name === null) return false;
      if (expected.isNamed(name) || (selectedBy === 'match' && sharedPatterns.some((test) => test(name)))) return true;
      // A result for an element that this run did not have may be asked for by its path.
      const isAskedFor = selectedBy === 'path' && earlier?.hasElement === true;
      return earlier !== undefined && !isAskedFor && isSameJob(earlier.run, run);
    })?.run.job;
  }

  #mayMake({ run, expected }: Producer, file: SelectedFile): boolean {
    const name = pathWithin(run.folder, file.absolute);
    if (name === null) return false;
    const earlier = this.#earlierRuns.find(file);
    return expected.isLikely(name) || (earlier !== undefined && isSameJob(earlier.run, run));
  }

  async #add(peer: ResultLookupDependencies, stepResult: StepResult): Promise<void> {
    const { result, file } = stepResult;
    const key = pathKey(targetOf(result));
    const previous = this.#byTarget.get(key);
    if (file !== null) this.#byCurrentPath.set(pathKey(file.absolute), stepResult);

    const isBeside = file !== null && pathKey(file.absolute) !== key;
    const hasLinesBeside =
      isBeside && appendRuleFor((await submissionRecordOf(peer, result))?.appended, result.entry.path) === 'kept';
    const sibling = previous !== undefined && areSiblings(previous, stepResult) ? previous : undefined;
    if (hasLinesBeside) {
      this.#scattered.set(key, 'appended');
    } else if (sibling === undefined) {
      this.#scattered.delete(key);
    } else if (file && sibling.file && file.absolute !== sibling.file.absolute && !this.#scattered.has(key)) {
      this.#scattered.set(key, 'versions');
    }

    // Among the results of one step, the one that is at the target path wins.
    if (sibling?.file && pathKey(sibling.file.absolute) === key) return;
    // A step that returned its input unchanged wrote no second copy of it.
    if (file === null && previous?.file && (await isSameFile(previous.file.absolute, result.entry, peer.store))) return;
    this.#byTarget.set(key, stepResult);
  }
}

/** Whether two results come from the same step. */
const areSiblings = (one: StepResult, other: StepResult): boolean => isSameJob(one.result.run, other.result.run);

function throwResultPending({ path }: SelectedFile, job: number): never {
  throw failureError(
    'precondition-failed',
    msg('submit.upstreamMayReplace', { job, path: readableName(path) }),
    msg('submit.gatherInsteadOfAfter', { job }),
  );
}
