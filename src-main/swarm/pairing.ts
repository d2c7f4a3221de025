import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { failureCodes } from '../../shared/domain/failure.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import type { NodeId, SwarmId } from '../../shared/domain/ids.ts';
import type { Role } from '../../shared/domain/member.ts';
import { isName, isObject, isRole, parseJson } from './records.ts';
import { wordsOf } from './words.ts';

/**
 * What the two sides say while pairing, over a channel that has already proved both ids:
 * joiner `hello` → inviter `commitment` → joiner `proof` with its nonce → inviter `reveal`, then `admitted` or `refused`.
 * Older programs have the joiner's nonce in `hello`, and `challenge` with the inviter's instead of `commitment` and `reveal`.
 */
export type PairingMessage =
  /** Between machines that have no link: what the one would be let into. */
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
      /** Absent from whoever has it only from the inviter. */
      readonly swarm?: string | undefined;
      readonly nonce?: string;
      readonly name: string;
      readonly os: string;
    }
  | { readonly type: 'commitment'; readonly commitment: string; readonly swarm?: string }
  | { readonly type: 'challenge'; readonly nonce: string }
  | { readonly type: 'proof'; readonly proof: string; readonly nonce?: string }
  | { readonly type: 'reveal'; readonly nonce: string }
  /** And there the joiner's person says that the words are the same, too. */
  | { readonly type: 'agreed' }
  | {
      readonly type: 'admitted';
      readonly proof: string;
      readonly membership: string;
      readonly addresses: readonly string[];
    }
  | { readonly type: 'refused'; readonly failure: Failure };

/** All that both proofs are bound to. Fresh nonces of both sides make a recorded proof worthless. */
export interface Transcript {
  readonly swarm: SwarmId;
  readonly inviter: NodeId;
  readonly joiner: NodeId;
  /** In proofs what the inviter has said of it by then: the commitment to it, or to older programs the nonce itself. */
  readonly inviterNonce: string;
  readonly joinerNonce: string;
}

export const pairingMessageBytesMax = 6 * 1_024 * 1_024;
/** Before the secret is proved nobody may make us hold more than this. */
export const pairingHelloBytesMax = 4 * 1_024;
const osCharsMax = 60;
export const addressesMax = 1_000;

/**
 * Machines that find each other by themselves share no secret. What binds the words to both keys is the commitment; the
 * people who compare them do the rest.
 */
export const noSecret = '00'.repeat(16);

export const freshNonce = (): string => randomBytes(16).toString('hex');

/**
 * Binds the inviter to a nonce without telling it, as in MANA IV (Laur and Nyberg 2006, §3). Neither side can choose its
 * part of the words after it knows the other's, so whoever sits in between has one try in four billion for each machine that
 * a person sees ask.
 */
export const commitmentTo = (nonce: string): string =>
  createHash('sha256').update(`skein-pairing-2 commitment\n${nonce}`).digest('hex');

/** Shows knowledge of the secret without showing the secret. The side is part of it, so that neither can be echoed back. */
export const proofOf = (secret: string, side: 'joiner' | 'inviter', transcript: Transcript): string =>
  createHmac('sha256', Buffer.from(secret, 'hex'))
    .update(`skein-pairing-1 ${side}\n`)
    .update(transcriptText(transcript))
    .digest('hex');

/** Compares without telling by its time how much was right. */
export function proofsMatch(left: string, right: string): boolean {
  const hash = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(left), hash(right));
}

/** What people compare on two screens. */
export interface Comparison {
  readonly words: readonly string[];
  /** Why words that agree prove less than they should. */
  readonly caution?: string;
}

/** For a side that knows of no commitments, or that somebody in between makes look like it. */
export const olderSideCaution =
  'The other machine speaks like an older version of Skein: somebody in between could make these words agree. If Skein is up to date there, do not go on.';

/** Four short words that both screens show: they agree only if nobody sits in between. */
export const comparisonWords = (secret: string, transcript: Transcript): readonly string[] =>
  wordsOf(
    createHmac('sha256', Buffer.from(secret, 'hex'))
      .update('skein-pairing-1 words\n')
      .update(transcriptText(transcript))
      .digest()
      .subarray(0, 4),
  );

const transcriptText = ({ swarm, inviter, joiner, inviterNonce, joinerNonce }: Transcript): string =>
  JSON.stringify([swarm, inviter, joiner, inviterNonce, joinerNonce]);

export const encodePairing = (message: PairingMessage): Uint8Array => Buffer.from(JSON.stringify(message));

/** Null for anything that is no pairing message; never throws. */
export function decodePairing(bytes: Uint8Array): PairingMessage | null {
  const fields = bytes.length <= pairingMessageBytesMax ? parseJson(Buffer.from(bytes).toString('utf8')) : null;
  if (!isObject(fields)) return null;
  const { type, swarm, swarmName, role, nonce, name, os, commitment, proof, membership, addresses, failure } = fields;
  const own = isHex(nonce, 32) ? { nonce } : {};
  const named = isHex(swarm, 64) ? { swarm } : {};
  switch (type) {
    case 'hello':
      return isName(name) && isOs(os) ? { type, ...named, name, os, ...own } : null;
    case 'offer':
      return isHex(swarm, 64) && isName(swarmName) && isRole(role) && isName(name) && isOs(os)
        ? { type, swarm, swarmName, role, name, os }
        : null;
    case 'agreed':
      return { type };
    case 'commitment':
      return isHex(commitment, 64) ? { type, commitment, ...named } : null;
    case 'challenge':
    case 'reveal':
      return isHex(nonce, 32) ? { type, nonce } : null;
    case 'proof':
      return isHex(proof, 64) ? { type, proof, ...own } : null;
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
    failure: { code, message, hint: typeof hint === 'string' ? hint.slice(0, 400) : undefined },
  };
}

const isHex = (value: unknown, chars: number): value is string =>
  typeof value === 'string' && value.length === chars && /^[0-9a-f]+$/.test(value);

const isOs = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= osCharsMax && !/\p{Cc}/u.test(value);

const isAddresses = (value: unknown): value is readonly string[] =>
  Array.isArray(value) &&
  value.length <= addressesMax &&
  value.every((item) => typeof item === 'string' && item.length <= 200);
