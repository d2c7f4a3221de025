import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { chmod, copyFile, link, lstat, mkdir, open } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import { type ChangeLine, type FileVersion, changeLineSchema } from '../../../formats/change-log.ts';
import { readAttributes, writeAttributes } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile, renameFile, syncFolder } from '../../../os/single-files.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { LineLog } from '../../../store/line-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import { type ByteRange, readRange, statsAt } from './versions.ts';

interface ChangeLogOptions {
  readonly store: ContentStore;
  readonly lines: LineLog;
  /** The folder of this job's copies. */
  readonly copies: string;
  /** Counts `bytes` of copies, of which `written` need disk space. Returns false if there is no room. */
  readonly reserve: (bytes: number, written: number) => Promise<boolean>;
  readonly release: (bytes: number) => void;
}

/** One job's changes to its results folder, and copies of the versions that are no longer there. */
export class ChangeLog {
  /** The real path of the folder. */
  readonly folder: string;
  readonly #options: ChangeLogOptions;
  #hasHeader = false;
  #hasNewCopies = false;
  #isNameSynced = false;

  constructor(folder: string, options: ChangeLogOptions) {
    this.folder = folder;
    this.#options = options;
  }

  nameOf = (path: string): string => relative(this.folder, path).replaceAll(sep, '/');

  pathOf = (name: string): string => resolve(this.folder, name);

  /** With `mustStay`, the lines and all copies are on disk when this resolves. Throws on disk errors. */
  async add(lines: readonly ChangeLine[], mustStay: boolean): Promise<void> {
    if (lines.length === 0) return;
    const { copies } = this.#options;
    if (mustStay && this.#hasNewCopies) {
      this.#hasNewCopies = false;
      await syncFolder(copies);
    }
    const all = this.#hasHeader ? lines : [{ kind: 'folder', path: this.folder }, ...lines];
    await this.#options.lines.append(all.map((line) => JSON.stringify(line)).join('\n'), mustStay);
    this.#hasHeader = true;
    if (mustStay && !this.#isNameSynced) await syncFolder(dirname(copies));
    this.#isNameSynced ||= mustStay;
  }

  /** Skips a line that a crash has cut short. */
  async *read(): AsyncGenerator<ChangeLine, undefined> {
    for await (const { line } of this.#options.lines.lines()) {
      const { data } = line.length === 0 ? {} : changeLineSchema.safeParse(parseJson(line.toString('utf8')));
      if (data !== undefined) yield data;
    }
  }

  /** Null if there is no copy. */
  async copyOf({ hash }: FileVersion): Promise<string | null> {
    const copy = join(this.#options.copies, hash);
    return (await statsAt(copy)) === null ? null : copy;
  }

  /**
   * Keeps the version that the file at `path` has or begins with, before that file is replaced or removed. A hard link takes no time
   * and no space, but would follow the edits made under another name of the file. Returns false if there is no room.
   */
  async keep(path: string, version: FileVersion): Promise<boolean> {
    const found = await lstat(toFsPath(path));
    const mayLink = found.nlink === 1 && found.size === version.bytes;
    if (mayLink && (await this.#store(version, 0, (to) => link(toFsPath(path), to)))) return true;
    return this.#store(version, version.bytes, (to) => copyVersion(path, to, version));
  }

  /** Keeps a result that is in the blob store. Returns false if there is no room. */
  keepResult(file: StagedFile, version: FileVersion): Promise<boolean> {
    return this.#store(version, version.bytes, async (to) => {
      unwrapResult(await this.#options.store.place(file, to, { mode: 0o600, modifiedMs: null }));
    });
  }

  /** Makes a copy from parts of files, and returns its version; null if there is no room. */
  async compose(parts: readonly ByteRange[], mode: number): Promise<FileVersion | null> {
    const { store, copies } = this.#options;
    const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
    const joined = join(copies, randomUUID());
    try {
      await mkdir(copies, { recursive: true, mode: 0o700 });
      await using file = await open(joined, 'wx', 0o600);
      for (const part of parts) for await (const chunk of readRange(part)) await file.appendFile(chunk);
      await file.datasync();
      const version = { type: 'file', hash: await store.hashOf(joined, bytes), bytes, mode, modifiedMs: null } as const;
      return (await this.keep(joined, version)) ? version : null;
    } catch {
      return null;
    } finally {
      await removeFile(joined);
    }
  }

  async #store(version: FileVersion, written: number, make: (to: string) => Promise<void>): Promise<boolean> {
    const { store, copies, reserve, release } = this.#options;
    const [copy, temporary] = [join(copies, version.hash), join(copies, randomUUID())];
    // A linked copy may have been edited, if its file was not removed after all.
    const found = await statsAt(copy);
    if (found !== null && (await store.hashOf(copy, version.bytes).catch(() => null)) === version.hash) return true;
    if (!(await reserve(version.bytes, written))) return false;
    try {
      await mkdir(copies, { recursive: true, mode: 0o700 });
      await make(temporary);
      await renameFile(temporary, copy);
      this.#hasNewCopies = true;
      release(found?.size ?? 0);
      return true;
    } catch {
      release(version.bytes);
      await succeeds(removeFile(temporary));
      return false;
    }
  }
}

/** Writes the first bytes of a file to a new one, as a clone if the disk can, and syncs it. */
export async function copyVersion(from: string, to: string, { bytes }: FileVersion): Promise<void> {
  await copyFile(toFsPath(from), toFsPath(to), constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
  await chmod(toFsPath(to), 0o600);
  await using file = await open(toFsPath(to), 'r+');
  await file.truncate(bytes);
  await file.datasync();
  await writeAttributes(to, await readAttributes(from), 0o600);
}
