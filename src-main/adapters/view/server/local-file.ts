import { chmodSync, closeSync, constants, ftruncateSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { renameFileSync } from '../../../os/single-files.ts';

const { O_CREAT, O_EXCL, O_NOFOLLOW, O_RDONLY, O_RDWR } = constants;

/** Tasks may have any number of files open. The server keeps descriptors for those that it has opened last. */
const descriptorsMax = 256;
const openFiles = new Set<LocalFile>();

/** A file's bytes on this machine's disk: in the backing folder if it was sent ahead, and otherwise in the scratch folder. */
export class LocalFile {
  #path: string;
  #exists: boolean;
  #descriptor: number | null = null;
  #isWritable = false;

  constructor(path: string, { exists }: { readonly exists: boolean }) {
    this.#path = path;
    this.#exists = exists;
  }

  get path(): string {
    return this.#path;
  }

  /** Fills `into`. What lies beyond the end of the file is a hole. */
  read(into: Buffer, start: number): void {
    let done = 0;
    while (this.#exists && done < into.length) {
      const count = readSync(this.#open(false), into, done, into.length - done, start + done);
      if (count === 0) break;
      done += count;
    }
    into.fill(0, done);
  }

  write(bytes: Uint8Array, start: number): void {
    for (let done = 0; done < bytes.length;)
      done += writeSync(this.#open(true), bytes, done, bytes.length - done, start + done);
  }

  resize(bytes: number): void {
    ftruncateSync(this.#open(true), bytes);
  }

  moveTo(path: string): void {
    if (this.#exists) renameFileSync(toFsPath(this.#path), toFsPath(path));
    this.#path = path;
    if (!this.#exists) this.#open(true);
    this.close();
  }

  delete(): void {
    this.close();
    if (this.#exists) unlinkSync(toFsPath(this.#path));
    this.#exists = false;
  }

  close(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = null;
    openFiles.delete(this);
    if (descriptor !== null) closeSync(descriptor);
  }

  #open(forWriting: boolean): number {
    if (this.#descriptor !== null && (this.#isWritable || !forWriting)) return this.#descriptor;
    this.close();
    if (openFiles.size >= descriptorsMax) openFiles.values().next().value?.close();
    const path = toFsPath(this.#path);
    const flags = O_NOFOLLOW | (forWriting ? O_RDWR : O_RDONLY) | (this.#exists ? 0 : O_CREAT | O_EXCL);
    try {
      this.#descriptor = openSync(path, flags, 0o600);
    } catch (error) {
      if (!this.#exists || (error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
      // The kernel has checked the mode that the task sees, which it may have changed. The disk gets that mode when the view closes.
      chmodSync(path, 0o600);
      this.#descriptor = openSync(path, flags);
    }
    this.#exists = true;
    this.#isWritable = forWriting;
    openFiles.add(this);
    return this.#descriptor;
  }
}
