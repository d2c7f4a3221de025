import { failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { decodeMessage } from '../../formats/request-type.ts';
import { messages } from '../../formats/requests.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { boundedAddressLists, type AddressBook } from './address-book.ts';
import type { Libp2pFrames } from './frame-transport.ts';
import { syncTimeoutMs } from './limits.ts';

const service = 'membership';
const announceDelayMs = 20;
/** The delay before acting on differing digests, which lets the signer of a change announce it first. */
const compareDelayMs = 1_000;

export interface MembershipSyncParts {
  readonly membership: MembershipSet;
  readonly addressBook: AddressBook;
  readonly frames: Pick<Libp2pFrames, 'self' | 'connected' | 'isConnected' | 'watchPeers'>;
  readonly streams: ByteStreams;
  readonly ownAddresses: () => readonly string[];
  readonly logger: Logger;
}

/**
 * Synchronises membership and addresses. Peers exchange their full state when they connect, and the signer of a change
 * sends it to all connected peers. Receivers do not forward it, since each would send it to all the others; a peer that
 * missed it notices that its digest differs.
 */
export class MembershipSync {
  readonly #parts: MembershipSyncParts;
  readonly #running = new Set<NodeId>();
  readonly #again = new Set<NodeId>();
  /** Both digests at the last comparison with each peer. */
  readonly #compared = new Map<NodeId, string>();
  #timer: NodeJS.Timeout | null = null;
  #comparing: NodeJS.Timeout | null = null;
  #isMerging = false;
  #unsubscribe: () => void = () => undefined;

  constructor(parts: MembershipSyncParts) {
    this.#parts = parts;
    parts.streams.handle(service, (stream) => this.#respond(stream));
    parts.frames.watchPeers((peer, connected) => {
      // Only the peer with the lower id starts the exchange, since it syncs both ways.
      if (connected && parts.frames.self < peer) this.#exchange(peer);
    });
  }

  start(): void {
    this.#unsubscribe = this.#parts.membership.onChange(() => {
      if (!this.#isMerging) this.announce();
    });
  }

  /** Exchanges members and addresses with every connected peer. */
  announce(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      for (const peer of this.#parts.frames.connected()) this.#exchange(peer);
    }, announceDelayMs);
  }

  stop(): void {
    this.#unsubscribe();
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#comparing !== null) clearTimeout(this.#comparing);
    this.#timer = null;
  }

  /**
   * Starts an exchange if the peer's membership digest differs from ours, but only once per pair of digests. Sets can
   * stay different, such as when the peer's version keeps records that this one discards.
   */
  compare(peer: NodeId, digest: string): void {
    const { membership, frames } = this.#parts;
    const both = (): string => `${digest} ${membership.digest}`;
    const differs = (): boolean =>
      digest !== membership.digest && this.#compared.get(peer) !== both() && frames.isConnected(peer);
    if (this.#comparing !== null || !differs()) return;
    this.#comparing = setTimeout(() => {
      this.#comparing = null;
      if (!differs()) return;
      this.#compared.set(peer, both());
      this.#exchange(peer);
    }, compareDelayMs);
  }

  /** Runs at most one exchange per peer. Requests that arrive meanwhile are coalesced into one more exchange. */
  #exchange(peer: NodeId): void {
    if (this.#running.has(peer)) {
      this.#again.add(peer);
      return;
    }
    this.#running.add(peer);
    void this.#initiate(peer)
      .catch((cause: unknown) => {
        this.#compared.delete(peer);
        this.#parts.logger.debug('membership exchange failed', { peer, cause: String(cause) });
      })
      .finally(() => {
        this.#running.delete(peer);
        if (this.#again.delete(peer) && this.#parts.frames.isConnected(peer)) this.#exchange(peer);
      });
  }

  async #initiate(peer: NodeId): Promise<void> {
    const stream = await this.#parts.streams.open(peer, service, { signal: AbortSignal.timeout(syncTimeoutMs) });
    await stream.write(this.#document());
    await stream.closeWrite();
    this.#merge(peer, await readAll(stream));
  }

  async #respond(stream: ByteStream): Promise<void> {
    const timer = setTimeout(() => {
      stream.abort('the exchange took too long');
    }, syncTimeoutMs);
    try {
      this.#merge(stream.peer, await readAll(stream));
      await stream.write(this.#document());
      await stream.closeWrite();
    } finally {
      clearTimeout(timer);
    }
  }

  #document(): Uint8Array {
    const { membership, addressBook, frames, ownAddresses } = this.#parts;
    const addresses = { ...addressBook.toJson((id) => membership.isMember(id)), [frames.self]: ownAddresses() };
    return Buffer.from(JSON.stringify({ version: 1, membership: membership.encode(), addresses }));
  }

  #merge(peer: NodeId, bytes: Uint8Array): void {
    const { membership, addressBook, frames, logger } = this.#parts;
    const document = decodeMessage(messages.membership, bytes);
    if (document === undefined) {
      logger.warn('a peer sent no membership list', { peer });
      return;
    }
    this.#isMerging = true;
    const merged = membership.merge(document.membership);
    this.#isMerging = false;
    if (!merged.ok) logger.warn('a membership list was refused', { peer, failure: merged.failure.message });
    for (const [id, addresses] of boundedAddressLists(document.addresses)) {
      if (id === frames.self || !membership.isMember(id)) continue;
      if (id === peer) addressBook.add(id, addresses);
      else if (!frames.isConnected(id)) addressBook.addSecondHand(id, addresses);
    }
  }
}

async function readAll(stream: ByteStream): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream.chunks) {
    bytes += chunk.length;
    if (bytes > messages.membership.bytesMax) {
      stream.abort('too long');
      throw failureError(
        'limit-reached',
        msg('network.membershipDataTooLarge', {
          peer: stream.peer,
          max: String(messages.membership.bytesMax),
        }),
      );
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, bytes);
}
