import type { SkeinClient } from '../../shared/contract/client.ts';
import { failureOf } from '../../shared/contract/client.ts';
import { isOutage, type Failure } from '../../shared/domain/failure.ts';

export interface WindowPortForward {
  readonly service: string;
  /** The local port; null until it is listening. */
  readonly port: number | null;
  /** Why the port closed, or why a connection reached no instance of the service. */
  readonly failure: Failure | null;
}

/** Local ports forwarded to services, for as long as the window is open. */
export class WindowPortForwards {
  list = $state.raw<readonly WindowPortForward[]>([]);
  readonly #open = new Map<string, AbortController>();

  of(service: string): WindowPortForward | null {
    return this.list.find((one) => one.service === service) ?? null;
  }

  async open(client: SkeinClient, service: string, on?: string): Promise<void> {
    this.close(service);
    const abort = new AbortController();
    this.#open.set(service, abort);
    this.#update({ service, port: null, failure: null });
    try {
      for await (const event of await client.services.forward({ name: service, on }, { signal: abort.signal })) {
        const port = this.of(service)?.port ?? null;
        if (event.type === 'listening') this.#update({ service, port: event.port, failure: null });
        else this.#update({ service, port, failure: event.type === 'failed' ? failureIn(event.failure) : null });
      }
    } catch (error) {
      if (!abort.signal.aborted) this.#update({ service, port: null, failure: failureOf(error) });
    }
  }

  close(service: string): void {
    this.#open.get(service)?.abort();
    this.#open.delete(service);
    this.list = this.list.filter((one) => one.service !== service);
  }

  /** Forgets that a connection reached no instance, which is untrue once the service is available again. */
  forgetUnavailability(service: string): void {
    const forward = this.of(service);
    const code = forward?.failure?.code;
    if (forward === null || code === undefined) return;
    if (code === 'peer-unreachable' || code === 'not-found' || isOutage(code))
      this.#update({ ...forward, failure: null });
  }

  #update(port: WindowPortForward): void {
    this.list = [...this.list.filter(({ service }) => service !== port.service), port];
  }
}

const failureIn = ({ code, message, hint }: Failure): Failure => ({ code, message, hint });
