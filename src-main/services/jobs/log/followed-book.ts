import { fail, valueOf, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { BookReader, type BookNews } from '../../../core/book/line.ts';
import type { BookCopy } from '../../../core/book/page.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandResult, Request } from '../../../core/state-machine/command.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ByteStream } from '../../../ports/streams.ts';
import { inBatches } from '../../../runtime/batches.ts';
import { Requests, type ProposeOptions } from '../../../runtime/requests.ts';
import type { StreamReader } from '../../common/stream-messages.ts';
import { aliveMs, readNews, readWanted, writeKnown, writeNews, writeRequests } from './book-line.ts';

export interface FollowedBookOptions {
  /** Names this run of the process. */
  readonly run: string;
  readonly clock: Clock;
  readonly heard: (event: NodeEvent) => void;
  /** Others write it while its author is away. */
  readonly isShared?: boolean;
}

/** What people ask for. Whoever waits for a machine that is away is told so at once. */
const isOfPeople = ({ type }: Command): boolean =>
  type === 'tasks-cancelled' || type === 'tasks-retried' || type === 'job-arranged';

/** The jobs that another machine gives out, as far as it has told them. */
export class FollowedBook {
  readonly author: NodeId;
  readonly #options: FollowedBookOptions;
  readonly #reader: BookReader;
  readonly #requests: Requests;
  #line: ByteStream | null = null;
  /** One message after the other. */
  #said: Promise<void> = Promise.resolve();

  constructor(author: NodeId, options: FollowedBookOptions) {
    this.author = author;
    this.#options = options;
    this.#reader = new BookReader(author);
    const send = inBatches<Request>((requests) => this.#send(requests));
    this.#requests = new Requests({
      client: options.run,
      clock: options.clock,
      submit: (request) => {
        this.#reader.ask(request);
        send(request);
      },
      hasCoordinator: () => true,
    });
  }

  get copy(): BookCopy | null {
    return this.#reader.copy;
  }

  get isHere(): boolean {
    return this.#line !== null;
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    if (this.isHere || !isOfPeople(command)) return this.#requests.propose(command, options);
    return Promise.resolve(this.#options.isShared === true ? between : away);
  }

  get edition(): string {
    return this.#reader.edition;
  }

  restore(edition: string, copy: BookCopy): void {
    this.#reader.restore(edition, copy);
    this.#options.heard({ type: 'state-replaced', slot: copy.slot });
  }

  /** Until the writer ends the line, or it breaks. A newer one takes its place. */
  async follow(stream: ByteStream, reader: StreamReader, edition: string): Promise<void> {
    this.#line?.abort('there is a newer line');
    this.#line = stream;
    const beginning = this.#begin(stream, reader, edition);
    this.#said = beginning.catch(() => undefined);
    this.#send(this.#reader.requests);
    const stopSaying = this.#sayAlive(stream);
    try {
      await beginning;
      for (let news = await readNews(reader); news !== undefined; news = await readNews(reader)) {
        if (this.#line !== stream) return;
        if (news !== null) this.#hear(news);
      }
    } finally {
      stopSaying();
      if (this.#line === stream) this.#line = null;
    }
  }

  /** Nothing more comes of it. */
  end(failure: Failure): void {
    this.#line?.abort('the book is not followed any more');
    this.#requests.end(failure);
  }

  async #begin(stream: ByteStream, reader: StreamReader, edition: string): Promise<void> {
    const { copy, edition: earlier } = this.#reader;
    const isOther = this.#options.isShared === true && copy !== null && earlier !== edition;
    const branch = isOther ? { edition: earlier, slot: copy.slot } : null;
    await writeKnown(stream, { known: this.#reader.begin(edition), branch });
    if (isOther && (await readWanted(reader))) await writeNews(stream, { type: 'page', page: copy.page() });
  }

  #hear(news: BookNews): void {
    const heard = this.#reader.hear(news);
    const tell = (event: NodeEvent): void => {
      this.#options.heard(event);
      this.#requests.onEvent(event);
    };
    const slot = this.copy?.slot;
    // Of entries that do not fit some may have taken effect.
    if ((!heard.ok || heard.value.isReplaced) && slot !== undefined) tell({ type: 'state-replaced', slot });
    const { written, answered } = valueOf(heard);
    for (const { slot: at, logged, result, events } of written)
      tell({ type: 'applied', slot: at, request: logged.request, result, events });
    for (const answer of answered) this.#requests.onEvent({ type: 'request-answered', ...answer });
  }

  #send(requests: readonly Request[]): void {
    const line = this.#line;
    if (line === null) return;
    // What is not heard is said again on the next line.
    this.#said = this.#said.then(() => writeRequests(line, requests)).catch(() => line.abort('it takes no requests'));
  }

  #sayAlive(stream: ByteStream): () => void {
    let cancel = (): void => undefined;
    const later = (): void => {
      cancel = this.#options.clock.setTimer(aliveMs, () => {
        if (this.#line === stream) this.#send([]);
        later();
      });
    };
    later();
    return () => cancel();
  }
}

const away = fail(
  'peer-unreachable',
  'The machine that submitted this job gives out its tasks itself, and is out of reach.',
  'Ask again when it is back.',
);

const between = fail(
  'peer-unreachable',
  'The machine that submitted this job has just gone out of reach, and no other has taken its place yet.',
  'Ask again in half a minute.',
);
