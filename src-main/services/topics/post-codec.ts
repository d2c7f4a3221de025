/** Encodes, signs and verifies the messages in which posts travel. A publisher stores its posts in the same encoding. */
import { failureError } from '../../../shared/domain/failure.ts';
import { ownerOf, type SwarmId, type NodeId } from '../../../shared/domain/ids.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { TopicPost, PostSource } from '../../core/topics/topic-order-buffer.ts';
import { messages } from '../../formats/requests.ts';
import { verifySignature, type Signer } from '../../swarm/signature.ts';

export interface AddressedPost {
  readonly topic: string;
  readonly post: TopicPost;
}

/** Measured as a JSON string. With its other fields, a post must fit into one gossip message of 63 KiB. */
export const bodyBytesMax = 60_000;
const unorderedSuffix = '/unordered';

/** Unordered posts are numbered under a source of their own, so that they leave no gaps among the ordered ones. */
export const unorderedSource = (source: PostSource): PostSource => `${source}${unorderedSuffix}`;

export const isUnordered = ({ source }: Pick<TopicPost, 'source'>): boolean => source.endsWith(unorderedSuffix);

export const encodePost = ({ topic, post }: AddressedPost): Buffer =>
  Buffer.from(JSON.stringify(messageOf({ topic, post })), 'utf8');

/** The signed message in which a post travels. */
export const messageOf = ({ topic, post }: AddressedPost): object => post.batch ?? { topic, ...post };

/** Returns the size of a body in a message. Throws `limit-reached` if it is too large. */
export function checkBodySize(body: string): number {
  const bytes = Buffer.byteLength(JSON.stringify(body));
  if (bytes <= bodyBytesMax) return bytes;
  const message = msg('messaging.postTooLarge', { bytes, max: bodyBytesMax });
  const hint = msg('messaging.encodeBinaryData');
  throw failureError('limit-reached', message, hint);
}

/** One post, or several with consecutive numbers. */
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
  return body.map((text, offset) => ({
    topic,
    post: { sender, source, number: number + offset, at, after, body: text, signature, batch },
  }));
}

/**
 * The posts of a message; none if it is invalid. `from` is the authenticated machine that the message came from. If that
 * machine is also the author, the signature is not checked.
 */
export function parseSignedPosts(swarm: SwarmId, value: unknown, from?: NodeId): readonly AddressedPost[] {
  const { data } = messages.posts.schema.safeParse(value);
  if (data === undefined) return [];
  const { topic, signature, ...fields } = data;
  const posts = { sender: ownerOf(fields.source), ...fields };
  const isAuthentic =
    posts.sender === from ||
    verifySignature(posts.sender, signedBytes(swarm, topic, posts), Buffer.from(signature, 'base64'));
  return isAuthentic ? postsIn(topic, posts, signature) : [];
}

export const decodePosts = (swarm: SwarmId, bytes: Uint8Array, from?: NodeId): readonly AddressedPost[] =>
  parseSignedPosts(swarm, parseJson(Buffer.from(bytes).toString('utf8')), from);
