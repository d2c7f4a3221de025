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
import type { JobConsent } from './job-consent.ts';
import { childOf, lineageOf, parentOf } from './view-paths.ts';

const foldersMax = 2_000;
/** A name must be hashed if it exists for any other machine. */
const anyWorker = { isSubmitter: false, sharesDependencies: true };

/** JSON keeps apart the names that are not UTF-8. */
const hashOf = (salt: string, kind: 'name' | 'listed', path: string): number =>
  hash('sha256', JSON.stringify([salt, kind, path]), 'buffer').readUIntBE(0, nameHashBytes);

/**
 * Hashes the names in the folders around what the user has named. A folder that cannot be
 * read or does not fit the limits is left out, so a worker asks about its names.
 */
export async function hashNames(consent: JobConsent, countMax = hashedNamesMax): Promise<NameHashesDocument> {
  const salt = randomBytes(16).toString('hex');
  const hashes: number[] = [];
  for (const path of consent.places.foldersAroundNamed().slice(0, foldersMax)) {
    const local = consent.disk.localPathOf(path);
    const room = countMax - hashes.length - 1;
    if (local === null || room < 0) continue;
    const visible = await visiblePathsIn({ path, local }, consent, room).catch(fallbackOnFailure(null));
    if (visible === null) continue;
    hashes.push(hashOf(salt, 'listed', path));
    for (const entry of visible) hashes.push(hashOf(salt, 'name', entry));
  }
  const bytes = Buffer.alloc(hashes.length * nameHashBytes);
  // Sorted, they show neither which belong to one folder nor the order of the names.
  for (const [index, value] of hashes.sort((one, other) => one - other).entries())
    bytes.writeUIntBE(value, index * nameHashBytes, nameHashBytes);
  return { salt, hashes: bytes.toString('base64') };
}

async function visiblePathsIn(folder: Location, consent: JobConsent, countMax: number): Promise<string[] | null> {
  const names = await consent.disk.namesOf(folder, countMax);
  if (names === null || names === 'gone') return null;
  return [...names].flatMap(([name, { onDisk, isFolder }]) => {
    const entry = { path: childOf(folder.path, name), local: join(folder.local, onDisk) };
    const verdict = verdictOf({ ...consent.factsOf(entry, isFolder, anyWorker), access: 'exists' });
    return verdict.action === 'send' ? entry.path : [];
  });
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
      (entry) => entry !== '' && this.#has('listed', parentOf(entry)) && !this.#has('name', entry),
    );
  }

  #has(kind: 'name' | 'listed', path: string): boolean {
    const wanted = hashOf(this.#salt, kind, path);
    const count = Math.floor(this.#hashes.length / nameHashBytes);
    const valueAt = (index: number): number => this.#hashes.readUIntBE(index * nameHashBytes, nameHashBytes);
    const index = firstIndex(count, (at) => valueAt(at) >= wanted);
    return index < count && valueAt(index) === wanted;
  }
}
