import { createHash, randomBytes } from 'node:crypto';
import { fail, ok, type Result } from '../../shared/domain/failure.ts';
import { nodeId, swarmId, wallTime, type NodeId, type SwarmId, type WallTime } from '../../shared/domain/ids.ts';
import { isObject, parseJson } from '../../shared/domain/json.ts';
import { roles, type Grant, type Revocation, type Role } from '../../shared/domain/member.ts';
import { isNodeId, verifySignature, type Signer } from './signature.ts';

/** The founder's signed record that creates a swarm. Its hash is the swarm's id. */
export interface Genesis {
  readonly version: 1;
  readonly name: string;
  readonly founder: NodeId;
  readonly founderName: string;
  readonly createdAt: WallTime;
  /** 128 random bits in hex, so that two swarms with the same founder and name differ. */
  readonly nonce: string;
}

/** A record as it is sent and stored: the exact signed text, so that re-encoding cannot break its signature. */
export interface SignedRecord {
  readonly text: string;
  /** Ed25519 in base64. */
  readonly signature: string;
}

interface Recorded<Kind, Body> {
  readonly kind: Kind;
  readonly body: Body;
  readonly signed: SignedRecord;
  /** The id by which other records refer to this one. */
  readonly id: string;
}
export type GrantRecord = Recorded<'grant', Grant>;
export type RevocationRecord = Recorded<'revocation', Revocation>;
export type MembershipRecord = GrantRecord | RevocationRecord;

export const nameCharsMax = 60;
export const revocationReasonCharsMax = 200;
const recordCharsMax = 2_048;
/** As many record ids as fit into a record alongside the longest name or reason. */
export const knownRecordIdsMax = 48;
/** The limit for times and serials, which keeps them within the safe integer range. */
export const recordNumberMax = 2 ** 52;

/** Creates and signs the genesis record of a new swarm. Only tests pass `nonce`. */
export function createGenesis(
  signer: Signer,
  options: {
    readonly name: string;
    readonly founderName: string;
    readonly createdAt: WallTime;
    readonly nonce?: string;
  },
): SignedRecord {
  const nonce = options.nonce ?? randomBytes(16).toString('hex');
  return signRecord(signer, {
    type: 'genesis',
    version: 1,
    name: options.name,
    founder: signer.id,
    founderName: options.founderName,
    createdAt: options.createdAt,
    nonce,
  });
}

/** SHA-256 over text and signature, so that the whole record can be verified against the id. */
export const swarmIdOf = (genesis: SignedRecord): SwarmId =>
  swarmId(createHash('sha256').update(`${genesis.text}\n${genesis.signature}`).digest('hex'));

/** The first 132 bits of the hash of the signed text, which is enough to make collisions impractical. */
export const recordIdOf = ({ text }: SignedRecord): string =>
  createHash('sha256').update(text).digest('base64url').slice(0, 22);

export const signGrant = (signer: Signer, grant: Omit<Grant, 'admin'>): SignedRecord =>
  signRecord(signer, {
    type: 'grant',
    version: 1,
    swarm: grant.swarm,
    member: grant.member,
    name: grant.name,
    role: grant.role,
    issuedAt: grant.issuedAt,
    serial: grant.serial,
    admin: signer.id,
    knows: grant.knows,
    rejoins: grant.rejoins,
  });

export const signRevocation = (signer: Signer, revocation: Omit<Revocation, 'admin'>): SignedRecord =>
  signRecord(signer, {
    type: 'revocation',
    version: 1,
    swarm: revocation.swarm,
    member: revocation.member,
    reason: revocation.reason,
    issuedAt: revocation.issuedAt,
    serial: revocation.serial,
    admin: signer.id,
    knows: revocation.knows,
  });

/** Checks form and signature. Fails with `malformed` or `unsupported-version`; never throws. */
export function parseGenesis(value: unknown): Result<{ readonly genesis: Genesis; readonly signed: SignedRecord }> {
  const parsed = parseSigned(value);
  if (!parsed.ok) return parsed;
  const { fields, signed } = parsed.value;
  if (fields['type'] !== 'genesis') return malformed('a genesis record');
  const { name, founder, founderName, createdAt, nonce } = fields;
  if (
    !isDisplayName(name) ||
    !isNodeId(founder) ||
    !isDisplayName(founderName) ||
    !isCount(createdAt) ||
    !isNonce(nonce)
  )
    return malformed('a genesis record');
  if (!isSignedBy(founder, signed)) return malformed('a genesis record with a valid signature');
  return ok({ genesis: { version: 1, name, founder, founderName, createdAt: wallTime(createdAt), nonce }, signed });
}

