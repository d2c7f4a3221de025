import { constants } from 'node:os';
import type { Failure } from '../../../../shared/domain/failure.ts';
import type { FuseDevice } from '../kernel/device.ts';
import { attrOut, initOut, noBody, openOut, statfsOut, type ShownNode } from '../kernel/replies.ts';
import type { FileOperation, KernelRequest } from '../kernel/requests.ts';
import { MustWait, Refusal } from './outcomes.ts';
import { isDying } from './processes.ts';
import type { View } from './view.ts';

const { EINTR, EIO, ENOSYS, ENOTTY, EPROTO } = constants.errno;

/** The kernel reports only the first signal to a waiting process, so a later SIGKILL must be looked for. */
const dyingPollMs = 50;

interface WaitingRequest {
  readonly request: KernelRequest<FileOperation>;
  isForSource: boolean;
}

/** Routes the kernel's requests to their views, and keeps those that have to wait. Each is answered exactly once. */
export class Dispatcher {
  readonly #device: Pick<FuseDevice, 'reply'>;
  readonly #views: ReadonlyMap<number, View>;
  readonly #waiting = new Map<bigint, WaitingRequest>();
  /** Set while the machine is about to sleep. */
  #refusesWaiting: Failure | null = null;

  constructor(device: Pick<FuseDevice, 'reply'>, views: ReadonlyMap<number, View>) {
    this.#device = device;
    this.#views = views;
  }

  handle(request: KernelRequest): void {
    const { unique, operation } = request;
    switch (operation.type) {
      case 'init':
        return operation.major === 7
          ? this.#device.reply(unique, 0, initOut(operation))
          : this.#device.reply(unique, EPROTO);
      case 'forget':
        for (const { view, node, lookups } of operation.nodes) this.#views.get(view)?.forget(node, lookups);
        return;
      case 'interrupt':
        return this.#interrupt(operation.unique);
      case 'release':
        return this.#device.reply(unique, 0);
      case 'ioctl':
        return this.#device.reply(unique, ENOTTY);
      // The kernel then stops asking. It lets `flush` and `fsync` succeed, and refuses extended attributes.
      case 'unsupported':
        return this.#device.reply(unique, ENOSYS);
      case 'malformed':
        return this.#device.reply(unique, EIO);
      default:
        return this.#attempt({ ...request, operation });
    }
  }

  /** Answers the waiting requests of a view that has failed or ended. */
  abandon(view: number): void {
    for (const { request } of this.#waiting.values()) if (request.view === view) this.#reply(request, EIO);
  }

  endWaiting(failure: Failure): void {
    this.#refusesWaiting = failure;
    for (const { request, isForSource } of this.#waiting.values())
      if (isForSource) this.#views.get(request.view)?.fail(failure);
  }

  resume(): void {
    this.#refusesWaiting = null;
  }

  #attempt(request: KernelRequest<FileOperation>): void {
    const wasWaiting = this.#waiting.delete(request.unique);
    let body: Buffer;
    try {
      body = this.#perform(request);
    } catch (error) {
      if (error instanceof Refusal) return this.#reply(request, error.errno);
      if (error instanceof MustWait) return this.#wait(wasWaiting ? request : withOwnMemory(request), error);
      throw error;
    }
    this.#reply(request, 0, body);
  }

  #perform(request: KernelRequest<FileOperation>): Buffer {
    if (request.view === 0) return performAtTop(request.operation, this.#views);
    const view = this.#views.get(request.view);
    if (view === undefined) throw new Refusal('ESTALE');
    return view.perform(request);
  }

  #wait(request: KernelRequest<FileOperation>, { until, isForSource }: MustWait): void {
    this.#waiting.set(request.unique, { request, isForSource });
    if (isForSource && this.#refusesWaiting !== null) this.#views.get(request.view)?.fail(this.#refusesWaiting);
    void until.then(() => this.#waiting.has(request.unique) && this.#attempt(request));
  }

  /** Only a dying process gets EINTR. Programs do not expect it from `stat`, say after SIGSTOP and SIGCONT. */
  #interrupt(unique: bigint): void {
    const waiting = this.#waiting.get(unique);
    if (waiting === undefined) return;
    if (isDying(waiting.request.pid)) this.#reply(waiting.request, EINTR);
    else setTimeout(() => this.#interrupt(unique), dyingPollMs);
  }

  #reply({ unique }: KernelRequest, errno: number, body: Buffer = noBody): void {
    this.#waiting.delete(unique);
    this.#device.reply(unique, errno, body);
  }
}

const withOwnMemory = (request: KernelRequest<FileOperation>): KernelRequest<FileOperation> =>
  request.operation.type === 'write'
    ? { ...request, operation: { ...request.operation, data: Buffer.from(request.operation.data) } }
    : request;

const topFolder: ShownNode = {
  id: 1,
  type: 'folder',
  stat: { mode: 0o500, bytes: 0, links: 1, inode: 2n ** 47n, accessedNs: 0n, modifiedNs: 0n, changedNs: 0n },
};

/** The mount's top folder lists nothing, so a program that walks the disk finds no view. */
function performAtTop(operation: FileOperation, views: ReadonlyMap<number, View>): Buffer {
  switch (operation.type) {
    case 'lookup': {
      const view = views.values().find(({ name }) => name === operation.name);
      if (view === undefined) throw new Refusal('ENOENT');
      return view.rootEntry();
    }
    case 'getattr':
      return attrOut(topFolder);
    case 'opendir':
      return openOut();
    case 'readdirplus':
    case 'releasedir':
      return noBody;
    case 'statfs':
      return statfsOut({ blocks: 0, bfree: 0, bavail: 0, files: 0, ffree: 0, bsize: 4_096 });
    default:
      throw new Refusal('EACCES');
  }
}
