import { FailureError, fail, toFailure, unwrapResult } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import { largeMessageBytesMax, largeMessageCopiesMax } from '../../core/machine/limits.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { quorumOf } from '../../core/paxos/voters.ts';
import type { LargeBody } from '../../core/queues/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { ConcurrencyLimiter } from '../common/concurrency.ts';
import { expireSoon } from '../common/retention-periods.ts';
import { requestRemoteCopy, withTransferKeepAlive } from '../common/transfer-keepalive.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { BlobExchange } from '../files/transfer/blob-exchange.ts';
import { isTicket, type PromisedCopies, type PromisedCopy } from '../files/transfer/promised-copies.ts';
import type { Replica } from '../replica/replica.ts';

const service = 'keep-copy';
const messageBytesMax = 4 * 1_024;
/** How many copies this machine fetches concurrently. */
const concurrentFetchesMax = 4;
/**
 * A copy whose message is not in the log after this long is assumed never to get there. A gigabyte may take hours to
 * reach the last replica, and only then is the message logged.
 */
const unloggedMsMax = 24 * 3_600_000;
/** Delay before checking which copies the log still needs. */
const sweepMs = 1_000;
/** Retry delay after a check that reached no majority. */
const sweepRetryMs = 10_000;

export interface MessageBodyReplicatorOptions {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly copies: PromisedCopies;
  readonly replica: Replica;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  /** Whether the disk has space for `bytes` from other machines. */
  readonly takes: (bytes: number) => Promise<boolean>;
}

interface HeldCopy {
  readonly copy: PromisedCopy;
  readonly since: number;
  wasLogged: boolean;
}

/**
 * Replicates the bodies of large queue messages to as many machines as form a majority of voters, so that losing one
 * machine loses no confirmed message. Each machine drops its copy once the message is gone from the log.
 */
export class MessageBodyReplicator {
  readonly #options: MessageBodyReplicatorOptions;
  readonly #held = new Map<string, HeldCopy>();
  readonly #gate = new ConcurrencyLimiter(concurrentFetchesMax);
  #unsubscribe: (() => void) | null = null;
  #isStopped = false;
  #sweepTimer: { readonly at: number; readonly cancel: () => void } | null = null;

  private constructor(options: MessageBodyReplicatorOptions) {
    this.#options = options;
    options.streams.handle(service, (stream) => this.#serve(stream));
  }

  static async open(options: MessageBodyReplicatorOptions): Promise<MessageBodyReplicator> {
    const replicator = new MessageBodyReplicator(options);
    for (const copy of await options.copies.all()) replicator.#remember(copy);
    return replicator;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onEvent((event) => {
      this.#markLogged(event);
      if (changesQueues(event)) this.#scheduleSweep(sweepMs);
    });
    this.#scheduleSweep(sweepMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
    this.#sweepTimer?.cancel();
  }

  /** Ensures that enough machines hold a copy of a blob in the local store. Throws a FailureError if too few can. */
  async replicate(content: Omit<LargeBody, 'at'>, signal: AbortSignal): Promise<LargeBody> {
    const { self, replica, connected, roleOf } = this.#options;
    await this.#promise(content);
    const { config } = replica.status();
    const required = Math.min(largeMessageCopiesMax, config === null ? 1 : quorumOf(config));
    // With a single voter, another machine, if there is one, has a copy of the log, so the body gets a second copy too.
    const wanted = Math.max(2, required);
    const voters = config?.voters.map(({ node }) => node) ?? [];
    const others = connected()
      .filter((node) => roleOf(node) !== null && roleOf(node) !== 'observer')
      .sort((left, right) => Number(voters.includes(right)) - Number(voters.includes(left)));
    const at = [self];
    while (at.length < wanted && others.length > 0) {
      const asked = others.splice(0, wanted - at.length);
      const kept = await Promise.all(asked.map((node) => this.#requestCopy(node, content, signal)));
      at.push(...asked.filter((_, position) => kept[position]));
    }
    signal.throwIfAborted();
    if (at.length >= required) return { ...content, at };
    throw new FailureError(
      fail(
        'peer-unreachable',
        msg('messaging.tooFewReplicas', { count: at.length, required }),
        msg('messaging.nothingEnqueued'),
      ).failure,
    );
  }

  async #requestCopy(node: NodeId, content: Omit<LargeBody, 'at'>, signal: AbortSignal): Promise<boolean> {
    const { streams, logger } = this.#options;
    try {
      return await requestRemoteCopy(streams, node, service, content, signal);
    } catch (error) {
      logger.debug('a machine did not take a copy', { node, reason: String(error) });
      return false;
    }
  }

  async #serve(stream: ByteStream): Promise<void> {
    const { clock, logger, roleOf } = this.#options;
    try {
      const content = parseCopyRequest(await new StreamReader(stream).message(messageBytesMax));
      const role = roleOf(stream.peer);
      if (role === null || role === 'observer') throw malformed('a wish of a machine that may not use queues');
      const failure = await withTransferKeepAlive(stream, clock, (signal) =>
        this.#gate.run(() => this.#fetchCopy(content, stream.peer, signal)),
      ).then(() => null, toFailure);
      if (failure !== null) logger.info('a copy could not be kept', { peer: stream.peer, ...failure });
      await writeMessage(stream, failure === null ? { kept: true } : { failure: failure.message });
      await stream.closeWrite();
    } catch (error) {
      logger.debug('a wish for a copy failed', { peer: stream.peer, reason: String(error) });
      stream.abort('no copy');
    }
  }

  async #fetchCopy(content: Omit<LargeBody, 'at'>, from: NodeId, signal: AbortSignal): Promise<void> {
    const { exchange, takes } = this.#options;
    const { hash, bytes } = content;
    if (!(await takes(bytes))) throw new FailureError(fail('disk-full', msg('messaging.noSpaceForReplicas')).failure);
    await this.#promise(content);
    const lengths = new Map([[hash, bytes]]);
    unwrapResult(await exchange.fetch([hash], { sources: () => [from], signal, lengths, isPublic: true }));
  }

