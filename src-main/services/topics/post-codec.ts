import { FailureError, fail } from '../../../shared/domain/failure.ts';
import { ownerOf, wallTime, type SwarmId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { TopicPost, PostSource } from '../../core/topics/topic-order-buffer.ts';
import { verifySignature, type Signer } from '../../swarm/signature.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';

export interface AddressedPost {
  readonly topic: string;
  readonly post: TopicPost;
}

const topicCharsMax = 100;
const bodyCharsMax = 12_000;
/** Measured as a JSON string. With its other fields, a post must fit into one gossip message of 63 KiB. */
const bodyBytesMax = 60_000;
const sourceCharsMax = 200;
const sourcesMax = 500;

const unordered = '/unordered';

/**
 * Unordered posts are numbered under a source of their own. An older version takes it for the source of another run of
 * the node, and loses nothing.
 */
export const unorderedSource = (source: PostSource): PostSource => `${source}${unordered}`;

export const isUnordered = ({ source }: Pick<TopicPost, 'source'>): boolean => source.endsWith(unordered);

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;

export const isMarks = (value: unknown): value is Readonly<Record<string, number>> =>
  isRecord(value) &&
  Object.keys(value).length <= sourcesMax &&
  Object.entries(value).every(([source, number]) => source.length <= sourceCharsMax && isCount(number));

export const encodePost = ({ topic, post }: AddressedPost): Uint8Array =>
  Buffer.from(JSON.stringify({ topic, ...post }), 'utf8');

export function checkBodySize(body: string): void {
  const bytes = Buffer.byteLength(JSON.stringify(body));
  if (bytes <= bodyBytesMax) return;
  const message = msg('messaging.postTooLarge', { bytes, max: bodyBytesMax });
  const hint = msg('messaging.encodeBinaryData');
  throw new FailureError(fail('limit-reached', message, hint).failure);
}

type Unsigned = Omit<TopicPost, 'signature'>;

const signedBytes = (swarm: SwarmId, topic: string, { source, number, at, after, body }: Unsigned): Uint8Array =>
  Buffer.from(`skein-post-1\n${JSON.stringify([swarm, topic, source, number, at, after, body])}`);

export const signPost = (signer: Signer, swarm: SwarmId, topic: string, post: Unsigned): TopicPost => ({
  ...post,
  signature: Buffer.from(signer.sign(signedBytes(swarm, topic, post))).toString('base64'),
});

/** Validates a post and its sender's signature, whoever relayed it; null if either is invalid. */
export function parseSignedPost(swarm: SwarmId, value: unknown): AddressedPost | null {
  if (!isRecord(value)) return null;
  const { topic, source, number, at, after, body, signature } = value;
  if (typeof topic !== 'string' || topic === '' || topic.length > topicCharsMax) return null;
  if (typeof body !== 'string' || body.length > bodyCharsMax || typeof signature !== 'string') return null;
  if (typeof source !== 'string' || source.length > sourceCharsMax || !source.includes('#')) return null;
  if (!isCount(number) || number < 1 || typeof at !== 'number' || !Number.isFinite(at) || !isMarks(after)) return null;
  const sender = ownerOf(source);
  const post = { sender, source, number, at: wallTime(at), after, body, signature };
  const isSigned = verifySignature(sender, signedBytes(swarm, topic, post), Buffer.from(signature, 'base64'));
  return isSigned ? { topic, post } : null;
}

export const decodePost = (swarm: SwarmId, bytes: Uint8Array): AddressedPost | null =>
  parseSignedPost(swarm, parseJson(Buffer.from(bytes).toString('utf8')));
