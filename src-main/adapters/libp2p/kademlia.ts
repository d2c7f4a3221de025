import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { PeerId } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { CID } from 'multiformats/cid';
import { create as createDigest } from 'multiformats/hashes/digest';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { SkeinNode } from './create-node.ts';
import type { ClosestPeer, HashTable } from './facade.ts';
import type { Identity } from './identity.ts';
import { LookupSteps } from './lookup-steps.ts';
import { hashTableRecordBytesMax, hashTableTimeoutMs } from './limits.ts';
import { RecordStore } from './record-store.ts';
import { keyBytes, parseRecord, recordNamespace, signRecord, type TableRecord } from './table-records.ts';

/** The library has it, and leaves it out of its types. */
interface WithRoutingTable {
  readonly routingTable: { closestPeers(kademliaId: Uint8Array): readonly PeerId[] };
}

/** A peer that has just connected is not in the routing table yet, and kad-dht gives a busy one only a second to answer. */
const putAttemptsMax = 3;
const putAgainMs = 300;
const closestMax = 20;
/** Of the tables of multiformats: bytes as they are, and SHA-256. */
const rawCodec = 0x55;
const sha256Code = 0x12;

export interface HashTableOptions {
  readonly isMember: (id: NodeId) => boolean;
  /** Whether a machine's role lets it publish. */
  readonly mayPublish: (id: NodeId) => boolean;
  /** Whether the swarm has no other member. */
  readonly isAlone: () => boolean;
}

/** Kademlia among the members. */
export class Libp2pHashTable implements HashTable {
  readonly records = new RecordStore();
  readonly #identity: Identity;
  readonly #isMember: (id: NodeId) => boolean;
  readonly #mayPublish: (id: NodeId) => boolean;
  readonly #isAlone: () => boolean;
  #node: SkeinNode | null = null;

  constructor(identity: Identity, { isMember, mayPublish, isAlone }: HashTableOptions) {
    this.#identity = identity;
    this.#isMember = isMember;
    this.#mayPublish = mayPublish;
    this.#isAlone = isAlone;
  }

