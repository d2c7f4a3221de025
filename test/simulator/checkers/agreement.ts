import { toCanonicalJson } from './canonical-json.ts';
import type { AgreedEntry, AppliedEvent, ReportViolation, Checker, NodeRun } from './checker.ts';

/**
 * Checks P1: no two replicas apply different entries or get different results at the same slot, and each replica
 * applies every slot once, in order. Passes each agreed entry on to the checkers that inspect the agreed log.
 */
export class AgreementChecker implements Checker {
  readonly name = 'agreement';
  readonly #fail: ReportViolation;
  readonly #onAgreed: (entry: AgreedEntry) => void;
  /** The first entry applied at each slot by any node, as JSON. */
  readonly #texts: string[] = [];
  readonly #log: AgreedEntry[] = [];
  readonly #last = new Map<string, number>();

  constructor(fail: ReportViolation, onAgreed: (entry: AgreedEntry) => void) {
    this.#fail = fail;
    this.#onAgreed = onAgreed;
  }

  /** The agreed log; slot 1 is at index 0. */
  get log(): readonly AgreedEntry[] {
    return this.#log;
  }

  onBoot(run: NodeRun): void {
    this.#last.set(run.node, run.machine.committed);
    if (run.machine.committed > this.#log.length) {
      this.#fail(
        'prefix',
        `${run.node} recovers ${run.machine.committed}, but only ${this.#log.length} slots are agreed`,
      );
    }
  }

  onStep(run: NodeRun, _input: unknown, effects: Parameters<NonNullable<Checker['onStep']>>[2]): void {
    for (const effect of effects) {
      if (effect.type === 'emit' && effect.event.type === 'state-replaced') this.#last.set(run.node, effect.event.slot);
    }
  }

  onApplied(run: NodeRun, applied: AppliedEvent): void {
    const expected = (this.#last.get(run.node) ?? 0) + 1;
    if (applied.slot !== expected) this.#fail('prefix', `${run.node} applies slot ${applied.slot}, not ${expected}`);
    this.#last.set(run.node, applied.slot);
    const text = JSON.stringify([applied.request, applied.result, applied.events]);
    const known = this.#texts[applied.slot - 1];
    if (known === undefined) this.#agree(run, applied, text);
    else if (known !== text && toCanonicalJson(JSON.parse(known)) !== toCanonicalJson(JSON.parse(text)))
      this.#fail('agreement', `slot ${applied.slot}: ${run.node} has ${text}, others ${known}`);
  }

  #agree(run: NodeRun, { slot, request, result, events }: AppliedEvent, text: string): void {
    if (slot !== this.#texts.length + 1) {
      this.#fail('prefix', `${run.node} applies slot ${slot}, but slot ${this.#texts.length + 1} was never applied`);
      return;
    }
    const entry = { slot, request, result, events };
    this.#texts.push(text);
    this.#log.push(entry);
    this.#onAgreed(entry);
  }
}
