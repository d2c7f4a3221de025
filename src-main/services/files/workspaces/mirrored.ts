import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';

/** What a path of a workspace was made from, and how it looked afterwards. */
export interface MirroredEntry {
  readonly entry: StagedEntry;
  /** Indexes of releases up to 0.6 have no mode. */
  readonly stamp: FileStamp & { readonly mode?: number };
}

export type Mirrored = ReadonlyMap<string, MirroredEntry>;
