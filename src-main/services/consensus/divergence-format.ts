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
    ? `${name(node)} has another ${divergedPart(divergence)} than the others ${where}`
    : `${name(node)} and another machine differ in their ${divergedPart(divergence)} ${where}`;
}

/** For how many checkpoints a divergence is shown. A machine that still differs is detected again at each checkpoint. */
const checkpointsShown = 3;

export const isRecentDivergence = ({ slot }: Divergence, committed: Slot): boolean =>
  slot > committed - checkpointsShown * entriesPerCheckpoint;

/** Describes the consequence of a divergence. */
export const divergenceReason = ({ settled }: Divergence): string =>
  settled
    ? 'a majority agrees, so it puts its own record aside and learns from the others'
    : 'there is no third copy to tell who is right; both go on and nothing is thrown away';

/** The failure with which a machine stops using its diverged log and state. */
export const divergenceFailure = (divergence: Divergence): Failure =>
  fail(
    'corrupt',
    divergenceText(divergence, () => 'this machine'),
    'It puts its record aside and learns from the others by itself. Check its memory and its disk.',
  ).failure;
