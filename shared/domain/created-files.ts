import type { JobSpec } from './task.ts';

type Outputs = Pick<JobSpec, 'outputs' | 'createdFiles' | 'handOn'>;

/**
 * If the files that one task created exceed either limit, they stay on its worker until they are fetched. The worker
 * and the submitter both derive this from the size in the log, so changing a limit needs a feature level.
 */
export const createdFilesLimits = { bytes: 1_024 ** 3, fileCount: 10_000 } as const;

/** How long a worker retains deferred results. */
export const deferredDays = 7;
export const deferredMs = deferredDays * 24 * 3_600_000;

/** Whether the job's tasks send files to the submitter. */
export const returnsFiles = ({ outputs, createdFiles, handOn }: Outputs): boolean =>
  handOn !== 'only' && (outputs.length > 0 || createdFiles === true);

/** The patterns that limit what a task may send back. */
export const outputPatterns = ({ outputs, createdFiles }: Outputs): readonly string[] =>
  createdFiles === true ? ['.'] : outputs;

/** Whether results of this size stay on their worker until fetched. Files named by `outputs` are never deferred. */
export const isDeferred = (
  { createdFiles, outputs }: Outputs,
  size: { readonly bytes: number; readonly fileCount: number } | null,
): boolean =>
  createdFiles === true &&
  outputs.length === 0 &&
  size !== null &&
  (size.bytes > createdFilesLimits.bytes || size.fileCount > createdFilesLimits.fileCount);
