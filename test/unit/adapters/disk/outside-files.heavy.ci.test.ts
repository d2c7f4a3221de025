import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { link, readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { pieceBytes } from '../../../../src-main/core/machine/limits.ts';
import { stagedFile } from '../../../../src-main/formats/staged-entries.ts';
import { temporaryStore } from '../../services/temporary-store.ts';

const bytes = randomBytes(pieceBytes + 1_000);

describe('a referenced file', () => {
  it.each([0, 1_000, bytes.length])('of %i bytes has the hash of its copy, and takes no space', async (length) => {
    const { root, store, select } = await temporaryStore();
    const file = await select('in', bytes.subarray(0, length));
    const blob = unwrapResult(await store.reference(file, { hold: store.hold() }));
    unwrapResult(await store.unpack([stagedFile({ ...file, path: 'out' }, blob)], root));
    expect((await readFile(join(root, 'out'))).equals(bytes.subarray(0, length))).toBe(true);
    expect([store.bytes, await store.has(blob.hash), await select('in')]).toEqual([0, false, file]);
    expect(unwrapResult(await store.stage([file], { hold: store.hold() }))).toEqual([blob]);
  });

  it('yields no changed bytes, even with its old size and time', async () => {
    const { root, store, select } = await temporaryStore();
    const { absolute } = await select('in', bytes);
    await utimes(absolute, 1, 1);
    const file = await select('in');
    const blob = unwrapResult(await store.reference(file, { hold: store.hold() }));
    const pieced = await store.pieced(blob.hash);
    expect(await pieced?.read(1, new Uint8Array(1_000))).toBe(true);
    await writeFile(absolute, 'new', { flag: 'r+' });
    await utimes(absolute, 1, 1);
    expect(await pieced?.read(0, new Uint8Array(pieceBytes))).toBe(false);
    expect(await store.pieced(blob.hash)).toBeNull();
    expect(await store.unpack([stagedFile({ ...file, path: 'out' }, blob)], root)).toMatchObject({
      failure: { code: 'precondition-failed' },
    });
    expect(await readdir(root)).not.toContain('out');
  });

  it('is hashed, served and copied although its metadata keeps changing', async () => {
    const { root, store, select } = await temporaryStore();
    const file = await select('in', bytes);
    const progress = () => chmodSync(file.absolute, 0o640);
    const blob = unwrapResult(await store.reference(file, { hold: store.hold(), progress }));
    await utimes(file.absolute, 1, 1);
    expect(await (await store.pieced(blob.hash))?.read(1, new Uint8Array(1_000))).toBe(true);
    unwrapResult(await store.unpack([stagedFile({ ...file, path: 'out' }, blob)], root));
    expect(bytes.equals(await readFile(join(root, 'out')))).toBe(true);
  });

  it('is refused if it changes while it is hashed', async () => {
    const { store, select } = await temporaryStore();
    const file = await select('in', bytes);
    const progress = () => writeFileSync(file.absolute, randomBytes(16), { flag: 'r+' });
    expect(await store.reference(file, { hold: store.hold(), progress })).toMatchObject({
      failure: { code: 'precondition-failed' },
    });
  });
});

describe('a fetched input', () => {
  async function fetched() {
    const { root, store, select } = await temporaryStore();
    const file = await select('in', bytes);
    const [blob = expect.unreachable()] = unwrapResult(await store.stage([file], { hold: store.hold('task-input') }));
    const unpack = async () =>
      unwrapResult(
        await store.unpack([stagedFile({ ...file, path: 'out' }, blob)], root, { movable: new Set([blob.hash]) }),
      );
    const isIntact = async () =>
      (await store.has(blob.hash)) && bytes.equals(unwrapResult(await store.read(blob.hash, Infinity)));
    return { root, store, hash: blob.hash, unpack, isIntact, out: join(root, 'out') };
  }

  it('moves to its task, and back afterwards', async () => {
    const { root, store, unpack, isIntact, out } = await fetched();
    await unpack();
    expect([store.bytes, bytes.equals(await readFile(out))]).toEqual([0, true]);
    await store.reclaim(root);
    expect([store.bytes, await isIntact()]).toEqual([bytes.length, true]);
  });

  it.each([
    ['changed', (path: string) => writeFile(path, 'harm', { flag: 'r+' })],
    ['linked', (path: string) => link(path, `${path}.link`)],
  ])('does not return if its task has %s it', async (_, harm) => {
    const { root, store, hash, unpack, out } = await fetched();
    await unpack();
    await harm(out);
    await store.reclaim(root);
    expect(await store.has(hash)).toBe(false);
  });

  it('is copied back for a second task, which the first then cannot harm', async () => {
    const { store, hash, unpack, isIntact, out } = await fetched();
    await unpack();
    expect((await store.missing([hash])).size).toBe(0);
    await writeFile(out, 'harm', { flag: 'r+' });
    expect(await isIntact()).toBe(true);
  });

  it.each(['another task', 'a record'])('stays in the store for %s', async (user) => {
    const { store, hash, unpack } = await fetched();
    const other = user === 'a record' ? store.hold() : store.hold('task-input');
    other.keep([hash]);
    if (user === 'a record') other.release();
    await unpack();
    expect(store.bytes).toBe(bytes.length);
  });
});
