/**
 * Lets a task in a project go on without its submitter. The worker has most of the project, and learns from the manifest what else
 * lies in the folders that it has. So it can list those, and tell that a name is missing in them.
 */
import { join } from 'node:path';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { UnsentEntry } from '../../../../shared/domain/view.ts';
import { decodeEntry, encodeEntry, unsentEntriesMax } from '../../../formats/view-requests.ts';
import type { ListedEntry, SourceEntry } from '../../../ports/view-source.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { verdictOf } from './consent-rules.ts';
import type { JobConsent, WorkerTraits } from './job-consent.ts';
import { childOf, lineageOf, nameOf, parentOf } from './view-paths.ts';

const concurrentListings = 8;

/**
 * The entries that exist for a task in the `sent` folders, and are not in `sent` themselves. Null if they are too many, or a folder
 * cannot be read.
 */
export async function findUnsentEntries(
  consent: JobConsent,
  sent: { readonly paths: ReadonlySet<string>; readonly folders: readonly string[] },
  worker: WorkerTraits,
): Promise<UnsentEntry[] | null> {
  const { disk } = consent;
  const unsent: UnsentEntry[] = [];
  let isComplete = true;
  const addFrom = async (path: string): Promise<boolean> => {
    const folder = { path, local: disk.localPathOf(path) ?? '' };
    const names = await disk.namesOf(folder, sent.paths.size + unsentEntriesMax);
    // An input from elsewhere has a folder that exists only on the worker.
    if (names === null || names === 'gone') return names === 'gone';
    for (const [name, { onDisk, isFolder }] of names) {
      const entry = { path: childOf(path, name), local: join(folder.local, onDisk) };
      if (sent.paths.has(entry.path)) continue;
      if (verdictOf({ ...consent.factsOf(entry, isFolder, worker), access: 'exists' }).action !== 'send') continue;
      const found = await disk.entryIn(folder, name);
      if (found !== null && found !== 'gone') unsent.push({ path: entry.path, entry: encodeEntry(found.entry) });
      if (unsent.length > unsentEntriesMax) return false;
    }
    return true;
  };
  await forEachConcurrently(sent.folders, concurrentListings, async (path) => {
    if (isComplete && !(await addFrom(path).catch(fallbackOnFailure(false)))) isComplete = false;
  });
  return isComplete ? unsent : null;
}

/** What a worker knows about a project besides the files that it has. It says nothing about those. */
export class SentProject {
  readonly #folder: string;
  readonly #unsent: ReadonlyMap<string, SourceEntry>;
  readonly #byFolder: ReadonlyMap<string, readonly (readonly [string, SourceEntry])[]>;

  constructor(folder: string, unsent: readonly UnsentEntry[]) {
    this.#folder = folder;
    this.#unsent = new Map(unsent.map(({ path, entry }) => [path, decodeEntry(entry)]));
    this.#byFolder = Map.groupBy(this.#unsent, ([path]) => parentOf(path));
  }

  /** Null if there is no such entry, and undefined if only the submitter knows. */
  entryAt(path: string): SourceEntry | null | undefined {
    return this.#knows(parentOf(path)) ? (this.#unsent.get(path) ?? null) : undefined;
  }

  /** Undefined if only the submitter knows. */
  entriesOf(folder: string): readonly ListedEntry[] | undefined {
    if (!this.#knows(folder)) return undefined;
    return (this.#byFolder.get(folder) ?? []).map(([path, entry]) => ({ name: nameOf(path), entry }));
  }

  #knows(folder: string): boolean {
    const lineage = lineageOf(folder);
    return lineage.includes(this.#folder) && !lineage.some((path) => this.#unsent.has(path));
  }
}
