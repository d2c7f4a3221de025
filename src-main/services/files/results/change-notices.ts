/** The sentences about what a job has changed in its folder, and what it has not. */
import { flagsFor, formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { LeftReason, Settlement } from '../../../formats/change-log.ts';
import { undoDays } from '../changes/undo-store.ts';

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
} as const;

const sentences = {
  'to-edit': 'changes.toEdit',
  'to-delete': 'changes.toDelete',
  deleted: 'changes.deleted',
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

export const describeLeft = (reason: LeftReason, causes: readonly string[] = []): Text =>
  msg(reasons[reason], { causes: formatNameList(causes), days: undoDays });

export function describeChanges(job: JobId, { notices = [], isUndone }: Partial<Settlement> = {}): readonly Text[] {
  if (isUndone === true) return [msg('changes.undone', { job })];
  return notices.map(({ kind, names, count, reason = 'changed', causes }) =>
    msg(sentences[kind], {
      job,
      names: formatNameList(names, count),
      why: describeLeft(reason, causes),
      flags: flagsFor('--output', names),
    }),
  );
}
