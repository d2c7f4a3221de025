import { reads } from '../../shared/contract/writes.ts';

export const pythonReadsFile = new URL('../../python/skein/_reads.py', import.meta.url);

/** The contract's table of the procedures that do not write, as a Python module. */
export function renderPythonReads(): string {
  const lines = Object.entries(reads).map(([area, names]) => `    ${names.map((name) => `${area}/${name}`).join(' ')}`);
  return `"""Generated from shared/contract/writes.ts by “npm run reference”."""

from __future__ import annotations

# The procedures that leave nothing behind. Any other is a write.
READS = frozenset("""
${lines.join('\n')}
""".split())
`;
}
