import { fail, ok, type Result } from '../../shared/domain/failure.ts';
import { nodeId, swarmId, wallTime, type NodeId, type SwarmId, type WallTime } from '../../shared/domain/ids.ts';
import { isObject, parseJson } from '../../shared/domain/json.ts';
import { msg } from '../../shared/language/msg.ts';
import { type SignedRecord } from './signed-records.ts';
import { isNodeId, verifySignature, type Signer } from './signature.ts';

/** An admin's signed order that a swarm continues without some of its voters, in a new epoch opened by one machine. */
export interface RecoveryOrder {
  readonly swarm: SwarmId;
  readonly epoch: number;
  readonly opener: NodeId;
  /** The machines to abandon, as named by the admin. */
  readonly abandoned: readonly NodeId[];
  readonly issuedAt: WallTime;
  readonly admin: NodeId;
}

/** Another machine's signature over the order's text, as either a confirmation or an objection. */
interface Countersignature {
  readonly by: NodeId;
  readonly signature: string;
}

/** An order as it is sent and stored. `signature` covers only `text`. */
export interface RecoveryRecord extends SignedRecord {
  readonly confirmations: readonly Countersignature[];
  readonly objections: readonly Countersignature[];
}

export interface SignedOrder {
  readonly order: RecoveryOrder;
  readonly record: RecoveryRecord;
}

const abandonedMax = 16;
const recordCharsMax = 4_096;
/** One countersignature is enough, and swarms have few admins. Each one costs a signature check. */
const countersignaturesMax = 16;

/** The prefix provides domain separation: a signature made for another purpose cannot pass as a recovery order. */
const orderBytes = (text: string): Uint8Array => Buffer.from(`skein-recovery-1\n${text}`);
const objectionBytes = (text: string): Uint8Array => Buffer.from(`skein-recovery-objection-1\n${text}`);

export function signRecovery(signer: Signer, order: Omit<RecoveryOrder, 'admin'>): RecoveryRecord {
  const { swarm, epoch, opener, abandoned, issuedAt } = order;
  const fields = { type: 'recovery', version: 1, swarm, epoch, opener, abandoned, issuedAt, admin: signer.id };
  const text = JSON.stringify(fields);
  return { text, signature: signBase64(signer, orderBytes(text)), confirmations: [], objections: [] };
}

/** Adds a second admin's confirmation, which signs the same bytes as the first admin did. */
export const confirmRecovery = (signer: Signer, record: RecoveryRecord): RecoveryRecord => ({
  ...record,
  confirmations: [...record.confirmations, { by: signer.id, signature: signBase64(signer, orderBytes(record.text)) }],
});

/** Adds an admin's objection. An objection from the order's author withdraws the order. */
export const objectToRecovery = (signer: Signer, record: RecoveryRecord): RecoveryRecord => ({
  ...record,
  objections: [...record.objections, { by: signer.id, signature: signBase64(signer, objectionBytes(record.text)) }],
});

/** Merges the countersignatures of two copies of an order, keeping one per signer for which `counts` is true. */
export function mergeRecovery(
  one: RecoveryRecord,
  other: RecoveryRecord,
  counts: (id: NodeId) => boolean,
): RecoveryRecord {
  const merged = (left: readonly Countersignature[], right: readonly Countersignature[]): readonly Countersignature[] =>
    onePerSigner([...left, ...right].filter(({ by }) => counts(by)));
  return {
    ...one,
    confirmations: merged(one.confirmations, other.confirmations),
    objections: merged(one.objections, other.objections),
  };
}

/**
 * Checks form, swarm and signatures; the caller must check that the signers are admins. Invalid countersignatures are
 * dropped. Fails with `malformed`, `unsupported-version` or `not-authorised`.
 */
export function parseRecovery(swarm: SwarmId, value: unknown): Result<SignedOrder> {
  if (!isObject(value) || typeof value['text'] !== 'string' || typeof value['signature'] !== 'string') return malformed;
  const { text, signature } = { text: value['text'], signature: value['signature'] };
  const fields = text.length <= recordCharsMax ? parseJson(text) : null;
  if (!isObject(fields) || fields['type'] !== 'recovery') return malformed;
  if (fields['version'] !== 1)
    return fail('unsupported-version', msg('recovery.unknownOrderVersion'), msg('recovery.updateSkein'));
  const { epoch, opener, abandoned, issuedAt, admin } = fields;
  if (!isCount(epoch) || !isNodeId(opener) || !isNodeId(admin) || !isCount(issuedAt)) return malformed;
  if (!Array.isArray(abandoned) || abandoned.length > abandonedMax || !abandoned.every(isNodeId)) return malformed;
  if (fields['swarm'] !== swarm) return fail('not-authorised', msg('recovery.foreignOrder'));
  if (!verifySignature(admin, orderBytes(text), Buffer.from(signature, 'base64')))
    return fail('not-authorised', msg('recovery.unsignedOrder'));
  return ok({
    order: {
      swarm: swarmId(swarm),
      epoch,
      opener,
      abandoned: abandoned.map((id) => nodeId(id)),
      issuedAt: wallTime(issuedAt),
      admin,
    },
    record: {
      text,
      signature,
      confirmations: validCountersignatures(value['confirmations'], orderBytes(text)),
      objections: validCountersignatures(value['objections'], objectionBytes(text)),
    },
  });
}

const malformed = fail('malformed', msg('recovery.notAnOrder'));

const signBase64 = (signer: Signer, bytes: Uint8Array): string => Buffer.from(signer.sign(bytes)).toString('base64');

const onePerSigner = (signatures: readonly Countersignature[]): readonly Countersignature[] =>
  [...new Map(signatures.map((one) => [one.by, one])).values()].slice(0, countersignaturesMax);

function validCountersignatures(values: unknown, bytes: Uint8Array): readonly Countersignature[] {
  if (!Array.isArray(values)) return [];
  const valid = values.slice(0, countersignaturesMax).flatMap((value: unknown): Countersignature[] => {
    if (!isObject(value)) return [];
    const { by, signature } = value;
    if (!isNodeId(by) || typeof signature !== 'string') return [];
    return verifySignature(by, bytes, Buffer.from(signature, 'base64')) ? [{ by, signature }] : [];
  });
  return onePerSigner(valid);
}

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= 2 ** 52;
