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
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinNode } from './create-node.ts';
import type { ClosestPeer, SwarmDht } from './network-types.ts';
import type { Identity } from './identity.ts';
import { DhtLookupTrace } from './dht-lookup-trace.ts';
import { hashTableRecordBytesMax, hashTableTimeoutMs } from './limits.ts';
import { DhtRecordStore } from './dht-record-store.ts';
import {
  dhtRecordKey,
  parseDhtRecord,
  dhtRecordNamespace,
  signDhtRecord,
  type SignedDhtRecord,
} from './dht-record-format.ts';

/** kad-dht has this property but omits it from its types. */
interface WithRoutingTable {
  readonly routingTable: { closestPeers(kademliaId: Uint8Array): readonly PeerId[] };
}

/** A peer that has just connected is not in the routing table yet, and kad-dht gives a busy one only a second to answer. */
const putAttemptsMax = 3;
const putRetryMs = 300;
const closestMax = 20;
/** The multicodec codes for raw bytes and SHA-256. */
const rawCodec = 0x55;
const sha256Code = 0x12;

export interface DhtOptions {
  readonly isMember: (id: NodeId) => boolean;
  /** Whether a machine's role lets it publish. */
  readonly mayPublish: (id: NodeId) => boolean;
  /** Whether the swarm has no other member. */
  readonly isAlone: () => boolean;
}

/** The swarm's Kademlia DHT, restricted to members. */
export class Libp2pDht implements SwarmDht {
  readonly records = new DhtRecordStore();
  readonly #identity: Identity;
  readonly #isMember: (id: NodeId) => boolean;
  readonly #mayPublish: (id: NodeId) => boolean;
  readonly #isAlone: () => boolean;
  #node: SkeinNode | null = null;

  constructor(identity: Identity, { isMember, mayPublish, isAlone }: DhtOptions) {
    this.#identity = identity;
    this.#isMember = isMember;
    this.#mayPublish = mayPublish;
    this.#isAlone = isAlone;
  }

