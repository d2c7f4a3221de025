import type { Connection } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { defaultPorts } from '../../../shared/domain/address.ts';
import { fail, ok } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import {
  AddressBook,
  parseDnsaddrRecords,
  formatDnsaddrRecords,
  openAddressBook,
  saveAddressBook,
} from './address-book.ts';
import { hasOpenByteStreams, Libp2pByteStreams } from './byte-streams.ts';
import { bestConnection, peerOf, relayOf, remoteHostOf } from './connections.ts';
import { createNode } from './create-node.ts';
import type { SkeinNode } from './create-node.ts';
import { DhtRecordFile } from './dht-record-file.ts';
import { Dialler } from './dialler.ts';
import { formatMultiaddr, parseMultiaddr, withoutZone, type Endpoint } from './endpoint.ts';
import type { NetworkCounters, PeerLink, SkeinNetwork, SkeinNetworkOptions } from './network-types.ts';
import { Libp2pFrames } from './frame-transport.ts';
import { Libp2pGossip } from './gossip.ts';
import { watchInterfaces } from './interface-watch.ts';
import { Libp2pDht } from './kademlia.ts';
import { livenessTimeoutMs, pingTimeoutMs, spareSilenceMs } from './limits.ts';
import { outwardAddresses, startOnFirstFree, withFallback, type ListenAt } from './listening.ts';
import { connectManually } from './manual-connect.ts';
import { Libp2pPeerConnections } from './peer-connections.ts';
import { Libp2pBulkConnections } from './bulk-connections.ts';
import { abortDeadConnections, ping, type LivenessPolicy } from './liveness.ts';
import { memberService } from './mdns-services.ts';
import { MdnsDiscovery } from './mdns.ts';
import { MembershipSync } from './membership-sync.ts';
import { ReportFrames } from './report-frames.ts';
import { SimulatedCable } from './simulated-cable.ts';
import { acceptsTcp } from './parallel-dial.ts';

export type {
  ClosestPeer,
  SwarmDht as HashTable,
  NetworkCounters,
  PeerLink,
  SkeinNetwork,
  SkeinNetworkOptions,
} from './network-types.ts';

const saveAddressesEveryMs = 5_000;
/** A firewall drops connections silently, so only a timeout detects it. */
const reachabilityTimeoutMs = 2_000;

/** Creates a member's network stack. No sockets are opened until `start`. */
export const createSkeinNetwork = (options: SkeinNetworkOptions): SkeinNetwork => new Libp2pNetwork(options);

