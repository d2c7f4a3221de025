import { homedir } from 'node:os';
import { isAbsolute, parse, resolve } from 'node:path';
import { failureError } from '../../shared/domain/failure.ts';

/**
 * The working directory of a node. Worker threads cannot start in a deleted one, and any other than the root would keep a
 * drive from being unmounted or, on Windows, a folder from being deleted.
 */
export const rootFolder = (): string => parse(homedir()).root || '/';

/** `process.cwd()`, with a failure that a user can act on if the folder was deleted. */
export function currentFolder(): string {
  try {
    return process.cwd();
  } catch (cause) {
    throw failureError(
      'bad-input',
      'the current folder no longer exists',
      'Change to another folder and try again.',
      cause,
    );
  }
}

export const absolutePath = (path: string): string =>
  isAbsolute(path) ? resolve(path) : resolve(currentFolder(), path);
