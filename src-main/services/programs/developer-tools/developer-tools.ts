import { lastMatch } from '../../common/last-match.ts';
import type { OutputSample, Program } from '../program.ts';

/** Parses `test_a.py ......  [ 42%]`, and CMake builds, which print the same percentage at the start of a line. */
const progress = ({ end }: OutputSample): number | null => {
  const found = lastMatch(end, /^\[ *(\d+)%\] | \[ *(\d+)%\]$/gm);
  return found === null ? null : Number(found[1] ?? found[2]);
};

export const developerTools: readonly Program[] = [
  { name: 'pytest', progress },
  ...['go', 'hugo', 'openssl'].map((name) => ({ name, versionArgument: 'version' })),
];