/** Checks form, swarm and signature of a grant or revocation. Fails with `malformed` or `unsupported-version`. */
export function parseMembershipRecord(swarm: SwarmId, value: unknown): Result<MembershipRecord> {
  const parsed = parseSigned(value);
  if (!parsed.ok) return parsed;
  const { fields, signed } = parsed.value;
  const { type, member, issuedAt, serial, admin, knows } = fields;
  if (fields['swarm'] !== swarm || !isNodeId(member) || !isNodeId(admin) || !isCount(issuedAt) || !isCount(serial))
    return malformed('a membership record');
  if (knows !== undefined && !isIds(knows)) return malformed('a membership record');
  const common = {
    swarm,
    member: nodeId(member),
    issuedAt: wallTime(issuedAt),
    serial,
    admin: nodeId(admin),
    ...(knows === undefined ? {} : { knows }),
  };
  if (!isSignedBy(admin, signed)) return malformed('a membership record with a valid signature');
  const id = recordIdOf(signed);
  const { name, role, reason, rejoins } = fields;
  if (type === 'grant' && isDisplayName(name) && isRole(role))
    return ok({ kind: 'grant', body: { ...common, name, role, ...(rejoins === true && { rejoins }) }, signed, id });
  if (type === 'revocation' && typeof reason === 'string' && reason.length <= revocationReasonCharsMax)
    return ok({ kind: 'revocation', body: { ...common, reason }, signed, id });
  return malformed('a membership record');
}

export const isRole = (value: unknown): value is Role =>
  typeof value === 'string' && (roles as readonly string[]).includes(value);

/**
 * Whether a value is a valid display name. Control characters are forbidden, so that a name cannot manipulate a
 * terminal.
 */
export const isDisplayName = (value: unknown): value is string =>
  typeof value === 'string' &&
  value.length >= 1 &&
  value.length <= nameCharsMax &&
  !/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u.test(value);

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 && value <= recordNumberMax;

const isIds = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= knownRecordIdsMax &&
  value.every((id) => typeof id === 'string' && /^[\w-]{22}$/.test(id));

const isNonce = (value: unknown): value is string => typeof value === 'string' && /^[0-9a-f]{32}$/.test(value);

/** The prefix provides domain separation: a signature made for another purpose cannot pass as a record. */
const signedBytes = (text: string): Uint8Array => Buffer.from(`skein-membership-1\n${text}`);

function signRecord(signer: Signer, fields: Readonly<Record<string, unknown>>): SignedRecord {
  const text = JSON.stringify(fields);
  return { text, signature: Buffer.from(signer.sign(signedBytes(text))).toString('base64') };
}

const isSignedBy = (id: NodeId, signed: SignedRecord): boolean =>
  verifySignature(id, signedBytes(signed.text), Buffer.from(signed.signature, 'base64'));

function parseSigned(
  value: unknown,
): Result<{ readonly fields: Readonly<Record<string, unknown>>; readonly signed: SignedRecord }> {
  if (!isObject(value)) return malformed('a signed record');
  const { text, signature } = value;
  if (typeof text !== 'string' || text.length > recordCharsMax) return malformed('a signed record');
  // Accept only the canonical base64 of 64 bytes; otherwise one record could enter a set many times.
  if (typeof signature !== 'string' || !/^[A-Za-z0-9+/]{85}[AQgw]==$/.test(signature))
    return malformed('a signed record');
  const fields = parseJson(text);
  if (!isObject(fields)) return malformed('a signed record');
  if (fields['version'] !== 1) {
    return fail(
      'unsupported-version',
      'A membership record has a version this program does not know.',
      'Update Skein on this machine.',
    );
  }
  return ok({ fields, signed: { text, signature } });
}

const malformed = (what: string): { ok: false; failure: { code: 'malformed'; message: string } } => ({
  ok: false,
  failure: { code: 'malformed', message: `What was received is not ${what}.` },
});
