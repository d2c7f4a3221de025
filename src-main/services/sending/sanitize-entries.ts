import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { foldPath, sanitizePath } from '../files/manifests/portable-paths.ts';
import { withNameSuffix } from '../files/paths/name-suffix.ts';
import { linkStaysInside } from '../files/results/placing/result-paths.ts';

/**
 * Makes another machine's entries safe to write into a folder of their own on this platform. Names that are not allowed
 * or that collide are changed, and symlinks leading out of the folder are dropped. Returns remarks for the user about
 * each change.
 */
export function sanitizeEntries(
  entries: readonly StagedEntry[],
  platform: NodeJS.Platform,
): { readonly entries: readonly StagedEntry[]; readonly remarks: readonly Text[] } {
  const taken = new Set<string>();
  const remarks: Text[] = [];
  const sanitized = entries.flatMap((entry): StagedEntry[] => {
    if (entry.type === 'folder') return [{ ...entry, path: sanitizePath(entry.path, platform) }];
    if (entry.type === 'link' && !linkStaysInside(entry, platform)) {
      remarks.push(msg('results.linkSkipped', { path: readableName(entry.path) }));
      return [];
    }
    const wanted = sanitizePath(entry.path, platform);
    let path = wanted;
    for (let count = 2; taken.has(foldPath(path, platform)); count++) path = withNameSuffix(wanted, ` (${count})`);
    taken.add(foldPath(path, platform));
    if (path !== entry.path) remarks.push(msg('results.localName', { path: readableName(entry.path), name: path }));
    return [
      entry.type === 'link' ? { ...entry, path, target: sanitizePath(entry.target, platform) } : { ...entry, path },
    ];
  });
  return { entries: sanitized, remarks: remarks.slice(0, remarksMax) };
}

const remarksMax = 20;
