/**
 * `PendingStep`, the state of a step while its batch passes through the phases of `FolderWriter`, and the helpers that
 * the phases share.
 */
import { dirname, join } from 'node:path';
import type { FileVersion } from '../../../formats/change-log.ts';
import type { Expected, FileOperation, UserFiles } from '../../../ports/user-files.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { PathState } from '../history/read-paths.ts';
import { isSameVersion } from '../history/versions.ts';
import { shortHash } from '../ledger/runs.ts';
import type { Origin, Outcome, Step } from './steps.ts';

/** A file that has, or begins with, the version to be written. */
export interface SourceFile {
  readonly path: string;
  /** `original` is the user's former file itself, preserved by a hard link. `in-folder` is a file in the job's folder. */
  readonly kind: 'original' | 'copy' | 'in-folder';
  readonly bytes: number;
}

export interface PendingStep {
  readonly step: Step;
  readonly path: string;
  readonly temporary: string;
  /** Undefined for steps that expect no particular file. */
  expected: Expected | undefined;
  source?: SourceFile;
  /** The path of the user's file that the new one was renamed from, if that file is still unchanged. See `Content`. */
  originPath?: string;
  /** The copy for undo that was made of the old version. */
  copy?: { readonly path: string; readonly bytes: number };
  /** Set once the step has been taken or given up. */
  outcome?: Outcome | undefined;
}

/** A hash that is unique to a job and a name. JSON escapes the raw bytes of names that are not UTF-8, so those stay distinct. */
export const hashOfName = (log: ChangeLog, name: string): string => shortHash(JSON.stringify([log.id, name]));

/** The temporary path beside a file. It depends only on the job and the name, so that leftovers can be found after a crash. */
export const temporaryFor = (log: ChangeLog, name: string): string =>
  join(dirname(log.pathOf(name)), `.skein-${hashOfName(log, name)}.tmp`);

export const isTemporaryName = (name: string): boolean => /^\.skein-[\w-]{16}\.tmp$/.test(name);

export const expectedOf = ({ stat, version }: PathState): Expected | undefined =>
  stat ? { ...stat, hash: version?.type === 'file' ? version.hash : undefined } : undefined;

export const pendingStep = (log: ChangeLog, step: Step): PendingStep => ({
  step,
  path: log.pathOf(step.name),
  temporary: temporaryFor(log, step.name),
  expected: 'expected' in step ? expectedOf(step.expected) : undefined,
});

export const originOf = ({ step }: PendingStep): Origin | undefined =>
  'content' in step && step.content.type === 'blob' ? step.content.origin : undefined;

/** The steps that have been neither taken nor given up. */
export const withoutOutcome = (batch: readonly PendingStep[]): readonly PendingStep[] =>
  batch.filter(({ outcome }) => outcome === undefined);

/** Whether the step undoes an append by truncating the file. That keeps it the same file, also under its other hard links. */
export const isCutInPlace = ({ source, path }: PendingStep): boolean => source?.path === path;

/** Whether the file already has the right content, so that the step only has to set its permissions and time. */
export function changesOnlyMetadata({ step, expected }: PendingStep): boolean {
  if (step.type !== 'replace' || !isSameVersion(step.expected.version, step.to)) return false;
  // Only root and a file's owner can set its mode and time. Other users have to write a result as a new file.
  const uid = process.getuid?.() ?? 0;
  return step.content.type !== 'blob' || uid === 0 || expected?.owner.uid === uid;
}

/** The file that a step writes; null if it writes none. */
export function newFileOf(pending: PendingStep): FileVersion | null {
  const { step } = pending;
  if (step.type !== 'create' && step.type !== 'replace') return null;
  return step.to.type === 'file' && !changesOnlyMetadata(pending) ? step.to : null;
}

/** The file that a step deletes or overwrites, and that undo needs a copy of; null if there is none. */
export function lostFileOf({ step }: PendingStep): FileVersion | null {
  if (step.type !== 'replace' && step.type !== 'delete') return null;
  const { version } = step.expected;
  if (step.type === 'replace' && isSameVersion(version, step.to)) return null;
  return version?.type === 'file' ? version : null;
}

/** Performs an operation for each of these steps, and gives up those for which it does not succeed. */
export async function prepareEach(
  files: UserFiles,
  steps: readonly PendingStep[],
  operationOf: (pending: PendingStep) => FileOperation,
): Promise<void> {
  const results = await files.perform(steps.map(operationOf));
  for (const [index, pending] of steps.entries()) if (results[index]?.type !== 'done') pending.outcome = results[index];
}
