/** Linux's inotify, which reports what processes do to files. Node's `fs.watch` hides most kinds of event, and the loss of events. */
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import * as c from './libc.ts';

/** `struct inotify_event`, without the name that follows it. */
const event = { bytes: 16, watch: 0, mask: 4, cookie: 8, nameBytes: 12 };

/** An event about an entry of a watched folder. The two halves of a move have the same `cookie`. */
export interface EntryEvent {
  readonly watch: number;
  readonly mask: number;
  readonly cookie: number;
  readonly name: string;
}

/** Keep an instance for the life of the process: a user may have only 128, and closing one is slow. */
export class Inotify {
  readonly #libc: c.Libc;
  readonly #descriptor: number;
  readonly #events = Buffer.alloc(64 * 1_024);

  private constructor(libc: c.Libc, descriptor: number) {
    this.#libc = libc;
    this.#descriptor = descriptor;
  }

  static open(): Inotify | null {
    const libc = c.sharedLibc();
    const descriptor = libc?.inotify_init1(c.O_NONBLOCK | c.O_CLOEXEC) ?? -1;
    return libc === null || descriptor < 0 ? null : new Inotify(libc, descriptor);
  }

  /** Returns a negative number on failure, as when the user has no watches left. */
  add(path: string, mask: number): number {
    return this.#libc.inotify_add_watch(this.#descriptor, c.toCPath(path), mask);
  }

  remove(watch: number): void {
    this.#libc.inotify_rm_watch(this.#descriptor, watch);
  }

  /** Empties the queue. `onEvent` gets the events about the watched paths themselves. */
  drain(onEvent: (watch: number, mask: number) => void, onEntry?: (event: EntryEvent) => void): void {
    const events = this.#events;
    // A read that does not fill the buffer has emptied the queue.
    for (let bytes = events.length; bytes > events.length / 2;) {
      bytes = this.#libc.read(this.#descriptor, events, events.length);
      for (let at = 0; at < bytes;) {
        const nameBytes = events.readUInt32LE(at + event.nameBytes);
        const watch = events.readInt32LE(at + event.watch);
        const mask = events.readUInt32LE(at + event.mask);
        if (nameBytes === 0) onEvent(watch, mask);
        else if (onEntry !== undefined) {
          const name = nameFromBytes(events.subarray(at + event.bytes, events.indexOf(0, at + event.bytes)));
          onEntry({ watch, mask, cookie: events.readUInt32LE(at + event.cookie), name });
        }
        at += event.bytes + nameBytes;
      }
    }
  }
}
