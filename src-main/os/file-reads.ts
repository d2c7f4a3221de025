/** Notices which files other processes open, or move out of some folders. Only Linux can, through inotify. */
import { join, posix } from 'node:path';
import { Inotify, type EntryEvent } from './inotify.ts';
import * as c from './libc.ts';

/** Each open of a file in a watched folder is an event, and the kernel queues only 16,384. */
const drainMs = 50;
const events = c.IN_OPEN + c.IN_MOVED_FROM + c.IN_MOVED_TO + c.IN_MASK_CREATE + c.IN_DONT_FOLLOW;

let inotify: Inotify | null = null;
let timer: NodeJS.Timeout | undefined;
const watched = new Map<number, { readonly reads: FileReads; readonly folder: string }>();

/** The entries of a tree, by their paths in it. `.` is the top folder. */
export interface WatchedTree {
  readonly folders: Iterable<string>;
  /** Whether a file or folder is of interest. Others are not recorded, so a process cannot fill the memory. */
  has(path: string): boolean;
}

/** Entries keep the paths that they had at the start, whatever they are renamed to within the watched folders. */
export class FileReads implements Disposable {
  readonly opened = new Set<string>();
  /** The files and folders that have left the watched folders, perhaps for a new subfolder. */
  readonly movedAway = new Set<string>();
  /** False if an event may have been missed. */
  isComplete = true;
  readonly #tree: WatchedTree;
  readonly #watches: number[] = [];
  /** From an entry's current path to its first one. */
  readonly #origins = new Map<string, string>();
  /** The entries whose move has begun, by the cookie of its events. */
  readonly #moving = new Map<number, string>();

  constructor(root: string, tree: WatchedTree) {
    this.#tree = tree;
    inotify ??= Inotify.open();
    for (const folder of tree.folders) {
      const watch = inotify?.add(join(root, folder), events) ?? -1;
      if (watch < 0) {
        this.isComplete = false;
        break;
      }
      this.#watches.push(watch);
      watched.set(watch, { reads: this, folder });
      timer ??= setInterval(() => FileReads.#drain(), drainMs).unref();
    }
  }

  /** Ends the watch. The fields are final from then on. */
  [Symbol.dispose](): void {
    if (this.#watches.length === 0) return;
    FileReads.#drain();
    for (const [index, watch] of this.#watches.splice(0).entries()) {
      inotify?.remove(watch);
      watched.delete(watch);
      // Each removal is an event too, and must not overflow the queue of the other watches.
      if (index % 1_000 === 999) FileReads.#drain();
    }
    if (watched.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  }

  static #drain(): void {
    inotify?.drain(
      (_, mask) => {
        if ((mask & c.IN_Q_OVERFLOW) !== 0) for (const { reads } of watched.values()) reads.isComplete = false;
      },
      (event) => {
        const owner = watched.get(event.watch);
        if (owner !== undefined) owner.reads.#record(posix.join(owner.folder, event.name), event);
      },
    );
  }

  #record(path: string, { mask, cookie }: EntryEvent): void {
    if ((mask & c.IN_MOVED_TO) !== 0) {
      const moved = this.#moving.get(cookie);
      if (moved === undefined) return;
      this.#moving.delete(cookie);
      this.movedAway.delete(moved);
      this.#origins.set(path, moved);
      return;
    }
    const origin = this.#origins.get(path) ?? path;
    if (!this.#tree.has(origin)) return;
    if ((mask & c.IN_OPEN) !== 0) this.opened.add(origin);
    else if (!this.movedAway.has(origin)) {
      this.#origins.delete(path);
      this.#moving.set(cookie, origin);
      this.movedAway.add(origin);
    }
  }
}
