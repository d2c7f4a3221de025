/** A put of a record that is never removed. The versions of a record rise from 1. */
export interface RecordPut {
  readonly record: string;
  readonly version: number;
  /** Null if it failed; it may still take effect. */
  readonly acknowledgedAt: number | null;
  /** No fault kept it from any machine that should hold it. */
  readonly isEverywhere: boolean;
}

/** A lookup that gave a definite answer. */
export interface RecordLookup {
  readonly record: string;
  readonly reader: string;
  readonly start: number;
  /** Null for “not found”. */
  readonly version: number | null;
  /** All machines had been running and connected for a while. */
  readonly isSettled: boolean;
}

/**
 * The hash table allows stale reads: a lookup may reach only machines that missed a put. That is no excuse if none
 * missed it, or if the lookup could reach them all.
 */
export function checkDhtRecords(puts: readonly RecordPut[], lookups: readonly RecordLookup[]): string[] {
  const putsByRecord = Map.groupBy(puts, ({ record }) => record);
  return lookups.flatMap(({ record, reader, start, version, isSettled }) => {
    const ofRecord = putsByRecord.get(record) ?? [];
    if (version !== null && !ofRecord.some((put) => put.version === version))
      return `${reader} read version ${version} of ${record}, which was never put`;
    const due = ofRecord.findLast(
      ({ acknowledgedAt, isEverywhere }) =>
        acknowledgedAt !== null && acknowledgedAt < start && (isEverywhere || isSettled),
    );
    if (due === undefined || (version ?? 0) >= due.version) return [];
    const answer = version === null ? '“not found”' : `version ${version}`;
    return `${reader} got ${answer} for ${record} at ${start.toFixed(0)} ms, after version ${due.version} was acknowledged`;
  });
}
