/**
 * The source of a view on a worker, which asks the submitter. Only what the submitter has said makes a file missing or denied.
 * Its requests arrive at `source-server.ts`.
 */
import { failureError, FailureError, fallbackOnFailure, toResult } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { RequestType } from '../../../formats/request-type.ts';
import { messages, requests } from '../../../formats/requests.ts';
import type { ChangeReceiver, ReportedChanges, Staying } from '../../../formats/view-changes.ts';
import {
  concurrentRequestsMax,
  decodeEntry,
  isViewPath,
  programCharsMax,
  type Unserved,
} from '../../../formats/view-requests.ts';
import {
  sourceReadBytesMax,
  type FileVersion,
  type ListedEntry,
  type SourceEntry,
  type ViewSource,
} from '../../../ports/view-source.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { KeyedLimiter, unlessAborted } from '../../common/concurrency.ts';
import { malformed, type Exchange } from '../../common/exchange.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { NameHashes } from './name-hashes.ts';
import type { SentProject } from './sent-project.ts';
import type { TypedCopies } from './typed-copies.ts';

/** A worker's attempts share one. */
export const newRequestLimiter = (): KeyedLimiter => new KeyedLimiter(concurrentRequestsMax);

export interface RemoteSourceOptions {
  readonly work: Pick<AttemptWork, 'key' | 'submitter'>;
  readonly submitterName: string;
  /** Null if the job has none, or its task gets the files as they are now, as under a lock. */
  readonly names: NameHashes | null;
  /** These answer for the submitter while that is unreachable. */
  readonly project?: SentProject | undefined;
  readonly copies?: TypedCopies | undefined;
  readonly isConnected?: () => boolean;
  readonly rpc: PeerRpc;
  readonly limiter: KeyedLimiter;
  /** Called with what the task has waited for longest, and with null when it no longer waits. */
  readonly onWaiting: (reason: Text | null) => void;
}

/** One call of the source. `receive` reads what follows the response. */
interface Call<Request, Served, Value> {
  readonly type: RequestType<Request, Unserved | { served: Served }>;
  readonly request: NoInfer<Omit<Request, 'key'>>;
  readonly path: string;
  readonly receive: (served: NoInfer<Served>, exchange: Exchange) => Value | Promise<Value>;
  /** The result if the submitter cannot be reached. Without one, the call waits. */
  readonly fallback?: NoInfer<Value> | undefined;
}

/** Lets a task reach a typed path, such as that of its result, without the submitter. */
const unseenFolder: SourceEntry = {
  type: 'folder',
  mode: 0o755,
  bytes: 0,
  device: 0n,
  inode: 0n,
  links: 1,
  modifiedNs: 0n,
  changedNs: 0n,
  version: '',
};

/** A stream that ends early looks malformed too, as when the submitter stops. */
const malformedTriesMax = 5;

export class RemoteSource implements ViewSource, ChangeReceiver {
  readonly #options: RemoteSourceOptions;
  readonly #waiting = new Map<object, { readonly path: string; readonly isForAnswer: boolean }>();

  constructor(options: RemoteSourceOptions) {
    this.#options = options;
  }

  lacks(path: string): boolean {
    const { names, project } = this.#options;
    return names?.lacks(path) === true || project?.entryAt(path) === null;
  }

