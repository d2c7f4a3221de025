import type { LockName, NodeId, SessionId, Slot } from '../../shared/domain/ids.ts';
import { idCharsMax, nameCharsMax, reasonCharsMax } from '../core/machine/limits.ts';
import { id, text, uint53 } from './codec.ts';

/** What many messages have in common, with the bounds of each. */
export const node = id<NodeId>(idCharsMax);
export const session = id<SessionId>(idCharsMax);
export const client = id(idCharsMax);
export const lock = text<LockName>(nameCharsMax);
export const slot = uint53<Slot>();
export const name = text(nameCharsMax);
export const reason = text(reasonCharsMax);
