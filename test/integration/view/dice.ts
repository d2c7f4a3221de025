import { createHash } from 'node:crypto';

/** Random values that depend only on a seed. */
export class Dice {
  readonly #seed: string;
  #throws = 0;

  constructor(seed: string) {
    this.#seed = seed;
  }

  bytes(length: number): Buffer {
    return createHash('shake128', { outputLength: length }).update(`${this.#seed} ${this.#throws++}`).digest();
  }

  below(limit: number): number {
    return this.bytes(4).readUInt32LE() % limit;
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<Value>(values: readonly Value[]): Value {
    return values[this.below(values.length)] as Value;
  }

  name(): string {
    return this.pick(['a', 'b', 'c', 'd', 'e', 'f', 'g h', 'über', 'caf\udce9']);
  }

  /** Mostly small, and sometimes across the borders of pages, blocks and transfers. */
  size(): number {
    return this.below(this.pick([1, 20, 20, 20, 5_000, 5_000, 5_000, 300_000, 300_000, 1_500_000]));
  }

  /** In seconds, with a fraction that a double holds exactly. */
  pastTime(): number {
    return this.below(1_500_000_000) + this.below(4) / 4;
  }
}
