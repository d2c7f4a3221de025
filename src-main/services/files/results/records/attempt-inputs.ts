import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { RefreshedInputs } from '../../../../formats/job-records.ts';
import { taskItemAt } from '../../manifests/long-list.ts';
import type { ManifestStore } from '../../manifests/manifest-store.ts';
import { withRefreshedInputs, type TaskManifest } from '../../manifests/refreshed-manifest.ts';

/** What an attempt was given, which differs from what was submitted if its inputs were `refreshed`. Null if that is lost. */
export async function readAttemptInputs(
  manifests: Pick<ManifestStore, 'read'>,
  submitted: ContentHash,
  index: number,
  refreshed: RefreshedInputs | undefined,
): Promise<TaskManifest | null> {
  const manifest = await manifests.read(submitted);
  const item = manifest === null ? undefined : taskItemAt(manifest, index);
  if (manifest === null || item === undefined) return null;
  if (refreshed === undefined) return { manifest, item };
  const current = await manifests.read(refreshed.manifest);
  return current && withRefreshedInputs({ manifest, item }, current);
}