  readonly validators = {
    [recordNamespace]: (key: Uint8Array, value: Uint8Array): void => {
      const record = parseRecord(key, value);
      if (record === null || !this.#mayPublish(record.owner)) throw new Error('not a record signed by its owner');
    },
    // The library would keep them for anybody; ids of machines hold their keys.
    pk: (): void => {
      throw new Error('no public keys are kept');
    },
  };

  readonly selectors = {
    [recordNamespace]: newestOf,
  };

  attach(node: SkeinNode): void {
    this.#node = node;
  }

  detach(): void {
    this.#node = null;
  }

  keyOf(owner: NodeId, name: string): Uint8Array {
    return keyBytes(owner, name);
  }

  contentKeyOf(content: ContentHash): Uint8Array {
    return contentKey(content).multihash.bytes;
  }

  known(): readonly ClosestPeer[] {
    const own = kademliaIdOf(this.#identity.id);
    const dht = this.#node?.services.dht as unknown as WithRoutingTable | undefined;
    const peers = dht?.routingTable.closestPeers(own) ?? [];
    return this.#byDistance(
      own,
      peers.map((id) => nodeId(id.toString())),
    );
  }

  async closestPeers(key: Uint8Array): ReturnType<HashTable['closestPeers']> {
    const target = sha256(key);
    const steps = new LookupSteps();
    const found = new Set<NodeId>([this.#identity.id]);
    if (this.#node !== null) {
      for (const peer of this.#node.getPeers()) found.add(nodeId(peer.toString()));
      try {
        const signal = AbortSignal.timeout(hashTableTimeoutMs);
        for await (const event of this.#node.services.dht.getClosestPeers(key, { signal })) {
          steps.note(event);
          if (event.name === 'FINAL_PEER') found.add(nodeId(event.peer.id.toString()));
        }
      } catch (cause) {
        // A query that runs out of time still leaves what it found, and the connected members are a good answer.
        if (found.size === 0) throw cause;
      }
    }
    return { keyHash: target.toString('hex'), peers: this.#byDistance(target, [...found]), steps: steps.list };
  }

  #byDistance(target: Buffer, peers: readonly NodeId[]): readonly ClosestPeer[] {
    return peers
      .filter((id) => this.#isMember(id))
      .map((id) => ({ id, distance: xor(target, kademliaIdOf(id)) }))
      .sort((left, right) => Buffer.compare(left.distance, right.distance))
      .slice(0, closestMax)
      .map(({ id, distance }) => ({ id, commonBits: leadingZeroBits(distance) }));
  }

  async put(name: string, value: Uint8Array | null, sequence: number): Promise<Result<null>> {
    const node = this.#node;
    if (node === null) return fail('not-running', 'The network is not running.');
    const bytes = signRecord(this.#identity, { name, sequence, value });
    if (bytes.length > hashTableRecordBytesMax)
      return fail('limit-reached', `A signed record has at most ${String(hashTableRecordBytesMax)} bytes.`);
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    let isStored = false;
    try {
      for (let attempt = 1; attempt <= putAttemptsMax; attempt++) {
        // kad-dht reports a peer's refusal as an event, and ends normally even if all of them refused.
        for await (const event of node.services.dht.put(keyBytes(this.#identity.id, name), bytes, { signal }))
          isStored ||= event.name === 'PEER_RESPONSE' && event.record !== undefined && bytes.equals(event.record.value);
        if (isStored || this.#isAlone()) return ok(null);
        if (node.getPeers().length === 0)
          return fail('peer-unreachable', `No other machine has stored “${name}”: none is connected.`);
        if (attempt < putAttemptsMax) await pause(putAgainMs, null, { signal });
      }
    } catch (cause) {
      if (isStored) return ok(null);
      return fail('timed-out', `The record ${name} was not stored: ${reasonOf(cause)}.`);
    }
    return fail('peer-unreachable', `No other machine has stored “${name}”: they refused it or did not answer.`);
  }

  async get(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>> {
    if (this.#node === null) return fail('not-running', 'The network is not running.');
    const key = keyBytes(owner, name);
    let newest: TableRecord | null = this.#mayPublish(owner) ? (this.records.get(owner, name) ?? null) : null;
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    try {
      // Not the final VALUE event: kad-dht throws before it if one peer refuses to be updated.
      for await (const event of this.#node.services.dht.get(key, { signal })) {
        if (event.name !== 'PEER_RESPONSE' || event.record === undefined) continue;
        const record = parseRecord(key, event.record.value);
        if (record !== null && record.sequence >= (newest?.sequence ?? 0)) newest = record;
      }
    } catch (cause) {
      if (newest === null && signal.aborted)
        return fail('timed-out', `Whether there is a record ${name} is not known: the table did not answer in time.`);
      if (newest === null) return fail('not-found', `No record ${name} of ${owner} was found: ${reasonOf(cause)}.`);
    }
    if (newest === null || newest.value === null) return fail('not-found', `No record ${name} of ${owner} was found.`);
    return ok({ value: newest.value, sequence: newest.sequence });
  }

  async provide(content: ContentHash): Promise<Result<null>> {
    if (this.#node === null) return fail('not-running', 'The network is not running.');
    const { dht } = this.#node.services;
    const key = contentKey(content);
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    try {
      for await (const event of dht.provide(key, { signal })) void event;
      return ok(null);
    } catch (cause) {
      return fail('timed-out', `Nobody was told of content ${content}: ${reasonOf(cause)}.`);
    } finally {
      // The library would renew it for ever, also for a content that has gone.
      await dht.cancelReprovide(key);
    }
  }

  async providers(content: ContentHash): Promise<readonly NodeId[]> {
    const found = new Set<NodeId>();
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    try {
      for await (const event of this.#node?.services.dht.findProviders(contentKey(content), { signal }) ?? [])
        if (event.name === 'PROVIDER') for (const { id } of event.providers) found.add(nodeId(id.toString()));
    } catch {
      // Whoever was found before the time was up may do.
    }
    found.delete(this.#identity.id);
    return [...found].filter(this.#isMember);
  }
}

function newestOf(key: Uint8Array, values: readonly Uint8Array[]): number {
  const sequences = values.map((value) => parseRecord(key, value)?.sequence ?? -1);
  return Math.max(0, sequences.indexOf(Math.max(...sequences)));
}

/** The table takes the name of any content for a SHA-256: nobody checks it there. */
const contentKey = (content: ContentHash): CID =>
  CID.createV1(rawCodec, createDigest(sha256Code, Buffer.from(content, 'hex')));

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();

/** Where a peer stands in the key space: the hash of its id's multihash (libp2p Kademlia specification, "Distance"). */
const kademliaIdOf = (id: NodeId): Buffer => sha256(peerIdFromString(id).toMultihash().bytes);

const xor = (left: Buffer, right: Buffer): Buffer => Buffer.from(left.map((byte, index) => byte ^ (right[index] ?? 0)));

function leadingZeroBits(bytes: Uint8Array): number {
  const first = bytes.findIndex((byte) => byte !== 0);
  return first < 0 ? bytes.length * 8 : first * 8 + Math.clz32(bytes[first] ?? 0) - 24;
}

const reasonOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));
