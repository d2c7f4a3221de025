import type { Result } from '../../shared/domain/failure.ts';

/** The bytes of a file system that are available to this user, and its total size. */
export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/**
 * Space reserved on the state directory's disk while there is plenty. It is released when the disk is full, so that
 * clean-up and essential records can still be written.
 */
export interface SpaceReserve {
  /** The folder whose disk holds the reserve. */
  readonly folder: string;
  /** The size of the full reserve; 0 if it is disabled. */
  readonly bytes: number;
  /** Whether the reserve is currently allocated. */
  readonly held: boolean;
  /** Fails with `disk-failed`. */
  space(): Promise<Result<DiskSpace>>;
  /** Frees the reserve. Returns false if none was allocated. */
  release(): Promise<boolean>;
  /**
   * Allocates the reserve, which is on disk when this resolves. Fails with `disk-full` or `disk-failed`, leaving
   * nothing allocated.
   */
  build(): Promise<Result<null>>;
}
