import type { TreeReader } from '../../../ports/file-stats.ts';
import { type ScanOptions, TreeIndex, type TreeScan } from './tree-index.ts';

export interface SingleScanOptions extends ScanOptions {
  readonly statReader: TreeReader;
}

/**
 * Lists a folder recursively with its ignore rules applied, without keeping an index for later scans. See
 * `TreeIndex.scan`.
 */
export const scanTree = (root: string, options: SingleScanOptions): Promise<TreeScan> =>
  new TreeIndex(root, options.statReader).scan(options);
