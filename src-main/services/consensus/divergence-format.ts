import { fail, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { entriesPerCheckpoint } from '../../core/machine/limits.ts';
import type { Divergence } from '../../core/node/checkpoints.ts';

const divergedPart = ({ which }: Divergence): string => (which === 'log' ? 'log' : 'state');

/** Describes a divergence in one sentence, without a full stop. */
export function divergenceText(divergence: Divergence, name: (node: NodeId) => string): string {
  const { node, slot, settled } = divergence;
  const where = `at slot ${slot}`;
  return settled
    ? `${name(node)} has a different ${divergedPart(divergence)} than the others ${where}`
    : `${name(node)} and another machine differ in their ${divergedPart(divergence)} ${where}`;
}

/** For how many checkpoints a divergence is shown. A machine that still differs is detected again at each checkpoint. */
const checkpointsShown = 3;

export const isRecentDivergence = ({ slot }: Divergence, committed: Slot): boolean =>
  slot > committed - checkpointsShown * entriesPerCheckpoint;

/** Describes the consequence of a divergence. */
export const divergenceReason = ({ settled }: Divergence): string =>
  settled
    ? 'a majority agrees, so it sets its own state aside and copies theirs'
    : 'there is no third copy to decide which is right; both continue and nothing is discarded';

/** The failure with which a machine stops using its diverged log and state. */
export const divergenceFailure = (divergence: Divergence): Failure =>
  fail(
    'corrupt',
    divergenceText(divergence, () => 'this machine'),
    'It sets its state aside and copies it from the other machines automatically. Check its memory and its disk.',
  ).failure;
