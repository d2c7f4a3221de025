import { isAbsolute, join, posix } from 'node:path';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { IgnorePatterns } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { readLinkTarget, type SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';

/** Makes the links within a project work in its copy, and names those whose target is not sent. */
export async function withPortableLinks(
  cwd: string,
  selected: readonly SelectedEntry[],
): Promise<{ readonly entries: readonly SelectedEntry[]; readonly remarks: readonly Text[] }> {
  if (!selected.some(({ type }) => type === 'link')) return { entries: selected, remarks: [] };
  const root = await realFolder(cwd);
  const sent = new Set(['.', ...selected.map(({ path }) => path)]);
  const folders = parentsOf(sent);
  const entries = new Array<SelectedEntry>();
  const names = new Array<string>();
  for (const entry of selected) {
    const real = entry.type === 'link' ? await realPath(join(root, entry.path)).catch(() => null) : null;
    if (entry.type !== 'link' || real === null) entries.push(entry);
    // Otherwise `--input` has named files behind the link, which becomes their folder.
    else if (!folders.has(entry.path)) {
      const parent = posix.dirname(entry.path);
      const inside = real === root ? '.' : pathWithin(root, real);
      const written = isAbsolute(entry.target) ? '..' : posix.join(parent, entry.target);
      const isDetour = inside !== null && written.startsWith('..');
      entries.push(isDetour ? { ...entry, target: posix.relative(`/${parent}`, `/${inside}`) || '.' } : entry);
      if (!sent.has(inside ?? written) && !folders.has(inside ?? written)) names.push(entry.path);
    }
  }
  const remark = msg('submit.linkTargetsNotSent', { names: formatNameList(names), flags: flagsFor('--input', names) });
  return { entries, remarks: names.length === 0 ? [] : [remark] };
}

/** Git's rules do not reach behind a link. On a worker it is a folder, in which they would keep results from coming back. */
export async function withLinkedFolders(
  cwd: string,
  ignore: IgnorePatterns,
  inputs: readonly SelectedEntry[],
): Promise<IgnorePatterns> {
  const nested = [...(ignore.nested ?? [])];
  for (const path of parentsOf(inputs.map((entry) => (entry.type === 'folder' ? `${entry.path}/` : entry.path))))
    if (await succeeds(readLinkTarget(join(cwd, path)))) nested.push({ path, git: [] });
  return nested.length === 0 ? ignore : { ...ignore, nested };
}
