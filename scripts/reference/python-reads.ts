import { fencedWrites, reads } from '../../shared/contract/writes.ts';

export const pythonReadsFile = new URL('../../python/skein/_reads.py', import.meta.url);

const wordsOf = (table: typeof fencedWrites): string =>
  Object.entries(table)
    .map(([area, names]) => `    ${names.map((name) => `${area}/${name}`).join(' ')}`)
    .join('\n');

/** The contract's tables of the procedures that do not write, and of the writes that take fences, as a Python module. */
export function renderPythonReads(): string {
  return `"""Generated from shared/contract/writes.ts by “npm run reference”."""

from __future__ import annotations

# The procedures that leave nothing behind. Any other is a write.
READS = frozenset("""
${wordsOf(reads)}
""".split())

# The writes that carry the locks that enclose them.
FENCED_WRITES = frozenset("""
${wordsOf(fencedWrites)}
""".split())
`;
}
