import { isIndeterminate, type Result } from '../../../shared/domain/failure.ts';
import { lockName } from '../../../shared/domain/ids.ts';
import type { KvAnswer } from '../../../src-main/core/kv/records.ts';
import type { CommandResult, Request } from '../../../src-main/core/state-machine/command.ts';
import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';
import type { Fields, Operation } from '../../checkers/history.ts';
import { checkWindows } from '../../checkers/windowed-linearizability.ts';
import { checkWitness } from '../../checkers/log-order-witness.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

/**
 * An operation whose end time may still change. Until its client gets the reply, it ends when the entry was first
 * applied.
 */
type Draft = { -readonly [Field in keyof Operation]: Operation[Field] };

const bySwarm = { client: 'swarm' };

/** Returns the result of one part of a transaction: the value, if the part was a read. */
const resultFields = (answer: KvAnswer | undefined): Fields =>
  answer?.type === 'got' ? { value: answer.entry?.value ?? null } : {};

/** The commands that are recorded as operations. Renewals are left out, because a run may have months of them. */
const recordedCommands: ReadonlySet<string> = new Set([
  'lock-requested',
  'lock-released',
  'job-submitted',
  'kv-transacted',
]);
/** Limit on recorded operations per run. A prefix of a history can be checked just like the whole. */
const operationsMax = 200_000;
/** Limit on search steps per window. */
const configurationsMax = 50_000;

/** The name prefix of locks that are used in other modes besides exclusive. */
export const mixedLockPrefix = 'any/';

/** The lock that jobs and clients compete for. */
export const jobLock = lockName('job-lock');

const nameOf = ({ client, sequence }: Pick<Request, 'client' | 'sequence'>): string => `${client}/${sequence}`;

/**
 * Checks P5: records the clients' requests and replies as histories of independent objects, and checks them against
 * models that share no code with the product. The witness check covers everything, and the linearizability search
 * covers short windows.
 */
