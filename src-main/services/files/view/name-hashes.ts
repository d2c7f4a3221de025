/**
 * Lets a worker tell without its submitter that a name does not exist beside or above a job's named files. Programs look for many
 * such names, and would otherwise stop when the submitter is switched off. The worker can test a guess, but gets no listing.
 */
import { hash, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { firstIndex } from '../../../../shared/domain/collections.ts';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { hashedNamesMax, nameHashBytes, type NameHashesDocument } from '../../../formats/view-requests.ts';
import { verdictOf } from './consent-rules.ts';
import type { Location } from './disk-entries.ts';
import { filterInTurns } from './filter-in-turns.ts';
import type { JobConsent } from './job-consent.ts';
import { childOf, lineageOf, parentOf } from './view-paths.ts';

const foldersMax = 2_000;
const dataFoldersMax = 100;
/** A name must be hashed if it exists for any other machine. */
const anyWorker = { isSubmitter: false, sharesDependencies: true };

/**
 * The hashes that mark a folder whose names are all hashed. A name that matches by chance only costs a request, but a folder that did
 * would hide its files. So its marker is twice as long.
 */
const markers = ['folder-1', 'folder-2'] as const;
type Kind = 'name' | (typeof markers)[number];

/** JSON keeps apart the names that are not UTF-8. */
const hashOf = (salt: string, kind: Kind, path: string): number =>
  hash('sha256', JSON.stringify([salt, kind, path]), 'buffer').readUIntBE(0, nameHashBytes);

/**
 * Hashes the names in the folders around what the user has named, and in the upper folders of their data. A folder that cannot be
 * read or does not fit the limits is left out, so a worker asks about its names.
 */
export async function hashNames(consent: JobConsent, countMax = hashedNamesMax): Promise<NameHashesDocument> {
  const salt = randomBytes(16).toString('hex');
  const hashes: number[] = [];
  /** Returns the subfolders. */
  const add = async (path: string): Promise<string[]> => {
    const local = consent.disk.localPathOf(path);
    const room = countMax - hashes.length - markers.length;
    if (local === null || room < 0) return [];
    const visible = await visibleEntriesIn({ path, local }, consent, room).catch(fallbackOnFailure(null));
    if (visible === null) return [];
    for (const marker of markers) hashes.push(hashOf(salt, marker, path));
    for (const entry of visible) hashes.push(hashOf(salt, 'name', entry.path));
    return visible.flatMap((entry) => (entry.isFolder ? entry.path : []));
  };
  const { places } = consent;
  for (const path of places.foldersAroundNamed().slice(0, foldersMax)) await add(path);
  const data = places.data === null ? [] : [places.data];
  for (const path of data.values().take(dataFoldersMax))
    for (const folder of await add(path)) if (places.dataEntryAround(folder) !== undefined) data.push(folder);
  return documentOf(salt, hashes);
}

/** Only `NameHashes.has` tells anything about the result. */
export function hashPaths(paths: readonly string[]): NameHashesDocument {
  const salt = randomBytes(16).toString('hex');
  return documentOf(
    salt,
    paths.slice(0, hashedNamesMax).map((path) => hashOf(salt, 'name', path)),
  );
}

function documentOf(salt: string, hashes: number[]): NameHashesDocument {
  const bytes = Buffer.alloc(hashes.length * nameHashBytes);
  // Sorted, they show neither which belong to one folder nor the order of the names.
  for (const [index, value] of hashes.sort((one, other) => one - other).entries())
    bytes.writeUIntBE(value, index * nameHashBytes, nameHashBytes);
  return { salt, hashes: bytes.toString('base64') };
}

async function visibleEntriesIn(folder: Location, consent: JobConsent, countMax: number) {
  const names = await consent.disk.namesOf(folder, countMax);
  if (names === null || names === 'gone') return null;
  const visible = await filterInTurns(names, ([name, { onDisk, isFolder }]) => {
    const entry = { path: childOf(folder.path, name), local: join(folder.local, onDisk) };
    return verdictOf({ ...consent.factsOf(entry, isFolder, anyWorker), access: 'exists' }).action === 'send';
  });
  return visible.map(([name, { isFolder }]) => ({ path: childOf(folder.path, name), isFolder }));
}

export class NameHashes {
  readonly #salt: string;
  readonly #hashes: Buffer;

  constructor({ salt, hashes }: NameHashesDocument) {
    this.#salt = salt;
    this.#hashes = Buffer.from(hashes, 'base64');
  }

  /** True only if the path, or a folder above it, did not exist for the job when it was submitted. */
  lacks(path: string): boolean {
    return lineageOf(path).some(
      (entry) => entry !== '' && this.hasFolder(parentOf(entry)) && !this.#has('name', entry),
    );
  }

  has(path: string): boolean {
    return this.#has('name', path);
  }

  /** Whether the path was a folder whose names are hashed. */
  hasFolder(path: string): boolean {
    return markers.every((marker) => this.#has(marker, path));
  }

  #has(kind: Kind, path: string): boolean {
    const wanted = hashOf(this.#salt, kind, path);
    const count = Math.floor(this.#hashes.length / nameHashBytes);
    const valueAt = (index: number): number => this.#hashes.readUIntBE(index * nameHashBytes, nameHashBytes);
    const index = firstIndex(count, (at) => valueAt(at) >= wanted);
    return index < count && valueAt(index) === wanted;
  }
}
