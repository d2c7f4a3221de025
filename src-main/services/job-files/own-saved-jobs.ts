import { records } from '../../formats/records.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import { KeyedMutex } from '../common/concurrency.ts';

type Entries = ValueOfRecord<typeof records.savedJobs>;

const entriesMax = 1_000;

/** The full text of the jobs that this machine has saved without their secrets. Methods throw a FailureError on disk errors. */
export class OwnSavedJobs {
  readonly #file: StoredRecord<Entries>;
  readonly #writes = new KeyedMutex();

  constructor(home: string) {
    this.#file = new StoredRecord(records.savedJobs, home);
  }

  /** Newest first. */
  async list(): Promise<Entries> {
    return (await this.#file.read()) ?? [];
  }

  /** Replaces the entry of a name while `publish` changes the shared text. Until that succeeds, either may be the one in use. */
  replace(name: string, entry: Entries[number] | null, publish: () => Promise<unknown>): Promise<void> {
    return this.#writes.run(this.#file.path, async () => {
      const added = entry === null ? [] : [entry];
      const before = await this.list();
      if (entry !== null) await this.#file.write([entry, ...before].slice(0, entriesMax));
      await publish();
      const others = before.filter((other) => other.name !== name);
      if (others.length < before.length) await this.#file.write([...added, ...others]);
    });
  }
}
