import { minBy } from '../../../shared/domain/collections.ts';
import { clientsMax, outstandingRequestsMax } from '../machine/limits.ts';
import { makeFailure } from '../../../shared/domain/failure.ts';
import type { Slot } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import type { CommandResult, Request } from './command.ts';

interface Client {
  /** The slot of the client's latest request. The client with the smallest one is evicted when the table is full. */
  lastSlot: Slot;
  answeredBelow: number;
  /** Cached results by sequence number, from `answeredBelow` on. */
  readonly results: Map<number, CommandResult>;
}

export interface ClientSnapshot {
  readonly client: string;
  readonly lastSlot: Slot;
  readonly answeredBelow: number;
  readonly results: readonly (readonly [sequence: number, result: CommandResult])[];
}

/**
 * De-duplicates requests: each takes effect once, and its result is retained until the client acknowledges it (RIFL,
 * SOSP 2015, section 4: completion records and their garbage collection). An evicted client gets `unknown-outcome`
 * instead of a second effect.
 */
export class ClientTable {
  readonly #clients = new Map<string, Client>();

  get size(): number {
    return this.#clients.size;
  }

  /**
   * Returns the known result, or null if the request must be applied now, after which the caller must `remember` its
   * result.
   */
  lookUpResult(request: Request, slot: Slot): CommandResult | null {
    const client = this.#clients.get(request.client);
    if (client === undefined) {
      if (request.answeredBelow > 1) return forgotten(request);
      this.#admit(request.client, slot);
      return null;
    }
    client.lastSlot = slot;
    forgetAnswered(client, request.answeredBelow);
    const known = client.results.get(request.sequence);
    if (known !== undefined) return known;
    if (request.sequence < client.answeredBelow) return forgotten(request);
    return client.results.size >= outstandingRequestsMax ? tooMany(request) : null;
  }

  /** Whether this request has been applied, as far as the table still records. */
  hasApplied(name: string, sequence: number): boolean {
    const client = this.#clients.get(name);
    return client !== undefined && (sequence < client.answeredBelow || client.results.has(sequence));
  }

  /** Whether the client should get a log entry soon to stay in the table. Each slot adds at most one newer client. */
  isNearEviction(name: string, slot: Slot): boolean {
    const client = this.#clients.get(name);
    return client === undefined || slot - client.lastSlot > clientsMax / 2;
  }

  /** Returns the retained result of this request, or null. */
  resultOf(name: string, sequence: number): CommandResult | null {
    return this.#clients.get(name)?.results.get(sequence) ?? null;
  }

  remember(request: Request, result: CommandResult): void {
    this.#clients.get(request.client)?.results.set(request.sequence, result);
  }

  /** Sorted by last slot, which no two clients share. */
  toSnapshot(): readonly ClientSnapshot[] {
    return [...this.#clients]
      .map(([client, { lastSlot, answeredBelow, results }]) => ({
        client,
        lastSlot,
        answeredBelow,
        results: [...results].sort(([left], [right]) => left - right),
      }))
      .sort((left, right) => left.lastSlot - right.lastSlot);
  }

  static restore(clients: readonly ClientSnapshot[]): ClientTable {
    const table = new ClientTable();
    for (const { client, lastSlot, answeredBelow, results } of clients) {
      table.#clients.set(client, { lastSlot, answeredBelow, results: new Map(results) });
    }
    return table;
  }

  #admit(name: string, slot: Slot): void {
    if (this.#clients.size >= clientsMax) this.#evictOldest();
    this.#clients.set(name, { lastSlot: slot, answeredBelow: 1, results: new Map() });
  }

  #evictOldest(): void {
    const [oldest] = minBy(this.#clients, ([, { lastSlot }]) => lastSlot) ?? [];
    if (oldest !== undefined) this.#clients.delete(oldest);
  }
}

/**
 * Iterates over the shorter of the gap and the retained results, so that a huge `answeredBelow` cannot cause a long
 * loop.
 */
function forgetAnswered(client: Client, answeredBelow: number): void {
  if (answeredBelow <= client.answeredBelow) return;
  if (answeredBelow - client.answeredBelow <= client.results.size) {
    for (let sequence = client.answeredBelow; sequence < answeredBelow; sequence++) client.results.delete(sequence);
  } else {
    for (const sequence of client.results.keys()) if (sequence < answeredBelow) client.results.delete(sequence);
  }
  client.answeredBelow = answeredBelow;
}

const forgotten = ({ client, sequence }: Request): CommandResult => ({
  type: 'refused',
  failure: makeFailure(
    'unknown-outcome',
    msgToStore('stored.resultForgotten', { sequence, client }),
    msgToStore('stored.checkStateFirst'),
  ),
});

const tooMany = ({ client }: Request): CommandResult => ({
  type: 'refused',
  failure: makeFailure(
    'limit-reached',
    msgToStore('stored.tooManyUnconfirmed', { client, max: outstandingRequestsMax }),
    msgToStore('stored.waitForAnswers'),
  ),
});
