import type { Clock } from '../../ports/clock.ts';
import { pause } from '../common/backoff.ts';
import type { Replica } from './replica.ts';

const waitMsMax = 10_000;
const pollMs = 20;

/**
 * Gives a machine that has just joined a moment to catch up with the log, from which it learns the swarm's feature level and the other
 * machines' attributes. It has caught up when the log shows its own first session.
 */
export async function waitUntilJoined(
  { replica, clock }: { readonly replica: Replica; readonly clock: Clock },
  signal: AbortSignal,
): Promise<void> {
  const deadline = clock.now() + waitMsMax;
  const isCatchingUp = (): boolean => {
    const { config, coordinator } = replica.status();
    return replica.state().levels.versionOf(replica.self) === null && (config === null || coordinator !== null);
  };
  while (isCatchingUp() && clock.now() < deadline) if (!(await pause(clock, pollMs, signal))) return;
}
