/**
 * The wire format of DHT records. Each is signed by its owner, because the members that store it are not trusted to
 * vouch for it.
 */
import type { NodeId } from '../../../shared/domain/ids.ts';
import { parseJson, isObject } from '../../../shared/domain/json.ts';
import { isNodeId, verifySignature } from '../../swarm/signature.ts';
import type { Identity } from './identity.ts';
import { hashTableRecordBytesMax } from './limits.ts';

export const dhtRecordNamespace = 'skein';

export interface SignedDhtRecord {
  readonly owner: NodeId;
  readonly name: string;
  readonly sequence: number;
  /** Null for a tombstone: the owner has removed the record. */
  readonly value: Uint8Array | null;
}

export const dhtRecordKey = (owner: NodeId, name: string): Buffer =>
  Buffer.from(`/${dhtRecordNamespace}/${owner}/${name}`);

/** The value is base64, or null in a tombstone. */
const signedBytes = (owner: string, name: string, sequence: number, value: string | null): Uint8Array =>
  Buffer.from(`skein-table-1\n${JSON.stringify([owner, name, sequence, value])}`);

export function signDhtRecord(identity: Identity, record: Omit<SignedDhtRecord, 'owner'>): Buffer {
  const { name, sequence } = record;
  const value = record.value === null ? null : Buffer.from(record.value).toString('base64');
  const signature = Buffer.from(identity.sign(signedBytes(identity.id, name, sequence, value))).toString('base64');
  return Buffer.from(JSON.stringify({ owner: identity.id, name, sequence, value, signature }));
}

/** Returns null unless the record is well-formed, belongs under `key` and is signed by its owner. */
export function parseDhtRecord(key: Uint8Array, bytes: Uint8Array): SignedDhtRecord | null {
  const decoded = decodeDhtRecord(bytes);
  if (decoded === null) return null;
  const { record, isAuthentic } = decoded;
  return dhtRecordKey(record.owner, record.name).equals(key) && isAuthentic() ? record : null;
}

/** Returns null unless the record is well-formed. Checking its signature is slow, so that is left to the caller. */
export function decodeDhtRecord(
  bytes: Uint8Array,
): { readonly record: SignedDhtRecord; readonly isAuthentic: () => boolean } | null {
  if (bytes.length > hashTableRecordBytesMax) return null;
  const fields = parseJson(Buffer.from(bytes).toString('utf8'));
  if (!isObject(fields)) return null;
  const { owner, name, sequence, value, signature } = fields;
  if (!isNodeId(owner) || typeof name !== 'string' || typeof signature !== 'string') return null;
  if (typeof value !== 'string' && value !== null) return null;
  if (typeof sequence !== 'number' || !Number.isSafeInteger(sequence) || sequence < 0) return null;
  return {
    record: { owner, name, sequence, value: value === null ? null : Buffer.from(value, 'base64') },
    isAuthentic: () =>
      verifySignature(owner, signedBytes(owner, name, sequence, value), Buffer.from(signature, 'base64')),
  };
}
