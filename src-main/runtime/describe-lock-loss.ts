import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { currentWording } from '../../shared/language/stored-text.ts';
import type { StateEvent } from '../core/state-machine/events.ts';
import type { SwarmStateView } from '../core/state-machine/state.ts';

export type LockEnded = Extract<StateEvent, { type: 'lock-ended' }>;

/** Tells a holder why it no longer has its lock: for a forced release, who forced it and why. */
export function describeLockLoss(
  { locks }: Pick<SwarmStateView, 'locks'>,
  { name, owner, token, cause }: LockEnded,
): Text {
  switch (cause) {
    case 'forced': {
      const tenure = locks.get(name)?.history.find((past) => past.token === token && past.owner === owner);
      if (tenure === undefined) return msg('coordination.lockForced');
      return msg('coordination.lockForcedBy', { remark: currentWording(tenure.remark) });
    }
    case 'session-ended':
      return msg('coordination.leaseNotRenewed');
    case 'released':
      return msg('coordination.lockReleased');
    case 'attempt-ended':
      return msg('coordination.lockTaskEnded');
  }
}
