import { hash } from 'node:crypto';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { LocalSockets, PortTarget } from '../../../../ports/local-sockets.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { LocalServiceRegistration, ServiceRegistrar } from '../../../calls/service-registrar.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';

const connectMs = 500;

/** Registers the ports of running tasks as services, under the names of their jobs. */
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

  /**
   * Reserves the job's port while `task` runs and, if `shouldRegister`, registers it as a service. Throws `port-in-use`
   * if another program already listens there, since callers would reach that program instead.
   */
  async use<Value>(
    { spec, submitter }: Pick<AttemptWork, 'spec' | 'submitter'>,
    target: PortTarget | null,
    shouldRegister: boolean,
    task: () => Promise<Value>,
  ): Promise<Value> {
    if (target === null) return task();
    // In a network of the task's own, every port is free.
    using _reservation = target.network === undefined ? await this.#reserve(target.port) : null;
    const ended = new AbortController();
    const callers = spec.private === true ? [submitter] : null;
    // Not the job's id, so that a forwarded port follows a job that is submitted again. Only a hash may reach other members.
    const group = `job:${hash('sha256', JSON.stringify([submitter, spec.digests?.command ?? spec.argv])).slice(0, 32)}`;
    if (shouldRegister)
      void this.#keepRegistered({ service: spec.name.toLowerCase(), target, callers, group }, ended.signal);
    try {
      return await task();
    } finally {
      ended.abort();
    }
  }

  async #reserve(port: number): Promise<Disposable> {
    const existingListener = await this.#sockets.connect({ port }, connectMs).catch(() => null);
    existingListener?.abort('the health check is complete');
    if (existingListener !== null || this.#reserved.has(port))
      throw failureError('port-in-use', msg('run.portInUse', { port }));
    this.#reserved.add(port);
    return { [Symbol.dispose]: () => void this.#reserved.delete(port) };
  }

  async #keepRegistered(
    instance: Pick<LocalServiceRegistration, 'service' | 'target' | 'callers' | 'group'>,
    ended: AbortSignal,
  ): Promise<void> {
    const defaults = { checkPath: null, version: '', tags: [], isRepeatable: false };
    try {
      for await (const state of this.#register({ ...defaults, ...instance, speaks: 'http' }, ended))
        this.#logger.debug('the service of a task changed', { ...state });
    } catch (error) {
      this.#logger.warn('a task could not be offered as a service', {
        service: instance.service,
        reason: String(error),
      });
    }
  }
}
