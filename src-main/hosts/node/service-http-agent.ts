import { Agent, type AgentOptions, type ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import type { ServiceEndpoint } from '../../api/service-interfaces.ts';
import { ServiceSocket } from './service-socket.ts';

export interface ServiceRequestArgs extends ClientRequestArgs {
  readonly endpoint: ServiceEndpoint;
}

const options: AgentOptions = { keepAlive: true, maxFreeSockets: 256, timeout: 4_000 };

/** An HTTP agent whose connections lead to service instances, with a keep-alive pool per instance. */
export class ServiceHttpAgent extends Agent {
  constructor() {
    super(options);
  }

  override getName(request?: ClientRequestArgs): string {
    return (request as ServiceRequestArgs | undefined)?.endpoint.instance ?? '';
  }

  override createConnection(
    request: ClientRequestArgs,
    callback?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const { endpoint } = request as ServiceRequestArgs;
    endpoint.open().then(
      (open) => callback?.(null, new ServiceSocket(open)),
      (error: unknown) => callback?.(error instanceof Error ? error : new Error(String(error)), undefined as never),
    );
  }
}
