import { records } from '../../../formats/records.ts';
import type { Logger } from '../../../ports/logger.ts';
import { StoredRecord } from '../../../store/record.ts';

const foldersMax = 8;

/**
 * The folders that jobs were submitted from on this machine, newest first. Only a convenience: losing the list is
 * harmless.
 */
export class RecentFolders {
  readonly #file: StoredRecord<readonly string[]>;
  #folders: readonly string[];

  private constructor(file: StoredRecord<readonly string[]>, folders: readonly string[]) {
    this.#file = file;
    this.#folders = folders;
  }

  static async open(home: string, logger: Logger): Promise<RecentFolders> {
    const file = new StoredRecord(records.recentFolders, home, { logger });
    return new RecentFolders(file, ((await file.read()) ?? []).slice(0, foldersMax));
  }

  list(): readonly string[] {
    return this.#folders;
  }

  async markUsed(folder: string): Promise<void> {
    if (this.#folders[0] === folder) return;
    this.#folders = [folder, ...this.#folders.filter((other) => other !== folder)].slice(0, foldersMax);
    await this.#file.write(this.#folders);
  }
}
