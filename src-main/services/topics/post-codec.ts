import { FailureError, fail } from '../../../shared/domain/failure.ts';
import { ownerOf, wallTime, type SwarmId, type NodeId } from '../../../shared/domain/ids.ts';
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
export const bodyBytesMax = 60_000;
export const postsPerMessageMax = 128;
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
  Buffer.from(JSON.stringify(messageOf({ topic, post })), 'utf8');

/** The signed message in which a post travels. */
export const messageOf = ({ topic, post }: AddressedPost): object => post.batch ?? { topic, ...post };

/** Returns the size in a message. Throws `limit-reached`. */
export function checkBodySize(body: string): number {
  const bytes = Buffer.byteLength(JSON.stringify(body));
  if (bytes <= bodyBytesMax) return bytes;
  const message = msg('messaging.postTooLarge', { bytes, max: bodyBytesMax });
  const hint = msg('messaging.encodeBinaryData');
  throw new FailureError(fail('limit-reached', message, hint).failure);
}

/** One post, or from feature level 34 on several with consecutive numbers. */
type Unsigned = Omit<TopicPost, 'signature' | 'body'> & { readonly body: string | readonly string[] };

const signedBytes = (swarm: SwarmId, topic: string, { source, number, at, after, body }: Unsigned): Uint8Array =>
  Buffer.from(`skein-post-1\n${JSON.stringify([swarm, topic, source, number, at, after, body])}`);

export const signPosts = (signer: Signer, swarm: SwarmId, topic: string, posts: Unsigned): readonly AddressedPost[] =>
  postsIn(topic, posts, Buffer.from(signer.sign(signedBytes(swarm, topic, posts))).toString('base64'));

function postsIn(
  topic: string,
  { sender, source, number, at, after, body }: Unsigned,
  signature: string,
): readonly AddressedPost[] {
  if (typeof body === 'string') return [{ topic, post: { sender, source, number, at, after, body, signature } }];
  const batch = { topic, source, number, at, after, body, signature };
  return body.map((text, nth) => ({
    topic,
    post: { sender, source, number: number + nth, at, after, body: text, signature, batch },
  }));
}

const isBody = (value: unknown): value is string => typeof value === 'string' && value.length <= bodyCharsMax;

/** The posts of a message; none if it is invalid. Its signature needs no check if `from`, who is authenticated, wrote it. */
export function parseSignedPosts(swarm: SwarmId, value: unknown, from?: NodeId): readonly AddressedPost[] {
  if (!isRecord(value)) return [];
  const { topic, source, number, at, after, body, signature } = value;
  if (typeof topic !== 'string' || topic === '' || topic.length > topicCharsMax) return [];
  if (
    !(isBody(body) || (Array.isArray(body) && body.length <= postsPerMessageMax && body.every(isBody))) ||
    typeof signature !== 'string'
  )
    return [];
  if (typeof source !== 'string' || source.length > sourceCharsMax || !source.includes('#')) return [];
  if (!isCount(number) || number < 1 || typeof at !== 'number' || !Number.isFinite(at) || !isMarks(after)) return [];
  const posts = { sender: ownerOf(source), source, number, at: wallTime(at), after, body };
  const isAuthentic =
    posts.sender === from ||
    verifySignature(posts.sender, signedBytes(swarm, topic, posts), Buffer.from(signature, 'base64'));
  return isAuthentic ? postsIn(topic, posts, signature) : [];
}

export const decodePosts = (swarm: SwarmId, bytes: Uint8Array, from?: NodeId): readonly AddressedPost[] =>
  parseSignedPosts(swarm, parseJson(Buffer.from(bytes).toString('utf8')), from);
