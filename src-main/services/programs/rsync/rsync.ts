import type { OutputSample, Program } from '../program.ts';

export const rsyncProgram: Program = { name: 'rsync', progress };

/**
 * Parses `1,800,000  15%  7.95MB/s  0:00:07 (xfr#6, to-chk=34/41)`. With `--info=progress2` the percentage covers the
 * whole transfer. With `--progress` it covers one file, so the count of files left to check is used instead.
 */
function progress({ command, end }: OutputSample): number | null {
  const isOfAll = command.includes('progress2');
  const lines =
    /^ +[\d.,]+[KMGTP]? +(\d+)% +[\d.,]+[kKMGT]?B\/s +\d+:\d\d:\d\d(?: \(xfr#\d+, to-chk=(\d+)\/(\d+)\))? *$/gm;
  const found = [...end.matchAll(lines)].findLast(([, , left]) => isOfAll || left !== undefined);
  if (found === undefined) return null;
  const [, percent, left, all] = found;
  return isOfAll ? Number(percent) : 100 - (100 * Number(left)) / Number(all);
}
