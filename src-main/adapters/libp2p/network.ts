import type { Connection } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { defaultPorts } from '../../../shared/domain/address.ts';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { AddressBook, addressesIn, addressTexts, openAddressBook, saveAddressBook } from './address-book.ts';
import { carriesExchanges, Libp2pByteStreams } from './byte-streams.ts';
import { bestOf, peerOf, relayOf, remoteHostOf } from './connections.ts';
import { createNode } from './create-node.ts';
import type { SkeinNode } from './create-node.ts';
import { Dialler } from './dialler.ts';
import { addressOf, endpointOf, withoutZone, type Endpoint } from './endpoint.ts';
import type { NetworkCounters, PeerLink, SkeinNetwork, SkeinNetworkOptions } from './facade.ts';
import { Libp2pFrames } from './frame-transport.ts';
import { Libp2pGossip } from './gossip.ts';
import { watchInterfaces } from './interface-watch.ts';
import { Libp2pHashTable } from './kademlia.ts';
import { livenessTimeoutMs, pingTimeoutMs, spareSilenceMs } from './limits.ts';
import { outwardAddresses, startOnFirstFree, withFallback, type ListenAt } from './listening.ts';
import { connectManually } from './manual-connect.ts';
import { MemberLines } from './member-lines.ts';
import { abortDeadConnections, ping, type LivenessPolicy } from './liveness.ts';
import { memberService } from './mdns-services.ts';
import { MdnsDiscovery } from './mdns.ts';
import { MembershipSync } from './membership-sync.ts';
import { NetworkCable } from './network-cable.ts';
import { acceptsTcp } from './parallel-dial.ts';

export type { ClosestPeer, HashTable, NetworkCounters, PeerLink, SkeinNetwork, SkeinNetworkOptions } from './facade.ts';

const saveAddressesEveryMs = 5_000;
/** A firewall drops what it does not let in, and says nothing. */
const reachMs = 2_000;

/** The real network of one member; see `SkeinNetwork`. Builds only; `start` opens sockets. */
export const createSkeinNetwork = (options: SkeinNetworkOptions): SkeinNetwork => new Libp2pNetwork(options);

class Libp2pNetwork implements SkeinNetwork {
  readonly transport: Libp2pFrames;
  readonly streams: Libp2pByteStreams;
  readonly lines: MemberLines;
  readonly broadcast: Libp2pGossip;
  readonly dht: Libp2pHashTable;
  readonly #options: SkeinNetworkOptions;
  readonly #cable: NetworkCable;
  #book = new AddressBook();
  #node: SkeinNode | null = null;
  #sync: MembershipSync | null = null;
  #dialler: Dialler | null = null;
  #unusedCircuits: readonly Connection[] = [];
  #saving: Promise<unknown> = Promise.resolve();
  #stops: (() => void | Promise<void>)[] = [];
  #strangersRefused = 0;
  #savedChanges = -1;

  constructor(options: SkeinNetworkOptions) {
    this.#options = options;
    this.#cable = options.cable ?? new NetworkCable();
    const { identity, membership, logger } = options;
    const isMember = (id: NodeId): boolean => membership.isMember(id);
    this.transport = new Libp2pFrames(identity.id, logger, (peer) => this.streams.isInExchange(peer));
    this.streams = new Libp2pByteStreams(logger);
    this.lines = new MemberLines({
      streams: this.streams,
      logger,
      addressOf: (peer) => this.#addressOf(peer),
      resumable: options.resumableLines ?? [],
    });
    this.transport.watchPeers((peer, connected) => {
      if (!connected) this.lines.peerDisconnected(peer);
    });
    this.broadcast = new Libp2pGossip({ swarm: membership.swarm, topics: options.topics ?? [], isMember, logger });
    this.dht = new Libp2pHashTable(identity, {
      isMember,
      isAlone: () => membership.members().length <= 1,
      mayPublish: (id) => (membership.member(id)?.role ?? 'observer') !== 'observer',
    });
  }