export class HistoryChecker implements Checker {
  readonly name = 'histories';
  readonly #fail: ReportViolation;
  readonly #requestedAt = new Map<string, number>();
  readonly #seen = new Set<string>();
  readonly #drafts = new Map<string, Draft[]>();
  readonly #operations: Draft[] = [];
  /** The start time of each waiting owner's request. */
  readonly #waiting = new Map<string, number>();
  /** Tokens of locks that were lost, by lock and slot. */
  readonly #delayed = new Map<string, number>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  get operations(): readonly Operation[] {
    return this.#operations;
  }

  onRequest(client: string, sequence: number, now: number): void {
    this.#requestedAt.set(nameOf({ client, sequence }), now);
  }

  onResponse(client: string, sequence: number, result: Result<CommandResult>, now: number): void {
    const name = nameOf({ client, sequence });
    const drafts = this.#drafts.get(name) ?? [];
    this.#requestedAt.delete(name);
    this.#drafts.delete(name);
    // A definite failure never happened, so the models cannot explain an effect that it has later.
    if (!result.ok && !isIndeterminate(result.failure.code)) this.#seen.add(name);
    if (!result.ok) return;
    for (const [part, draft] of drafts.entries()) {
      draft.end = now;
      // Check the reply that the client actually received.
      if (result.value.type === 'lock-granted') draft.result = { token: result.value.token };
      if (result.value.type === 'job-accepted') draft.result = { job: result.value.job };
      if (result.value.type === 'kv-transacted') draft.result = resultFields(result.value.answers[part]);
    }
  }

  /** Records a completed linearizable read of a key, from a state that includes everything up to `index`. */
  read(client: string, key: string, value: string | null, index: number, start: number, now: number): void {
    this.#push({ client, kind: 'get', key, arguments: {}, result: { value }, start, end: now, index });
  }

  onAgreed({ slot, request, result, events }: AgreedEntry, now: number): void {
    if (request !== null && recordedCommands.has(request.command.type) && !this.#seen.has(nameOf(request))) {
      this.#seen.add(nameOf(request));
      this.#ofRequest(slot, request, { result, events }, now);
    }
    for (const event of events) this.#ofEvent(slot, request, event, now);
  }

  #ofRequest(
    slot: number,
    request: Request,
    { result, events }: Pick<AgreedEntry, 'result' | 'events'>,
    now: number,
  ): void {
    const { command } = request;
    const refusal = result.type === 'refused' ? result.failure.code : null;
    if (command.type === 'lock-requested') {
      const isUnavailable = result.type === 'lock-waiting' || (refusal === 'precondition-failed' && !command.wait);
      // A holder that asks again causes no grant. `LockOrderChecker` covers a lock that is only kept for a job.
      if (result.type === 'lock-granted' && events.some(({ type }) => type === 'lock-granted'))
        this.#draft(request, 'acquire', command.name, {}, { token: result.token }, slot, now);
      else if (isUnavailable && command.name !== jobLock)
        this.#draft(request, 'acquire', command.name, {}, { held: true }, slot, now);
      if (result.type === 'lock-waiting')
        this.#waiting.set(`${command.session} ${command.owner}`, this.#requestedAt.get(nameOf(request)) ?? now);
    } else if (command.type === 'lock-released') {
      const released = result.type === 'done' ? true : refusal === 'precondition-failed' ? false : null;
      if (released !== null)
        this.#draft(request, 'release', command.name, { token: command.token }, { released }, slot, now);
    } else if (command.type === 'kv-transacted' && result.type === 'kv-transacted') {
      // Record each part of the transaction as an operation on its own key, all at the same log position.
      const branch = result.succeeded ? command.thenOperations : command.elseOperations;
      for (const [part, operation] of branch.entries()) {
        const args: Fields = operation.type === 'put' ? { value: operation.value } : {};
        this.#draft(request, operation.type, operation.key, args, resultFields(result.answers[part]), slot, now);
      }
    } else if (command.type === 'job-submitted' && result.type === 'job-accepted') {
      this.#draft(request, 'submit', 'jobs', { tasks: command.taskCount }, { job: result.job }, slot, now);
    }
  }

  #ofEvent(index: number, request: Request | null, event: StateEvent, now: number): void {
    const command = request?.command;
    // Locks with other modes have their own model.
    if ('name' in event && event.name.startsWith(mixedLockPrefix)) return;
    if (event.type === 'kv-changed') {
      for (const change of event.changes) {
        if (change.type !== 'removed' || change.cause !== 'session-ended') continue;
        this.#push({
          ...bySwarm,
          kind: 'delete',
          key: change.key,
          arguments: {},
          result: {},
          start: now,
          end: now,
          index,
        });
      }
    } else if (event.type === 'lock-delay-ended') {
      const token = this.#delayed.get(`${event.name}@${event.since}`);
      if (token !== undefined) this.#ended(event.name, token, index, now);
    } else if (event.type === 'lock-ended' && event.delayMs > 0) {
      // To all other clients, a lost lock stays held until its delay is over.
      this.#delayed.set(`${event.name}@${index}`, event.token);
    } else if (event.type === 'lock-granted') {
      // An immediate grant was already recorded as the client's own operation.
      if (command?.type === 'lock-requested' && command.owner === event.owner) return;
      const waiter = `${event.session} ${event.owner}`;
      this.#push({
        client: waiter,
        kind: 'acquire',
        key: event.name,
        arguments: {},
        result: { token: event.token },
        start: this.#waiting.get(waiter) ?? now,
        end: now,
        index,
      });
    } else if (event.type === 'lock-ended' && command?.type !== 'lock-released') {
      this.#ended(event.name, event.token, index, now);
    }
  }

  #ended(key: string, token: number, index: number, now: number): void {
    const recordedCommands = { arguments: { token }, result: { released: true }, start: now, end: now, index };
    this.#push({ client: 'swarm', kind: 'release', key, ...recordedCommands });
  }

  #draft(request: Request, kind: string, key: string, args: Fields, result: Fields, index: number, now: number): void {
    const start = this.#requestedAt.get(nameOf(request)) ?? now;
    const draft: Draft = { client: request.client, kind, key, arguments: args, result, start, end: now, index };
    this.#drafts.set(nameOf(request), [...(this.#drafts.get(nameOf(request)) ?? []), draft]);
    this.#push(draft);
  }

  #push(operation: Draft): void {
    if (this.#operations.length < operationsMax) this.#operations.push(operation);
  }

  /**
   * Checks the whole run, once at its end. Windows with too much concurrency for the search are counted but are not
   * violations, because the witness check has covered them. The search is bounded by steps rather than time, so that a
   * seed stays reproducible.
   */
  check(): { readonly windows: number; readonly undecided: number } {
    const [problem] = checkWitness(this.#operations);
    if (problem !== undefined) this.#fail('witness', problem);
    const { verdict, detail, windows, undecided } = checkWindows(this.#operations, {
      withinMs: Number.POSITIVE_INFINITY,
      configurationsMax,
    });
    if (verdict === 'violation') this.#fail('linearizability', detail);
    return { windows, undecided };
  }
}
