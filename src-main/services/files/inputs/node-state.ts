/** A home may lie among the inputs. Its key must not be sent, and its copies of inputs must not become inputs again. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { machineEntries, swarmEntries } from '../../../formats/records.ts';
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

/** Returns a test for whether an entry of the folder has nothing but a node's state. Passing its `listing` saves a probe. */
export function nodeStateIn(folder: string, listing?: readonly string[]): ((name: string) => boolean) | null {
  if (listing?.includes('identity.key') !== false && isHome(folder))
    return (name) =>
      homeFiles.has(name) || (!isAvoided(join(folder, name)) && isOnlyState(join(folder, name), layoutInHome(name)));
  const steps = locate(folder) ?? [];
  const top = steps[0];
  const last = steps.at(-1);
  if (top === undefined || typeof last?.layout.entries !== 'object' || isAvoided(top.path)) return null;
  return (name) => isOnlyState(join(folder, name), layoutOfEntry(last.layout, name));
}

const isAvoided = (folder: string): boolean => existsSync(join(dirname(folder), alternativeName(basename(folder))));

function isOnlyState(path: string, layout: Layout | undefined): boolean {
  if (layout === undefined) return false;
  try {
    if (typeof layout.entries !== 'object') return layout.confirm?.(path) !== false;
    return readdirSync(path).every((name) => isOnlyState(join(path, name), layoutOfEntry(layout, name)));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}