  async #promise({ hash, ticket }: PromisedCopy): Promise<void> {
    await this.#options.copies.add({ hash, ticket });
    this.#remember({ hash, ticket });
    this.#scheduleSweep(unloggedMsMax);
  }

  #remember(copy: PromisedCopy): void {
    this.#held.set(copy.ticket, { copy, since: this.#options.clock.now(), wasLogged: false });
  }

  /**
   * Marks copies as logged when their message is put: it may be done before the next sweep, or be dropped as a
   * duplicate of its key.
   */
  #markLogged(event: NodeEvent): void {
    if (this.#held.size === 0 || event.type !== 'applied' || event.result.type !== 'messages-changed') return;
    const command = event.request?.command;
    if (command?.type !== 'messages-put') return;
    for (const { large } of command.messages) {
      const kept = large === undefined ? undefined : this.#held.get(large.ticket);
      if (kept !== undefined) kept.wasLogged = true;
    }
  }

  /** If a sweep is already scheduled, the earlier time wins. */
  #scheduleSweep(ms: number): void {
    const { clock, logger } = this.#options;
    const at = clock.now() + ms;
    if (this.#isStopped || this.#held.size === 0 || (this.#sweepTimer !== null && this.#sweepTimer.at <= at)) return;
    this.#sweepTimer?.cancel();
    const cancel = clock.setTimer(ms, () => {
      this.#sweepTimer = null;
      this.#releaseUnneeded()
        .catch((error: unknown) => logger.warn('a copy was not let go', { reason: String(error) }))
        .finally(() => this.#scheduleSweep(unloggedMsMax));
    });
    this.#sweepTimer = { at, cancel };
  }

  async #releaseUnneeded(): Promise<void> {
    const { replica, clock, copies, store } = this.#options;
    // The local log may be older than a promised copy, so catch up first.
    if (!(await replica.readIndex()).ok) return this.#scheduleSweep(sweepRetryMs);
    const logged = replica.state().queues.tickets();
    const missing = [...this.#held.values()].filter(({ copy }) => !logged.has(copy.ticket));
    for (const { copy } of missing.filter((kept) => kept.wasLogged || clock.now() - kept.since > unloggedMsMax)) {
      this.#held.delete(copy.ticket);
      await copies.forget(copy);
      await expireSoon(store, [copy.hash]);
    }
    for (const ticket of logged) {
      const kept = this.#held.get(ticket);
      if (kept !== undefined) kept.wasLogged = true;
    }
  }
}

const changesQueues = (event: NodeEvent): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some(({ type }) => type === 'queue-changed'));

function parseCopyRequest(message: unknown): Omit<LargeBody, 'at'> {
  const { hash, bytes, ticket } = isRecord(message) ? message : {};
  const isSize =
    typeof bytes === 'number' && Number.isSafeInteger(bytes) && bytes >= 0 && bytes <= largeMessageBytesMax;
  if (typeof hash !== 'string' || !/^[0-9a-f]{64}$/.test(hash) || !isSize || !isTicket(ticket))
    throw malformed('a wish for a copy of nothing');
  return { hash: hash as ContentHash, bytes, ticket };
}
