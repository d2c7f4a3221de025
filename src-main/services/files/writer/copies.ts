/**
 * The copies of the versions that a job has taken out of its folder. Where the disk allows, a copy is a hard link: that takes no time
 * and no space, and undo can give back the file itself, with its tags, rights and dates.
 */
import { randomUUID } from 'node:crypto';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { FileVersion } from '../../../formats/change-log.ts';
import { removeFile, renameFile } from '../../../os/single-files.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog, CopiesFolder } from '../history/change-log.ts';
import { type ByteRange, readRange } from '../history/versions.ts';
import { realFolder } from '../paths/real-path.ts';
import { hashOfName, isCutInPlace, lostFileOf, type PendingStep, type SourceFile } from './batch.ts';

interface OldFile {
  readonly pending: PendingStep;
  readonly version: FileVersion;
  readonly mayLink: boolean;
}

type Copy = NonNullable<PendingStep['copy']>;

export class Copies {
  readonly #log: ChangeLog;
  readonly #folder: CopiesFolder;
  readonly #store: ContentStore;
  readonly #files: UserFiles;

  constructor(log: ChangeLog, store: ContentStore) {
    this.#log = log;
    this.#folder = log.copies;
    this.#store = store;
    this.#files = store.userFiles;
  }

  /** The paths that a copy may have, best first. Files with the same content have their own copies, since their tags may differ. */
  candidatesFor(name: string, version: FileVersion): readonly Omit<SourceFile, 'bytes'>[] {
    return [
      { kind: 'original', path: this.#pathOfOriginal(name, version) },
      { kind: 'copy', path: this.#pathOfCopy(name, version) },
      { kind: 'copy', path: this.#pathOfContent(version) },
    ];
  }

  /** Keeps the files that these steps would remove, and syncs them. Returns the steps for which that has failed. */
  async keepOldFiles(steps: readonly PendingStep[]): Promise<readonly PendingStep[]> {
    const all = await this.#oldFilesOf(steps);
    if (all.length === 0) return [];
    await this.#discardAt(all.flatMap(({ pending, version }) => this.#ownPaths(pending.step.name, version)));
    const admitted = await this.#reserve(all);
    await this.#link(admitted.filter(({ mayLink }) => mayLink));
    const copied = await this.#copy(admitted.filter(({ pending }) => pending.copy === undefined));
    const isSynced = await succeeds(this.#files.sync({ files: copied, folders: [this.#folder.path] }));
    for (const { pending, version } of admitted) if (pending.copy === undefined) this.#folder.release(version.bytes);
    return all.map(({ pending }) => pending).filter(({ copy }) => copy === undefined || !isSynced);
  }

  /** Keeps results that are in the blob store, as far as there is room. */
  async keepResults(results: readonly { readonly file: StagedFile; readonly version: FileVersion }[]): Promise<void> {
    const byPath = new Map(results.map(({ file, version }) => [this.#pathOfContent(version), file]));
    const present = await this.#files.inspect([...byPath.keys()]);
    const missing = [...byPath].filter((_, index) => present[index] === null);
    for (const [hash, group] of Map.groupBy(missing, ([, file]) => file.hash)) {
      const files = group.map(([path, { at, bytes }]) => ({ at, bytes, to: path, temporary: path }));
      const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
      if (!(await this.#folder.reserve(bytes, bytes))) continue;
      if (!(await this.#store.extract(hash, files)).ok)
        await this.discard(files.map(({ to, bytes }) => ({ path: to, bytes })));
    }
  }

  /** Makes a copy from parts of files, and returns its version; null if there is no room. */
  async compose(parts: readonly ByteRange[], mode: number): Promise<FileVersion | null> {
    const bytes = parts.reduce((sum, part) => sum + part.bytes, 0);
    if (!(await this.#folder.reserve(bytes, bytes))) return null;
    const joined = join(this.#folder.path, randomUUID());
    try {
      await concatenate(parts, joined);
      const hash = await this.#store.hashOf(joined, bytes);
      const version: FileVersion = { type: 'file', hash, bytes, mode, modifiedMs: null };
      const [earlier] = await this.#files.inspect([this.#pathOfContent(version)]);
      await renameFile(joined, this.#pathOfContent(version));
      this.#folder.release(earlier?.bytes ?? 0);
      return version;
    } catch {
      this.#folder.release(bytes);
      await succeeds(removeFile(joined));
      return null;
    }
  }

  async discard(copies: readonly Copy[]): Promise<void> {
    const results = await this.#files.perform(copies.map(({ path }) => ({ type: 'discard', path })));
    for (const [index, { bytes }] of copies.entries()) if (results[index]?.type === 'done') this.#folder.release(bytes);
  }

  async #oldFilesOf(steps: readonly PendingStep[]): Promise<readonly OldFile[]> {
    if (steps.every((pending) => lostFileOf(pending) === null)) return [];
    const [home] = await this.#files.inspect([await realFolder(dirname(dirname(this.#folder.path)))]);
    return steps.flatMap((pending) => {
      const version = lostFileOf(pending);
      const mayLink = pending.expected?.device === home?.device && !isCutInPlace(pending);
      return version === null ? [] : { pending, version, mayLink };
    });
  }

  /** Removes the copies that an interrupted or earlier run has made of files that are still in the folder. */
  async #discardAt(paths: readonly string[]): Promise<void> {
    const stats = await this.#files.inspect(paths);
    await this.discard(paths.flatMap((path, index) => (stats[index] ? { path, bytes: stats[index].bytes } : [])));
  }

  /** Returns the files for which there is room. */
  async #reserve(all: readonly OldFile[]): Promise<readonly OldFile[]> {
    const sizeOf = (files: readonly OldFile[]): number => files.reduce((sum, { version }) => sum + version.bytes, 0);
    const needsSpace = ({ mayLink, pending }: OldFile): boolean => !mayLink || pending.expected?.hardLinks !== 1;
    const reserve = (files: readonly OldFile[]): Promise<boolean> =>
      this.#folder.reserve(sizeOf(files), sizeOf(files.filter(needsSpace)));
    if (await reserve(all)) return all;
    const admitted: OldFile[] = [];
    for (const file of all) if (await reserve([file])) admitted.push(file);
    return admitted;
  }

  async #link(files: readonly OldFile[]): Promise<void> {
    const links = files.flatMap(({ pending, version }) => {
      const { step, path: source, expected } = pending;
      const path = this.#pathOfOriginal(step.name, version);
      return expected === undefined
        ? []
        : { pending, operation: { type: 'hard-link', path, source, expected } as const };
    });
    const results = await this.#files.perform(links.map(({ operation }) => operation));
    for (const [index, { pending, operation }] of links.entries()) {
      const result = results[index];
      if (result?.type !== 'done' || result.stat === undefined) continue;
      pending.copy = { path: operation.path, bytes: result.stat.bytes };
      pending.expected = { ...operation.expected, changedMs: result.stat.changedMs };
    }
  }

  /** A file that changes meanwhile is noticed before it is replaced. Returns the paths of the copies. */
  async #copy(files: readonly OldFile[]): Promise<readonly string[]> {
    const paths: string[] = [];
    for (const { pending, version } of files) {
      const path = this.#pathOfCopy(pending.step.name, version);
      const copied = await this.#files.copy(pending.path, path);
      const metadata = { mode: 0o600, specialBits: 0 };
      const [finished] = await this.#files.perform([
        copied.type === 'done' ? { type: 'finish', path, like: [pending.path], metadata } : { type: 'discard', path },
      ]);
      if (copied.type === 'done' && finished?.type === 'done') {
        pending.copy = { path, bytes: version.bytes };
        paths.push(path);
      } else if (copied.type === 'failed' && copied.failure.code === 'not-found') pending.outcome = { type: 'changed' };
    }
    return paths;
  }

  #ownPaths(name: string, version: FileVersion): readonly string[] {
    return [this.#pathOfOriginal(name, version), this.#pathOfCopy(name, version)];
  }

  #pathOfOriginal(name: string, version: FileVersion): string {
    return `${this.#pathOfCopy(name, version)}.original`;
  }

  #pathOfCopy(name: string, version: FileVersion): string {
    return `${this.#pathOfContent(version)}-${hashOfName(this.#log, name)}`;
  }

  /** For content that has never been a file in the folder. Release 0.7 named all its copies like this. */
  #pathOfContent({ hash }: FileVersion): string {
    return join(this.#folder.path, hash);
  }
}

async function concatenate(parts: readonly ByteRange[], path: string): Promise<void> {
  await using file = await open(path, 'wx', 0o600);
  for (const part of parts) for await (const chunk of readRange(part)) await file.appendFile(chunk);
  await file.datasync();
}
