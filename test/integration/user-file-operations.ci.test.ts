import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { contentHash, jobId } from '../../shared/domain/ids.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../src-main/ports/content-store.ts';
import { applyLine, stepTo } from '../../src-main/services/files/changes/change-steps.ts';
import { readPaths } from '../../src-main/services/files/history/read-paths.ts';
import { FolderWriter } from '../../src-main/services/files/writer/folder-writer.ts';
import type { Step } from '../../src-main/services/files/writer/steps.ts';
import { undoStoreIn } from '../unit/services/fakes.ts';

let root: string;
let folder: string;
let store: ContentStore;
let writer: FolderWriter;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-writer-'));
  folder = await mkdtemp(join(root, 'work'));
  store = unwrapResult(await openContentStore(join(root, 'store')));
  writer = new FolderWriter(undoStoreIn(root, store).logOf(jobId(7), contentHash('7'.repeat(64)), folder), store);
});

afterEach(() => rm(root, { recursive: true, force: true }));

const save = (name: string, text: string) => writeFile(join(folder, name), text);
const look = async (name: string) => (await readPaths(store.userFiles, [join(folder, name)]))[0]!;
const run = async (...steps: Step[]) => [...(await writer.run(steps)).values()].map(({ type }) => type);

async function contents() {
  const names = await readdir(folder);
  return Object.fromEntries(
    await Promise.all(names.map(async (name) => [name, await readFile(join(folder, name), 'utf8')])),
  );
}

/** The steps that write these texts, which share one blob. */
async function writing(texts: Record<string, string>): Promise<Step[]> {
  const { hash } = unwrapResult(await store.putBytes(Buffer.from(Object.values(texts).join(''))));
  const steps: Step[] = [];
  let at = 0;
  for (const [name, { length: bytes }] of Object.entries(texts)) {
    const to = { type: 'file', hash, bytes, mode: 0o644, modifiedMs: 5_000 } as const;
    const step = stepTo(name, await look(name), to, applyLine(0));
    steps.push({ ...step, content: { type: 'blob', file: { ...to, path: name, at } } } as Step);
    at += bytes;
  }
  return steps;
}

const renaming = async (name: string, newName: string) =>
  ({ type: 'rename', name, newName, expected: await look(name), metadata: {}, lines: [] }) as const;

it('takes no step whose path has changed since it was looked at', async () => {
  for (const name of ['replaced', 'deleted', 'moved']) await save(name, 'old');
  const steps = [
    ...(await writing({ replaced: 'new', created: 'new' })),
    stepTo('deleted', await look('deleted'), null, applyLine(0)),
    await renaming('moved', 'target'),
  ];
  for (const name of ['replaced', 'created', 'deleted', 'target']) await save(name, 'own');
  expect(await run(...steps)).toEqual(['changed', 'changed', 'changed', 'changed']);
  expect(await contents()).toEqual({ replaced: 'own', created: 'own', deleted: 'own', moved: 'old', target: 'own' });
});

it('replaces, deletes, renames and swaps files, and restores them from their copies', async () => {
  for (const name of ['a', 'b', 'c', 'd', 'e']) await save(name, name);
  const a = await look('a');
  const b = await look('b');
  await run(...(await writing({ a: 'new', f: 'f' })), stepTo('b', b, null, applyLine(0)), await renaming('c', 'g'));
  await writer.rotate([[await renaming('d', 'e'), await renaming('e', 'd')]]);
  expect(await contents()).toEqual({ a: 'new', d: 'e', e: 'd', f: 'f', g: 'c' });
  await run(
    stepTo('a', await look('a'), a.version, applyLine(0)),
    stepTo('b', await look('b'), b.version, applyLine(0)),
  );
  expect(await contents()).toMatchObject({ a: 'a', b: 'b' });
  expect((await look('b')).stat).toMatchObject({ inode: b.stat?.inode, hardLinks: 1 });
});

it('reads a pack once for a batch, and syncs as often as for one file', async () => {
  const names = Array.from({ length: 200 }, (_, index) => `file${index}`);
  for (const name of names) await save(name, 'old');
  const steps = await writing(Object.fromEntries(names.map((name) => [name, name])));
  const extract = vi.spyOn(store, 'extract');
  const sync = vi.spyOn(store.userFiles, 'sync');
  expect(new Set(await run(...steps))).toEqual(new Set(['done']));
  // The copies, the log's name, the new files, and their folder.
  expect([extract.mock.calls.length, sync.mock.calls.length]).toEqual([1, 4]);
});
