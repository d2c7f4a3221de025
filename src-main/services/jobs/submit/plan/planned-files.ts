/** Helpers for the input files of a plan: listing them, and comparing them with an earlier job's. */
import { hasChangeTime } from '../../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { filesOfItem, type SubmissionPlan, type TaskInputs } from './submission-plan.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import { composed } from '../../../../os/composed-names.ts';

interface Files {
  readonly shared: readonly SelectedEntry[];
  readonly items: readonly PlannedItem[];
}

export const filesOfPlan = ({ shared, items }: Files): readonly SelectedFile[] => [
  ...shared.filter((entry) => entry.type === 'file'),
  ...items.flatMap(filesOfItem),
];

/** The files that are sent only because the command names them, to all tasks or to single ones. */
export const namedFilesOf = ({ shared, items }: TaskInputs): readonly SelectedFile[] => [
  ...shared.flatMap((entry) => (entry.type === 'file' && entry.reason === 'named' ? entry : [])),
  ...items.flatMap(({ namedFiles = [] }) => namedFiles),
];

/** A file that several tasks get counts once. */
export function inputBytesOf(inputs: Files): number {
  const files = new Map(filesOfPlan(inputs).map((file) => [file.path, file]));
  const messages = inputs.items.flatMap(({ input }) => input ?? []);
  return [...files.values(), ...messages].reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Whether the results go to another folder than the inputs come from, or are joined from pieces. The originals then stay as they are. */
export const isApartFromInputs = async ({ job, splits }: SubmissionPlan): Promise<boolean> =>
  splits !== undefined || (await realFolder(job.folder.root)) !== (await realFolder(job.resultsFolder));

/** A file or link that is new, has changed, or is no longer selected. */
export interface Difference {
  readonly path: string;
  /** The entry as it is now. Absent if it is no longer selected. */
  readonly now?: SelectedEntry;
}

/**
 * Compares the files that are selected now with those that an earlier job was sent at the time `sentAt`. Folders are
 * not compared. System files such as `.DS_Store` are compared only if the user named them or git tracks them.
 */
export async function* inputDifferences(
  selected: readonly SelectedEntry[],
  sent: readonly StagedEntry[],
  store: ContentStore,
  sentAt: number,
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
  const isUntouched = hasChangeTime(now) && now.changedMs <= sentAt;
  return (
    (isUntouched && now.bytes === before.bytes && now.modifiedMs === before.modifiedMs) ||
    isSameFile(now.absolute, before, store)
  );
}

/**
 * The number of input bytes that one task gets. A piece counts with its own size, not that of the file that it was cut
 * from, and only once even if it is also the task's standard input.
 */
export function bytesOfItem(item: PlannedItem): number {
  const fileBytes = filesOfItem(item).reduce((sum, file) => sum + sentBytesOf(file), 0);
  return Math.max(item.input?.bytes ?? 0, fileBytes);
}

const sentBytesOf = (file: SelectedFile): number => (file.stored ?? file.piece ?? file.awaited ?? file).bytes;
