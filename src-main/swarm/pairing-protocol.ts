import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { failureCodes, type Failure } from '../../shared/domain/failure.ts';
import type { NodeId, SwarmId } from '../../shared/domain/ids.ts';
import { parseJson, isObject } from '../../shared/domain/json.ts';
import type { Role } from '../../shared/domain/member.ts';
import { storedText } from '../../shared/language/message.ts';
import { isDisplayName, isRole } from './signed-records.ts';
import { bytesToVerificationWords } from './verification-words.ts';

/**
 * The messages of the pairing protocol, over a channel that has already authenticated both ids: joiner `hello` →
 * inviter `commitment` → joiner `proof` with its nonce → inviter `reveal`, then `admitted` or `refused` → joiner
 * `joined` or `refused`.
 */
export type PairingMessage =
  /** When pairing without a link: describes the swarm that the joiner would enter. */
  | {
      readonly type: 'offer';
      readonly swarm: string;
      readonly swarmName: string;
      readonly role: Role;
      readonly name: string;
      readonly os: string;
    }
  | {
      readonly type: 'hello';
      /** Absent if the joiner learns the swarm id only from the inviter. */
      readonly swarm?: string | undefined;
      readonly name: string;
      readonly os: string;
      /** The joiner will answer `admitted`. Skein 0.9 does not. */
      readonly confirms?: true;
    }
  | { readonly type: 'commitment'; readonly commitment: string; readonly swarm?: string }
  | { readonly type: 'proof'; readonly proof: string; readonly nonce: string }
  | { readonly type: 'reveal'; readonly nonce: string }
  /** When pairing without a link: the joiner's user has also confirmed that the words match. */
  | { readonly type: 'agreed' }
  | {
      readonly type: 'admitted';
      readonly proof: string;
      readonly membership: string;
      readonly addresses: readonly string[];
    }
  /** The joiner has stored its membership. */
  | { readonly type: 'joined' }
  | { readonly type: 'refused'; readonly failure: Failure };

/** The data that both proofs are bound to. Fresh nonces from both sides prevent replay. */
export interface Transcript {
  readonly swarm: SwarmId;
  readonly inviter: NodeId;
  readonly joiner: NodeId;
  /** In proofs, this is the commitment to the nonce, which the inviter has not revealed yet. */
  readonly inviterNonce: string;
  readonly joinerNonce: string;
}

export const pairingMessageBytesMax = 6 * 1_024 * 1_024;
/** The size limit for messages before the secret is proved, so that strangers cannot make this node buffer more. */
export const pairingHelloBytesMax = 4 * 1_024;
const osCharsMax = 60;
export const pairingAddressesMax = 1_000;

/**
 * Machines that pair after discovery share no secret. The commitment binds the verification words to both keys, and the
 * users' comparison authenticates them.
 */
export const noSecret = '00'.repeat(16);

export const freshNonce = (): string => randomBytes(16).toString('hex');

/**
 * Commits the inviter to a nonce without revealing it, as in MANA IV (Laur and Nyberg 2006, §3). Neither side can
 * choose its share of the words after learning the other's, so a man in the middle has one chance in four billion for
 * each request that a user sees.
 */
export const commitmentTo = (nonce: string): string =>
  createHash('sha256').update(`skein-pairing-2 commitment\n${nonce}`).digest('hex');

/** Proves knowledge of the secret without revealing it. The side is included, so that a proof cannot be reflected back. */
export const computePairingProof = (secret: string, side: 'joiner' | 'inviter', transcript: Transcript): string =>
  createHmac('sha256', Buffer.from(secret, 'hex'))
    .update(`skein-pairing-1 ${side}\n`)
    .update(transcriptText(transcript))
    .digest('hex');

/** Compares in constant time. */
export function proofsMatch(left: string, right: string): boolean {
  const hash = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(left), hash(right));
}

/** The verification words that users compare on the two screens. */
export interface WordComparison {
  readonly words: readonly string[];
}

/** Derives the four verification words that both screens show. They match only if there is no man in the middle. */
export const comparisonWords = (secret: string, transcript: Transcript): readonly string[] =>
  bytesToVerificationWords(
    createHmac('sha256', Buffer.from(secret, 'hex'))
      .update('skein-pairing-1 words\n')
      .update(transcriptText(transcript))
      .digest()
      .subarray(0, 4),
  );

const transcriptText = ({ swarm, inviter, joiner, inviterNonce, joinerNonce }: Transcript): string =>
  JSON.stringify([swarm, inviter, joiner, inviterNonce, joinerNonce]);

export const encodePairing = (message: PairingMessage): Uint8Array => Buffer.from(JSON.stringify(message));

/** Returns null for anything that is not a valid pairing message; never throws. */
export function decodePairing(bytes: Uint8Array): PairingMessage | null {
  const fields = bytes.length <= pairingMessageBytesMax ? parseJson(Buffer.from(bytes).toString('utf8')) : null;
  if (!isObject(fields)) return null;
  const { type, swarm, swarmName, role, nonce, name, os, commitment, proof, membership, addresses, failure } = fields;
  const named = isHex(swarm, 64) ? { swarm } : {};
  switch (type) {
    case 'hello':
      if (!isDisplayName(name) || !isOs(os)) return null;
      return { type, ...named, name, os, ...(fields['confirms'] === true && { confirms: true }) };
    case 'offer':
      return isHex(swarm, 64) && isDisplayName(swarmName) && isRole(role) && isDisplayName(name) && isOs(os)
        ? { type, swarm, swarmName, role, name, os }
        : null;
    case 'agreed':
    case 'joined':
      return { type };
    case 'commitment':
      return isHex(commitment, 64) ? { type, commitment, ...named } : null;
    case 'reveal':
      return isHex(nonce, 32) ? { type, nonce } : null;
    case 'proof':
      return isHex(proof, 64) && isHex(nonce, 32) ? { type, proof, nonce } : null;
    case 'admitted':
      return isHex(proof, 64) && typeof membership === 'string' && isAddresses(addresses)
        ? { type, proof, membership, addresses }
        : null;
    case 'refused':
      return isObject(failure) ? refusal(failure) : null;
    default:
      return null;
  }
}

function refusal(failure: Readonly<Record<string, unknown>>): PairingMessage | null {
  const code = failureCodes.find((known) => known === failure['code']);
  const { message, hint } = failure;
  if (code === undefined || typeof message !== 'string' || message.length > 400) return null;
  return {
    type: 'refused',
    failure: {
      code,
      message: storedText(message),
      hint: typeof hint === 'string' ? storedText(hint.slice(0, 400)) : undefined,
    },
  };
}

const isHex = (value: unknown, chars: number): value is string =>
  typeof value === 'string' && value.length === chars && /^[0-9a-f]+$/.test(value);

const isOs = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= osCharsMax && !/\p{Cc}/u.test(value);

const isAddresses = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= pairingAddressesMax &&
  value.every((item) => typeof item === 'string' && item.length <= 200);
