/**
 * Formats the summary that users see when a job has ended: which files it changed in its folder, and which it left
 * alone and why.
 */
import { flagsForAll, formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ChangeNotice, LeftReason, Settlement } from '../../../formats/change-log.ts';
import { undoDays } from '../history/undo-store.ts';

const reasonMessages = {
  changed: 'changes.becauseChanged',
  conflict: 'changes.becauseConflict',
  'in-use': 'changes.becauseInUse',
  'task-failed': 'changes.becauseTaskFailed',
  'not-from-here': 'changes.becauseNotFromHere',
  'results-missing': 'changes.becauseResultsMissing',
  'still-needed': 'changes.becauseStillNeeded',
  'not-empty': 'changes.becauseNotEmpty',
  'source-gone': 'changes.becauseSourceGone',
  'no-room': 'changes.becauseNoRoom',
  'not-kept': 'changes.becauseNotKept',
  expired: 'changes.becauseExpired',
  unwritable: 'changes.becauseUnwritable',
  twins: 'changes.becauseTwins',
  'moved-outside': 'changes.becauseMovedOutside',
  renamed: 'changes.becauseRenamed',
} as const;

const noticeMessages = {
  'to-edit': 'changes.toEdit',
  'to-delete': 'changes.toDelete',
  deleted: 'changes.deleted',
  renamed: 'changes.renamed',
  replaced: 'changes.replaced',
  'not-written': 'changes.notWritten',
  'not-deleted': 'changes.notDeleted',
  'not-edited': 'changes.notEdited',
  unseen: 'changes.unseen',
  conflict: 'changes.conflict',
  same: 'changes.same',
  ignored: 'changes.ignored',
  unnamed: 'changes.unnamed',
  superseded: 'changes.superseded',
  twins: 'changes.twins',
  header: 'changes.header',
} as const;

const undoableKinds: ReadonlySet<ChangeNotice['kind']> = new Set(['replaced', 'renamed', 'deleted']);

/** Says why `apply` or `undo` left a file as it is. `causes` are the files that the reason is about. */
export const describeLeft = (job: JobId, reason: LeftReason, causes: readonly string[] = []): Text =>
  msg(reasonMessages[reason], { job, causes: formatNameList(causes), days: undoDays });

export const describeNotice = (
  job: JobId,
  { kind, names, count, reason = 'changed', causes, patterns = names }: ChangeNotice,
): Text =>
  msg(noticeMessages[kind], {
    job,
    count,
    names: formatNameList(names, count),
    why: describeLeft(job, reason, causes),
    flags: flagsForAll('--output', patterns),
  });

/** The lines of a job's summary. The last one about a change that can be undone also says how to undo it. */
export function describeChanges(job: JobId, { notices = [], isUndone }: Partial<Settlement> = {}): readonly Text[] {
  if (isUndone === true) return [msg('changes.undone', { job })];
  const lastUndoable = notices.findLast(({ kind }) => undoableKinds.has(kind));
  // Results that could not be written are the job's error instead.
  return notices
    .filter(({ kind }) => kind !== 'not-written')
    .map((notice) => {
      const text = describeNotice(job, notice);
      return notice === lastUndoable ? sentences(text, msg('changes.toUndo', { job })) : text;
    });
}
