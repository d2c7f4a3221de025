import type { NodeId } from '../../shared/domain/ids.ts';

export interface KeyAgreement {
  /** The Diffie-Hellman secret of this machine's key and another's. Only these two can compute it, and both get the same bytes. */
  sharedSecretWith(node: NodeId): Uint8Array;
}
