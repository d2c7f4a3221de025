import { fstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { failureError } from '../../shared/domain/failure.ts';
import { isHome, isPrivateIn, readHead, runtimeFiles } from '../os/own-layout.ts';
import { homeFiles } from './home-folder.ts';
import { quoteShellCommand } from '../../shared/domain/shell-quote.ts';

/** The user's files in a home that have the name of one of the running node's files. */
export const takenRuntimeNames = (home: string): string[] =>
  [...runtimeFiles].filter(([name, content]) => isTaken(home, name, content)).map(([name]) => name);

function isTaken(home: string, name: string, content: RegExp): boolean {
  const path = join(home, name);
  try {
    const found = statSync(path);
    if (!found.isFile() || found.size === 0) return found.isDirectory();
    if (!name.startsWith(homeFiles.log)) return !isHome(home) && !content.test(readHead(path));
    const isOwnOutput = [1, 2]
      .map((stream) => fstatSync(stream))
      .some(({ dev, ino }) => dev === found.dev && ino === found.ino);
    return !isOwnOutput && !(isHome(home) && isPrivateIn(home, found)) && !content.test(readHead(path));
  } catch {
    // It is missing, or its first use will report the error.
    return false;
  }
}

/** Throws `already-exists` if the node would overwrite files of the user: those in `stored`, or any of its runtime files. */
export function refuseTakenNames(home: string, stored: readonly string[] = []): void {
  const taken = [...stored, ...takenRuntimeNames(home)];
  if (taken.length === 0) return;
  const [what, them] = taken.length === 1 ? ['a file', 'it'] : ['files', 'them'];
  throw failureError(
    'already-exists',
    `${home} has ${what} that Skein does not recognise and would overwrite: ${taken.join(', ')}`,
    isHome(home)
      ? `Nothing was changed. Rename or move ${them}, and start again.`
      : `Nothing was changed. Choose an empty folder, such as --home ${quoteShellCommand([join(home, 'skein')])}`,
  );
}
