import type { Clock } from '../../ports/clock.ts';
import { updateTransferRate, type RateSample } from '../files/transfer/transfer-progress.ts';
import type { TransferStore } from './transfer-store.ts';

/** Publishes a transfer's progress and speed about twice a second. */
export class ProgressMeter implements RateSample {
  bytes = 0;
  bytesPerSecond = 0;
  lastSample: RateSample['lastSample'];
  readonly #context: { readonly transfers: TransferStore; readonly clock: Clock };
  readonly #id: number;

  constructor(context: { readonly transfers: TransferStore; readonly clock: Clock }, id: number) {
    this.#context = context;
    this.#id = id;
    this.lastSample = { at: context.clock.now(), bytes: 0 };
  }

  add(bytes: number): void {
    this.setBytes(this.bytes + bytes);
  }

  setBytes(bytes: number): void {
    const { transfers, clock } = this.#context;
    const before = this.lastSample;
    this.bytes = bytes;
    updateTransferRate(this, clock.now());
    const { bytesPerSecond } = this;
    if (this.lastSample !== before) void transfers.change(this.#id, { arrived: bytes, bytesPerSecond });
  }
}
