import { mkdir, stat, utimes } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { FailureError, failureError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { readFailure } from '../../common/file-failure.ts';
import { uploadedMsMax } from '../../common/retention-periods.ts';
import { downloadsFolder } from '../paths/downloads-folder.ts';
import { pathWithin } from '../paths/path-matching.ts';
import type { BrowserUploads } from './browser-uploads.ts';
import { listOwn, moveTree, removeTree } from '../../../os/own-folders.ts';

const firstSweepMs = 60_000;
const sweepMs = 3_600_000;
/** Length of an upload's folder name: unique enough for a week of uploads, and short enough to read in a form. */
const nameChars = 8;

export interface JobUploadsOptions {
  readonly home: string;
  readonly browserUploads: BrowserUploads;
  /** The working folders of the jobs that schedules and workflows will submit later. */
  readonly scheduledFolders: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Manages files uploaded from a browser for jobs, which use the upload's folder as their working folder. A folder is
 * deleted a week after a job last started from it, unless a planned job still uses it. Results are written elsewhere,
 * because they must not expire.
 */
export class JobUploads {
  readonly #options: JobUploadsOptions;
  #cancel: (() => void) | null = null;

  constructor(options: JobUploadsOptions) {
    this.#options = options;
  }

  start(): void {
    this.#scheduleSweep(firstSweepMs);
  }

  stop(): void {
    this.#cancel?.();
  }

  /**
   * Turns a browser upload into a working folder for jobs, or adds its files to the folder of the earlier upload
   * `addTo`. Throws a FailureError.
   */
  async keep(upload: string, addTo?: string): Promise<{ readonly folder: string; readonly results: string }> {
    const { home, browserUploads, clock } = this.#options;
    const folder = this.#folderOf(addTo ?? upload);
    const names = await browserUploads.namesIn(upload);
    try {
      await mkdir(home, { recursive: true, mode: 0o700 });
      if (addTo === undefined) await moveTree(browserUploads.folderOf(upload), folder);
      else {
        for (const name of names) await moveTree(join(browserUploads.folderOf(upload), name), join(folder, name));
        await browserUploads.remove(upload);
      }
      await utimes(folder, clock.wall() / 1_000, clock.wall() / 1_000);
    } catch (error) {
      throw new FailureError(readFailure(folder, error), { cause: error });
    }
    return { folder, results: await resultsFolder() };
  }

  /** Deletes an upload, complete or not, that no job will use after all. */
  async forget(upload: string): Promise<void> {
    await this.#options.browserUploads.remove(upload);
    const folder = this.#folderOf(upload);
    if (!this.#isPlanned(folder)) await removeTree(folder);
  }

  contains(path: string): boolean {
    return pathWithin(this.#options.home, path) !== null;
  }

  /**
   * Returns the submission with its results redirected to the downloads folder if they would otherwise be written among
   * uploaded files. Throws `not-found` if the uploaded files are gone.
   */
  async resolveSubmission<Job extends CheckedSubmission>(submission: Job): Promise<Job> {
    const { home, clock } = this.#options;
    const [name] = pathWithin(home, submission.cwd)?.split('/') ?? [];
    if (name === undefined) return submission;
    const now = clock.wall() / 1_000;
    await utimes(join(home, name), now, now).catch(() => {
      throw failureError('not-found', msg('files.uploadsExpired'), msg('files.uploadAgain'));
    });
    const results = pathWithin(home, resolve(submission.cwd, submission.outputFolder ?? '.'));
    if (results === null) return submission;
    return { ...submission, outputFolder: join(await resultsFolder(), ...results.split('/').slice(1)) };
  }

  /** Deletes expired upload folders that no planned job uses. */
  async removeExpired(): Promise<void> {
    const { home, clock } = this.#options;
    for (const name of await listOwn(home).catch(() => [])) {
      const folder = join(home, name);
      const found = await stat(folder).catch(() => null);
      if (found !== null && clock.wall() - found.mtimeMs > uploadedMsMax && !this.#isPlanned(folder))
        await removeTree(folder);
    }
  }

  #folderOf(upload: string): string {
    return join(this.#options.home, upload.slice(0, nameChars));
  }

  #isPlanned(folder: string): boolean {
    return this.#options.scheduledFolders().some((path) => path === folder || pathWithin(folder, path) !== null);
  }

  #scheduleSweep(afterMs: number): void {
    const { clock, logger } = this.#options;
    this.#cancel = clock.setTimer(afterMs, () => {
      this.removeExpired()
        .catch((error: unknown) => logger.warn('uploaded files could not be removed', { reason: String(error) }))
        .finally(() => this.#scheduleSweep(sweepMs));
    });
  }
}

/** Results go below the downloads folder, where users look for files that came from elsewhere. */
const resultsFolder = async (): Promise<string> => join(await downloadsFolder(), 'Skein');
