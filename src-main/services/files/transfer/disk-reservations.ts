import type { ContentStore, StoredBlob } from '../../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';

interface Options {
  readonly store: ContentStore;
  /** Whether the disk has space for `bytes` from other machines. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
}

/** The bytes of one incoming transfer that have not arrived yet. */
interface Reservation {
  bytes: number;
}

/** Admits files from other machines only while the disk has space for all transfers in progress. */
export class DiskReservations {
  readonly #options: Options;
  readonly #reservations = new Set<Reservation>();
  /** Serialises the checks, so that two transfers are not given the same space. */
  readonly #checking = new ConcurrencyLimiter(1);

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Reserves space for `files` and runs `work`, which reports the bytes that arrive. Returns null, without running it,
   * if there is no space.
   */
  async use<Value>(
    files: readonly StoredBlob[],
    work: (onProgress: (bytes: number) => void) => Promise<Value>,
  ): Promise<Value | null> {
    const reservation = { bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) };
    const fits = await this.#checking.run(async () => {
      const hasSpace = reservation.bytes === 0 || (await this.#hasSpaceFor(files, reservation.bytes));
      if (hasSpace) this.#reservations.add(reservation);
      return hasSpace;
    });
    if (!fits) return null;
    try {
      return await work((bytes) => {
        reservation.bytes = Math.max(0, reservation.bytes - bytes);
      });
    } finally {
      this.#reservations.delete(reservation);
    }
  }

  /** Checks how much of `files` is already stored only if their full size does not fit. */
  async #hasSpaceFor(files: readonly StoredBlob[], bytes: number): Promise<boolean> {
    const { hasSpaceFor, store } = this.#options;
    const reservedBytes = [...this.#reservations].reduce((sum, reservation) => sum + reservation.bytes, 0);
    if (await hasSpaceFor(reservedBytes + bytes)) return true;
    const missingBytes = await store.missingBytes(files);
    return missingBytes === 0 || hasSpaceFor(reservedBytes + missingBytes);
  }
}