  readonly validators = {
    [dhtRecordNamespace]: (key: Uint8Array, value: Uint8Array): void => {
      const record = parseDhtRecord(key, value);
      if (record === null || !this.#mayPublish(record.owner)) throw new Error('not a record signed by its owner');
    },
    // kad-dht would store public keys for any peer. They are not needed, because node ids contain their keys.
    pk: (): void => {
      throw new Error('no public keys are kept');
    },
  };

  readonly selectors = {
    [dhtRecordNamespace]: selectNewest,
  };

  attach(node: SkeinNode): void {
    this.#node = node;
  }

  detach(): void {
    this.#node = null;
  }

  keyOf(owner: NodeId, name: string): Uint8Array {
    return dhtRecordKey(owner, name);
  }

  contentKeyOf(content: ContentHash): Uint8Array {
    return contentKey(content).multihash.bytes;
  }

  routingTablePeers(): readonly ClosestPeer[] {
    const own = kademliaIdOf(this.#identity.id);
    const dht = this.#node?.services.dht as unknown as WithRoutingTable | undefined;
    const peers = dht?.routingTable.closestPeers(own) ?? [];
    return this.#byDistance(
      own,
      peers.map((id) => nodeId(id.toString())),
    );
  }

  async closestPeers(key: Uint8Array): ReturnType<SwarmDht['closestPeers']> {
    const target = sha256(key);
    const steps = new DhtLookupTrace();
    const found = new Set<NodeId>([this.#identity.id]);
    if (this.#node !== null) {
      for (const peer of this.#node.getPeers()) found.add(nodeId(peer.toString()));
      try {
        const signal = AbortSignal.timeout(hashTableTimeoutMs);
        for await (const event of this.#node.services.dht.getClosestPeers(key, { signal })) {
          steps.record(event);
          if (event.name === 'FINAL_PEER') found.add(nodeId(event.peer.id.toString()));
        }
      } catch (cause) {
        // After a timeout, the peers found so far and the connected members are still a good answer.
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
    if (node === null) return fail('not-running', msg('network.notRunning'));
    const bytes = signDhtRecord(this.#identity, { name, sequence, value });
    if (bytes.length > hashTableRecordBytesMax)
      return fail('limit-reached', msg('network.recordTooLarge', { max: String(hashTableRecordBytesMax) }));
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    let isStored = false;
    try {
      for (let attempt = 1; attempt <= putAttemptsMax; attempt++) {
        // kad-dht reports a peer's refusal as an event, and ends normally even if all of them refused.
        for await (const event of node.services.dht.put(dhtRecordKey(this.#identity.id, name), bytes, { signal }))
          isStored ||= event.name === 'PEER_RESPONSE' && event.record !== undefined && bytes.equals(event.record.value);
        if (isStored || this.#isAlone()) return ok(null);
        if (node.getPeers().length === 0) return fail('peer-unreachable', msg('network.noPeerForRecord', { name }));
        if (attempt < putAttemptsMax) await pause(putRetryMs, null, { signal });
      }
    } catch (cause) {
      if (isStored) return ok(null);
      return fail('timed-out', msg('network.recordNotStored', { name, reason: reasonOf(cause) }));
    }
    return fail('peer-unreachable', msg('network.recordRefused', { name }));
  }

  async get(owner: NodeId, name: string): Promise<Result<{ readonly value: Uint8Array; readonly sequence: number }>> {
    if (this.#node === null) return fail('not-running', msg('network.notRunning'));
    const key = dhtRecordKey(owner, name);
    let newest: SignedDhtRecord | null = this.#mayPublish(owner) ? (this.records.get(owner, name) ?? null) : null;
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    try {
      // Read the responses, not the final VALUE event: kad-dht throws before that event if one peer refuses an update.
      for await (const event of this.#node.services.dht.get(key, { signal })) {
        if (event.name !== 'PEER_RESPONSE' || event.record === undefined) continue;
        const record = parseDhtRecord(key, event.record.value);
        if (record !== null && record.sequence >= (newest?.sequence ?? 0)) newest = record;
      }
    } catch (cause) {
      if (newest === null && signal.aborted) return fail('timed-out', msg('network.lookupTimedOut', { name }));
      if (newest === null)
        return fail('not-found', msg('network.lookupFailed', { name, owner, reason: reasonOf(cause) }));
    }
    if (newest === null || newest.value === null)
      return fail('not-found', msg('network.recordNotFound', { name, owner }));
    return ok({ value: newest.value, sequence: newest.sequence });
  }

  async provide(content: ContentHash): Promise<Result<null>> {
    if (this.#node === null) return fail('not-running', msg('network.notRunning'));
    const { dht } = this.#node.services;
    const key = contentKey(content);
    const signal = AbortSignal.timeout(hashTableTimeoutMs);
    try {
      for await (const event of dht.provide(key, { signal })) void event;
      return ok(null);
    } catch (cause) {
      return fail('timed-out', msg('network.announceFailed', { content, reason: reasonOf(cause) }));
    } finally {
      // kad-dht would otherwise reprovide the blob forever, even after it is evicted.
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
      // On a timeout, use the providers found so far.
    }
    found.delete(this.#identity.id);
    return [...found].filter(this.#isMember);
  }
}

function selectNewest(key: Uint8Array, values: readonly Uint8Array[]): number {
  const sequences = values.map((value) => parseDhtRecord(key, value)?.sequence ?? -1);
  return Math.max(0, sequences.indexOf(Math.max(...sequences)));
}

/** Labels every blob hash as SHA-256, whatever its algorithm; the DHT does not verify it. */
const contentKey = (content: ContentHash): CID =>
  CID.createV1(rawCodec, createDigest(sha256Code, Buffer.from(content, 'hex')));

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();

/** A peer's position in the key space: the hash of its id's multihash (libp2p Kademlia specification, "Distance"). */
const kademliaIdOf = (id: NodeId): Buffer => sha256(peerIdFromString(id).toMultihash().bytes);

const xor = (left: Buffer, right: Buffer): Buffer => Buffer.from(left.map((byte, index) => byte ^ (right[index] ?? 0)));

function leadingZeroBits(bytes: Uint8Array): number {
  const first = bytes.findIndex((byte) => byte !== 0);
  return first < 0 ? bytes.length * 8 : first * 8 + Math.clz32(bytes[first] ?? 0) - 24;
}

const reasonOf = (cause: unknown): string => (cause instanceof Error ? cause.message : String(cause));
