import * as z from 'zod/mini';
import { answerNameSchema, type AnswerName } from '../../../../../shared/contract/questions.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import { withheldReasons, type WithheldReason } from '../../../../../shared/domain/view.ts';
import { observationsSchema, type Observation } from '../../../../formats/ledger.ts';
import { lineLogs } from '../../../../formats/records.ts';
import { KeyedLog } from '../../../../store/keyed-log.ts';
import { LineLog } from '../../../../store/line-log.ts';
import { KeyedMutex } from '../../../common/concurrency.ts';
import { shortHash } from '../../ledger/runs.ts';

const fetchedSchema = z.object({ path: z.string(), bytes: z.number() });
const withheldSchema = z.object({
  path: z.string(),
  reason: z.enum(withheldReasons),
  /** The user's answer that has kept the file here. */
  answer: z.optional(answerNameSchema),
});
type Fetched = z.infer<typeof fetchedSchema>;
type Withheld = z.infer<typeof withheldSchema>;

/** The first few files of each kind, and how many there are. */
export interface ServedSummary {
  readonly fetched: { files: Fetched[]; count: number; bytes: number };
  readonly withheld: { files: Withheld[]; count: number };
  /** The same by reason, so that many excluded files do not crowd out a key. */
  readonly withheldFor: Map<WithheldReason, { paths: string[]; count: number }>;
  /** The same for each answer that has kept files here. */
  readonly refused: Map<string, { answer: AnswerName; paths: string[]; count: number }>;
  /** The user's files in the home's hidden entries whose changes were dropped. */
  readonly unreturned: { paths: string[]; count: number };
  /** The files that tasks have left in their own `/tmp`. */
  readonly droppedTemporary: { paths: string[]; count: number };
  /** How many attempts have their observations on record. */
  attempts: number;
}

/** What an attempt's result depends on. */
export interface AttemptObservations {
  /** All but the listings. */
  readonly observations: readonly Observation[];
  /** The folders that it has listed, by their paths in the view and on this disk. */
  readonly listed: readonly { readonly path: string; readonly local: string }[];
}

interface OpenRecord {
  readonly table: KeyedLog;
  readonly summary: ServedSummary;
  readonly idleTimer: NodeJS.Timeout;
  /** The observations of one attempt, as JSON. What later attempts have in common with it is stored once. */
  typical?: ReadonlySet<string>;
}

/** The first letter of a key gives the kind of entry. Keys are stored, so they must not change. */
const keys = {
  attempt: (name: string): string => `a${name}`,
  set: (hash: string): string => `s${hash}`,
  listing: (path: string): string => `l${shortHash(path)}`,
  fetched: (path: string): string => `f${shortHash(path)}`,
  link: (target: string): string => `k${shortHash(target)}`,
  unreturned: (path: string): string => `u${shortHash(path)}`,
  droppedTemporary: (path: string): string => `t${shortHash(path)}`,
  withheld: (path: string): string => `w${shortHash(path)}`,
};

const shownFilesMax = 20;
const idleMs = 60_000;
const hashesSchema = z.nullable(z.array(z.string()));

/**
 * For each job with a view, what its tasks have fetched, and what their results depend on. Nothing is synced: a task whose entry is
 * lost runs again. Methods throw on disk errors.
 */
export class ServedRecords {
  readonly #home: string;
  readonly #mutex = new KeyedMutex();
  readonly #open = new Map<ContentHash, OpenRecord>();

  constructor(home: string) {
    this.#home = home;
  }

