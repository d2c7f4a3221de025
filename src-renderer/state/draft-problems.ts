import { copiedFieldNames, jobFields } from '../../shared/domain/job-fields.ts';
import { taskMemoryMin } from '../../shared/domain/task.ts';
import { parseByteSize } from '../../shared/domain/byte-sizes.ts';
import { formatNumber } from '../format/bytes.ts';
import { t, translated } from '../../shared/language/i18n.ts';
import type { DraftFields } from './draft-fields.svelte.ts';
import { linesOf, minutesOf, nameMax, rangeOf, splitAtCommas, splitLines } from './draft-text.ts';

export interface DraftProblem {
  readonly field: string;
  readonly message: string;
}

/** What the user must correct before the job can be submitted. */
export function findProblems(draft: DraftFields): readonly DraftProblem[] {
  const problems: DraftProblem[] = [];
  const add = (field: string, message: string): number => problems.push({ field, message });
  if (!draft.argv.ok) add('command', translated(draft.argv.message));
  else if (draft.argv.argv.length === 0) add('command', t('newJob.commandRequired'));
  // It would silently run only the first.
  else if (draft.shell === 'cmd' && draft.command.trim().includes('\n')) add('command', t('newJob.cmdHasOneLine'));
  if (draft.name.trim().length > nameMax) add('name', t('newJob.nameTooLong', { max: nameMax }));
  if (draft.cwd === '') add('cwd', t('newJob.folderRequired'));
  else if (!isAbsolute(draft.cwd)) add('cwd', t('newJob.absolutePathRequired'));
  if (draft.files.isAdding) add('globs', t('newJob.uploadPending'));
  else if (draft.each === 'files' && splitLines(draft.globs).length === 0) add('globs', t('newJob.filesRequired'));
  if (draft.each === 'lines' && linesOf(draft.lines).length === 0) add('lines', t('newJob.linesRequired'));
  if (draft.each === 'lines' && linesOf(draft.lines).length > 100_000)
    add('lines', t('newJob.tooManyLines', { max: formatNumber(100_000) }));
  if (draft.each === 'rows' && draft.rows.trim() === '') add('rows', t('newJob.rowsRequired'));
  if (draft.each === 'messages' && draft.queue.trim() === '') add('queue', t('newJob.queueRequired'));
  if (draft.each === 'range') {
    const range = rangeOf(draft);
    if ('message' in range) add('numbers', translated(range.message));
  }
  for (const entry of splitLines(draft.env))
    if (!/^[^=\s]+=/.test(entry)) add('env', t('newJob.invalidEnvEntry', { entry }));
  for (const name of ['retries', 'slots'] as const) {
    const { least, most } = jobFields[name].kind;
    if (!Number.isInteger(draft[name]) || draft[name] < least || draft[name] > most)
      add(name, t('newJob.outOfRange', { min: least, max: most }));
  }
  for (const name of copiedFieldNames) {
    const { kind } = jobFields[name];
    const given = draft.copied[name];
    if (kind.type !== 'count' || typeof given !== 'number') continue;
    const { least, most } = kind;
    if (!(Number.isInteger(given) && given >= least)) add(name, t('newJob.invalidInteger', { min: least }));
    else if (given > most) add(name, t('newJob.outOfRange', { min: least, max: most }));
  }
  if (draft.memory.trim() !== '' && (parseByteSize(draft.memory) ?? 0) < taskMemoryMin)
    add('memory', t('newJob.invalidSize'));
  if (draft.copied.once === true && draft.retries > 0) add('retries', t('newJob.atMostOnceNoRetries'));
  if (draft.assign === 'balanced' && draft.each === 'messages') add('queue', t('newJob.queueNeedsCoordinator'));
  if (draft.assign === 'balanced' && draft.lock.trim() !== '') add('lock', t('newJob.lockNeedsCoordinator'));
  if (draft.assign === 'balanced' && splitAtCommas(draft.after).length > 0)
    add('after', t('newJob.dependencyNeedsCoordinator'));
  if (draft.when !== 'now' && draft.time.trim() === '')
    add(draft.when, draft.when === 'watch' ? t('newJob.watchPatternRequired') : t('newJob.scheduleRequired'));
  if (draft.timeoutMinutes.trim() !== '' && !(minutesOf(draft) > 0)) add('timeout', t('newJob.invalidMinutes'));
  return problems;
}

/** Whether a path is absolute on Linux, macOS or Windows. */
const isAbsolute = (path: string): boolean => /^(\/|[A-Za-z]:[\\/]|\\\\)/.test(path);
