/**
 * Recognises a node's own state among a job's inputs, so that the ignore rules can exclude it. A node's home may lie in
 * an input folder. Its private key must not be sent, and its copies of inputs must not become inputs again.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { machineEntries, swarmEntries } from '../../../formats/home-contents.ts';
import {
  alternativeName,
  isHome,
  layoutInHome,
  layoutOfEntry,
  locate,
  runtimeFiles,
  type Layout,
} from '../../../os/own-layout.ts';

const homeFiles = new Set([...runtimeFiles.keys(), ...[...machineEntries, ...swarmEntries].map(({ file }) => file)]);

/**
 * Returns a test for whether an entry of `folder` contains nothing but a node's state, or null if no entry can. Passing
 * the folder's `listing` saves a probe.
 */
export function nodeStateIn(folder: string, listing?: readonly string[]): ((name: string) => boolean) | null {
  const mayHaveKey = listing === undefined || listing.includes('identity.key');
  if (mayHaveKey && isHome(folder)) {
    return (name) => {
      if (homeFiles.has(name)) return true;
      const path = join(folder, name);
      return !isUsersFolder(path) && isOnlyState(path, layoutInHome(name));
    };
  }

  // The folder may also lie inside one of a home's state folders.
  const steps = locate(folder) ?? [];
  const outermost = steps[0];
  const innermost = steps.at(-1);
  if (outermost === undefined || typeof innermost?.layout.entries !== 'object') return null;
  if (isUsersFolder(outermost.path)) return null;
  return (name) => isOnlyState(join(folder, name), layoutOfEntry(innermost.layout, name));
}

/**
 * If the user has a folder with one of Skein's usual names, Skein keeps its state beside it under an alternative name.
 */
const isUsersFolder = (folder: string): boolean => existsSync(join(dirname(folder), alternativeName(basename(folder))));

/** Whether `path` and everything below it fit the layout of a node's state. */
function isOnlyState(path: string, layout: Layout | undefined): boolean {
  if (layout === undefined) return false;
  try {
    if (typeof layout.entries !== 'object') return layout.confirm?.(path) !== false;
    return readdirSync(path).every((name) => isOnlyState(join(path, name), layoutOfEntry(layout, name)));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}
