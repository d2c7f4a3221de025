import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { isSameText } from '../../../../../shared/language/message.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { sentRemark } from '../guess/files-named-in-command.ts';
import { filesOfItem, type SubmissionPlan } from './submission-plan.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import { composed } from '../../../../os/composed-names.ts';

export const filesOfPlan = ({ shared, items }: Pick<SubmissionPlan, 'shared' | 'items'>): readonly SelectedFile[] => [
  ...shared.filter((entry) => entry.type === 'file'),
  ...items.flatMap(filesOfItem),
];

/** Returns the plan with other files or tasks, and with its counts and remarks updated to match. */
export function withFiles(
  plan: SubmissionPlan,
  change: Partial<Pick<SubmissionPlan, 'shared' | 'items'>>,
): SubmissionPlan {
  const changed = { ...plan, ...change };
  const files = new Map(filesOfPlan(changed).map((file) => [file.path, file]));
  const all = [...files.values(), ...changed.items.flatMap(({ input }) => input ?? [])];
  const remarkOn = ({ shared, items }: SubmissionPlan) =>
    sentRemark([
      ...filesOfPlan({ shared, items: [] }).filter(({ path }) => plan.namedPaths.has(path)),
      ...items.flatMap(({ namedFiles = [] }) => namedFiles),
    ]);
  const [outdated] = remarkOn(plan);
  return {
    ...changed,
    taskCount: plan.long?.count ?? changed.items.length,
    inputBytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
    remarks: plan.remarks.flatMap((remark) => (isSameText(remark, outdated) ? remarkOn(changed) : remark)),
  };
}

/** A file or link that is new, has changed, or (without `now`) is no longer selected. */
export interface Difference {
  readonly path: string;
  readonly now?: SelectedEntry;
}

/** How the files that are selected now differ from those that an earlier job was sent. Folders are not compared, nor are the system's own files unless they were named or are tracked. */
export async function* differences(
  selected: readonly SelectedEntry[],
  sent: readonly StagedEntry[],
  store: ContentStore,
  sentAt = Infinity,
): AsyncGenerator<Difference, undefined> {
  const before = new Map(sent.filter(({ type }) => type !== 'folder').map((entry) => [composed(entry.path), entry]));
  for (const now of selected) {
    const isCompared = now.type === 'link' || (now.type === 'file' && now.isIncidental !== true);
    if (isCompared && !(await isUnchanged(now, before.get(composed(now.path)), store, sentAt)))
      yield { path: now.path, now };
    before.delete(composed(now.path));
  }
  for (const { path } of before.values()) if (!isSystemFile(path)) yield { path };
}

async function isUnchanged(
  now: SelectedEntry,
  before: StagedEntry | undefined,
  store: ContentStore,
  sentAt: number,
): Promise<boolean> {
  if (now.type === 'link') return before?.type === 'link' && before.target === now.target;
  if (now.type !== 'file' || before?.type !== 'file') return false;
  // Tag editors keep a file's size and modification time, but not its change time.
  return (
    (now.bytes === before.bytes && now.modifiedMs === before.modifiedMs && now.changedMs <= sentAt) ||
    isSameFile(now.absolute, before, store)
  );
}

/** A piece has the path of the file that it was cut from, and is also the task's standard input if it has one. */
export const bytesOfItem = (item: PlannedItem): number =>
  Math.max(
    item.input?.bytes ?? 0,
    filesOfItem(item).reduce((sum, file) => sum + (file.stored ?? file.piece ?? file.awaited ?? file).bytes, 0),
  );
