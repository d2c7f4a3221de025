import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { argumentsFor, runSkein } from './command-line-client.ts';

/** A file and a value that command lines of any release advance under a lock, and a queue that has a line for each step. */
export class Counters {
  readonly #folder: string;
  #count = 0;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async create(folder: string): Promise<Counters> {
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'count.txt'), '0\n');
    return new Counters(folder);
  }

  async advance(release: string, home: string): Promise<void> {
    const count = String(++this.#count);
    const increment = ['sh', '-c', 'n=$(cat count.txt); echo $((n + 1)) > count.txt'];
    await runSkein(release, home, ['run', '--lock', 'file', '--', ...increment], { cwd: this.#folder });
    assert.equal(await readFile(join(this.#folder, 'count.txt'), 'utf8'), `${count}\n`);

    const put = argumentsFor(release, home, ['kv', 'put', 'count', count]);
    await runSkein(release, home, ['lock', 'value', '--', process.execPath, ...put]);
    assert.equal(await runSkein(release, home, ['kv', 'get', 'count']), count);

    await runSkein(release, home, ['queue', 'put', 'steps', '--each-line'], { input: `${count}\n` });
  }

  async verify(release: string, home: string): Promise<void> {
    const take = ['queue', 'take', 'steps', '--until-empty', '--', 'sh', '-c', 'echo "$(cat)"'];
    const steps = Array.from({ length: this.#count }, (_, index) => String(index + 1));
    assert.deepEqual((await runSkein(release, home, take)).split('\n'), steps);
    console.log(`${this.#count} jobs and writes under a lock, and as many lines in a queue are right`);
  }
}
