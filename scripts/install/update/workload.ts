import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Client } from './client.ts';

/** More tasks than two machines have slots, so that all three get some. */
const inputs = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `${name}.txt`);

/** Jobs, values and locks, which are checked against what one machine would give. */
export class Workload {
  readonly #root: string;
  readonly #jobs: { readonly client: Client; readonly id: number; readonly folder: string }[] = [];
  readonly #keys: string[] = [];
  #lastToken = 0;

  constructor(root: string) {
    this.#root = root;
  }

  /** Writes a value and takes a lock, which needs a majority. */
  async coordinate(client: Client): Promise<void> {
    const key = `key-${this.#keys.length}`;
    await client.put(key, key);
    this.#keys.push(key);
    const token = await client.lockToken('turn');
    assert(token > this.#lastToken, `token ${token} follows ${this.#lastToken}`);
    this.#lastToken = token;
  }

  /** Leaves a job running, whose tasks take this long. */
  async submit(client: Client, seconds: number): Promise<void> {
    const folder = await this.#newFolder();
    const id = await client.submit(folder, ['sh', '-c', `sleep ${seconds}; gzip -k {file}`], '{file}.gz');
    this.#jobs.push({ client, id, folder });
  }

  /** Runs a command that reads files which it does not name, edits one and creates one. */
  async runInProject(client: Client): Promise<void> {
    const folder = await this.#newFolder();
    await client.runInProject(folder, ['sh', '-c', 'cat ?.txt > all; echo edited > a.txt']);
    const all = inputs.map((name) => contentOf(folder, name)).join('');
    assert.equal(await readFile(join(folder, 'all'), 'utf8'), all);
    assert.equal(await readFile(join(folder, 'a.txt'), 'utf8'), 'edited\n');
    assert.deepEqual((await readdir(folder)).sort(), [...inputs, 'all'].sort());
  }

  /** Waits for all jobs and checks their results, and reads all values with each of `readers`. */
  async verify(readers: readonly Client[]): Promise<void> {
    for (const { client, id, folder } of this.#jobs) {
      await client.wait(id);
      const results = inputs.map((name) => `${name}.gz`);
      assert.deepEqual((await readdir(join(folder, 'out'))).sort(), results, `the results of job ${id}`);
      for (const name of inputs)
        assert.equal(gunzipSync(await readFile(join(folder, 'out', `${name}.gz`))).toString(), contentOf(folder, name));
    }
    for (const reader of readers) for (const key of this.#keys) assert.equal(await reader.get(key), key);
    console.log(
      `${this.#jobs.length * inputs.length} results, and ${this.#keys.length} values and lock tokens are right`,
    );
  }

  async #newFolder(): Promise<string> {
    await mkdir(this.#root, { recursive: true });
    const folder = await mkdtemp(join(this.#root, 'job-'));
    for (const name of inputs) await writeFile(join(folder, name), contentOf(folder, name));
    return folder;
  }
}

const contentOf = (folder: string, name: string): string => `${basename(folder)}/${name}\n`;
