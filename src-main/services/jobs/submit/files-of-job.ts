import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import { roomLevel, type JobSpec } from '../../../../shared/domain/task.ts';
import { digestOf } from '../../../core/machine/digest.ts';
import { readSelector } from '../../common/names.ts';
import type { Manifests } from '../../files/manifests.ts';
import { bytesOf, filesOf } from '../../files/staged-entries.ts';
import type { Replica } from '../../log/replica.ts';

/** Smaller files are anywhere in a moment. */
const worthSayingBytes = 8 * 1_024 ** 2;

export interface JobFileSummaryDependencies {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state'>;
  readonly manifests: Pick<Manifests, 'read'>;
}

/** How large the files of a job are, for whoever chooses its machines. Of those of a private job nobody is told. */
export async function filesOfJob(
  { self, replica, manifests }: JobFileSummaryDependencies,
  spec: JobSpec,
  hash: ContentHash,
  gathered: readonly string[] = [],
): Promise<Pick<JobSpec, 'files'>> {
  const state = replica.state();
  if (spec.private === true || spec.policy !== 'fastest' || state.levels.level < roomLevel) return {};
  const manifest = await manifests.read(hash);
  if (manifest === null) return {};
  const { shared, sharedIn, items } = manifest;
  const sharedBytes = bytesOf(shared);
  const ownBytes = Math.round(items.reduce((sum, { inputs }) => sum + bytesOf(inputs), 0) / Math.max(1, items.length));
  if (sharedBytes + ownBytes < worthSayingBytes) return {};
  const id = digestOf(sharedIn ?? filesOf(shared).map((file) => [file.hash, file.at]));
  const from = gathered.map((selector) => readSelector(state, self, selector).job);
  return { files: { id, sharedBytes, ownBytes, ...(from.length === 0 ? {} : { gathered: from }) } };
}
