import { isIndeterminate, type FailureCode, type Result } from '../../../shared/domain/failure.ts';
import type { CommandResult, Request } from '../../../src-main/core/state-machine/command.ts';
import { toCanonicalJson } from './canonical-json.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

const nameOf = ({ client, sequence }: Pick<Request, 'client' | 'sequence'>): string => `${client}/${sequence}`;

/**
 * Checks P2: a request with a client id and sequence number takes effect at most once. Checks P3: every acknowledged
 * request is in the agreed log with the same result, and a request that definitely failed never takes effect.
 */
export class RequestChecker implements Checker {
  readonly name = 'requests';
  readonly #fail: ReportViolation;
  readonly #effects = new Map<
    string,
    { readonly slot: number; readonly result: string; readonly isRefused: boolean }
  >();
  readonly #definiteFailures = new Map<string, FailureCode>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    if (request === null || request.sequence === 0) return;
    const name = nameOf(request);
    const known = this.#effects.get(name);
    const resultJson = toCanonicalJson(result);
    if (known === undefined) {
      this.#effects.set(name, { slot, result: resultJson, isRefused: result.type === 'refused' });
      this.#checkNoEffect(name);
      return;
    }
    const forgotten = result.type === 'refused' && result.failure.code === 'unknown-outcome';
    if (events.length > 0 || (known.result !== resultJson && !forgotten)) {
      this.#fail(
        'at most once',
        `${name} takes effect at slot ${known.slot} as ${known.result} and at slot ${slot} as ${resultJson}`,
      );
    }
  }

  /** Checks the result that a client received for its request. */
  acknowledged(client: string, sequence: number, result: Result<CommandResult>): void {
    const name = nameOf({ client, sequence });
    if (!result.ok) {
      if (!isIndeterminate(result.failure.code)) this.#definiteFailures.set(name, result.failure.code);
      return this.#checkNoEffect(name);
    }
    const known = this.#effects.get(name);
    const resultJson = toCanonicalJson(result.value);
    if (known?.result !== resultJson) {
      this.#fail(
        'acknowledged is durable',
        `${client}/${sequence} was answered ${resultJson}; the log has ${known?.result ?? 'nothing'}`,
      );
    }
  }

  #checkNoEffect(name: string): void {
    const code = this.#definiteFailures.get(name);
    const effect = this.#effects.get(name);
    if (code !== undefined && effect?.isRefused === false)
      this.#fail('failed has no effect', `${name} failed with ${code}, and takes effect at slot ${effect.slot}`);
  }
}
