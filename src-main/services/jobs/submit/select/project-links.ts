/** Adapts a project's symbolic links, and the ignore rules behind them, to the project's copy on a worker. */
import { isAbsolute, join, posix } from 'node:path';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { IgnorePatterns } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { readLinkTarget, type SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';

/**
 * Makes the links within a project work in its copy, and names those whose target is not sent. If `refusesOutward`, it throws `bad-input`
 * for a link out of the project, about whose target nobody was asked.
 */
export async function withPortableLinks<Entry extends SelectedEntry>(
  cwd: string,
  selected: readonly Entry[],
  refusesOutward: boolean,
): Promise<{ readonly entries: readonly Entry[]; readonly remarks: readonly Text[] }> {
  if (!selected.some(({ type }) => type === 'link')) return { entries: selected, remarks: [] };
  const root = await realFolder(cwd);
  const sent = new Set(['.', ...selected.map(({ path }) => path)]);
  const folders = parentsOf(sent);
  const entries = new Array<Entry>();
  const danglingLinks = new Array<string>();
  const outwardLinks = new Array<string>();
  for (const entry of selected) {
    const real = entry.type === 'link' ? await realPath(join(root, entry.path)).catch(() => null) : null;
    if (entry.type !== 'link' || real === null) {
      entries.push(entry);
      continue;
    }
    // If `--input` has named files behind the link, a folder with those files takes the link's place.
    if (folders.has(entry.path)) continue;

    const parent = posix.dirname(entry.path);
    const targetInProject = real === root ? '.' : pathWithin(root, real);
    const targetAsWritten = isAbsolute(entry.target) ? '..' : posix.join(parent, entry.target);
    // A link that reaches its target by an absolute path, or by leaving the project and coming back, breaks in a copy.
    const isDetour = targetInProject !== null && targetAsWritten.startsWith('..');
    entries.push(isDetour ? { ...entry, target: posix.relative(`/${parent}`, `/${targetInProject}`) || '.' } : entry);

    const target = targetInProject ?? targetAsWritten;
    if (sent.has(target) || folders.has(target)) continue;
    danglingLinks.push(entry.path);
    if (targetInProject === null) outwardLinks.push(entry.path);
  }

  if (refusesOutward && outwardLinks.length > 0)
    throw usageError(
      msg('submit.linksLeadOut', { names: formatNameList(outwardLinks) }),
      msg('submit.sendOrExcludeLinks', { flags: flagsFor('--input', outwardLinks) }),
    );

  if (danglingLinks.length === 0) return { entries, remarks: [] };
  const flags = flagsFor('--input', danglingLinks);
  return { entries, remarks: [msg('submit.linkTargetsNotSent', { names: formatNameList(danglingLinks), flags })] };
}

/**
 * Exempts the linked folders among the inputs from the project's git rules. Here those rules do not reach behind a
 * link. On a worker the link is a real folder, where they would keep results from coming back.
 */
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
