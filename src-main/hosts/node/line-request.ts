import { request as httpRequest, type ClientRequest, type IncomingMessage } from 'node:http';
import { callHeaders } from '../../../shared/contract/service-calls.ts';
import type { ServiceLine } from '../../api/services.ts';
import type { Answer } from './first-answer.ts';
import type { LineAgent, LineRequest } from './line-agent.ts';

export interface Sent {
  readonly agent: LineAgent;
  readonly line: ServiceLine;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly mayWait: boolean;
  readonly signal: AbortSignal;
}

export interface HttpAnswer extends Answer {
  readonly message: IncomingMessage;
}

/** Begins a request by HTTP to the program behind a line. Resolves when there is a connection; nothing has been sent before. */
export function beginRequest({ headers, mayWait, ...sent }: Sent): Promise<ClientRequest> {
  return new Promise((resolve, reject) => {
    const noWait = mayWait ? {} : { [callHeaders.noWait]: '1' };
    const options: LineRequest = { ...sent, headers: { ...headers, ...noWait, host: 'localhost' } };
    const outgoing = httpRequest(options);
    outgoing.once('error', reject);
    outgoing.once('socket', () => resolve(outgoing));
  });
}

export function answerTo(outgoing: ClientRequest, body: Buffer | IncomingMessage): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    outgoing.on('error', reject);
    outgoing.once('response', (message) =>
      resolve({
        message,
        status: message.statusCode ?? 0,
        isBusy: message.headers[callHeaders.busy] !== undefined,
        ended: new Promise((ended) => message.once('close', () => ended(message.complete))),
        drop: () => message.resume(),
      }),
    );
    if (Buffer.isBuffer(body)) outgoing.end(body);
    // The program may have something to say before the first byte of a slow request comes.
    else body.pipe(outgoing).flushHeaders();
  });
}
