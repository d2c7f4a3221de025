import { failureError } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { LocalSockets } from '../../../../ports/local-sockets.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { ServiceRegistrar } from '../../../calls/service-registrar.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';

const connectMs = 500;

/** Offers the ports of running tasks as services, under the names of their jobs. */
export class TaskServices {
  readonly #sockets: LocalSockets;
  readonly #register: ServiceRegistrar['register'];
  readonly #logger: Logger;
  /** The ports of tasks here, including those that do not listen yet. */
  readonly #reserved = new Set<number>();

  constructor(sockets: LocalSockets, register: ServiceRegistrar['register'], logger: Logger) {
    this.#sockets = sockets;
    this.#register = register;
    this.#logger = logger;
  }

  /** Runs `task` while its port is offered. Throws `port-in-use` rather than offering another program's port. */
  async use<Value>(
    { spec, submitter }: Pick<AttemptWork, 'spec' | 'submitter'>,
    isOffered: boolean,
    task: () => Promise<Value>,
  ): Promise<Value> {
    const { name, port } = spec;
    if (port === undefined) return task();
    const other = await this.#sockets.connect({ port }, connectMs).catch(() => null);
    other?.abort('the health check is complete');
    if (other !== null || this.#reserved.has(port)) throw failureError('port-in-use', msg('run.portInUse', { port }));
    this.#reserved.add(port);
    const ended = new AbortController();
    if (isOffered) void this.#offer(name.toLowerCase(), port, spec.private === true ? [submitter] : null, ended.signal);
    try {
      return await task();
    } finally {
      ended.abort();
      this.#reserved.delete(port);
    }
  }

  async #offer(service: string, port: number, callers: readonly NodeId[] | null, ended: AbortSignal): Promise<void> {
    const plain = { checkPath: null, callers, version: '', tags: [], isRepeatable: false };
    try {
      for await (const state of this.#register({ ...plain, service, target: { port }, speaks: 'http' }, ended))
        this.#logger.debug('the service of a task changed', { ...state });
    } catch (error) {
      this.#logger.warn('a task could not be offered as a service', { service, reason: String(error) });
    }
  }
}
