/** Installers such as winget extend the Path in the registry, which only processes started afterwards by Explorer get. */
import { isStoreAliasFolder } from './find-program.ts';
import { readRegistry } from './registry.ts';

/** Windows announces the change only to processes with a window. */
const pollMs = 2_000;

const machineKey = 'SYSTEM\\CurrentControlSet\\Control\\Session Manager\\Environment';

/** The value with which Windows starts a new session. The user's hides the machine's, except for `Path`. */
export const storedVariable = (name: string): string | undefined =>
  readRegistry('user', 'Environment', name) ?? readRegistry('machine', machineKey, name) ?? undefined;

const comparable = (folder: string): string => folder.toLowerCase().replace(/\\$/, '');

/**
 * Adds the stored folders that a PATH lacks, at its end. But those that are stored before the Store's aliases go before
 * them here too, or the alias `python.exe` would hide a Python that has just been installed.
 */
export function mergePaths(current: readonly string[], stored: readonly string[]): readonly string[] {
  const known = new Set(['', ...current.map(comparable)]);
  const isNew = (folder: string): boolean => !known.has(comparable(folder));
  const aliasesAt = current.findIndex(isStoreAliasFolder);
  const storedAliasesAt = stored.findIndex(isStoreAliasFolder);
  if (aliasesAt < 0 || storedAliasesAt < 0) return [...current, ...stored.filter(isNew)];
  return [
    ...current.slice(0, aliasesAt),
    ...stored.slice(0, storedAliasesAt).filter(isNew),
    ...current.slice(aliasesAt),
    ...stored.slice(storedAliasesAt).filter(isNew),
  ];
}

function addStoredPath(): void {
  const current = (process.env['PATH'] ?? '').split(';').filter((folder) => folder !== '');
  const stored = [readRegistry('machine', machineKey, 'Path'), readRegistry('user', 'Environment', 'Path')].flatMap(
    (path) => path?.split(';') ?? [],
  );
  const merged = mergePaths(current, stored);
  if (merged.length > current.length) process.env['PATH'] = merged.join(';');
}

/** Keeps adding the registry's new folders to this process's PATH, which its tasks inherit. */
export function followStoredPath(): void {
  addStoredPath();
  setInterval(addStoredPath, pollMs).unref();
}
