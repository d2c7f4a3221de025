import type { FencingToken, LockName, NodeId, SessionId, Slot, WallTime } from '../../../shared/domain/ids.ts';
import type { LockMode } from '../locks/commands.ts';
import { lockEndCauses } from '../locks/records.ts';
import type { Lock, LockDelay, LockHolder, LockTenure, LockWaiter } from '../locks/records.ts';
import {
  anyOf,
  branded,
  isCount,
  isFlag,
  isNumber,
  isText,
  listOf,
  objectOf,
  oneOf,
  optional,
  orNull,
} from './shape-guards.ts';

const isName = branded<LockName>(isText);
const isTime = branded<WallTime>(isNumber);
const isToken = branded<FencingToken>(isCount);
const claim = { session: branded<SessionId>(isText), node: branded<NodeId>(isText), owner: isText, label: isText };

const modeShape = anyOf<LockMode>(
  objectOf({ type: oneOf(['exclusive']) }),
  objectOf({ type: oneOf(['shared']) }),
  objectOf({ type: oneOf(['permit']), permits: isCount }),
);

const terms = { mode: modeShape, delayMs: isCount, keeps: isFlag };
const holderShape = objectOf<LockHolder>({ ...claim, ...terms, token: isToken, since: isTime });
export const lockShape = objectOf<Lock>({
  name: isName,
  holders: listOf(holderShape),
  delays: listOf(
    objectOf<LockDelay>({ holder: holderShape, since: branded<Slot>(isCount), at: isTime, delayMs: isCount }),
  ),
  waiters: listOf(
    objectOf<LockWaiter>({
      ...{ ...claim, ...terms, since: isTime, names: listOf(isName) },
      ticket: optional(branded<Slot>(isCount)),
    }),
  ),
  history: listOf(
    objectOf<LockTenure>({
      ...{ ...claim, token: isToken, mode: modeShape, grantedAt: isTime, endedAt: orNull(isTime) },
      cause: orNull(oneOf(lockEndCauses)),
      remark: isText,
    }),
  ),
});
