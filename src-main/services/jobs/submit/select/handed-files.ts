/**
 * In a workflow, one step's results may be handed to the next step directly from the workers, without passing through
 * the submitter's disk. These helpers let planning treat such results like input files.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import type { Workflow } from '../../../../../shared/contract/workflow.ts';
import { contentHash } from '../../../../../shared/domain/ids.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';

type Blob = NonNullable<Workflow['each']>[number];

const asSelectedFile = ({ path, mode, modifiedMs, hash, at, bytes }: Blob): SelectedFile => ({
  type: 'file',
  path,
  mode,
  bytes,
  modifiedMs: modifiedMs ?? 0,
  changedMs: 0,
  device: 0,
  inode: 0,
  // No file has this path. It only tells different results with the same name apart.
  absolute: join('/', `${hash}-${at}`, path),
  stored: { hash: contentHash(hash), at, bytes },
});

/** Presents blobs as selected input files that are already stored and need no reading. */
export const handedFiles = (files: readonly Blob[] = []): readonly SelectedFile[] => files.map(asSelectedFile);

/** A file that planning has made. It is stored only with its job, so that a preview writes nothing. */
export function generatedFile(path: string, content: Uint8Array): SelectedFile {
  const hash = createHash('sha256').update(content).digest('hex');
  return { ...asSelectedFile({ path, hash, at: 0, bytes: content.length, mode: 0o644, modifiedMs: null }), content };
}

/** Whether some of a job's inputs are on workers instead of on the submitter. */
export const usesHandedFiles = ({ workflow }: Pick<CheckedSubmission, 'workflow'>): boolean =>
  (workflow?.each ?? workflow?.gathered) !== undefined;

/** Gives a submission one made-up input, so that a job whose files do not exist yet can be checked and previewed. */
export const withSampleFile = ({ split: _split, ...submission }: CheckedSubmission): CheckedSubmission => ({
  ...submission,
  workflow: {
    jobNames: [],
    upstream: [],
    each: [{ path: 'FILE', hash: '0'.repeat(64), at: 0, bytes: 0, mode: 0o644, modifiedMs: null }],
  },
});
