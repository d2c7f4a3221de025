import { FailureError, fail, failureIn, valueOf } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { largeMessageBytesMax, largeMessageCopiesMax } from '../../core/machine/limits.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { quorumOf } from '../../core/paxos/voters.ts';
import type { LargeBody } from '../../core/queues/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { Gate } from '../common/concurrency.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import { askToKeep, whileComing } from '../common/still-coming.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { ContentExchange } from '../files/content-exchange.ts';
import { isTicket, type PromisedCopies, type PromisedCopy } from '../files/promised-copies.ts';
import type { Replica } from '../log/replica.ts';

const service = 'keep-copy';
const messageBytesMax = 4 * 1_024;
/** Contents that come here to be kept at the same time. */
const takenAtOnce = 4;
/**
 * What the log does not hold after this long never got there. A gigabyte may take hours to the last of the machines that
 * are to keep it, and only then does the log get it.
 */
const unloggedMsMax = 24 * 3_600_000;
/** Between looks at what the log still needs. */
const lookMs = 1_000;
/** After a look at which no majority answered. */
const lookAgainMs = 10_000;

export interface CopyKeepersOptions {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly copies: PromisedCopies;
  readonly replica: Replica;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  /** Whether the disk has room for so many bytes of others. */
  readonly takes: (bytes: number) => Promise<boolean>;
}

interface Kept {
  readonly copy: PromisedCopy;
  readonly since: number;
  wasLogged: boolean;
}

/**
 * Machines that keep the bytes of a message for each other: as many as voters make a majority, so that the loss of one of them
 * loses nothing that the log has confirmed. Each lets go when the log no longer has the message.
 */
export class CopyKeepers {
  readonly #options: CopyKeepersOptions;
  readonly #kept = new Map<string, Kept>();
  readonly #gate = new Gate(takenAtOnce);
  #unsubscribe: (() => void) | null = null;
  #isStopped = false;
  #look: { readonly at: number; readonly cancel: () => void } | null = null;

  private constructor(options: CopyKeepersOptions) {
    this.#options = options;
    options.streams.handle(service, (stream) => this.#serve(stream));
  }

  static async open(options: CopyKeepersOptions): Promise<CopyKeepers> {
    const keepers = new CopyKeepers(options);
    for (const copy of await options.copies.all()) keepers.#remember(copy);
    return keepers;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onEvent((event) => {
      this.#notePut(event);
      if (changesQueues(event)) this.#lookIn(lookMs);
    });
    this.#lookIn(lookMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
    this.#look?.cancel();
  }

  /** Makes sure that enough machines keep a content of this one's store. Throws a FailureError when too few can. */
  async keep(content: Omit<LargeBody, 'at'>, signal: AbortSignal): Promise<LargeBody> {
    const { self, replica, connected, roleOf } = this.#options;
    await this.#promise(content);
    const { config } = replica.status();
    const least = Math.min(largeMessageCopiesMax, config === null ? 1 : quorumOf(config));
    // Where one machine votes alone another has a copy of the log, too, as long as there is one.
    const wanted = Math.max(2, least);
    const voters = config?.voters.map(({ node }) => node) ?? [];
    const others = connected()
      .filter((node) => roleOf(node) !== null && roleOf(node) !== 'observer')
      .sort((left, right) => Number(voters.includes(right)) - Number(voters.includes(left)));
    const at = [self];
    while (at.length < wanted && others.length > 0) {
      const asked = others.splice(0, wanted - at.length);
      const kept = await Promise.all(asked.map((node) => this.#ask(node, content, signal)));
      at.push(...asked.filter((_, place) => kept[place]));
    }
    signal.throwIfAborted();
    if (at.length >= least) return { ...content, at };
    throw new FailureError(
      fail(
        'peer-unreachable',
        `Only ${at.length} of the ${least} machines that should keep this message can take it now.`,
        'Nothing was put. Try again when more machines are on and have room on their disks.',
      ).failure,
    );
  }

  async #ask(node: NodeId, content: Omit<LargeBody, 'at'>, signal: AbortSignal): Promise<boolean> {
    const { streams, logger } = this.#options;
    try {
      return await askToKeep(streams, node, service, content, signal);
    } catch (error) {
      logger.debug('a machine did not take a copy', { node, reason: String(error) });
      return false;
    }
  }

  async #serve(stream: ByteStream): Promise<void> {
    const { clock, logger, roleOf } = this.#options;
    try {
      const content = contentIn(await new StreamReader(stream).message(messageBytesMax));
      const role = roleOf(stream.peer);
      if (role === null || role === 'observer') throw malformed('a wish of a machine that may not use queues');
      const failure = await whileComing(stream, clock, (signal) =>
        this.#gate.run(() => this.#take(content, stream.peer, signal)),
      ).then(() => null, failureIn);
      if (failure !== null) logger.info('a copy could not be kept', { peer: stream.peer, ...failure });
      await writeMessage(stream, failure === null ? { kept: true } : { failure: failure.message });
      await stream.closeWrite();
    } catch (error) {
      logger.debug('a wish for a copy failed', { peer: stream.peer, reason: String(error) });
      stream.abort('no copy');
    }
  }

  async #take(content: Omit<LargeBody, 'at'>, from: NodeId, signal: AbortSignal): Promise<void> {
    const { exchange, takes } = this.#options;
    const { hash, bytes } = content;
    if (!(await takes(bytes)))
      throw new FailureError(fail('disk-full', 'The disk has no room for the messages of others.').failure);
    await this.#promise(content);
    const lengths = new Map([[hash, bytes]]);
    valueOf(await exchange.fetch([hash], { sources: () => [from], signal, lengths, isPublic: true }));
  }

