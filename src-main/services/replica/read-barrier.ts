import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { Slot } from '../../../shared/domain/ids.ts';
import type { Replica } from './replica.ts';

/**
 * Waits until this machine's state holds everything that was chosen before the call, so that an immediate read is
 * linearizable. Throws `no-coordinator` or `timed-out` if no quorum answers in time.
 */
export async function readBarrier(
  peer: { readonly replica: Replica; readonly exclusiveLocks: { caughtUp(signal: AbortSignal): Promise<void> } },
  signal: AbortSignal,
): Promise<Slot> {
  await peer.exclusiveLocks.caughtUp(signal);
  return unwrapResult(await peer.replica.readIndex(signal));
}
