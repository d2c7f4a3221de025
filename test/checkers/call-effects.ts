/** What the caller of a service with a side effect was told. */
export interface ReportedCall {
  readonly id: string;
  readonly outcome: 'carried out' | 'not carried out' | 'unknown';
  /** The status or the failure, for the report. */
  readonly detail: string;
}

/** Compares the reports with `runs`, which has a call's id for each time that the service ran it. */
export function checkCallEffects(calls: readonly ReportedCall[], runs: readonly string[]): string[] {
  const runsById = Map.groupBy(runs, (id) => id);
  return calls.flatMap(({ id, outcome, detail }) => {
    const count = runsById.get(id)?.length ?? 0;
    if (count > 1) return `call ${id} ran ${count} times`;
    if (count === 1 && outcome === 'not carried out') return `call ${id} ran, but its caller was told ${detail}`;
    if (count === 0 && outcome === 'carried out') return `call ${id} did not run, but its caller was told ${detail}`;
    return [];
  });
}