  async start(): Promise<Result<null>> {
    if (this.#node !== null) return fail('already-exists', 'The network is already running.');
    this.#book = await openAddressBook(this.#options.home);
    this.#savedChanges = -1;
    const started = await startOnFirstFree(this.#options.listenHost, this.#ports(), (listen) => this.#build(listen));
    if (!started.ok) {
      this.transport.detach();
      return started;
    }
    const node = started.value;
    this.#node = node;
    this.dht.attach(node);
    this.broadcast.attach(node);
    const port = endpointOf(this.addresses()[0] ?? '')?.port ?? null;
    const [wanted = 0] = this.#ports();
    if (wanted !== 0 && port !== wanted)
      this.#options.logger.warn('the port is taken; using another', { wanted, port });
    this.#book.listenPort = port;
    this.#startParts(node);
    await this.#saveBook();
    this.#options.logger.info('network started', { addresses: this.addresses() });
    return ok(null);
  }

  async stop(): Promise<void> {
    const node = this.#node;
    if (node === null) return;
    // The end of a server waits for everybody on it, also for those that get no answer.
    this.#cable.plugIn();
    for (const stop of this.#stops.reverse()) await stop();
    this.#stops = [];
    this.transport.detach();
    this.streams.detach();
    this.broadcast.detach();
    this.dht.detach();
    this.lines.keepOnly(() => false);
    await this.#saveBook();
    this.#node = null;
    await node.stop();
  }

  addresses(): readonly string[] {
    const addresses = this.#node === null ? [] : outwardAddresses(this.#node);
    return addresses.map((address) => `${address}/p2p/${this.#options.identity.id}`);
  }

  peers(): readonly PeerLink[] {
    return this.#others().map((id) => ({
      id,
      connected: this.transport.isConnected(id),
      via: relayOf(this.transport.connectionTo(id)),
      addresses: this.#book.of(id),
    }));
  }