class Libp2pNetwork implements SkeinNetwork {
  readonly transport: Libp2pFrames;
  readonly streams: Libp2pByteStreams;
  readonly connections: Libp2pPeerConnections;
  readonly bulk: Libp2pBulkConnections;
  readonly broadcast: Libp2pGossip;
  readonly reports: ReportFrames;
  readonly dht: Libp2pDht;
  readonly #options: SkeinNetworkOptions;
  readonly #cable: SimulatedCable;
  readonly #recordFile: DhtRecordFile;
  #addressBook = new AddressBook();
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
    this.#cable = options.cable ?? new SimulatedCable();
    const { identity, membership, logger } = options;
    const isMember = (id: NodeId): boolean => membership.isMember(id);
    this.transport = new Libp2pFrames(identity.id, logger, (peer) => this.streams.isInExchange(peer));
    this.streams = new Libp2pByteStreams(logger);
    this.connections = new Libp2pPeerConnections(this.streams);
    this.bulk = new Libp2pBulkConnections({
      streams: this.streams,
      logger,
      addressOf: (peer) => this.#addressOf(peer),
      resumable: options.resumableServices ?? [],
    });
    this.transport.watchPeers((peer, connected) => {
      if (!connected) this.bulk.peerDisconnected(peer);
    });
    this.broadcast = new Libp2pGossip({ swarm: membership.swarm, topics: options.topics ?? [], isMember, logger });
    this.reports = new ReportFrames(this.transport, isMember);
    this.dht = new Libp2pDht(identity, {
      isMember,
      members: () => membership.members().map(({ id }) => id),
      mayPublish: (id) => (membership.member(id)?.role ?? 'observer') !== 'observer',
    });
    this.#recordFile = new DhtRecordFile(this.dht.records, options.home, logger);
  }

  async start(): Promise<Result<null>> {
    if (this.#node !== null) return fail('already-exists', msg('network.alreadyRunning'));
    this.#addressBook = await openAddressBook(this.#options.home);
    this.#savedChanges = -1;
    await this.#recordFile.open();
    const started = await startOnFirstFree(this.#options.listenHost, this.#ports(), (listen) => this.#build(listen));
    if (!started.ok) {
      this.transport.detach();
      await this.#recordFile.close();
      return started;
    }
    const node = started.value;
    this.#node = node;
    this.dht.attach(node);
    this.broadcast.attach(node);
    const port = parseMultiaddr(this.addresses()[0] ?? '')?.port ?? null;
    const [wanted = 0] = this.#ports();
    if (wanted !== 0 && port !== wanted)
      this.#options.logger.warn('the port is taken; using another', { wanted, port });
    this.#addressBook.listenPort = port;
    this.#startParts(node);
    await this.#saveAddressBook();
    this.#options.logger.info('network started', { addresses: this.addresses() });
    return ok(null);
  }

  async stop(): Promise<void> {
    const node = this.#node;
    if (node === null) return;
    // Closing a server waits for all its sockets, including those ignored while the cable is out.
    this.#cable.plugIn();
    for (const stop of this.#stops.reverse()) await stop();
    this.#stops = [];
    this.transport.detach();
    this.streams.detach();
    this.broadcast.detach();
    this.dht.detach();
    this.bulk.keepOnly(() => false);
    await this.#saveAddressBook();
    this.#node = null;
    await node.stop();
    await this.#recordFile.close();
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
      addresses: this.#addressBook.of(id),
    }));
  }

  async connect(address: string): Promise<Result<NodeId>> {
    if (this.#node === null) return fail('peer-unreachable', msg('network.notRunning'));
    const connected = await connectManually(this.#node, this.#addressBook, address);
    await this.#saveAddressBook();
    return connected;
  }

  compareMembers(id: NodeId, digest: string): void {
    this.#sync?.compare(id, digest);
  }

  vouch(id: NodeId): void {
    this.transport.heartbeats.vouch(id);
  }

  async ping(id: NodeId): Promise<Result<number>> {
    const signal = AbortSignal.timeout(pingTimeoutMs);
    try {
      const connection = this.#connectionWith(id);
      if (connection === undefined || !this.transport.isConnected(id))
        return fail('peer-unreachable', msg('network.notConnected', { id }), msg('network.checkMachineIsOn'));
      const from = performance.now();
      await ping(connection, signal);
      return ok(Math.round(performance.now() - from));
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      return fail(signal.aborted ? 'timed-out' : 'peer-unreachable', msg('network.pingFailed', { id, reason }));
    }
  }

  async isPortReachable(id: NodeId): Promise<boolean | null> {
    const isDirect = (): boolean => this.#connectionWith(id)?.direct === true;
    if (!isDirect())
      return (await this.#dialler?.dialDirectly(id, reachabilityTimeoutMs).then(isDirect, isDirect)) ?? null;
    const endpoint = this.#addressOf(id);
    return endpoint === null
      ? null
      : acceptsTcp([formatMultiaddr(endpoint)], AbortSignal.timeout(reachabilityTimeoutMs));
  }

  counters(): NetworkCounters {
    return { ...this.transport.counters, strangersRefused: this.#strangersRefused };
  }

  /**
   * The ports to try. An explicit port has no fallback; otherwise the last run's port comes first, because peers and
   * firewall rules know it.
   */
  #ports(): readonly number[] {
    const { port, listenHost } = this.#options;
    const last = this.#addressBook.listenPort;
    if (port !== undefined) return [port];
    return [...new Set([...(last === null ? [] : [last]), ...withFallback(listenHost, defaultPorts.member)])];
  }

  async #build(listen: ListenAt): Promise<SkeinNode> {
    const { identity, membership } = this.#options;
    const node = await createNode({
      identity,
      swarm: membership.swarm,
      peers: this.#others().length,
      admit: (peer) => this.#admit(nodeId(peer.toString())),
      isMember: (id) => membership.isMember(id),
      removalProof: (id) => membership.removalProof(id),
      onTls: (socket) => this.bulk.accept(socket),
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
    this.connections.attach(node);
    abortDeadConnections(node, this.#livenessPolicy(), this.#options.logger);
    return node;
  }

  #livenessPolicy(): LivenessPolicy {
    const { heartbeats: signs } = this.transport;
    const size = (): 'few' | 'many' => (signs.isLargeSwarm ? 'many' : 'few');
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
      addressBook: this.#addressBook,
      members: () => this.#others(),
      isMember: (id) => membership.isMember(id),
      cable: this.#cable,
      logger,
    }));
    const sync = (this.#sync = new MembershipSync({
      membership,
      addressBook: this.#addressBook,
      frames: this.transport,
      streams: this.streams,
      ownAddresses: () => this.addresses(),
      logger,
    }));
    this.#addressBook.onNew((id) => dialler.retry(id));
    sync.start();
    const unsubscribe = membership.onChange(() => {
      this.#disconnectNonMembers(node);
      this.bulk.keepOnly((id) => membership.isMember(id));
      dialler.membersChanged();
    });
    const unwatchCable = this.#cable.onChange(() => {
      // TLS bulk connections bypass libp2p and the cable, so close them. Peers notice that at once, but do not infer
      // from it that this machine is gone.
      if (this.#cable.isOut) this.bulk.keepOnly(() => false);
      else dialler.retryAll();
    });
    node.addEventListener('connection:open', ({ detail }) => {
      if (detail.direct) this.bulk.peerConnectedDirectly(peerOf(detail));
    });
    const timer = setInterval(() => void this.#saveAddressBook(), saveAddressesEveryMs);
    const unwatch = watchInterfaces(({ gained }) => {
      this.#closeUnusedCircuits(node);
      if (gained.length === 0) return;
      dialler.retryAll();
      if (this.addresses().some((address) => gained.includes(parseMultiaddr(address)?.host ?? ''))) sync.announce();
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
      unwatchCable,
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
      texts: () => formatDnsaddrRecords(this.addresses()),
      onTexts: (texts) => {
        for (const [id, found] of Map.groupBy(parseDnsaddrRecords(texts), (one) => one.id)) {
          if (id === identity.id || !membership.isMember(id)) continue;
          this.#addressBook.add(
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
    return bestConnection(this.#node?.getConnections(peerIdFromString(id)));
  }

  /** The host from which a directly connected peer connects, with the port that it listens on there. */
  #addressOf(id: NodeId): Endpoint | null {
    const connection = this.#connectionWith(id);
    const host = connection === undefined ? null : remoteHostOf(connection);
    if (connection === undefined || host === null) return null;
    if (connection.direction === 'outbound') return parseMultiaddr(connection.remoteAddr.toString());
    const known = this.#addressBook.of(id).flatMap((address) => parseMultiaddr(address) ?? []);
    const port = (known.find((one) => one.host === withoutZone(host)) ?? known[0])?.port;
    return port === undefined ? null : { host, port };
  }

  /**
   * Closes relayed connections that a direct one has replaced. They must be unused in two polls in a row, because the
   * peer may switch later.
   */
  #closeUnusedCircuits(node: SkeinNode): void {
    const unused = node
      .getConnections()
      .filter(
        (one) => !one.direct && this.transport.connectionTo(peerOf(one))?.direct === true && !hasOpenByteStreams(one),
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

  /** Disconnects revoked members at once instead of waiting for their connections to break. */
  #disconnectNonMembers(node: SkeinNode): void {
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

  async #saveAddressBook(): Promise<void> {
    if (this.#addressBook.changes === this.#savedChanges) return;
    this.#savedChanges = this.#addressBook.changes;
    this.#saving = this.#saving.then(() =>
      saveAddressBook(this.#options.home, this.#addressBook, this.#options.logger),
    );
    await this.#saving;
  }
}
