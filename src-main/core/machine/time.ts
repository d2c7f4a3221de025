import type { Slot, WallTime } from '../../../shared/domain/ids.ts';

declare const brand: unique symbol;

/** Milliseconds on this machine's monotonic clock, from an arbitrary origin. */
export type Instant = number & { readonly [brand]: 'Instant' };

export const instant = (ms: number): Instant => ms as Instant;

/** When a change happens: the slot gives the order, and the wall time is for display. */
export interface LogMoment {
  readonly slot: Slot;
  readonly at: WallTime;
}
