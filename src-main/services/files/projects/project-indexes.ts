import { setNewest } from '../../../../shared/domain/collections.ts';
import type { TreeReader } from '../../../ports/file-stats.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { type ScanOptions, TreeIndex, type TreeScan } from '../workspaces/tree-index.ts';
import type { Clock } from '../../../ports/clock.ts';

const indexesMax = 8;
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

  /** See `TreeIndex.scan`. A project that is scanned with other rules too has a second index, as `variant`. */
  scan(root: string, options: ScanOptions, variant = ''): Promise<TreeScan> {
    const key = `${root}\0${variant}`;
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => this.#indexes.clear(), idleMs).unref();
    const index = this.#indexes.get(key) ?? new TreeIndex(root, this.#statReader, this.#clock);
    setNewest(this.#indexes, key, index, indexesMax);
    return this.#mutex.run(key, () => index.scan(options));
  }
}
