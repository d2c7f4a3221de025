/** Installers such as winget extend the Path in the registry, which only processes started afterwards by Explorer get. */
import { readRegistry } from './registry.ts';

/** Windows announces the change only to processes with a window. */
const pollMs = 2_000;

const comparable = (folder: string): string => folder.toLowerCase().replace(/\\$/, '');

function appendStoredPath(): void {
  const own = (process.env['PATH'] ?? '').split(';').filter((folder) => folder !== '');
  const stored = [
    readRegistry('machine', 'SYSTEM\\CurrentControlSet\\Control\\Session Manager\\Environment', 'Path'),
    readRegistry('user', 'Environment', 'Path'),
  ].flatMap((path) => path?.split(';') ?? []);
  const known = new Set(['', ...own.map(comparable)]);
  const added = stored.filter((folder) => !known.has(comparable(folder)));
  if (added.length > 0) process.env['PATH'] = [...own, ...added].join(';');
}

/** Keeps appending the registry's new folders to this process's PATH, which its tasks inherit. */
export function followStoredPath(): void {
  appendStoredPath();
  setInterval(appendStoredPath, pollMs).unref();
}
