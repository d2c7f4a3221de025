import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore, FolderHandoverResult } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { removeWorkFolder, type AttemptFolder } from './attempt-folder.ts';

/**
 * How long a folder stays pooled. The next task starts as soon as the log records the previous one's end and its files
 * are here.
 */
const idleMs = 1_000;

interface PooledFolder {
  readonly folder: AttemptFolder;
  readonly submitter: NodeId;
  readonly cancelTimer: () => void;
  readonly resolveOffer: (handover: FolderHandoverResult) => void;
}

export interface AttemptFolderPoolOptions {
  readonly store: Pick<ContentStore, 'reuseTaskFolder'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Recycles the folders of ended tasks for the same submitter's next tasks: emptying and renaming one costs a tenth of
 * deleting it and creating another.
 */
export class AttemptFolderPool {
  readonly #options: AttemptFolderPoolOptions;
  readonly #pool = new Set<PooledFolder>();

  constructor(options: AttemptFolderPoolOptions) {
    this.#options = options;
  }

  /**
   * Adds a folder to the pool. Resolves once the task's files are gone, and says which part of the folder another task
   * has taken over.
   */
  offer(folder: AttemptFolder, submitter: NodeId): Promise<FolderHandoverResult> {
    return new Promise((resolveOffer) => {
      const cancelTimer = this.#options.clock.setTimer(idleMs, () => void this.#recycleOrRemove(pooled, null));
      const pooled: PooledFolder = { folder, submitter, cancelTimer, resolveOffer };
      this.#pool.add(pooled);
    });
  }

  /** Recycles a pooled folder as `folder`. Returns whether `folder` now exists, empty. */
  async take(folder: AttemptFolder, submitter: NodeId): Promise<boolean> {
    const pooled = [...this.#pool].find((other) => other.submitter === submitter);
    if (pooled === undefined) return false;
    const handover = await this.#recycleOrRemove(pooled, folder);
    return handover !== 'nothing';
  }

  async removeAll(): Promise<void> {
    await Promise.all([...this.#pool].map((pooled) => this.#recycleOrRemove(pooled, null)));
  }

  async #recycleOrRemove(pooled: PooledFolder, to: AttemptFolder | null): Promise<FolderHandoverResult> {
    const { store, logger } = this.#options;
    this.#pool.delete(pooled);
    pooled.cancelTimer();
    const handover = to === null ? 'nothing' : await store.reuseTaskFolder({ from: pooled.folder, to });
    if (handover === 'nothing') await removeWorkFolder(pooled.folder, logger);
    pooled.resolveOffer(handover);
    return handover;
  }
}