  addFetched(manifest: ContentHash, file: Fetched): Promise<void> {
    return this.#use(manifest, async ({ table, summary }) => {
      if (await putIfNew(table, keys.fetched(file.path), file)) countFetched(summary, file);
    });
  }

  addWithheld(manifest: ContentHash, file: Withheld): Promise<void> {
    return this.#use(manifest, async ({ table, summary }) => {
      if (await putIfNew(table, keys.withheld(file.path), file)) countWithheld(summary, file);
    });
  }

  addUnreturned(manifest: ContentHash, path: string): Promise<void> {
    return this.#use(manifest, async ({ table, summary }) => {
      if (await putIfNew(table, keys.unreturned(path), path)) countPath(summary.unreturned, path);
    });
  }

  addDroppedTemporary(manifest: ContentHash, path: string): Promise<void> {
    return this.#use(manifest, async ({ table, summary }) => {
      if (await putIfNew(table, keys.droppedTemporary(path), path)) countPath(summary.droppedTemporary, path);
    });
  }

  /** A task has been shown a link with this target. */
  addLinkTo(manifest: ContentHash, target: string): Promise<void> {
    return this.#use(manifest, async ({ table }) => void (await putIfNew(table, keys.link(target), target)));
  }

  hasLinkTo(manifest: ContentHash, target: string): Promise<boolean> {
    const key = keys.link(target);
    return this.#use(manifest, async ({ table }) => (await table.get([key], z.string())).get(key) === target);
  }

  /** Keeps the job's first listing of a folder. If a later task gets other names, the folder counts as changed for it too. */
  addListing(manifest: ContentHash, { path, local }: { path: string; local: string }, names: string[]): Promise<void> {
    return this.#use(manifest, async ({ table }) => {
      if (table.has(keys.listing(path))) return;
      const hash = await putSet(table, [{ type: 'listed', path: local, names }]);
      await putIfNew(table, keys.listing(path), hash);
    });
  }

  /** `name` is an `attemptName`. Null if the attempt has used too many files to tell. */
  addAttempt(manifest: ContentHash, name: string, observed: AttemptObservations | null): Promise<void> {
    return this.#use(manifest, async (record) => {
      // A worker may send a report twice, and must not be able to fill the disk with more.
      if (record.table.has(keys.attempt(name))) return;
      const hashes = observed && (await putObservations(record, observed));
      await record.table.put(new Map([[keys.attempt(name), hashes]]));
      record.summary.attempts++;
    });
  }

  /** For each of these attempts that is on record, the hashes of its sets of observations. */
  setsOfAttempts(manifest: ContentHash, names: readonly string[]): Promise<ReadonlyMap<string, string[] | null>> {
    return this.#use(manifest, async ({ table }) => {
      const found = await table.get(names.map(keys.attempt), hashesSchema);
      return new Map(found.entries().map(([key, hashes]) => [key.slice(1), hashes]));
    });
  }

  readSet(manifest: ContentHash, hash: string): Promise<readonly Observation[] | null> {
    const key = keys.set(hash);
    return this.#use(manifest, async ({ table }) => (await table.get([key], observationsSchema)).get(key) ?? null);
  }

  summaryOf(manifest: ContentHash): Promise<ServedSummary> {
    return this.#use(manifest, async ({ summary }) => structuredClone(summary));
  }

  forget(manifest: ContentHash): Promise<void> {
    return this.#mutex.run(manifest, () => {
      clearTimeout(this.#open.get(manifest)?.idleTimer);
      this.#open.delete(manifest);
      return this.#logOf(manifest).remove();
    });
  }

  #use<Value>(manifest: ContentHash, work: (record: OpenRecord) => Promise<Value>): Promise<Value> {
    return this.#mutex.run(manifest, async () => {
      const record = this.#open.get(manifest) ?? (await this.#load(manifest));
      this.#open.set(manifest, record);
      record.idleTimer.refresh();
      return work(record);
    });
  }

  async #load(manifest: ContentHash): Promise<OpenRecord> {
    const table = await KeyedLog.open(this.#logOf(manifest));
    const summary: ServedSummary = {
      fetched: { files: [], count: 0, bytes: 0 },
      withheld: { files: [], count: 0 },
      withheldFor: new Map(),
      refused: new Map(),
      unreturned: { paths: [], count: 0 },
      droppedTemporary: { paths: [], count: 0 },
      attempts: 0,
    };
    for (const batch of table.keys('a')) summary.attempts += batch.length;
    for (const batch of table.keys('f'))
      for (const file of (await table.get(batch, fetchedSchema)).values()) countFetched(summary, file);
    for (const batch of table.keys('w'))
      for (const file of (await table.get(batch, withheldSchema)).values()) countWithheld(summary, file);
    for (const batch of table.keys('u'))
      for (const path of (await table.get(batch, z.string())).values()) countPath(summary.unreturned, path);
    for (const batch of table.keys('t'))
      for (const path of (await table.get(batch, z.string())).values()) countPath(summary.droppedTemporary, path);
    return { table, summary, idleTimer: setTimeout(() => this.#open.delete(manifest), idleMs).unref() };
  }

  #logOf(manifest: ContentHash): LineLog {
    return new LineLog(lineLogs.served, this.#home, manifest);
  }
}

function countFetched({ fetched }: ServedSummary, file: Fetched): void {
  if (fetched.count++ < shownFilesMax) fetched.files.push(file);
  fetched.bytes += file.bytes;
}

function countWithheld({ withheld, withheldFor, refused }: ServedSummary, file: Withheld): void {
  const { answer } = file;
  if (answer !== undefined)
    countPath(refused.getOrInsert(JSON.stringify(answer), { answer, paths: [], count: 0 }), file.path);
  const alike = withheldFor.getOrInsert(file.reason, { paths: [], count: 0 });
  if (alike.count++ < shownFilesMax) alike.paths.push(file.path);
  if (withheld.count++ < shownFilesMax) withheld.files.push(file);
}

function countPath(list: { paths: string[]; count: number }, path: string): void {
  if (list.count++ < shownFilesMax) list.paths.push(path);
}

async function putIfNew(table: KeyedLog, key: string, value: unknown): Promise<boolean> {
  if (table.has(key)) return false;
  await table.put(new Map([[key, value]]));
  return true;
}

async function putSet(table: KeyedLog, set: readonly Observation[]): Promise<string> {
  const hash = shortHash(JSON.stringify(set));
  await putIfNew(table, keys.set(hash), set);
  return hash;
}

async function putObservations(record: OpenRecord, { observations, listed }: AttemptObservations): Promise<string[]> {
  const { table } = record;
  const typical = (record.typical ??= new Set(observations.map((observation) => JSON.stringify(observation))));
  const sorted = observations.toSorted((one, other) => (one.path < other.path ? -1 : 1));
  const sets = Map.groupBy(sorted, (observation) => typical.has(JSON.stringify(observation)));
  const hashes: string[] = [];
  for (const set of sets.values()) hashes.push(await putSet(table, set));

  const listings = await table.get(
    listed.map(({ path }) => keys.listing(path)),
    z.string(),
  );
  // A folder that no request has listed did not exist here.
  for (const { path, local } of listed)
    hashes.push(
      listings.get(keys.listing(path)) ?? (await putSet(table, [{ type: 'listed', path: local, names: [] }])),
    );
  return hashes;
}