  async lookUp(path: string, signal: AbortSignal): Promise<SourceEntry | null> {
    const { names, project, copies } = this.#options;
    if (this.lacks(path)) return null;
    const copied = copies?.entryAt(path);
    const known = project?.entryAt(path) ?? (names?.hasFolder(path) === true ? unseenFolder : undefined);
    return this.#call(signal, {
      type: requests.viewLookUp,
      request: { ask: 'look-up', asked: { path } },
      path,
      receive: ({ entry }) => entry && decodeEntry(entry),
      fallback: copied === undefined ? known : copied,
    });
  }

  async list(path: string, program: string, signal: AbortSignal): Promise<readonly ListedEntry[] | 'denied'> {
    if (this.#options.names?.lacks(path) === true) return [];
    const asked = { path, program: program.slice(0, programCharsMax) };
    const entries = await this.#call(signal, {
      type: requests.viewList,
      request: { ask: 'list', asked },
      path,
      receive: receiveEntries,
      fallback: this.#options.copies?.entriesOf(path) ?? this.#options.project?.entriesOf(path),
    });
    return entries ?? 'denied';
  }

  open(file: FileVersion, program: string, signal: AbortSignal): Promise<'granted' | 'denied'> {
    return this.#call(signal, {
      type: requests.viewOpen,
      request: { ask: 'open', asked: { file, program: program.slice(0, programCharsMax) } },
      path: file.path,
      receive: ({ isGranted }) => (isGranted ? 'granted' : 'denied'),
      fallback: this.#options.copies?.hasContentOf(file) === true ? 'granted' : undefined,
    });
  }

  async read(file: FileVersion, start: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const { copies } = this.#options;
    const call = {
      type: requests.viewRead,
      request: { ask: 'read', asked: { file, start, length } },
      path: file.path,
      receive: (_served: unknown, exchange: Exchange): Promise<Uint8Array> => exchange.buffer(length),
    } as const;
    if (copies?.hasContentOf(file) !== true) return this.#call(signal, call);
    const receive: (served: unknown, exchange: Exchange) => Promise<Uint8Array | null> = call.receive;
    // The submitter sends only the range, and another machine the whole file.
    return (
      (await copies.read(file, start, length)) ??
      (await this.#call(signal, { ...call, receive, fallback: null })) ??
      (await copies.fetchAndRead(file, start, length, signal)) ??
      this.#call(signal, call)
    );
  }

  listAhead(path: string, signal: AbortSignal): Promise<readonly ListedEntry[] | null> {
    return this.#callAhead(signal, {
      type: requests.viewList,
      request: { ask: 'list', asked: { path, program: null } },
      path,
      receive: receiveEntries,
    });
  }

  async readAhead(files: readonly FileVersion[], signal: AbortSignal): Promise<readonly (Uint8Array | null)[]> {
    const contents = await this.#callAhead(signal, {
      type: requests.viewReadAhead,
      request: { ask: 'read-ahead', asked: { files } },
      path: '',
      receive: ({ lengths }, exchange) => receiveContents(lengths, exchange),
    });
    return files.map((_, index) => contents?.[index] ?? null);
  }

  report(changes: ReportedChanges, signal: AbortSignal, path = ''): Promise<Staying> {
    return this.#call(signal, {
      type: requests.viewChanges,
      request: { ask: 'changes', asked: { changes } },
      path,
      receive: ({ staying }) => staying,
    });
  }

  /** Tries until the submitter has answered. Throws its failure, or the reason of `signal`. */
  async #call<Request extends { readonly key: AttemptKey }, Served, Value>(
    signal: AbortSignal,
    call: Call<Request, Served, Value>,
  ): Promise<Value> {
    const { path, fallback } = call;
    if (fallback !== undefined && this.#options.isConnected?.() === false) return fallback;
    // The submitter would refuse the stream, which looks like a lost link.
    if (!isViewPath(path)) throw failureError('bad-input', msg('files.nameNotAllowed', { name: shown(path) }));
    let malformedTries = 0;
    const attempt = async (): Promise<{ readonly value: Value } | null> => {
      const outcome = await toResult(() => this.#send(call, signal));
      malformedTries = !outcome.ok && outcome.failure.code === 'malformed' ? malformedTries + 1 : 0;
      if (!outcome.ok && malformedTries === malformedTriesMax) throw new FailureError(outcome.failure);
      const response = outcome.ok ? outcome.value : null;
      if (response !== null && 'value' in response) return response;
      if (response !== null && 'failure' in response) throw new FailureError(response.failure);
      if (response === null && fallback !== undefined && !signal.aborted) return { value: fallback };
      if (!signal.aborted) this.#setWaiting(call, { path, isForAnswer: response?.waitsFor === 'answer' });
      return null;
    };
    try {
      const answered = await this.#options.rpc.retry(call.type, signal, attempt);
      if (answered === null) throw signal.reason;
      return answered.value;
    } finally {
      this.#setWaiting(call, null);
    }
  }

  /** Tries once, because no process needs the answer yet. */
  async #callAhead<Request extends { readonly key: AttemptKey }, Served, Value>(
    signal: AbortSignal,
    call: Call<Request, Served, Value>,
  ): Promise<Value | null> {
    if (this.#options.isConnected?.() === false) return null;
    const response = await this.#send(call, signal).catch(fallbackOnFailure(null));
    return response !== null && 'value' in response ? response.value : null;
  }

  #send<Request extends { readonly key: AttemptKey }, Served, Value>(
    { type, request, receive }: Call<Request, Served, Value>,
    signal: AbortSignal,
  ): Promise<Unserved | { readonly value: Value }> {
    const { rpc, limiter, work } = this.#options;
    const exchanging = limiter.run(work.submitter, () => {
      signal.throwIfAborted();
      return rpc.exchange(type, work.submitter, { ...request, key: work.key } as Request, signal, async (exchange) => {
        await exchange.closeWrite();
        const response = await exchange.read(type.response);
        return 'served' in response ? { value: await receive(response.served, exchange) } : response;
      });
    });
    return unlessAborted(exchanging, signal);
  }

  #setWaiting(call: object, wait: { readonly path: string; readonly isForAnswer: boolean } | null): void {
    const [before] = this.#waiting.values();
    if (wait === null) this.#waiting.delete(call);
    else this.#waiting.set(call, wait);
    const [longest] = this.#waiting.values();
    if (longest?.path === before?.path && longest?.isForAnswer === before?.isForAnswer) return;

    const { onWaiting, submitterName: machine } = this.#options;
    if (longest === undefined) return onWaiting(null);
    const id = longest.isForAnswer ? 'task.awaitingAnswer' : 'task.awaitingFile';
    onWaiting(msg(id, { machine, path: shown(longest.path) }));
  }
}

const shown = (path: string): string => readableName(`/${path}`);

async function receiveEntries(
  { entries: count }: { readonly entries: number | null },
  exchange: Exchange,
): Promise<readonly ListedEntry[] | null> {
  if (count === null) return null;
  const entries: ListedEntry[] = [];
  while (entries.length < count)
    for (const { name, entry } of await exchange.read(messages.viewEntries))
      entries.push({ name, entry: decodeEntry(entry) });
  return entries;
}

async function receiveContents(lengths: readonly (number | null)[], exchange: Exchange): Promise<(Buffer | null)[]> {
  if (lengths.reduce<number>((sum, length) => sum + (length ?? 0), 0) > sourceReadBytesMax)
    throw malformed('more bytes than were asked for');
  const contents: (Buffer | null)[] = [];
  for (const length of lengths) contents.push(length === null ? null : await exchange.buffer(length));
  return contents;
}
