/** Limits the number of masks, because bubblewrap takes longer for each mount than for the one before. */
import { dirname } from 'node:path';
import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isWithin } from './sandbox-tool-mounts.ts';

const masksMax = 200;
/** A folder with this many masks in it may be masked instead. */
const crowdedFrom = 20;
/** No program would work without these. */
const vitalFolder = /^\/(etc|opt|s?bin|lib\w*|usr(\/[^/]+)?|usr\/lib\/[^/]+-linux-[^/]+)$/;

/**
 * Covers `paths`, which lie in the `shown` folders, with few enough masks. If there are too many, the innermost crowded folders are
 * masked whole. Throws a FailureError if that does not suffice.
 */
export function fewMasks(paths: readonly string[], shown: readonly string[]): readonly string[] {
  let masks = outermost(paths);
  while (masks.length > masksMax) {
    const counts = new Map<string, number>();
    for (const folder of masks.flatMap(foldersAbove)) counts.set(folder, (counts.get(folder) ?? 0) + 1);
    const crowded = [...counts.keys()].filter((folder) => (counts.get(folder) ?? 0) >= crowdedFrom);
    const above = new Set(crowded.flatMap(foldersAbove));
    const innermost = crowded.filter((folder) => !above.has(folder));
    const whole = innermost.filter((folder) => !vitalFolder.test(folder) && shown.some((it) => isWithin(folder, it)));
    if (whole.length === 0) {
      const [folder = '/'] = innermost.toSorted((one, other) => (counts.get(other) ?? 0) - (counts.get(one) ?? 0));
      throw failureError('limit-reached', msg('machine.tooManyPrivateFiles', { folder }));
    }
    masks = outermost([...masks, ...whole]);
  }
  return masks;
}

export function outermost(paths: readonly string[]): readonly string[] {
  const all = new Set(paths);
  return [...all].filter((path) => !foldersAbove(path).some((folder) => all.has(folder)));
}

/** Without `/`. */
export function foldersAbove(path: string): readonly string[] {
  const folder = dirname(path);
  return folder === '/' || folder === path ? [] : [folder, ...foldersAbove(folder)];
}
