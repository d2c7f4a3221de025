import type { Result } from '../../shared/domain/failure.ts';

export interface OutputPiece {
  readonly bytes: Uint8Array;
  /** Offset of `bytes` in the stream; later than the requested offset if that part was dropped. */
  readonly offset: number;
  readonly nextOffset: number;
  /** Total bytes written to the stream at the time of reading, including dropped ones. */
  readonly totalBytes: number;
}

/** Reads stdout and stderr files that may still be growing. Both methods fail with `not-found` or `disk-failed`. */
export interface OutputFiles {
  /**
   * Reads at most `bytesMax` bytes from `offset`. If there are none yet, waits up to `waitMs` for more, or until
   * `enough` aborts.
   */
  read(
    path: string,
    offset: number,
    bytesMax: number,
    waitMs: number,
    enough?: AbortSignal,
  ): Promise<Result<OutputPiece>>;
  tail(path: string, bytesMax: number): Promise<Result<OutputPiece>>;
}
