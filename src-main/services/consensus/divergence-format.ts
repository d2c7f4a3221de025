import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { entriesPerCheckpoint } from '../../core/machine/limits.ts';
import type { Divergence } from '../../core/node/checkpoints.ts';

const divergedPart = ({ which }: Divergence): string => (which === 'log' ? 'log' : 'state');

/** Describes a divergence in one sentence, without a full stop. */
export function divergenceText(divergence: Divergence, name: (node: NodeId) => Text): Text {
  const { node, slot, settled } = divergence;
  const where = msg('log.atSlot', { slot });
  return settled
    ? msg('log.differsFromOthers', { machine: name(node), part: divergedPart(divergence), where })
    : msg('log.differsFromOne', { machine: name(node), part: divergedPart(divergence), where });
}

/** For how many checkpoints a divergence is shown. A machine that still differs is detected again at each checkpoint. */
const checkpointsShown = 3;

export const isRecentDivergence = ({ slot }: Divergence, committed: Slot): boolean =>
  slot > committed - checkpointsShown * entriesPerCheckpoint;

/** Describes the consequence of a divergence. */
export const divergenceReason = ({ settled }: Divergence): Text =>
  settled ? msg('log.copiesMajority') : msg('log.noTieBreaker');

/** The failure with which a machine stops using its diverged log and state. */
export const divergenceFailure = (divergence: Divergence): Failure =>
  makeFailure(
    'corrupt',
    divergenceText(divergence, () => msg('node.thisMachine')),
    msg('log.checkMemoryAndDisk'),
  );
