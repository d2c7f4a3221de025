import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeFailure, ok, toFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { nameReuseMs, type FileView, type ViewFlaw, type ViewRequest } from '../../ports/file-view.ts';
import type { HelperProcess } from '../../ports/helper-process.ts';
import type { ViewJournal } from '../../ports/view-journal.ts';
import type { ViewSource } from '../../ports/view-source.ts';
import { callSource } from './call-source.ts';
import type { ServerCommand, ServerReport, ServerRequest } from './messages.ts';
import { restoreFailure, restoreFlaw } from './restore-texts.ts';

export type StartServer = (onReport: (report: ServerReport) => void) => HelperProcess<ServerCommand>;

interface OpenView {
  readonly name: string;
  readonly source: ViewSource;
  readonly calls: AbortController;
  readonly failed: PromiseWithResolvers<Failure>;
  failure: Failure | null;
}

/** A server that is silent for this long is killed, which makes the kernel end every request that waits for it. */
const silenceMs = 60_000;
/** systemd-logind waits five seconds before it lets the machine sleep. */
const beforeSleepMs = 4_000;

const stopped = makeFailure('cancelled', msg('fuse.ended'));

/** The node's side of one run of the view server. */
export class ServerConnection {
  readonly exited: Promise<void>;
  readonly #server: HelperProcess<ServerCommand>;
  readonly #mount = Promise.withResolvers<string | ViewFlaw>();
  readonly #views = new Map<number, OpenView>();
  readonly #requests = new Map<number, (result: Result<ViewJournal | null>) => void>();
  /** The names that the kernel may still remember, each with the end of that time. */
  readonly #recentNames = new Map<string, Promise<void>>();
  readonly #onIdle: () => void;
  /** Why the server can no longer be used. */
  #end: Failure | null = null;
  #lastView = 0;
  #lastRequest = 0;

  constructor(start: StartServer, onIdle: () => void) {
    this.#onIdle = onIdle;
    this.#server = start((report) => this.#receive(report));
    this.exited = this.#server.exited.then((detail) =>
      this.#endAll(makeFailure('internal', msg('fuse.serverGone', { detail }))),
    );
    void this.#within(silenceMs, this.#mount.promise);
  }

  get isUsable(): boolean {
    return this.#end === null;
  }

  /** Whether the server has exited without being told to. Its mount is then still there. */
  get hasDied(): boolean {
    return this.#end !== null && this.#end !== stopped;
  }

  get isIdle(): boolean {
    return this.#views.size === 0;
  }

  /** Why the server could not mount; null once it has. */
  async flaw(): Promise<ViewFlaw | null> {
    const mount = await this.#mount.promise;
    return typeof mount === 'string' ? null : mount;
  }

  async open({ source, name = randomBytes(8).toString('hex'), ...folders }: ViewRequest): Promise<Result<FileView>> {
    const number = ++this.#lastView;
    const view: OpenView = {
      name,
      source,
      calls: new AbortController(),
      failed: Promise.withResolvers(),
      failure: null,
    };
    this.#views.set(number, view);
    const mount = await this.#mount.promise;
    if (typeof mount !== 'string') {
      this.#forget(number);
      return { ok: false, failure: makeFailure('precondition-failed', mount.reason, mount.remedy) };
    }

    await this.#recentNames.get(name);
    const settings = { ...folders, name, mark: randomBytes(16).toString('hex') };
    const opened = await this.#within(silenceMs, this.#request({ type: 'open', view: number, settings }));
    if (!opened.ok) {
      this.#forget(number);
      return opened;
    }
    let closed: Promise<Result<ViewJournal>> | undefined;
    return ok({
      path: join(mount, settings.name),
      env: { SKEIN_VIEW_MARK: settings.mark },
      failed: view.failed.promise,
      close: () => (closed ??= this.#close(number, view)),
      discard: async () => {
        if (!this.#views.has(number)) return;
        this.#forget(number);
        await this.#within(silenceMs, this.#request({ type: 'discard', view: number }));
        this.#retire(name);
      },
    });
  }

  async endWaiting(failure: Failure): Promise<void> {
    await this.#within(beforeSleepMs, this.#request({ type: 'end-waiting', failure }));
  }

  resume(): void {
    this.#server.send({ type: 'resume' });
  }

  async stop(): Promise<void> {
    this.#endAll(stopped);
    this.#server.disconnect();
    await this.#within(silenceMs, this.exited);
  }

  async #close(number: number, view: OpenView): Promise<Result<ViewJournal>> {
    const result = await this.#request({ type: 'close', view: number });
    if (!result.ok) this.#fail(number, result.failure);
    this.#forget(number);
    this.#retire(view.name);
    if (view.failure === null && result.ok && result.value !== null) return ok(result.value);
    return { ok: false, failure: view.failure ?? stopped };
  }

  #receive(report: ServerReport): void {
    switch (report.type) {
      case 'mounted':
        return this.#mount.resolve(report.path);
      case 'flaw':
        this.#mount.resolve(restoreFlaw(report.flaw));
        return void this.stop();
      case 'done': {
        const { id, result } = report;
        this.#requests.get(id)?.(result.ok ? result : { ok: false, failure: restoreFailure(result.failure) });
        return void this.#requests.delete(id);
      }
      case 'call':
        return void this.#answer(report);
      case 'failed':
        return this.#fail(report.view, restoreFailure(report.failure));
    }
  }

  async #answer({ view: number, id, call }: Extract<ServerReport, { type: 'call' }>): Promise<void> {
    const view = this.#views.get(number);
    if (view === undefined || view.failure !== null) return;
    try {
      const answer = await callSource(view.source, call, view.calls.signal);
      this.#server.send({ type: 'answer', view: number, id, answer });
    } catch (error) {
      const failure = toFailure(error);
      this.#fail(number, failure);
      this.#server.send({ type: 'fail', view: number, failure });
    }
  }

  #request(request: ServerRequest): Promise<Result<ViewJournal | null>> {
    if (this.#end !== null) return Promise.resolve({ ok: false, failure: this.#end });
    const id = ++this.#lastRequest;
    this.#server.send({ ...request, id });
    return new Promise((resolve) => this.#requests.set(id, resolve));
  }

  async #within<Value>(timeoutMs: number, answer: Promise<Value>): Promise<Value> {
    const timer = setTimeout(() => this.#server.kill(), timeoutMs);
    return answer.finally(() => clearTimeout(timer));
  }

  #fail(number: number, failure: Failure): void {
    const view = this.#views.get(number);
    if (view === undefined || view.failure !== null) return;
    view.failure = failure;
    view.failed.resolve(failure);
    view.calls.abort();
  }

  #forget(number: number): void {
    const view = this.#views.get(number);
    this.#views.delete(number);
    view?.calls.abort();
    if (this.isIdle && this.isUsable) this.#onIdle();
  }

  #retire(name: string): void {
    const forgotten = sleep(nameReuseMs).then(() => {
      if (this.#recentNames.get(name) === forgotten) this.#recentNames.delete(name);
    });
    this.#recentNames.set(name, forgotten);
  }

  #endAll(failure: Failure): void {
    this.#end ??= failure;
    this.#mount.resolve({ reason: failure.message, isAbsent: false });
    for (const number of this.#views.keys()) this.#fail(number, failure);
    for (const resolve of this.#requests.values()) resolve({ ok: false, failure });
    this.#requests.clear();
  }
}
