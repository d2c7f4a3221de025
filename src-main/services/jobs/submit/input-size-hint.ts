import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import { taskResourcesLevel, type JobSpec } from '../../../../shared/domain/task.ts';
import { digestOf } from '../../../core/machine/digest.ts';
import { parseJobSelector } from '../../common/name-resolution.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import { totalFileBytes, filesOf } from '../../files/manifests/staged-entries.ts';
import type { Replica } from '../../replica/replica.ts';

/** Smaller inputs transfer too quickly to affect placement. */
const hintBytesMin = 8 * 1_024 ** 2;

export interface JobFileSummaryDependencies {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state'>;
  readonly manifests: Pick<ManifestStore, 'read'>;
}

/** The size of a job's inputs, as a hint for the scheduler. Not disclosed for private jobs. */
export async function inputSizeHint(
  { self, replica, manifests }: JobFileSummaryDependencies,
  spec: JobSpec,
  hash: ContentHash,
  gathered: readonly string[] = [],
): Promise<Pick<JobSpec, 'files'>> {
  const state = replica.state();
  if (spec.private === true || spec.policy !== 'fastest' || state.levels.level < taskResourcesLevel) return {};
  const manifest = await manifests.read(hash);
  if (manifest === null) return {};
  const { shared, sharedIn, items } = manifest;
  const sharedBytes = totalFileBytes(shared);
  const ownBytes = Math.round(
    items.reduce((sum, { inputs }) => sum + totalFileBytes(inputs), 0) / Math.max(1, items.length),
  );
  if (sharedBytes + ownBytes < hintBytesMin) return {};
  const id = digestOf(sharedIn ?? filesOf(shared).map((file) => [file.hash, file.at]));
  const from = gathered.map((selector) => parseJobSelector(state, self, selector).job);
  return { files: { id, sharedBytes, ownBytes, ...(from.length === 0 ? {} : { gathered: from }) } };
}
