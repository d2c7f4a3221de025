import type { KvKey, SessionId } from '../../../shared/domain/ids.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import type { KvCommand, KvCompare, KvOperation } from '../../../src-main/core/kv/commands.ts';
import type { KvAnswer, KvChange } from '../../../src-main/core/kv/records.ts';
import { keyOf, revisionOf } from '../../../src-main/core/kv/records.ts';
import type { CommandResult } from '../../../src-main/core/state-machine/command.ts';
import { toCanonicalJson } from './canonical-json.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

interface StoredValue {
  readonly value: string;
  readonly created: number;
  readonly revision: number;
  readonly version: number;
  readonly session: SessionId | null;
}

const brief = (change: KvChange): string => `${change.type} ${keyOf(change)}@${revisionOf(change)}`;

/**
 * Checks P5 for the key-value store, with the log order as the witness: every reply equals what a plain map gives at
 * its slot, and a request sent after another was acknowledged has a later slot. Watchers receive each change once, in
 * order.
 */
export class KeyValueChecker implements Checker {
  readonly name = 'key-values';
  readonly #fail: ReportViolation;
  readonly #map = new Map<KvKey, StoredValue>();
  readonly #locks = new Map<string, number>();
  readonly #changes: KvChange[] = [];
  /** The highest slot acknowledged to any client. `#askedAfter` records its value when each request was sent. */
  #answered = 0;
  readonly #askedAfter = new Map<string, number>();
  readonly #slots = new Map<string, number>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    this.#checkRealTimeOrder(slot, request);
    const reported = events.flatMap((event) => (event.type === 'kv-changed' ? event.changes : []));
    const expected: string[] = [];
    if (
      request?.command.type === 'kv-transacted' &&
      result.type === 'kv-transacted' &&
      !this.#isRepeat(slot, request)
    ) {
      expected.push(...this.#transact(slot, request.command, result));
    }
    for (const event of events) {
      if (event.type === 'session-ended') expected.push(...this.#endSession(slot, event.session));
      if (event.type === 'lock-granted') this.#locks.set(event.name, event.token);
      if (event.type === 'lock-ended') this.#locks.delete(event.name);
    }
    if (toCanonicalJson(reported.map(brief)) !== toCanonicalJson(expected)) {
      this.#fail('key-value changes', `slot ${slot} changes ${reported.map(brief).join()}, not ${expected.join()}`);
    }
    this.#changes.push(...reported);
  }

  onRequest(client: string, sequence: number): void {
    this.#askedAfter.set(`${client}/${sequence}`, this.#answered);
  }

  acknowledged(client: string, sequence: number, result: Result<CommandResult>): void {
    const at = this.#slots.get(`${client}/${sequence}`);
    if (result.ok && at !== undefined) this.#answered = Math.max(this.#answered, at);
  }

  /** Checks the `changes` delivered to a watcher whose next expected revision is `next`. */
  onWatchDelivery(who: string, next: number, changes: readonly KvChange[]): void {
    const start = this.#changes.findIndex((change) => revisionOf(change) >= next);
    const expected = start < 0 ? [] : this.#changes.slice(start, start + changes.length);
    if (toCanonicalJson(expected) !== toCanonicalJson(changes)) {
      this.#fail('watch without gap', `${who} is told ${changes.map(brief).join()}, not ${expected.map(brief).join()}`);
    }
  }

  #checkRealTimeOrder(slot: number, request: AgreedEntry['request']): void {
    if (request === null || request.sequence === 0) return;
    const name = `${request.client}/${request.sequence}`;
    const after = this.#askedAfter.get(name);
    if (this.#slots.has(name)) return;
    this.#slots.set(name, slot);
    if (after !== undefined && slot <= after)
      this.#fail('real-time order', `${name} has slot ${slot}, but slot ${after} was answered before it was asked`);
  }

  #isRepeat(slot: number, request: NonNullable<AgreedEntry['request']>): boolean {
    return this.#slots.get(`${request.client}/${request.sequence}`) !== slot;
  }

  #transact(slot: number, command: KvCommand, result: Extract<CommandResult, { type: 'kv-transacted' }>): string[] {
    const succeeded = command.compares.every((compare) => this.#holds(compare));
    const operations = succeeded ? command.thenOperations : command.elseOperations;
    const changes: string[] = [];
    const answers = operations.map((operation) => this.#execute(slot, operation, changes));
    const actual = result.answers.map(shortAnswer);
    if (result.succeeded !== succeeded || toCanonicalJson(actual) !== toCanonicalJson(answers)) {
      this.#fail(
        'key-value answers',
        `slot ${slot} answers ${result.succeeded} ${toCanonicalJson(actual)}, not ${succeeded} ${toCanonicalJson(answers)}`,
      );
    }
    return changes;
  }

  #holds(compare: KvCompare): boolean {
    if (compare.type === 'lock') return this.#locks.get(compare.name) === compare.token;
    const held = this.#map.get(compare.key);
    if (compare.type === 'value') return (held?.value === compare.value) === (compare.relation === 'equal');
    const [found, wanted] =
      compare.type === 'version'
        ? [held?.version ?? 0, compare.version]
        : [(compare.type === 'created' ? held?.created : held?.revision) ?? 0, compare.revision];
    const sign = Math.sign(found - wanted);
    return { equal: sign === 0, 'not-equal': sign !== 0, less: sign < 0, greater: sign > 0 }[compare.relation];
  }

  #execute(slot: number, operation: KvOperation, changes: string[]): unknown {
    const { key } = operation;
    const held = this.#map.get(key);
    if (operation.type === 'get') return ['got', key, held?.value ?? null, held?.revision ?? 0];
    if (operation.type === 'delete') {
      if (held !== undefined) changes.push(`removed ${key}@${slot}`);
      this.#map.delete(key);
      return ['deleted', key, held?.revision ?? 0];
    }
    const { value, session } = operation;
    const version = (held?.version ?? 0) + 1;
    this.#map.set(key, { value, session, version, revision: slot, created: held?.created ?? slot });
    changes.push(`put ${key}@${slot}`);
    return ['put', key, held?.revision ?? 0, version];
  }

  #endSession(slot: number, session: SessionId): string[] {
    const keys = [...this.#map].filter(([, held]) => held.session === session).map(([key]) => key);
    for (const key of keys) this.#map.delete(key);
    return keys.sort((left, right) => (left < right ? -1 : 1)).map((key) => `removed ${key}@${slot}`);
  }
}

function shortAnswer(answer: KvAnswer): unknown {
  if (answer.type === 'got') return ['got', answer.key, answer.entry?.value ?? null, answer.entry?.revision ?? 0];
  return answer.type === 'put'
    ? ['put', answer.key, answer.previous, answer.version]
    : ['deleted', answer.key, answer.previous];
}
