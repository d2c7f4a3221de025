/** The simulated user, who saves, renames and deletes files while Skein works in the folder, and remembers which lines must not be lost. */
import { posix } from 'node:path';
import type { Random } from '../../src-main/core/machine/random.ts';
import { chance, pick } from '../simulator/random-streams.ts';
import { realFs as fs, spelled, tick } from './faulty-disk.ts';
import { filesIn, isReadOnly, readTree, textsIn, userLinesIn, writeEntry } from './tree.ts';

export const longAgo = 1_600_000_000_000;

export class User {
  /** The lines that the user has written and not removed, each with the number of the action that saved it. */
  readonly lines = new Map<string, number>();
  /** By name, the number of the last action on it. */
  readonly touched = new Map<string, number>();
  actions = 0;
  readonly #folder: string;
  readonly #random: Random;
  readonly #record: (event: string) => void;

  constructor(folder: string, random: Random, record: (event: string) => void) {
    this.#folder = folder;
    this.#random = random;
    this.#record = record;
  }

  fillFolder(): void {
    const add = (name: string, type: 'file' | 'folder', text: string, modes: readonly number[]): void => {
      const mode = pick(this.#random, modes);
      const modifiedMs = longAgo + 1_000 * this.actions++;
      writeEntry(this.#folder, name, { type, text, mode, modifiedMs, tag: btoa(name) });
    };
    const fileModes = [0o644, 0o644, 0o600, 0o664, 0o755];
    for (const name of ['docs', 'docs/old', 'photos']) add(name, 'folder', '', [0o755, 0o770, 0o700]);
    for (const name of ['a.txt', 'b.txt', 'c.txt', 'run.log', 'docs/d.txt', 'docs/old/e.txt', 'photos/f.txt'])
      add(name, 'file', this.#newLine(), fileModes);
    const twin = this.#newLine();
    for (const name of ['twin.txt', 'photos/twin.txt']) add(name, 'file', twin, fileModes);
    if (chance(this.#random, 0.5)) add('docs/empty.txt', 'file', '', fileModes);
    if (chance(this.#random, 0.2)) add('data.db', 'file', `SQLite format 3\0${this.#newLine()}`, fileModes);
    if (fs.existsSync(`${this.#folder}/data.db`)) add('data.db-wal', 'file', this.#newLine(), fileModes);
    if (!chance(this.#random, 0.2)) return;
    add('archive', 'folder', '', [0o755]);
    add('archive/g.txt', 'file', this.#newLine(), fileModes);
    fs.chmodSync(`${this.#folder}/archive`, 0o555);
  }

  /**
   * Changes one file, preferably among the `likely` paths that Skein is about to use. `mayKeepTime` allows an edit that
   * preserves the file's time.
   */
  act(likely: readonly string[], { mayKeepTime = true } = {}): void {
    const before = readTree(this.#folder);
    const wanted = likely.flatMap((path) => (path.startsWith(`${this.#folder}/`) ? this.#nameOf(spelled(path)) : []));
    const isUsersFile = (name: string): boolean => !name.includes('.skein-') && before.get(name)?.type !== 'folder';
    const candidates = [wanted.filter(isUsersFile), filesIn(before).filter(isUsersFile), ['note.txt']].filter(
      ({ length }) => length,
    );
    const name = pick(this.#random, candidates[chance(this.#random, 0.85) ? 0 : 1] ?? candidates[0]!);
    const parent = before.get(posix.dirname(name));
    if (name.includes('/') && (parent?.type !== 'folder' || isReadOnly(parent))) return;
    if (name.includes('/') && mayKeepTime && chance(this.#random, 0.1)) return this.#renameFolder(posix.dirname(name));
    const ways = ['save', 'save', 'write in place', 'delete', 'rename', ...(mayKeepTime ? ['keep the time'] : [])];
    const way = before.get(name)?.type === 'file' ? pick(this.#random, ways) : 'save';
    this.actions++;
    this.touched.set(name, this.actions);
    this.#record(`user: ${way} ${name}`);
    this.#carryOut(way, name);
    const left = userLinesIn(textsIn(readTree(this.#folder)));
    // If a line was in several files, the user may have removed the last copy that Skein was to keep, so it is no longer tracked.
    for (const line of userLinesIn([before.get(name)?.text ?? '']))
      if (way !== 'rename' || !left.has(line)) this.lines.delete(line);
  }

  #renameFolder(name: string): void {
    // Skein's temporary files would move along, out of its sight.
    if ([...readTree(this.#folder, name).keys()].some((entry) => entry.includes('.skein-'))) return;
    const parent = readTree(this.#folder).get(posix.dirname(name));
    if (parent !== undefined && isReadOnly(parent)) return;
    const newName = `moved-${++this.actions}`;
    for (const entry of [name, newName]) this.touched.set(entry, this.actions);
    this.#record(`user: rename the folder ${name}`);
    fs.renameSync(posix.join(this.#folder, name), posix.join(this.#folder, newName));
  }

  #carryOut(way: string, name: string): void {
    const path = posix.join(this.#folder, name);
    const draft = `${this.#folder}.draft`;
    fs.writeFileSync(draft, '');
    tick(draft);
    if (way === 'delete') return fs.unlinkSync(path);
    if (way === 'rename') {
      this.touched.set(`moved-${this.actions}.txt`, this.actions);
      return fs.renameSync(path, posix.join(this.#folder, `moved-${this.actions}.txt`));
    }
    const line = this.#newLine();
    if (way === 'save') {
      fs.writeFileSync(draft, line);
      return fs.renameSync(draft, path);
    }
    const { size, mtimeMs } = fs.statSync(path);
    fs.writeFileSync(path, way === 'keep the time' ? line.padEnd(size, '\n') : line);
    if (way === 'keep the time') fs.utimesSync(path, mtimeMs / 1_000, mtimeMs / 1_000);
  }

  #nameOf(path: string): string {
    return path.slice(this.#folder.length + 1);
  }

  /** All are equally long, so that a size never tells them apart. */
  #newLine(): string {
    const line = `user ${1_000 + this.actions++}`;
    this.lines.set(line, this.actions);
    return `${line}\n`;
  }
}
