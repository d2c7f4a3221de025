import { responseKinds, warningId, type ResponseFrame } from '../../shared/contract/rpc-frames.ts';
import { failureSchema } from '../../shared/contract/common-schemas.ts';
import { FailureError, makeFailure, type Failure } from '../../shared/domain/failure.ts';
import { parseJson } from '../../shared/domain/json.ts';
import { english } from '../../shared/language/message.ts';
import type { Caller } from './caller.ts';
import type { BoundProcedure } from './procedure-table.ts';
import { toRpcError, type DefectLog } from './rpc-errors.ts';

const framesPerMessage = 64;
/** A shared abort reason. Without one, the platform would create an error with a stack trace for every cancelled call. */
const cancelledByCaller = new Error('the caller has ended this call');

export interface LightweightRpcServerOptions {
  readonly table: ReadonlyMap<string, BoundProcedure>;
  readonly log: DefectLog;
  readonly caller: Caller;
  /** Sends one message; resolves when it has left this process or the connection has closed. */
  readonly send: (message: string) => Promise<void>;
  /** Whether responses are parsed with their output schemas, which is costly at high call rates. */
  readonly parsesOutputs?: boolean;
}

/**
 * The server side of a lightweight RPC connection (see `shared/contract/rpc-frames.ts`). Responses of one event-loop
 * turn are sent in one message. A subscription waits for the previous message, so nothing accumulates here for a slow
 * reader.
 */
export class LightweightRpcServer {
  readonly #options: LightweightRpcServerOptions;
  readonly #open = new Map<number, AbortController>();
  #pending: ResponseFrame[] = [];
  /** These resolve when the pending frames have been sent, and the message before them. */
  #sent: Promise<void> = Promise.resolve();
  #sending: Promise<void> = Promise.resolve();

  constructor(options: LightweightRpcServerOptions) {
    this.#options = options;
  }

  /**
   * Handles one message from the client. Returns false on a protocol violation, after which the connection must be
   * closed.
   */
  receive(message: string): boolean {
    const frames = parseJson(message);
    if (!Array.isArray(frames)) return false;
    for (const frame of frames as readonly unknown[]) {
      if (!Array.isArray(frame) || !Number.isSafeInteger(frame[0])) return false;
      const [id, procedure, input] = frame as [number, unknown, unknown];
      if (frame.length === 1) this.#open.get(id)?.abort(cancelledByCaller);
      else if (typeof procedure !== 'string' || this.#open.has(id)) return false;
      else this.#startCall(id, procedure, input);
    }
    return true;
  }

  /** Aborts all open calls because the client has disconnected. */
  close(): void {
    for (const open of this.#open.values()) open.abort();
  }

  #startCall(id: number, procedure: string, input: unknown): void {
    const callable = this.#options.table.get(procedure);
    if (callable === undefined) return this.#respond([id, responseKinds.failure, unknownProcedure(procedure)]);
    const warnings = callable.checkFields?.(input);
    if (warnings?.ok === false) return this.#respond([id, responseKinds.failure, warnings.failure]);
    for (const warning of warnings?.value ?? []) this.#respond([warningId, responseKinds.frame, warning]);
    const checked = callable.check(input);
    if (!checked.ok) return this.#respond([id, responseKinds.failure, checked.failure]);
    const begun = this.#options.caller.begin(callable.waits?.(checked.value) === true ? 'waiting' : 'short');
    if (!begun.ok) return this.#respond([id, responseKinds.failure, english(begun.failure)]);
    const open = new AbortController();
    this.#open.set(id, open);
    void this.#run(id, procedure, callable, checked.value, open.signal).finally(begun.value);
  }

  async #run(
    id: number,
    procedure: string,
    callable: BoundProcedure,
    input: unknown,
    signal: AbortSignal,
  ): Promise<void> {
    let last: ResponseFrame;
    const shape = (answer: unknown): unknown =>
      this.#options.parsesOutputs === true && callable.shape !== undefined ? callable.shape(english(answer)) : answer;
    try {
      const called = callable.call(input, { signal });
      if (Symbol.asyncIterator in called) {
        // On cancellation the source ends by itself, so the final `end` frame tells the client that its resources have
        // been released.
        for await (const frame of called) {
          this.#respond([id, responseKinds.frame, shape(frame)]);
          await (this.#pending.length < framesPerMessage ? this.#sending : this.#sent);
        }
        last = [id, responseKinds.end];
      } else last = [id, responseKinds.result, shape(await called)];
    } catch (error) {
      last = [id, responseKinds.failure, this.#toFailure(error, procedure, signal)];
    }
    this.#open.delete(id);
    this.#respond(last);
  }

  #toFailure(error: unknown, procedure: string, signal: AbortSignal): Failure {
    if (error instanceof FailureError) return error.failure;
    const answer = toRpcError(error, procedure, signal, this.#options.log);
    const failure = failureSchema.safeParse('data' in answer ? english(answer.data) : undefined);
    if (!failure.success) return { code: 'internal', message: answer.message };
    const { code, message, hint } = failure.data;
    return hint === undefined ? { code, message } : { code, message, hint };
  }

  #respond(frame: ResponseFrame): void {
    if (this.#pending.length === 0) this.#sent = this.#flushSoon();
    this.#pending.push(frame);
  }

  /** Flushes after the microtasks, so that responses to commands committed together share a message. */
  async #flushSoon(): Promise<void> {
    await new Promise((resolve) => process.nextTick(resolve));
    const frames = this.#pending;
    this.#pending = [];
    await (this.#sending = this.#options.send(JSON.stringify(frames)));
  }
}

const unknownProcedure = (procedure: string): Failure =>
  makeFailure(
    'not-found',
    `there is no procedure ${procedure.slice(0, 100)}`,
    'The node and its caller may be of different releases.',
  );
