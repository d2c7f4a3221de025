import { setNewest } from '../../../../shared/domain/collections.ts';
import type { TreeReader } from '../../../ports/file-stats.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { type ScanOptions, TreeIndex, type TreeScan } from '../workspaces/tree-index.ts';
import type { Clock } from '../../../ports/clock.ts';

const projectsMax = 4;
/** The indexes are freed after this long without a scan, which covers the pauses of a user who edits and builds. */
const idleMs = 15 * 60_000;

/**
 * Caches a `TreeIndex` for each project that this machine has recently submitted, so that the next submission scans it
 * quickly.
 */
export class ProjectIndexes {
  readonly #statReader: TreeReader;
  readonly #indexes = new Map<string, TreeIndex>();
  readonly #mutex = new KeyedMutex();
  readonly #clock: Clock;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(statReader: TreeReader, clock: Clock) {
    this.#statReader = statReader;
    this.#clock = clock;
  }

  /** See `TreeIndex.scan`. */
  scan(root: string, options: ScanOptions): Promise<TreeScan> {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => this.#indexes.clear(), idleMs).unref();
    const index = this.#indexes.get(root) ?? new TreeIndex(root, this.#statReader, this.#clock);
    setNewest(this.#indexes, root, index, projectsMax);
    return this.#mutex.run(root, () => index.scan(options));
  }
}
