/** Branded types for identifiers and timestamps, so that the compiler catches swapped arguments. */
declare const brand: unique symbol;
type Branded<Base, Name extends string> = Base & { readonly [brand]: Name };

/** A machine: the libp2p peer id of its Ed25519 key, in base58 text. Compared by code unit. */
export type NodeId = Branded<string, 'NodeId'>;
/** A swarm: the hash of its signed genesis record, in lower-case hex. */
export type SwarmId = Branded<string, 'SwarmId'>;
/** One run of a node process: `<NodeId>#<incarnation>.<boot>`. Locks and attempts belong to a session. */
export type SessionId = Branded<string, 'SessionId'>;
/** A position in the replicated log; the first entry has slot 1. */
export type Slot = Branded<number, 'Slot'>;
/** Orders the successive holders of a resource. It is the slot of the grant, so it only increases. */
export type FencingToken = Branded<number, 'FencingToken'>;
/** A submission, numbered from 1 in the order of the log. */
export type JobId = Branded<number, 'JobId'>;
/** The name of a lock: 1 to 200 characters, no control characters. */
export type LockName = Branded<string, 'LockName'>;
/** The name of a stored value: 1 to 512 characters, no control characters. Ordered by code unit. */
export type KvKey = Branded<string, 'KvKey'>;
export type QueueName = Branded<string, 'QueueName'>;
/** SHA-256 of some bytes, in lower-case hex. */
export type ContentHash = Branded<string, 'ContentHash'>;
/** Milliseconds since 1970 on some machine's wall clock. For display only, never for decisions. */
export type WallTime = Branded<number, 'WallTime'>;

export const nodeId = (text: string): NodeId => text as NodeId;
export const swarmId = (text: string): SwarmId => text as SwarmId;
export const sessionId = (text: string): SessionId => text as SessionId;
export const slot = (value: number): Slot => value as Slot;
export const fencingToken = (value: number): FencingToken => value as FencingToken;
export const jobId = (value: number): JobId => value as JobId;
export const lockName = (text: string): LockName => text as LockName;
export const queueName = (text: string): QueueName => text as QueueName;
export const kvKey = (text: string): KvKey => text as KvKey;
/** Returns the node that a session id or client id belongs to; both have the form `<NodeId>#…`. */
export const ownerOf = (name: string): NodeId => nodeId(name.slice(0, name.indexOf('#')));
export const contentHash = (text: string): ContentHash => text as ContentHash;
export const wallTime = (value: number): WallTime => value as WallTime;

/** Compares strings by code unit, which gives the same order on every machine regardless of locale. */
export function compareText(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
