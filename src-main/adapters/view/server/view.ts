import { setImmediate as nextTurn } from 'node:timers/promises';
import { assert } from '../../../../shared/assert.ts';
import { FailureError, makeFailure, ok, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ViewJournal } from '../../../ports/view-journal.ts';
import { viewEntryOut } from '../kernel/replies.ts';
import type { FileOperation, KernelRequest } from '../kernel/requests.ts';
import type { SystemCalls } from '../kernel/system-calls.ts';
import type { SourceAnswer, SourceCall, ViewSettings } from '../messages.ts';
import { Access } from './access.ts';
import { BackingFolder } from './backing-folder.ts';
import { BackingUpdate } from './backing-update.ts';
import { ContentLoader, isRemote } from './content-loader.ts';
import { ContentOperations } from './content-operations.ts';
import { FileSystem } from './file-system.ts';
import { FolderHandles } from './folder-handles.ts';
import { changesOf, needsWholeContent, sortChanges } from './journal.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { NameOperations } from './name-operations.ts';
import { NameResolver } from './name-resolver.ts';
import { MustWait, Refusal, untilDone } from './outcomes.ts';
import { ReadLog } from './read-log.ts';
import { SourceClient } from './source-client.ts';
import { Tree } from './tree.ts';

export interface ViewContext {
  readonly budget: MemoryBudget;
  readonly setTimes: SystemCalls['setTimes'];
  readonly callSource: (id: number, call: SourceCall) => void;
  /** Called once, when the view has failed. */
  readonly onFailure: (failure: Failure) => void;
}

/** While it updates the backing folder, the server turns to other views after this many steps. */
const stepsPerTurn = 64;

/** One attempt's view in the server, from opening to its journal. After its first failure it answers only EIO. */
export class View {
  readonly number: number;
  readonly name: string;
  readonly #backing: BackingFolder;
  readonly #context: ViewContext;
  readonly #tree: Tree;
  readonly #source: SourceClient;
  readonly #loader: ContentLoader;
  readonly #log: ReadLog;
  readonly #fileSystem: FileSystem;
  readonly #stopped = Promise.withResolvers<Failure>();
  #state: 'open' | 'closing' | 'stopped' = 'open';

  constructor(number: number, settings: ViewSettings, context: ViewContext) {
    this.number = number;
    this.name = settings.name;
    this.#context = context;

    const { budget } = context;
    const backing = new BackingFolder(settings);
    this.#backing = backing;
    const root = backing.entry('');
    assert(root?.entry.type === 'folder', 'the backing folder exists');
    const tree = new Tree(
      { backing, scratch: settings.scratch },
      root.entry,
      root.isOriginal ? root.entry.version : null,
      budget,
    );
    const log = new ReadLog(budget);
    this.#tree = tree;
    this.#log = log;
    this.#source = new SourceClient(context.callSource);
    this.#loader = new ContentLoader(this.#source, log);
    const resolver = new NameResolver(tree, backing, this.#source, log);
    this.#fileSystem = new FileSystem({
      view: number,
      scratch: settings.scratch,
      tree,
      resolver,
      names: new NameOperations(tree, resolver, backing),
      contents: new ContentOperations(tree, this.#loader, log, budget),
      handles: new FolderHandles(number, budget),
      access: new Access(settings.mark),
      log,
    });
  }

  rootEntry(): Buffer {
    return viewEntryOut(this.number, this.#tree.root);
  }

  /** Throws only `Refusal` and `MustWait`. */
  perform(request: KernelRequest<FileOperation>): Buffer {
    try {
      if (this.#state === 'open') return this.#fileSystem.perform(request);
    } catch (error) {
      if (error instanceof Refusal || error instanceof MustWait) throw error;
      this.fail(failureOf(error));
    }
    throw new Refusal('EIO');
  }

  forget(node: number, lookups: number): void {
    if (this.#state === 'open') this.#guarded(() => this.#tree.forget(node, lookups));
  }

  receive(id: number, answer: SourceAnswer): void {
    this.#guarded(() => this.#source.receive(id, answer));
  }

  fail(failure: Failure): void {
    if (this.#state === 'stopped') return;
    this.stop(failure);
    this.#context.onFailure(failure);
  }

  /** Ends all work on the view's folders. A `close` in progress returns `reason`. */
  stop(reason: Failure): void {
    if (this.#state === 'stopped') return;
    this.#state = 'stopped';
    this.#stopped.resolve(reason);
    this.#source.abandon();
    this.#tree.closeFiles();
    this.#context.budget.release();
  }

  async close(): Promise<Result<ViewJournal>> {
    const stopped = this.#stopped.promise.then((failure) => ({ ok: false, failure }) as const);
    if (this.#state !== 'open') return stopped;
    this.#state = 'closing';
    try {
      return await Promise.race([stopped, this.#finish().then((journal) => (journal ? ok(journal) : stopped))]);
    } catch (error) {
      this.fail(failureOf(error));
      return stopped;
    }
  }

  /** Null if the view was stopped meanwhile. */
  async #finish(): Promise<ViewJournal | null> {
    await this.#completeEditedFiles();
    // A late listing would look for what was sent ahead at paths that are about to change.
    this.#source.abandon();
    const steps = new BackingUpdate(this.#backing, this.#tree, this.#context.setTimes).steps();
    for (let count = 1; this.#state === 'closing'; count++) {
      if (steps.next().done === true)
        return { changes: sortChanges([...this.#tree.touched].flatMap(changesOf)), ...this.#log.summary() };
      if (count % stepsPerTurn === 0) await nextTurn();
    }
    return null;
  }

  async #completeEditedFiles(): Promise<void> {
    const loads: Promise<void>[] = [];
    for (const node of this.#tree.touched) {
      if (node.type === 'file' && needsWholeContent(node)) node.change = 'edited';
      if (node.type !== 'file' || node.change !== 'edited' || node.names.length === 0) continue;
      this.#log.read(node);
      if (isRemote(node)) loads.push(untilDone(() => void (this.#state === 'closing' && this.#loader.loadAll(node))));
    }
    await Promise.all(loads);
  }

  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.fail(failureOf(error));
    }
  }
}

export function failureOf(error: unknown): Failure {
  if (error instanceof FailureError) return error.failure;
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT') return makeFailure('disk-full', msg('fuse.diskFull'));
  return makeFailure(code === undefined ? 'internal' : 'disk-failed', msg('fuse.diskFailed', { detail: message }));
}
