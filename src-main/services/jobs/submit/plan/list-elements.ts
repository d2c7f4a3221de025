/** Makes one item for each file, line, row, number or message that a job has a task for. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { failureError, usageError } from '../../../../../shared/domain/failure.ts';
import type { CompactElementList, JobSpec } from '../../../../../shared/domain/task.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax, tasksPerLongJobMax } from '../../../../core/machine/limits.ts';
import { mayBeLongJob } from '../../../../core/tasks/long-jobs.ts';
import { paddedIndex } from '../../../common/placeholders.ts';
import { packLines } from '../../../files/manifests/long-list.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import { withCombinations } from '../parse/combinations.ts';
import { hasSpacesAround, spacesRemark } from '../parse/row-warnings.ts';
import { withFilePlaceholders } from './file-placeholders.ts';
import type { InputSet, ResolvedJob } from './submission-plan.ts';
import { withUniqueNames } from './unique-names.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { fromWorkdir } from '../resolve/job-folder.ts';
import { findEarlierResults } from '../select/earlier-results.ts';
import { handedFiles } from '../select/handed-files.ts';
import { selectInputs, selectOriginals, skippedFilesRemarks } from '../select/input-files.ts';
import { outsideEntryMover } from '../select/project-files.ts';

export type Elements = Pick<InputSet, 'items' | 'long' | 'remarks'>;

export interface ElementDependencies extends ResultLookupDependencies {
  readonly programs: ProgramRegistry;
}

/** Throws a FailureError. */
export async function listElements(peer: ElementDependencies, job: ResolvedJob): Promise<Elements> {
  const { submission, requestedSpec } = job;
  const { each } = submission;
  const long = longListOf(each);
  if (long !== undefined) checkLongJob(submission, requestedSpec, long);
  const { items, remarks } =
    each.type === 'files'
      ? await listFiles(peer, job, each.globs)
      : { items: long === undefined ? itemsOf(each, job) : [], remarks: lineWarnings(each) };
  return { items: withCombinations(items, submission), long, remarks };
}

async function listFiles(
  peer: ElementDependencies,
  { submission, selecting, template, folder }: ResolvedJob,
  globs: readonly string[],
): Promise<Pick<Elements, 'items' | 'remarks'>> {
  const { workflow, listSkipped } = submission;
  const selected =
    workflow?.each === undefined
      ? await selectInputs(globs, 'each', selecting)
      : { entries: handedFiles(workflow.each), remarks: [] };
  const files = selected.entries.filter((entry) => entry.type === 'file');
  const { originals, remarks } = await selectOriginals(files, globs, (all) =>
    findEarlierResults(peer, all, submission),
  );

  // `{file}` is relative to the folder in which the command runs.
  const moveIntoWorkdir = await outsideEntryMover(folder);
  const items = originals.map((original, index) => {
    const sentAs = folder.workdir === '.' ? undefined : moveIntoWorkdir(original).path;
    const file = sentAs === undefined ? original : { ...original, path: fromWorkdir(folder, sentAs) };
    return { file, sentAs, line: null, index, named: template.named({ file: file.path }) };
  });
  const skipped =
    listSkipped === true && workflow?.each === undefined ? await skippedFilesRemarks(globs, files, selecting) : [];
  const filled = await withFilePlaceholders(withUniqueNames(items), template.argv, peer.programs.placeholders);
  return { items: filled.items, remarks: [...selected.remarks, ...remarks, ...skipped, ...filled.remarks] };
}

function itemsOf(
  each: Exclude<CheckedSubmission['each'], { type: 'files' }>,
  { template, table, messages }: ResolvedJob,
): readonly PlannedItem[] {
  switch (each.type) {
    // The machines are chosen in the next stage, which knows all that the job requires.
    case 'machines':
      return [];
    case 'messages':
      if (messages === null) throw failureError('internal', msg('submit.messagesNotTaken'));
      return messages.messages.map(({ line, input }, index) => ({ file: null, line, index, input }));
    case 'once':
      return [{ file: null, line: null, index: 0 }];
    case 'lines':
      return each.lines.map((line, index) => ({ file: null, line, index }));
    case 'rows':
      return (table?.rows ?? []).map((row, index) => ({
        file: null,
        line: null,
        index,
        named: template.named({ row }),
      }));
    case 'numbers':
      return each.numbers.map((index, position) => ({
        file: null,
        line: null,
        index,
        ...paddedIndex(index, each.digits?.[position]),
      }));
    case 'range': {
      const count = rangeLength(each);
      if (count < 1)
        throw usageError(msg('submit.emptyRange', { from: each.from, to: each.to }), msg('submit.rangeOrder'));
      return Array.from({ length: count }, (_, position) => ({
        file: null,
        line: null,
        index: each.from + position * each.step,
        ...paddedIndex(each.from + position * each.step, each.digits),
      }));
    }
  }
}

function lineWarnings(each: CheckedSubmission['each']): readonly Text[] {
  if (each.type !== 'lines') return [];
  const emptyIndex = each.lines.findIndex((line) => line.trim() === '');
  const paddedLineIndex = each.lines.findIndex(hasSpacesAround);
  const warnings: Text[] = [];
  if (emptyIndex >= 0) warnings.push(msg('submit.emptyLine', { line: emptyIndex + 1 }));
  if (paddedLineIndex >= 0) warnings.push(spacesRemark(paddedLineIndex + 1));
  return warnings;
}

/** The compact list for lines or numbers that exceed `tasksPerJobMax`; undefined for smaller jobs. */
function longListOf(each: CheckedSubmission['each']): CompactElementList | undefined {
  if (each.type === 'range') {
    const count = rangeLength(each);
    const { from, step, digits } = each;
    return count > tasksPerJobMax
      ? { type: 'range', from, step, count, ...(digits === undefined ? {} : { digits }) }
      : undefined;
  }
  if (each.type !== 'lines' || each.lines.length <= tasksPerJobMax) return undefined;
  const packed = packLines(each.lines);
  if (packed === null) throw usageError(msg('submit.delInElement'), msg('submit.removeDel', { max: tasksPerJobMax }));
  return packed;
}

/** Rejects a job with too many tasks, or with features that long jobs lack, before anything is stored. */
function checkLongJob({ resultsTo }: CheckedSubmission, spec: JobSpec, { count }: CompactElementList): void {
  const mayBeLong = resultsTo === undefined && mayBeLongJob(spec);
  if (mayBeLong && count <= tasksPerLongJobMax) return;
  const conditions = mayBeLong ? '' : phrase` ${msg('submit.largeJobConditions')}`;
  const message = msg('submit.tooManyTasks', { count, max: mayBeLong ? tasksPerLongJobMax : tasksPerJobMax });
  throw failureError('limit-reached', phrase`${message}${conditions}`, msg('submit.splitJob'));
}

export const rangeLength = ({ from, to, step }: Extract<CheckedSubmission['each'], { type: 'range' }>): number =>
  Math.floor((to - from) / step) + 1;
