import { makeFailure, ok, type Result } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ViewJournal } from '../../../ports/view-journal.ts';
import type { FuseDevice } from '../kernel/device.ts';
import type { KernelRequest } from '../kernel/requests.ts';
import type { SystemCalls } from '../kernel/system-calls.ts';
import type { ServerCommand, ServerReport, ServerRequest, ViewSettings } from '../messages.ts';
import { Dispatcher } from './dispatcher.ts';
import { MemoryBudget, serverBytesMax, viewBytesMax } from './memory-budget.ts';
import { failureOf, View } from './view.ts';

export interface ServerContext {
  readonly device: Pick<FuseDevice, 'reply'>;
  readonly setTimes: SystemCalls['setTimes'];
  readonly report: (report: ServerReport) => void;
}

const ended = makeFailure('cancelled', msg('fuse.ended'));

/** Holds the views of one mount, and takes the node's commands and the kernel's requests. */
export class ViewServer {
  readonly #context: ServerContext;
  readonly #views = new Map<number, View>();
  readonly #budget = new MemoryBudget(serverBytesMax);
  readonly #dispatcher: Dispatcher;

  constructor(context: ServerContext) {
    this.#context = context;
    this.#dispatcher = new Dispatcher(context.device, this.#views);
  }

  handleRequest(request: KernelRequest): void {
    this.#dispatcher.handle(request);
  }

  handleCommand(command: ServerCommand): void {
    switch (command.type) {
      case 'answer':
        return this.#views.get(command.view)?.receive(command.id, command.answer);
      case 'fail':
        return this.#views.get(command.view)?.fail(command.failure);
      case 'resume':
        return this.#dispatcher.resume();
      default:
        void this.#serve(command)
          .catch((error: unknown) => ({ ok: false, failure: failureOf(error) }) as const)
          .then((result) => this.#context.report({ type: 'done', id: command.id, result }));
    }
  }

  async #serve(request: ServerRequest): Promise<Result<ViewJournal | null>> {
    if (request.type === 'close') return this.#close(request.view);
    if (request.type === 'open') this.#open(request.view, request.settings);
    else if (request.type === 'discard') this.#remove(request.view);
    else this.#dispatcher.endWaiting(request.failure);
    return ok(null);
  }

  #open(number: number, settings: ViewSettings): void {
    const { report, setTimes } = this.#context;
    const view = new View(number, settings, {
      budget: new MemoryBudget(viewBytesMax, this.#budget),
      setTimes,
      callSource: (id, call) => report({ type: 'call', view: number, id, call }),
      onFailure: (failure) => {
        report({ type: 'failed', view: number, failure });
        this.#dispatcher.abandon(number);
      },
    });
    this.#views.set(number, view);
  }

  async #close(number: number): Promise<Result<ViewJournal>> {
    this.#dispatcher.abandon(number);
    const result = await this.#views.get(number)?.close();
    this.#remove(number);
    return result ?? { ok: false, failure: ended };
  }

  #remove(number: number): void {
    this.#views.get(number)?.stop(ended);
    this.#views.delete(number);
    this.#dispatcher.abandon(number);
  }
}
