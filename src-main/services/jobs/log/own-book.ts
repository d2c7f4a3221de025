import { fail, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { firstPage } from '../../../core/book/book.ts';
import { Unanswered } from '../../../core/book/line.ts';
import type { BookCopy } from '../../../core/book/page.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandResult } from '../../../core/state-machine/command.ts';
import { Requests, type ProposeOptions } from '../../../runtime/requests.ts';
import { bookService } from './book-line.ts';
import { BookWriter, type BookWriterOptions } from './book-writer.ts';

export interface OwnBookOptions extends Omit<BookWriterOptions, 'author' | 'service' | 'first' | 'connected'> {
  readonly connected: () => readonly NodeId[];
  /** From 0 to 1. */
  readonly random: () => number;
}

/** The jobs that this machine gives out itself. */
export class OwnBook {
  readonly author: NodeId;
  readonly #writer: BookWriter;
  readonly #requests: Requests;
  readonly #unanswered = new Unanswered();
  readonly #heard: (event: NodeEvent) => void;

  constructor(options: OwnBookOptions) {
    const { self, run, clock } = options;
    this.author = self;
    this.#heard = options.heard;
    this.#writer = new BookWriter({
      ...{ ...options, author: self, service: bookService },
      first: () => firstPage(self, options.random()),
      connected: (isUsed) => (isUsed ? options.connected() : []),
      heard: (event) => this.#hear(event),
    });
    this.#requests = new Requests({
      ...{ client: run, clock },
      submit: (request) => {
        this.#unanswered.add(request);
        this.#writer.consider(self, request);
      },
      hasCoordinator: () => true,
    });
  }

  /** Null while it cannot be read or written. */
  get copy(): BookCopy | null {
    return this.#writer.copy;
  }

  start(): Promise<void> {
    return this.#writer.start();
  }

  async stop(): Promise<void> {
    this.#requests.end(fail('not-running', 'This machine is leaving its swarm, or stops.').failure);
    await this.#writer.stop();
  }

  /** Machines that are here and cannot be given anything before they are updated. */
  olderMachines(): readonly NodeId[] {
    return this.#writer.olderMachines();
  }

  isHere(node: NodeId): boolean {
    return this.#writer.isHere(node);
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const { copy, failure } = this.#writer;
    return copy === null && failure.code === 'corrupt'
      ? Promise.resolve({ ok: false, failure })
      : this.#requests.propose(command, options);
  }

  lookSoon(): void {
    this.#writer.lookSoon();
  }

  #hear(event: NodeEvent): void {
    this.#tell(event);
    if (event.type === 'applied' && event.request !== null)
      this.#unanswered.answeredBy({ ...event, request: event.request });
    if (event.type !== 'state-replaced' || this.copy === null) return;
    for (const answer of this.#unanswered.answeredIn(this.copy)) this.#tell({ type: 'request-answered', ...answer });
    for (const request of this.#unanswered.list()) this.#writer.consider(this.author, request);
  }

  #tell(event: NodeEvent): void {
    this.#heard(event);
    this.#requests.onEvent(event);
  }
}
