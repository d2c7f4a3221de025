/** The reason for stopping an attempt that has done nothing wrong and should continue on another machine. */
export class PlannedMove {
  readonly #why: string;

  constructor(why: string) {
    this.#why = why;
  }

  toString(): string {
    return this.#why;
  }
}
