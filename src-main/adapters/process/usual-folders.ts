/** Installers on macOS and Windows do not put programs on the PATH. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** Patterns by platform. */
export type UsualFolders = Readonly<Record<string, readonly string[]>> | undefined;

/** The existing folders among those in which a program is usually installed. Of similar names, the highest version is first. */
export async function usualFoldersOf(
  patterns: UsualFolders,
  platform = process.platform,
  env = process.env,
): Promise<string[]> {
  const found: string[] = [];
  for (const pattern of patterns?.[platform] ?? []) {
    const [first = '', ...names] = pattern.split('/');
    const root = first.startsWith('$') ? env[first.slice(1)] : '/';
    if (root === undefined) continue;
    let folders = [root];
    for (const name of names) folders = (await Promise.all(folders.map((folder) => matching(folder, name)))).flat();
    found.push(...folders);
  }
  return found;
}

async function matching(folder: string, pattern: string): Promise<string[]> {
  const [start = '', end] = pattern.split('*');
  if (end === undefined) return [join(folder, start)].filter(existsSync);
  return (await readdir(folder).catch(() => []))
    .filter((name) => name.startsWith(start) && name.endsWith(end))
    .sort((one, other) => other.localeCompare(one, 'en', { numeric: true }))
    .map((name) => join(folder, name));
}