  async #promise({ hash, ticket }: PromisedCopy): Promise<void> {
    await this.#options.copies.note({ hash, ticket });
    this.#remember({ hash, ticket });
    this.#lookIn(unloggedMsMax);
  }

  #remember(copy: PromisedCopy): void {
    this.#kept.set(copy.ticket, { copy, since: this.#options.clock.now(), wasLogged: false });
  }

  /** A message may be done before the next look, or be left out for its key. */
  #notePut(event: NodeEvent): void {
    if (this.#kept.size === 0 || event.type !== 'applied' || event.result.type !== 'messages-changed') return;
    const command = event.request?.command;
    if (command?.type !== 'messages-put') return;
    for (const { large } of command.messages) {
      const kept = large === undefined ? undefined : this.#kept.get(large.ticket);
      if (kept !== undefined) kept.wasLogged = true;
    }
  }

  /** The sooner of two looks counts. */
  #lookIn(ms: number): void {
    const { clock, logger } = this.#options;
    const at = clock.now() + ms;
    if (this.#isStopped || this.#kept.size === 0 || (this.#look !== null && this.#look.at <= at)) return;
    this.#look?.cancel();
    const cancel = clock.setTimer(ms, () => {
      this.#look = null;
      this.#letGo()
        .catch((error: unknown) => logger.warn('a copy was not let go', { reason: String(error) }))
        .finally(() => this.#lookIn(unloggedMsMax));
    });
    this.#look = { at, cancel };
  }

  async #letGo(): Promise<void> {
    const { replica, clock, copies, store } = this.#options;
    // What this machine knows of the log may be older than what it has promised.
    if (!(await replica.readIndex()).ok) return this.#lookIn(lookAgainMs);
    const logged = replica.state().queues.tickets();
    const missing = [...this.#kept.values()].filter(({ copy }) => !logged.has(copy.ticket));
    for (const { copy } of missing.filter((kept) => kept.wasLogged || clock.now() - kept.since > unloggedMsMax)) {
      this.#kept.delete(copy.ticket);
      await copies.forget(copy);
      await letGoSoon(store, [copy.hash]);
    }
    for (const ticket of logged) {
      const kept = this.#kept.get(ticket);
      if (kept !== undefined) kept.wasLogged = true;
    }
  }
}

const changesQueues = (event: NodeEvent): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some(({ type }) => type === 'queue-changed'));

function contentIn(message: unknown): Omit<LargeBody, 'at'> {
  const { hash, bytes, ticket } = isRecord(message) ? message : {};
  const isSize =
    typeof bytes === 'number' && Number.isSafeInteger(bytes) && bytes >= 0 && bytes <= largeMessageBytesMax;
  if (typeof hash !== 'string' || !/^[0-9a-f]{64}$/.test(hash) || !isSize || !isTicket(ticket))
    throw malformed('a wish for a copy of nothing');
  return { hash: hash as ContentHash, bytes, ticket };
}
