import type { Connection, Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { compareText, nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Logger } from '../../ports/logger.ts';
import type { FrameTransport } from '../../ports/transport.ts';
import { bestConnection, peerOf, relayOf } from './connections.ts';
import type { SkeinNode } from './create-node.ts';
import { FrameLink } from './frame-link.ts';
import { frameBytesMax } from '../../core/machine/limits.ts';
import { openTimeoutMs } from './limits.ts';
import { HeartbeatPolicy } from './heartbeat-policy.ts';
import { isReportFrame, type ReportTransport } from './report-frames.ts';

const protocol = '/skein/frames/1';
const reopenDelayMs = 100;

/** A frame that holds only the format version and no messages. */
const heartbeatFrame = Uint8Array.of(8, 1);
const isHeartbeat = (frame: Uint8Array): boolean => frame.length === 2 && frame[0] === 8 && frame[1] === 1;

/**
 * Sends frames over one long-lived stream per pair of peers. The peer with the smaller id opens it, so that there is
 * only one.
 */
export class Libp2pFrames implements FrameTransport, ReportTransport {
  readonly self: NodeId;
  readonly heartbeats: HeartbeatPolicy;
  readonly #logger: Logger;
  readonly #links = new Map<NodeId, FrameLink>();
  readonly #opening = new Set<NodeId>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #heartbeatTimer: NodeJS.Timeout | null = null;
  readonly #watchers: ((peer: NodeId, connected: boolean) => void)[] = [];
  #node: SkeinNode | null = null;
  #frameHandler: (from: NodeId, frame: Uint8Array) => void = () => undefined;
  #reportHandler: (from: NodeId, frame: Uint8Array) => void = () => undefined;
  #peerHandler: (peer: NodeId, connected: boolean) => void = () => undefined;
  readonly counters = { framesSent: 0, framesReceived: 0, framesDropped: 0, bytesSent: 0, bytesReceived: 0 };

  constructor(self: NodeId, logger: Logger, isInExchange: (peer: NodeId) => boolean) {
    this.self = self;
    this.heartbeats = new HeartbeatPolicy({
      self,
      isInExchange,
      others: () => this.#links.size,
      now: () => performance.now(),
    });
    this.#logger = logger;
  }

  send(to: NodeId, frame: Uint8Array): void {
    const isQueued = frame.length > 0 && frame.length <= frameBytesMax && this.#links.get(to)?.send(frame) === true;
    if (!isQueued) {
      this.counters.framesDropped += 1;
      return;
    }
    this.counters.framesSent += 1;
    this.counters.bytesSent += frame.length;
  }

  sendReport(to: NodeId, topic: string, frame: Uint8Array): void {
    this.#links.get(to)?.sendReport(topic, frame);
  }

  connected(): readonly NodeId[] {
    return [...this.#links.keys()];
  }

  isConnected(peer: NodeId): boolean {
    return this.#links.has(peer);
  }

  /** Returns the connection that carries this peer's frames. */
  connectionTo(peer: NodeId): Connection | undefined {
    return this.#links.get(peer)?.connection;
  }

  /** Whether this connection is redundant because another one to the same peer carries the frames. */
  isSpare(connection: Connection): boolean {
    return (this.connectionTo(peerOf(connection)) ?? connection) !== connection;
  }

  onFrame(handler: (from: NodeId, frame: Uint8Array) => void): void {
    this.#frameHandler = handler;
  }

  onReport(handler: (from: NodeId, frame: Uint8Array) => void): void {
    this.#reportHandler = handler;
  }

  onPeer(handler: (peer: NodeId, connected: boolean) => void): void {
    this.#peerHandler = handler;
  }

  /** Adds a listener. The port's single `onPeer` handler belongs to the runtime. */
  watchPeers(watcher: (peer: NodeId, connected: boolean) => void): void {
    this.#watchers.push(watcher);
  }

  async attach(node: SkeinNode): Promise<void> {
    this.#node = node;
    await node.handle(
      protocol,
      (stream, connection) => {
        this.#accept(stream, connection);
      },
      { maxInboundStreams: 4, maxOutboundStreams: 4 },
    );
    node.addEventListener('connection:open', (event) => {
      this.#open(nodeId(event.detail.remotePeer.toString()));
    });
    // `attach` runs once for each port that is tried.
    if (this.#heartbeatTimer !== null) clearTimeout(this.#heartbeatTimer);
    this.#sendHeartbeats();
  }

  detach(): void {
    this.#node = null;
    if (this.#heartbeatTimer !== null) clearTimeout(this.#heartbeatTimer);
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    for (const link of [...this.#links.values()]) link.close('stopping');
  }

  /**
   * Sends a heartbeat to the peers that were sent nothing else. Heartbeats are aligned to the wall clock on all
   * machines, so that an idle machine wakes once for all of them.
   */
  #sendHeartbeats(): void {
    const { everyMs } = this.heartbeats;
    for (const link of this.#links.values())
      if (this.heartbeats.isDue(link.peer, link.sentAt)) link.send(heartbeatFrame);
    const waitMs = everyMs - (Date.now() % everyMs);
    this.#heartbeatTimer = setTimeout(() => this.#sendHeartbeats(), waitMs < everyMs / 4 ? waitMs + everyMs : waitMs);
  }

  #accept(stream: Stream, connection: Connection): void {
    const peer = nodeId(connection.remotePeer.toString());
    // Only the peer with the smaller id may open the stream; two streams would break the order of frames.
    if (this.#node === null || compareText(peer, this.self) > 0) {
      stream.abort(new Error('this side opens the frame stream'));
      return;
    }
    this.#install(peer, connection, stream);
  }

  #open(peer: NodeId): void {
    if (compareText(this.self, peer) > 0 || this.#opening.has(peer)) return;
    const connection = this.#connectionNeedingStream(peer);
    if (connection === undefined) return;
    this.#opening.add(peer);
    void this.#openStream(peer, connection)
      .catch((cause: unknown) => {
        this.#logger.debug('frame stream could not be opened', { peer, cause: String(cause) });
      })
      .finally(() => {
        this.#opening.delete(peer);
        this.#openLater(peer);
      });
  }

  /** The peer's best connection, if there is no frame stream yet or the stream can move there from a relay. */
  #connectionNeedingStream(peer: NodeId): Connection | undefined {
    const best = bestConnection(this.#node?.getConnections(peerIdFromString(peer)));
    const current = this.connectionTo(peer);
    return current === undefined || (!current.direct && best?.direct === true) ? best : undefined;
  }

  async #openStream(peer: NodeId, connection: Connection): Promise<void> {
    const stream = await connection.newStream(protocol, {
      signal: AbortSignal.timeout(openTimeoutMs),
      maxOutboundStreams: 4,
    });
    if (this.#node === null || stream.status !== 'open') stream.abort(new Error('stopping'));
    else this.#install(peer, connection, stream);
  }

  /** Retries only while a connection exists; otherwise the dialler makes a new one. */
  #openLater(peer: NodeId): void {
    if (this.#connectionNeedingStream(peer) === undefined) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      this.#open(peer);
    }, reopenDelayMs);
    this.#timers.add(timer);
  }

  #install(peer: NodeId, connection: Connection, stream: Stream): void {
    const previous = this.#links.get(peer);
    // Leaving a relay is not reported as a disconnect, which could start an election. Frames in flight may be lost.
    const leavesRelay = previous?.connection.direct === false && connection.direct;
    if (leavesRelay) previous.retire();
    else previous?.close('replaced by a newer stream');
    const link: FrameLink = new FrameLink(peer, connection, stream, {
      onFrame: (frame) => {
        if (isHeartbeat(frame)) return;
        if (isReportFrame(frame)) return this.#reportHandler(peer, frame);
        this.counters.framesReceived += 1;
        this.counters.bytesReceived += frame.length;
        this.#frameHandler(peer, frame);
      },
      onClosed: () => {
        if (this.#links.get(peer) !== link) return;
        this.#links.delete(peer);
        this.#announce(peer, false);
        this.#openLater(peer);
      },
    });
    this.#links.set(peer, link);
    if (leavesRelay) this.#logger.info('peer connected directly', { peer });
    else this.#announce(peer, true);
  }

  #announce(peer: NodeId, connected: boolean): void {
    const via = relayOf(this.connectionTo(peer));
    this.#logger.info(connected ? 'peer connected' : 'peer disconnected', via === null ? { peer } : { peer, via });
    for (const watcher of this.#watchers) watcher(peer, connected);
    this.#peerHandler(peer, connected);
  }
}
