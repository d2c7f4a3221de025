import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';

/**
 * The entry from which a path in a workspace was written, and the path's stat afterwards. A different stat later means
 * that a command has changed it.
 */
export interface MirroredEntry {
  readonly entry: StagedEntry;
  /** Indexes of releases up to 0.6 have no mode. */
  readonly stamp: FileStamp & { readonly mode?: number };
}

/**
 * The project's entries in a workspace, by relative path. `updateMirror` returns this, and the workspace saves it as
 * its index.
 */
export type Mirrored = ReadonlyMap<string, MirroredEntry>;
