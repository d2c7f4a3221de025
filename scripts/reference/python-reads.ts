import { contract } from '../../shared/contract/contract.ts';
import { isFenced, reads } from '../../shared/contract/writes.ts';

export const pythonReadsFile = new URL('../../python/skein/_reads.py', import.meta.url);

const fencedWrites = Object.entries(contract).map(
  ([area, procedures]) => [area, Object.keys(procedures).filter((name) => isFenced([area, name]))] as const,
);

const wordsOf = (table: readonly (readonly [string, readonly string[]])[]): string =>
  table
    .filter(([, names]) => names.length > 0)
    .map(([area, names]) => `    ${names.map((name) => `${area}/${name}`).join(' ')}`)
    .join('\n');

/** The contract's tables of the procedures that do not write, and of the writes that take fences, as a Python module. */
export function renderPythonReads(): string {
  return `"""Generated from shared/contract/writes.ts by “npm run reference”."""

from __future__ import annotations

# The procedures that leave nothing behind. Any other is a write.
READS = frozenset("""
${wordsOf(Object.entries(reads))}
""".split())

# The writes that carry the locks that enclose them.
FENCED_WRITES = frozenset("""
${wordsOf(fencedWrites)}
""".split())
`;
}
