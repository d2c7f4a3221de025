/**
 * Formats the summary that users see when a job has ended: which files it changed in its folder, and which it left
 * alone and why.
 */
import { flagsForAll, formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { unknownPlace } from '../../../../shared/domain/task.ts';
import { sentences, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ChangeNotice, EvictionCause, LeftReason, Settlement, Unfinished } from '../../../formats/change-log.ts';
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
  existing: 'changes.becauseExisting',
  'old-lines': 'changes.becauseOldLines',
  setting: 'changes.becauseSetting',
  foreign: 'changes.becauseForeign',
  large: 'changes.becauseLarge',
  blocked: 'changes.becauseBlocked',
  'link-outside': 'changes.becauseLinkOutside',
} as const;

const evictionMessages = {
  'disk-full': 'changes.becauseDiskWasFull',
  limit: 'changes.becauseOverLimit',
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
  waiting: 'changes.waiting',
} as const;

const unfinishedMessages = {
  apply: 'changes.unfinished',
  force: 'changes.unfinishedNeedsForce',
  undo: 'changes.unmerged',
} as const;

const undoableKinds: ReadonlySet<ChangeNotice['kind']> = new Set(['replaced', 'renamed', 'deleted']);

const lineLengthMax = 100;

/** At least one name. Build tools such as Cargo replace and delete files with very long paths in every run. */
const namesForOneLine = (names: readonly string[]): readonly string[] =>
  names.filter((_, index) => index === 0 || names.slice(0, index + 1).join(', ').length <= lineLengthMax);

/** Says why `apply` or `undo` left a file as it is. `causes` are the files that the reason is about. */
export function describeLeft(
  job: JobId,
  reason: LeftReason,
  causes: readonly string[] = [],
  evictionCause?: EvictionCause,
): Text {
  if (reason === 'expired' && evictionCause !== undefined) return msg(evictionMessages[evictionCause]);
  if (reason === 'moved-outside' && causes.length > 0 && causes.every((cause) => cause.startsWith(`${unknownPlace}/`)))
    return msg('changes.becauseTaken', { job });
  return msg(reasonMessages[reason], { job, causes: formatNameList(causes), days: undoDays });
}

export const describeNotice = (
  job: JobId,
  { kind, names, count, reason = 'changed', causes, patterns = names }: ChangeNotice,
): Text =>
  msg(noticeMessages[kind], {
    job,
    count,
    names: formatNameList(undoableKinds.has(kind) ? namesForOneLine(names) : names, count),
    why: describeLeft(job, reason, causes),
    flags: flagsForAll('--output', patterns),
  });

/** Why a job has failed although its commands succeeded. */
export function describeUnfinished(job: JobId, { remedy, names, count, unseen }: Unfinished): Text {
  const open = { job, names: formatNameList(names, count) };
  if (unseen === undefined) return msg(unfinishedMessages[remedy], open);
  return msg('changes.unfinishedUnseen', {
    ...open,
    unseen: formatNameList(unseen.names, unseen.count),
    flags: flagsForAll('--input', unseen.patterns),
  });
}

/** The lines of a job's summary. The last one about a change that can be undone also says how to undo it. */
export function describeChanges(
  job: JobId,
  { notices = [], isUndone, unfinished }: Partial<Settlement> = {},
): readonly Text[] {
  if (isUndone === true) return [msg('changes.undone', { job })];
  // A job that is unfinished names only the command that finishes it.
  const lastUndoable = unfinished === undefined ? notices.findLast(({ kind }) => undoableKinds.has(kind)) : undefined;
  // Results that could not be written are the job's error instead.
  return notices
    .filter(({ kind }) => kind !== 'not-written')
    .map((notice) => {
      const text = describeNotice(job, notice);
      return notice === lastUndoable ? sentences(text, msg('changes.toUndo', { job })) : text;
    });
}
