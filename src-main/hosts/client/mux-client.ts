import { request as httpRequest } from 'node:http';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { callInterruptedFailure, serviceCallPath } from '../../../shared/contract/service-calls.ts';
import { isFailure, type Failure } from '../../../shared/domain/failure.ts';
import {
  connectTimeoutMs,
  controlPath,
  NoAnswerError,
  refusalIn,
  refusedStatus,
} from '../cli/connection/control-socket-path.ts';
import { muxFrameKinds, CallMux, muxProtocol, type MuxFrameKind } from '../call-mux.ts';
import { SkeinError } from './skein-error.ts';
import { StreamedBody } from './streamed-body.ts';

export interface MuxRequest {
  readonly service: string;
  readonly head: Uint8Array;
  readonly body: Uint8Array;
  readonly signal: AbortSignal | undefined;
}

/** A response: `payload` holds the head followed by the whole body, unless the body is `streamed`. */
export interface MuxResponse {
  readonly payload: Buffer;
  readonly streamed: ReadableStream<Uint8Array> | null;
}

/**
 * The multiplexed connection that carries this process's service calls to its node. It keeps the process alive only
 * while a call is pending.
 */
export class MuxClient {
  readonly #socket: Socket;
  readonly #mux: CallMux;
  readonly #calls = new Map<number, (kind: MuxFrameKind, payload: Buffer) => void>();
  #lastCallId = 0;

  constructor(socket: Socket, head: Buffer) {
    this.#socket = socket.unref();
    this.#mux = new CallMux(socket, head, (call, kind, payload) => this.#calls.get(call)?.(kind, payload));
    this.#mux.onClose(() => {
      for (const onFrame of this.#calls.values()) onFrame(muxFrameKinds.failed, Buffer.alloc(0));
    });
  }

  onClose(closed: () => void): void {
    this.#mux.onClose(closed);
  }

  close(): void {
    this.#mux.close();
  }

  request({ service, head, body, signal }: MuxRequest): Promise<MuxResponse> {
    return new Promise((resolve, reject) => {
      this.#lastCallId = (this.#lastCallId + 1) >>> 0;
      const call = this.#lastCallId;
      let streamed: StreamedBody | null = null;
      const end = (error: unknown): void => {
        this.#calls.delete(call);
        if (this.#calls.size === 0) this.#socket.unref();
        signal?.removeEventListener('abort', cancelCall);
        if (error === null) return streamed?.end();
        reject(error);
        streamed?.fail(error);
      };
      const cancelCall = (): void => {
        this.#mux.send(call, muxFrameKinds.leave);
        end(signal?.reason ?? new SkeinError(callInterruptedFailure(service)));
      };
      if (this.#calls.size === 0) this.#socket.ref();
      this.#calls.set(call, (kind, payload) => {
        if (kind === muxFrameKinds.part) return streamed?.push(payload);
        if (kind === muxFrameKinds.first)
          streamed = new StreamedBody({ grant: (bytes) => this.#mux.grant(call, bytes), cancel: cancelCall });
        if (kind === muxFrameKinds.first || kind === muxFrameKinds.whole)
          resolve({ payload, streamed: streamed?.stream ?? null });
        if (kind !== muxFrameKinds.first)
          end(
            kind === muxFrameKinds.failed
              ? new SkeinError(parseFailure(payload) ?? callInterruptedFailure(service))
              : null,
          );
      });
      signal?.addEventListener('abort', cancelCall, { once: true });
      this.#mux.send(call, muxFrameKinds.ask, head, body);
    });
  }
}

/** Opens a multiplexed connection. Rejects if no node is running. */
export async function openMuxClient(home: string, signal?: AbortSignal): Promise<MuxClient> {
  const socketPath = await controlPath(home);
  return new Promise((resolve, reject) => {
    const headers = { host: 'localhost', connection: 'Upgrade', upgrade: muxProtocol };
    const request = httpRequest({ socketPath, path: serviceCallPath, headers, agent: false, signal });
    request
      .setTimeout(connectTimeoutMs, () => request.destroy(new NoAnswerError()))
      .on('upgrade', (_answer, socket, head) => resolve(new MuxClient(socket.setTimeout(0), head)))
      .on('response', (response) => {
        if (response.statusCode === refusedStatus) text(response).then((body) => reject(refusalIn(body)), reject);
        else request.destroy(new Error(`status ${response.statusCode}`));
      })
      .on('error', reject)
      .end();
  });
}

function parseFailure(payload: Buffer): Failure | null {
  if (payload.length === 0) return null;
  const failure: unknown = JSON.parse(payload.toString());
  return isFailure(failure) ? failure : null;
}
