import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isObject, parseJson } from '../../../../../shared/domain/json.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import type { Variables } from '../attempt/attempt-context.ts';

/** Git translates its messages, so these are the parts of "not a git repository" that are the same in every language. */
const noRepository = /[:：]\s?['"„«]?\.git['"“»]?$|GIT_DISCOVERY_ACROSS_FILESYSTEM|--no-index/;
const chunkBytes = 256 * 1_024;

/** Reads the events that a task's git commands record (api-trace2 in git's documentation), even if their messages are hidden. */
export class GitTrace {
  readonly variables: Variables;
  readonly #file: string;
  readonly #folder: string;
  readonly #cwd: string;
  /** The commands that were told to work in a folder outside the task's, by their ids. */
  readonly #elsewhere = new Set<unknown>();
  #readBytes = 0;
  #wasAsked = false;

  /** `folder` is the task's folder, and `cwd` where its command starts. */
  constructor(file: string, folder: string, cwd: string) {
    this.#file = file;
    this.#folder = folder;
    this.#cwd = cwd;
    this.variables = { GIT_TRACE2_EVENT: file, GIT_TRACE2_EVENT_BRIEF: '1' };
  }

  /** Whether a git command has failed for lack of a repository. Calls must not overlap. */
  async wasAskedForRepository(): Promise<boolean> {
    // The task may have put anything in the file's place.
    await using file = await open(this.#file, constants.O_NONBLOCK | constants.O_NOFOLLOW).catch(() => null);
    const stats = await file?.stat();
    while (file !== null && stats?.isFile() === true && this.#readBytes < stats.size && !this.#wasAsked) {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(chunkBytes), 0, chunkBytes, this.#readBytes);
      // A line that fills the whole chunk is skipped in pieces.
      const lineEnd = buffer.lastIndexOf('\n', bytesRead) + 1;
      const taken = lineEnd === 0 && bytesRead === chunkBytes ? chunkBytes : lineEnd;
      if (taken === 0) break;
      this.#readBytes += taken;
      for (const line of buffer.toString('utf8', 0, taken).split('\n')) this.#take(parseJson(line));
    }
    return this.#wasAsked;
  }

  #take(record: unknown): void {
    if (!isObject(record)) return;
    const { event, sid, argv, msg: message } = record;
    if (event === 'start' && Array.isArray(argv) && argv[1] === '-C' && !this.#isInside(String(argv[2])))
      this.#elsewhere.add(sid);
    if (event === 'error' && !this.#elsewhere.has(sid) && noRepository.test(String(message))) this.#wasAsked = true;
    if (event === 'atexit') this.#elsewhere.delete(sid);
  }

  #isInside(path: string): boolean {
    const absolute = resolve(this.#cwd, path);
    return absolute === this.#folder || pathWithin(this.#folder, absolute) !== null;
  }
}
