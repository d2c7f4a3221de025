import type { LockName, NodeId, SessionId, Slot } from '../../shared/domain/ids.ts';
import { idCharsMax, nameCharsMax, reasonCharsMax } from '../core/machine/limits.ts';
import { internedText, text, uint53 } from './codec.ts';

/** Bounded field codecs that many messages share. */
export const node = internedText<NodeId>(idCharsMax);
export const session = internedText<SessionId>(idCharsMax);
export const client = internedText(idCharsMax);
export const lock = text<LockName>(nameCharsMax);
export const slot = uint53<Slot>();
export const name = text(nameCharsMax);
export const reason = text(reasonCharsMax);