  async connect(address: string): Promise<Result<NodeId>> {
    if (this.#node === null) return fail('peer-unreachable', 'The network is not running.');
    const connected = await connectManually(this.#node, this.#book, address);
    await this.#saveBook();
    return connected;
  }

  compareMembers(id: NodeId, digest: string): void {
    this.#sync?.compare(id, digest);
  }

  vouch(id: NodeId): void {
    this.transport.signs.vouch(id);
  }

  async ping(id: NodeId): Promise<Result<number>> {
    const signal = AbortSignal.timeout(pingTimeoutMs);
    try {
      const connection = this.#connectionWith(id);
      if (connection === undefined || !this.transport.isConnected(id))
        return fail('peer-unreachable', `${id} is not connected.`, 'Check that the machine is on and in the network.');
      const from = performance.now();
      await ping(connection, signal);
      return ok(Math.round(performance.now() - from));
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      return fail(signal.aborted ? 'timed-out' : 'peer-unreachable', `${id} did not answer a ping: ${reason}.`);
    }
  }

  async reaches(id: NodeId): Promise<boolean | null> {
    const isDirect = (): boolean => this.#connectionWith(id)?.direct === true;
    if (!isDirect()) return (await this.#dialler?.dialDirectly(id, reachMs).then(isDirect, isDirect)) ?? null;
    const there = this.#addressOf(id);
    return there === null ? null : acceptsTcp([addressOf(there)], AbortSignal.timeout(reachMs));
  }

  counters(): NetworkCounters {
    return { ...this.transport.counters, strangersRefused: this.#strangersRefused };
  }

  /** An explicit port has no fallback. That of the last run comes first, because peers and firewall rules know it. */
  #ports(): readonly number[] {
    const { port, listenHost } = this.#options;
    const last = this.#book.listenPort;
    if (port !== undefined) return [port];
    return [...new Set([...(last === null ? [] : [last]), ...withFallback(listenHost, defaultPorts.member)])];
  }

  async #build(listen: ListenAt): Promise<SkeinNode> {
    const { identity, membership } = this.#options;
    const node = await createNode({
      identity,
      swarm: membership.swarm,
      admit: (peer) => this.#admit(nodeId(peer.toString())),
      isMember: (id) => membership.isMember(id),
      removalProof: (id) => membership.removalProof(id),
      onTls: (socket) => this.lines.accept(socket),
      cable: this.#cable,
      listen,
      topics: this.broadcast.topics(),
      records: this.dht.records,
      validators: this.dht.validators,
      selectors: this.dht.selectors,
    });
    // Handlers come first, so that the earliest connection already finds them.
    await this.transport.attach(node);
    await this.streams.attach(node);
    abortDeadConnections(node, this.#livenessPolicy(), this.#options.logger);
    return node;
  }

  #livenessPolicy(): LivenessPolicy {
    const { signs } = this.transport;
    const size = (): 'few' | 'many' => (signs.isAmongMany ? 'many' : 'few');
    return {
      silenceMs: (connection) =>
        this.transport.isSpare(connection) ? spareSilenceMs[size()] : signs.allowedSilenceMs(peerOf(connection)),
      timeoutMs: ({ direct }) => livenessTimeoutMs[direct ? size() : 'relayed'],
    };
  }

  #startParts(node: SkeinNode): void {
    const { identity, membership, logger } = this.#options;
    const dialler = (this.#dialler = new Dialler({
      node,
      self: identity.id,
      book: this.#book,
      members: () => this.#others(),
      isMember: (id) => membership.isMember(id),
      cable: this.#cable,
      logger,
    }));
    const sync = (this.#sync = new MembershipSync({
      membership,
      book: this.#book,
      frames: this.transport,
      streams: this.streams,
      ownAddresses: () => this.addresses(),
      logger,
    }));
    this.#book.onNew((id) => dialler.retry(id));
    sync.start();
    const unsubscribe = membership.onChange(() => {
      this.#closeStrangers(node);
      this.lines.keepOnly((id) => membership.isMember(id));
      dialler.membersChanged();
    });
    const uncable = this.#cable.onChange(() => {
      // Lines over TLS are not the library's: they end at both ends at once, and say nothing of this machine.
      if (this.#cable.isOut) this.lines.keepOnly(() => false);
      else dialler.retryAll();
    });
    node.addEventListener('connection:open', ({ detail }) => {
      if (detail.direct) this.lines.peerConnectedDirectly(peerOf(detail));
    });
    const timer = setInterval(() => void this.#saveBook(), saveAddressesEveryMs);
    const unwatch = watchInterfaces(({ gained }) => {
      this.#closeUnusedCircuits(node);
      if (gained.length === 0) return;
      dialler.retryAll();
      if (this.addresses().some((address) => gained.includes(endpointOf(address)?.host ?? ''))) sync.announce();
    });
    this.#stops = [
      unwatch,
      () => {
        dialler.stop();
      },
      () => {
        sync.stop();
      },
      unsubscribe,
      uncable,
      () => {
        clearInterval(timer);
      },
    ];
    if (this.#options.mdns !== false) this.#startDiscovery();
  }

  #startDiscovery(): void {
    const { identity, membership, logger } = this.#options;
    const discovery = new MdnsDiscovery({
      service: memberService(membership.swarm),
      texts: () => addressTexts(this.addresses()),
      onHeard: (texts) => {
        for (const [id, found] of Map.groupBy(addressesIn(texts), (one) => one.id)) {
          if (id === identity.id || !membership.isMember(id)) continue;
          this.#book.add(
            id,
            found.map(({ address }) => address),
          );
        }
      },
      known: () => this.transport.connected().length,
      isCut: () => this.#cable.isOut,
      logger,
    });
    discovery.start();
    this.#stops.push(() => discovery.stop());
  }

  #connectionWith(id: NodeId): Connection | undefined {
    return bestOf(this.#node?.getConnections(peerIdFromString(id)));
  }

  /** The host that a directly connected machine talks from, with the port it listens on there. */
  #addressOf(id: NodeId): Endpoint | null {
    const connection = this.#connectionWith(id);
    const host = connection === undefined ? null : remoteHostOf(connection);
    if (connection === undefined || host === null) return null;
    if (connection.direction === 'outbound') return endpointOf(connection.remoteAddr.toString());
    const known = this.#book.of(id).flatMap((address) => endpointOf(address) ?? []);
    const port = (known.find((one) => one.host === withoutZone(host)) ?? known[0])?.port;
    return port === undefined ? null : { host, port };
  }

  /** Closes relayed connections that a direct one has replaced. They must be unused twice in a row: the peer may lag. */
  #closeUnusedCircuits(node: SkeinNode): void {
    const unused = node
      .getConnections()
      .filter(
        (one) => !one.direct && this.transport.connectionTo(peerOf(one))?.direct === true && !carriesExchanges(one),
      );
    for (const connection of unused)
      if (this.#unusedCircuits.includes(connection)) connection.abort(new Error('there is a direct connection'));
    this.#unusedCircuits = unused;
  }

  #admit(id: NodeId): boolean {
    const admitted = this.#options.membership.isMember(id);
    if (!admitted) this.#strangersRefused += 1;
    return admitted;
  }

  /** A revoked member leaves at once, not when its connection happens to break. */
  #closeStrangers(node: SkeinNode): void {
    for (const connection of node.getConnections()) {
      if (!this.#options.membership.isMember(nodeId(connection.remotePeer.toString())))
        connection.abort(new Error('no longer a member'));
    }
  }

  #others(): readonly NodeId[] {
    return this.#options.membership
      .members()
      .map(({ id }) => id)
      .filter((id) => id !== this.#options.identity.id);
  }

  async #saveBook(): Promise<void> {
    if (this.#book.changes === this.#savedChanges) return;
    this.#savedChanges = this.#book.changes;
    const saving = this.#saving.then(() => saveAddressBook(this.#options.home, this.#book));
    this.#saving = saving;
    const saved = await saving;
    if (!saved.ok) this.#options.logger.warn('addresses could not be saved', { failure: saved.failure.message });
  }
}
