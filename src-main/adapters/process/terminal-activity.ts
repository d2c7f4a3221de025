import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** The time of the last input on any local or remote terminal, determined as w(1) does; 0 if there is none. */
export async function lastTypedAt(system = process.platform, root = '/'): Promise<number> {
  const dev = join(root, 'dev');
  const times = (await listTerminals(system, root)).map(
    async (name) => (await stat(join(dev, name)).catch(() => null))?.atimeMs ?? 0,
  );
  return Math.max(0, ...(await Promise.all(times)));
}

async function listTerminals(system: NodeJS.Platform, root: string): Promise<readonly string[]> {
  if (system === 'darwin') return matchingNames(join(root, 'dev'), /^ttys\d+$/);
  if (system !== 'linux') return [];
  const console = await readFile(join(root, 'sys/class/tty/tty0/active'), 'utf8').catch(() => '');
  const others = await matchingNames(join(root, 'dev/pts'), /^\d+$/);
  return [...others.map((name) => join('pts', name)), ...(console === '' ? [] : [console.trim()])];
}

const matchingNames = async (folder: string, name: RegExp): Promise<readonly string[]> =>
  (await readdir(folder).catch(() => [])).filter((each) => name.test(each));
