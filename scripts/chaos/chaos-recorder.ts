import type { Operation } from '../../test/checkers/history.ts';
import type { FencedWrite, Tenure } from '../../test/checkers/fencing.ts';

const linesMax = 200_000;

/** Records a chaos run: its timeline, the clients' operations and results, and the violations found. */
export class ChaosRecorder {
  readonly operations: Operation[] = [];
  readonly tenures: Tenure[] = [];
  readonly effects: FencedWrite[] = [];
  /** Keys and locks of which a recovery has said that it loses their latest changes. */
  readonly keysWithAnnouncedLoss = new Set<string>();
  readonly violations: string[] = [];
  readonly lines: string[] = [];
  readonly faults = new Map<string, number>();
  readonly #startedAt = performance.now();
  readonly #print: (line: string) => void;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  /** Milliseconds since the start of the run, on the single clock that all records use. */
  get now(): number {
    return performance.now() - this.#startedAt;
  }

  get faultCount(): number {
    return [...this.faults.values()].reduce((sum, count) => sum + count, 0);
  }

  log(line: string): void {
    if (this.lines.length < linesMax) this.lines.push(`${(this.now / 1_000).toFixed(3).padStart(9)} ${line}`);
  }

  logAndPrint(line: string): void {
    this.log(line);
    this.#print(line);
  }

  fault(kind: string, what: string): void {
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    this.log(`FAULT ${kind}: ${what}`);
  }

  violation(what: string): void {
    this.violations.push(what);
    this.log(`VIOLATION ${what}`);
    if (this.violations.length <= 20) this.#print(`VIOLATION ${what}`);
  }
}
