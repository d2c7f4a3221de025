import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import type { BlobQuota } from './blob-quota.ts';

/** The `disk` API: lets the owner inspect and free the space that jobs have used on this machine. */
export const createDiskService = (quota: BlobQuota, changes: ChangeNotifier): SkeinServices['disk'] => ({
  kept: () => quota.detail(),
  free: async () => {
    const freedBytes = await quota.freeAll();
    changes.changed();
    return { ...(await quota.detail()), freedBytes };
  },
});
