import { backoffMs } from '../../../shared/domain/backoff.ts';
import { makeFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { outstandingRequestsMax } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import type { CommandResult, Request } from '../state-machine/command.ts';

export const tooManyOutstanding = makeFailure('limit-reached', msg('log.tooManyRequests'), msg('log.waitForAnswers'));

export interface AnsweredRequest {
  readonly request: Request;
  readonly result: CommandResult;
}

interface OutstandingRequest {
  readonly request: Request;
  sentAt: Instant | null;
  /** The last coordinator that was handed the request, which may be this node. Null only if none ever was. */
  sentTo: NodeId | null;
  /** How often the request was sent to the current coordinator without being applied here. */
  sends: number;
  /** Whether the request was refused since it was last sent, so that no answer is on its way. */
  isRefused: boolean;
}

/** Resend intervals grow up to this multiple of the first, so that a lagging swarm is not flooded. */
const backoffMax = 8;

/**
 * This node's requests that it has not yet seen applied in its own log. They are resent with the same client and
 * sequence until it does: to a new coordinator at once, to the same one after a timeout.
 */
export class OutstandingRequests {
  readonly #retryMs: number;
  readonly #waiting = new Map<string, OutstandingRequest>();

  constructor(retryMs: number) {
    this.#retryMs = retryMs;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Returns false if too many requests are outstanding. */
  add(request: Request): boolean {
    if (this.#waiting.size >= outstandingRequestsMax) return false;
    this.#waiting.set(keyOf(request), { request, sentAt: null, sentTo: null, sends: 0, isRefused: false });
    return true;
  }

  /** Removes and returns the requests for which `resultOf` already has a result. */
  takeAnswered(resultOf: (request: Request) => CommandResult | null): AnsweredRequest[] {
    const answered: AnsweredRequest[] = [];
    for (const { request } of this.#waiting.values()) {
      const result = resultOf(request);
      if (result !== null) answered.push({ request, result });
    }
    for (const { request } of answered) this.#waiting.delete(keyOf(request));
    return answered;
  }

  /** Removes a request that was applied or permanently refused. */
  settle(client: string, sequence: number): void {
    this.#waiting.delete(`${client}/${sequence}`);
  }

  /** Removes a request that no coordinator can know of. Returns false for any other, which may still be chosen. */
  withdraw(request: Request): boolean {
    return this.#waiting.get(keyOf(request))?.sentTo === null && this.#waiting.delete(keyOf(request));
  }

  /** Marks a just-added request as sent. Calling `due` for each new request would scan all of them and not scale. */
  markSent(now: Instant, coordinator: NodeId, request: Request): void {
    const waiting = this.#waiting.get(keyOf(request));
    if (waiting === undefined) return;
    waiting.sentAt = now;
    waiting.sentTo = coordinator;
    waiting.sends = 1;
  }

  /**
   * Returns the requests due for sending to this coordinator and marks them as sent. `renewalMs` is how long a renewal
   * may take when idle.
   */
  due(now: Instant, coordinator: NodeId, renewalMs: number): Request[] {
    const due: Request[] = [];
    for (const waiting of this.#waiting.values()) {
      const fresh = waiting.sentTo !== coordinator || waiting.sentAt === null;
      // Nobody waits for a session renewal, so its result only arrives with a heartbeat.
      const answerMs = waiting.request.command.type === 'session-renewed' && !waiting.isRefused ? renewalMs : 0;
      const timeoutMs =
        answerMs + backoffMs({ firstMs: this.#retryMs, longestMs: backoffMax * this.#retryMs }, waiting.sends);
      if (!fresh && now - (waiting.sentAt ?? now) < timeoutMs) continue;
      waiting.sends = fresh ? 1 : waiting.sends + 1;
      waiting.sentAt = now;
      waiting.sentTo = coordinator;
      waiting.isRefused = false;
      due.push(waiting.request);
    }
    return due;
  }

  /** Makes every request due again, because its recipient may no longer be the coordinator. */
  sendAgain(): void {
    for (const waiting of this.#waiting.values()) waiting.sentAt = null;
  }

  /** Records a temporary refusal; the next retry resends the request. */
  postpone(now: Instant, client: string, sequence: number): void {
    const waiting = this.#waiting.get(`${client}/${sequence}`);
    if (waiting === undefined) return;
    waiting.sentAt = now;
    waiting.isRefused = true;
  }

  find(sequence: number): Request | undefined {
    for (const { request } of this.#waiting.values()) if (request.sequence === sequence) return request;
    return undefined;
  }
}

const keyOf = (request: Request): string => `${request.client}/${request.sequence}`;
