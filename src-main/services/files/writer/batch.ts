/** The state of the steps that are carried out together, as they pass through the writer's phases. */
import { dirname, join } from 'node:path';
import type { FileVersion } from '../../../formats/change-log.ts';
import type { Expected, FileOperation, UserFiles } from '../../../ports/user-files.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { Found } from '../history/read-paths.ts';
import { isSameVersion } from '../history/versions.ts';
import { shortHash } from '../ledger/runs.ts';
import type { Origin, Outcome, Step } from './steps.ts';

/** A file that has, or begins with, the version to be written. */
export interface SourceFile {
  readonly path: string;
  /** `original` is a copy that is the user's file itself, kept by a hard link. */
  readonly kind: 'original' | 'copy' | 'in-folder';
  readonly bytes: number;
}

export interface PendingStep {
  readonly step: Step;
  readonly path: string;
  readonly temporary: string;
  /** Undefined for the steps that expect no particular file. */
  expected: Expected | undefined;
  source?: SourceFile;
  /** The path of its content's `origin`, if that file is still there. */
  originPath?: string;
  /** The copy that was made of the old version. */
  copy?: { readonly path: string; readonly bytes: number };
  lacksCopy?: boolean;
  /** Set once the step has been taken or given up. */
  outcome?: Outcome | undefined;
}

/** JSON keeps apart the bytes of names that are not UTF-8. */
export const hashOfName = (log: ChangeLog, name: string): string => shortHash(JSON.stringify([log.id, name]));

/** It is always the same, so that what a crash leaves behind can be found. */
export const temporaryFor = (log: ChangeLog, name: string): string =>
  join(dirname(log.pathOf(name)), `.skein-${hashOfName(log, name)}.tmp`);

export const expectedOf = ({ stat, version }: Found): Expected | undefined =>
  stat ? { ...stat, hash: version?.type === 'file' ? version.hash : undefined } : undefined;

export const pendingStep = (log: ChangeLog, step: Step): PendingStep => ({
  step,
  path: log.pathOf(step.name),
  temporary: temporaryFor(log, step.name),
  expected: 'expected' in step ? expectedOf(step.expected) : undefined,
});

export const originOf = ({ step }: PendingStep): Origin | undefined =>
  'content' in step && step.content.type === 'blob' ? step.content.origin : undefined;

export const stillOpen = (batch: readonly PendingStep[]): readonly PendingStep[] =>
  batch.filter(({ outcome }) => outcome === undefined);

/** A file that was appended to is cut back in place, so that it stays the same file under all its names. */
export const isCutInPlace = ({ source, path }: PendingStep): boolean => source?.path === path;

export function changesOnlyMetadata({ step, expected }: PendingStep): boolean {
  if (step.type !== 'replace' || !isSameVersion(step.expected.version, step.to)) return false;
  // Only its owner can set the mode and time of a file, but others can write it anew.
  const user = process.getuid?.() ?? 0;
  return step.content.type !== 'blob' || user === 0 || expected?.owner.uid === user;
}

/** The file that a step writes; null if it writes none. */
export function newFileOf(pending: PendingStep): FileVersion | null {
  const { step } = pending;
  if (step.type !== 'create' && step.type !== 'replace') return null;
  return step.to.type === 'file' && !changesOnlyMetadata(pending) ? step.to : null;
}

/** The file whose content a step takes out of the folder; null if there is none. */
export function lostFileOf({ step }: PendingStep): FileVersion | null {
  if (step.type !== 'replace' && step.type !== 'delete') return null;
  const { version } = step.expected;
  if (step.type === 'replace' && (step.isRepeatable === true || isSameVersion(version, step.to))) return null;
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
