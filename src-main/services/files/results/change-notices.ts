/** The sentences about what a job has changed in its folder, and what it has not. */
import { flagsForAll, formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ChangeNotice, LeftReason, Settlement } from '../../../formats/change-log.ts';
import { undoDays } from '../history/undo-store.ts';

const reasons = {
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

const messages = {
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

const undoable: ReadonlySet<ChangeNotice['kind']> = new Set(['replaced', 'renamed', 'deleted']);

export const describeLeft = (job: JobId, reason: LeftReason, causes: readonly string[] = []): Text =>
  msg(reasons[reason], { job, causes: formatNameList(causes), days: undoDays });

export const describeNotice = (
  job: JobId,
  { kind, names, count, reason = 'changed', causes, patterns = names }: ChangeNotice,
): Text =>
  msg(messages[kind], {
    job,
    count,
    names: formatNameList(names, count),
    why: describeLeft(job, reason, causes),
    flags: flagsForAll('--output', patterns),
  });

export function describeChanges(job: JobId, { notices = [], isUndone }: Partial<Settlement> = {}): readonly Text[] {
  if (isUndone === true) return [msg('changes.undone', { job })];
  const lastUndoable = notices.findLast(({ kind }) => undoable.has(kind));
  // Results that could not be written are the job's error instead.
  return notices
    .filter(({ kind }) => kind !== 'not-written')
    .map((notice) => {
      const text = describeNotice(job, notice);
      return notice === lastUndoable ? sentences(text, msg('changes.toUndo', { job })) : text;
    });
}
