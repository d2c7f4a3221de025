import { chmod, mkdir, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { FileStatReader } from '../../../../../src-main/ports/file-stats.ts';
import {
  checkSources,
  findSource,
  referenceEntries,
  referenceSource,
  type UnreadableInputError,
} from '../../../../../src-main/services/files/inputs/source-files.ts';
import { cutOneVersion } from '../../../../../src-main/services/files/pieces/one-version.ts';
import { temporaryStore } from '../../temporary-store.ts';

describe('a missing source file', () => {
  /** `lib/named` is where a pattern starts, and `lib/disk` is another disk. */
  async function library() {
    const { root, store, select } = await temporaryStore();
    const at = (path: string) => join(root, path);
    let isMounted = true;
    const statReader: FileStatReader = {
      list: (folder, limit) => store.statReader.list(folder, limit),
      stat: async (paths) =>
        (await store.statReader.stat(paths)).map((found, nth) =>
          found && isMounted && paths[nth]?.startsWith(at('lib/disk')) ? { ...found, device: -1 } : found,
        ),
    };
    const files = await Promise.all(['plain', 'named', 'disk'].map((name) => select(`lib/${name}/day/file`, name)));
    const sources = files.map(await checkSources(files, statReader, (folder) => basename(folder) === 'named'));
    const stateOf = ({ isTemporary }: UnreadableInputError) => (isTemporary ? 'away' : 'deleted');
    return {
      at,
      remove: (path: string) => rm(at(path), { recursive: true }),
      move: (path: string) => rename(at(path), at(`${path}-old`)),
      unmount: () => (isMounted = false),
      states: () => Promise.all(sources.map((source) => findSource(source, statReader).then(() => 'there', stateOf))),
    };
  }

  it.each<[string, string, (folders: Awaited<ReturnType<typeof library>>) => Promise<unknown>]>([
    ['a subfolder is deleted', 'deleted there there', ({ remove }) => remove('lib/plain')],
    ['a subfolder is renamed', 'deleted there there', ({ move }) => move('lib/plain')],
    [
      'a file replaces a subfolder',
      'deleted there there',
      ({ remove, at }) => remove('lib/plain').then(() => writeFile(at('lib/plain'), '')),
    ],
    ['a named folder is deleted', 'there deleted there', ({ remove }) => remove('lib/named')],
    ['a named folder is renamed', 'there away there', ({ move }) => move('lib/named')],
    ['the library is renamed', 'away away away', ({ move }) => move('lib')],
    [
      'an empty folder replaces the library',
      'away away away',
      ({ move, at }) => move('lib').then(() => mkdir(at('lib'))),
    ],
    ['a folder on another disk is deleted', 'there there deleted', ({ remove }) => remove('lib/disk/day')],
    [
      'a disk leaves its mount point empty',
      'there there away',
      ({ remove, unmount }) => remove('lib/disk/day').then(unmount),
    ],
    ['a disk goes with its mount point', 'there there away', ({ remove }) => remove('lib/disk')],
  ])('when %s: %s', async (_, expected, change) => {
    const folders = await library();
    await change(folders);
    expect((await folders.states()).join(' ')).toBe(expected);
  });
});

describe('a source file with a hash', () => {
  const range = { type: 'range', bytes: 2, headerBytes: 0, start: 2, end: 4 } as const;
  async function selected() {
    const { store, select } = await temporaryStore();
    const write = async (text: string) => utimes((await select('in', text)).absolute, 1, 1);
    await write('a\nb\n');
    return { store, write, file: await select('in'), options: { hold: store.hold() } };
  }

  it.each(['whole', 'in pieces'])('is compared by content, %s', { timeout: 60_000 }, async (kind) => {
    const { store, write, file, options } = await selected();
    const [whole = expect.unreachable()] = (await referenceEntries([file], store, options)).sources;
    const { pieces } = await cutOneVersion(file, async () => ({ pieces: [range] }), store, options);
    const source =
      kind === 'whole' ? whole : { ...whole, hash: undefined, piece: pieces.find((piece) => 'type' in piece) };
    const blob = await referenceSource(source, store, options);
    await chmod(file.absolute, 0o640);
    await utimes(file.absolute, 2, 2);
    expect(await referenceSource(source, store, options)).toEqual(blob);
    await write('A\nb\n');
    await expect(referenceSource(source, store, options)).rejects.toThrow('has changed');
  });

  it('is refused if it changes whenever it is cut', { timeout: 60_000 }, async () => {
    const { store, write, file, options } = await selected();
    // Returns once a further change gets a new ctime.
    await store.reference(file, options);
    let cuts = 0;
    const cut = () => write(`${++cuts}\nb\n`).then(() => ({ pieces: [range] }));
    await expect(cutOneVersion(file, cut, store, options)).rejects.toMatchObject({
      failure: { code: 'precondition-failed' },
    });
  });
});
