/** An item as it is observed after all faults have healed. */
export interface ObservedItem {
  readonly id: string;
  /** Accepted completions: 0 while the item is live, 1 when it is done, and more if it was completed twice. */
  readonly completions: number;
  readonly state: string;
}

/**
 * Records what was acknowledged to clients, independently of the product. After healing, each acknowledged item must
 * exist exactly once, live or completed, and be completed at most once (P3, T1, T2). Unacknowledged items may exist
 * too.
 */
export class AckLedger {
  readonly #acknowledged = new Map<string, number>();

  get size(): number {
    return this.#acknowledged.size;
  }

  get ids(): string[] {
    return [...this.#acknowledged.keys()];
  }

  /** Records that `id` was acknowledged to a client at time `at`. */
  acknowledge(id: string, at: number): void {
    if (!this.#acknowledged.has(id)) this.#acknowledged.set(id, at);
  }

  /** Returns a message for each item that is missing, duplicated or completed twice. */
  problems(found: readonly ObservedItem[]): string[] {
    const byId = Map.groupBy(found, ({ id }) => id);
    const problems: string[] = [];
    for (const [id, at] of this.#acknowledged) {
      const [one, ...more] = byId.get(id) ?? [];
      if (one === undefined) problems.push(`${id}, acknowledged at ${at.toFixed(0)} ms, is lost`);
      if (more.length > 0) problems.push(`${id} is there ${more.length + 1} times`);
    }
    for (const { id, completions, state } of found)
      if (completions > 1) problems.push(`${id} (${state}) was completed ${completions} times`);
    return problems;
  }
}
