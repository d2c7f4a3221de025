import { jobId, type ContentHash, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { digestOf } from '../../../../core/machine/digest.ts';
import { summarizeSizes } from '../../../../core/tasks/task-sizes.ts';
import { filesOf, totalFileBytes } from '../../../../formats/staged-entries.ts';
import { parseJobSelector } from '../../../common/name-resolution.ts';
import type { ManifestStore } from '../../../files/manifests/manifest-store.ts';
import type { Replica } from '../../../replica/replica.ts';
import { bytesOfItem } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

/** The inputs of a smaller job transfer too quickly to affect placement. */
const hintBytesMin = 512 * 1_024;

export interface InputSizeHintDependencies {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state'>;
  readonly manifests: Pick<ManifestStore, 'read'>;
}

/** The size of a job's inputs, as a hint for the scheduler. A private job only discloses its totals. */
export async function inputSizeHint(
  { self, replica, manifests }: InputSizeHintDependencies,
  { spec, items, places }: Pick<SubmissionPlan, 'spec' | 'items' | 'places'>,
  hash: ContentHash,
  gathered: readonly string[] = [],
): Promise<Pick<JobSpec, 'files'>> {
  const state = replica.state();
  const manifest = await manifests.read(hash);
  if (manifest === null) return {};
  const { shared, sharedIn, sharedChunks } = manifest;
  const sharedBytes = totalFileBytes(shared);
  const { ownBytes, sizes } = summarizeSizes(items.map(bytesOfItem));
  if (sharedBytes + ownBytes * items.length < hintBytesMin) return {};
  if (spec.private === true) return { files: { id: digestOf(hash), sharedBytes, ownBytes } };
  const taskSizes = sizes === undefined ? {} : { sizes };
  const id = digestOf(sharedIn ?? sharedChunks ?? filesOf(shared).map((file) => [file.hash, file.at]));
  // A workflow may gather from a job that has left the log, so a job number is not looked up.
  const gatheredJobs = gathered.map((selector) =>
    /^\d+$/.test(selector) ? jobId(Number(selector)) : parseJobSelector(state, self, selector, { orDeleted: true }).job,
  );
  return {
    files: {
      id,
      sharedBytes,
      ownBytes,
      ...taskSizes,
      ...(places && { places }),
      ...(gatheredJobs.length === 0 ? {} : { gathered: gatheredJobs }),
    },
  };
}
