import type { Provenance } from '../../../../shared/contract/common-schemas.ts';
import { escapeJsonControls } from '../../../../shared/domain/escape-controls.ts';
import { english, isText } from '../../../../shared/language/message.ts';

/**
 * Timestamp fields whose names do not end in `At`. The CLI's JSON has times as RFC 3339 in UTC, durations in seconds
 * and sizes in bytes.
 */

const timestampFields = new Set(['at', 'since', 'lastSeen']);

/** Serialises `fields` as a versioned document: `{"v":1,"kind":…}`. */
export const formatJsonDocument = (kind: string, fields: object): string =>
  escapeJsonControls(JSON.stringify({ v: 1, kind, ...(convertUnits(fields) as object) }));

/** The JSON fields that state a view's consistency level, time and log slot. */
export function provenanceFields({ consistency, ageMs, slot }: Provenance, now: number): object {
  return { consistency, asOf: new Date(now - ageMs).toISOString(), slot };
}

function convertUnits(value: unknown): unknown {
  if (isText(value)) return english(value);
  if (Array.isArray(value)) return value.map(convertUnits);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => convertField(name, field)));
}

function convertField(name: string, field: unknown): [string, unknown] {
  // Environment variable names are chosen by users, so their suffixes imply no unit.
  if (name === 'env') return [name, field];
  const isDuration = name.endsWith('Ms');
  if (isDuration && (typeof field === 'number' || field === null)) {
    return [`${name.slice(0, -2)}Seconds`, field === null ? null : field / 1_000];
  }
  const isTimestamp = timestampFields.has(name) || name.endsWith('At');
  if (isTimestamp && typeof field === 'number') return [name, new Date(field).toISOString()];
  return [name, convertUnits(field)];
}
