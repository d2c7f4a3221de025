import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { KeyedMutex } from '../../../common/concurrency.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { recoverAppend } from '../../writer/interrupted-append.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';

/**
 * Recovers the appends whose start is on record but whose end is not, as after a crash. That must happen before any task of any job
 * appends to the same file, since a part of the text can be cut off only while it is at the file's end.
 */
export class InterruptedAppends {
  readonly #records: SubmissionRecords;
  readonly #store: ContentStore;
  readonly #locks: KeyedMutex;
  #recordsRead: Promise<void> | undefined;

  constructor(records: SubmissionRecords, store: ContentStore, locks: KeyedMutex) {
    this.#records = records;
    this.#store = store;
    this.#locks = locks;
  }

  /** For the start of the node. A file that cannot be reached now, as on an unplugged disk, is left to `recoverAt`. */
  async recoverAll(): Promise<void> {
    await this.#readRecords();
    for (const { path } of this.#records.openAppends())
      await this.#locks.run(path.toLowerCase(), async () => {
        const [stat] = await this.#store.userFiles.inspect([path]);
        if (stat) await succeeds(this.recoverAt([path]));
      });
  }

  /** Returns whether these paths had any interrupted append. The caller must hold their locks. Throws on disk errors. */
  async recoverAt(paths: readonly string[]): Promise<boolean> {
    await this.#readRecords();
    const keys = new Set(paths.map((path) => path.toLowerCase()));
    const appends = this.#records.openAppends().filter(({ path }) => keys.has(path.toLowerCase()));
    for (const append of appends) {
      const { manifest, task, name } = append;
      const state = await recoverAppend(append, this.#store);
      if (state === 'unknown')
        await this.#records.recordRemarks(manifest, [msg('results.appendInterrupted', { path: readableName(name) })]);
      await this.#records.recordAppendEnded(manifest, { task, name, isWhole: state === 'whole' });
    }
    return appends.length > 0;
  }

  /** A record that cannot be read is skipped. Its job waits until it can be, and its appends are known from then on. */
  #readRecords(): Promise<void> {
    const read = async (): Promise<void> => {
      for (const manifest of await this.#records.all().catch(() => [])) await succeeds(this.#records.read(manifest));
    };
    return (this.#recordsRead ??= read());
  }
}
