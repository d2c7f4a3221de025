import { mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { failureError } from '../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import { readOutput, readTail } from '../../src-main/adapters/disk/output-reader.ts';
import { readSmallFile, writeFileAtomically } from '../../src-main/store/atomic-file.ts';
import type { ContentStore } from '../../src-main/ports/content-store.ts';
import { nothingRetained } from '../unit/services/fakes.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'skein-content-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

async function open(): Promise<ContentStore> {
  const opened = await openContentStore(join(dir, 'content'));
  if (!opened.ok) throw new Error(english(opened.failure.message));
  return opened.value;
}
const plain = { mode: 0o644, modifiedMs: null };
const hashOf = (bytes: Uint8Array) => contentHash(createHash('sha256').update(bytes).digest('hex'));
async function* inChunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < bytes.byteLength; from += size) yield bytes.subarray(from, from + size);
}

describe('the content store', () => {
  it('finds a blob by its hash, also after the store is reopened', async () => {
    const store = await open();
    const bytes = Buffer.alloc(1_000_000, 'content');
    await writeFile(join(dir, 'input'), bytes);
    expect(await store.putFile(join(dir, 'input'))).toEqual({
      ok: true,
      value: { hash: hashOf(bytes), bytes: bytes.byteLength },
    });
    await store.putBytes(bytes);
    expect(store.bytes).toBe(bytes.byteLength);
    const again = await open();
    expect(again.bytes).toBe(bytes.byteLength);
    expect(await again.has(hashOf(bytes))).toBe(true);
    expect(await again.read(hashOf(bytes), bytes.byteLength)).toEqual({ ok: true, value: bytes });
    expect(await again.read(hashOf(bytes), 10)).toMatchObject({ failure: { code: 'limit-reached' } });
  });

  it('stores a stream or buffer only if it matches the expected hash and size', async () => {
    const store = await open();
    const bytes = Buffer.alloc(300_000, 'stream');
    const expected = { hash: hashOf(bytes), bytes: bytes.byteLength };
    const wrong = [bytes.subarray(1), Buffer.concat([bytes, bytes]), Buffer.alloc(300_000, 'strewn')];
    for (const other of wrong) {
      expect(await store.putStream(expected, inChunks(other, 70_000))).toMatchObject({ failure: { code: 'corrupt' } });
      expect(await store.putBytes(other, undefined, expected.hash)).toMatchObject({ failure: { code: 'corrupt' } });
    }
    expect(await store.has(expected.hash)).toBe(false);
    expect(await readdir(join(dir, 'content', 'incoming'))).toEqual([]);
    expect(await store.putStream(expected, inChunks(bytes, 70_000))).toEqual({ ok: true, value: expected });
  });

  it('leaves nothing behind after a broken stream or a full disk, and reports the cause', async () => {
    const store = await open();
    async function* breaking(error: Error): AsyncGenerator<Uint8Array> {
      yield Buffer.from('begin');
      throw error;
    }
    const expected = { hash: hashOf(Buffer.from('whole')), bytes: 100 };
    const unreachable = failureError('peer-unreachable', 'it went away');
    const full = Object.assign(new Error('no space'), { code: 'ENOSPC' });
    expect(await store.putStream(expected, breaking(new Error('reset')))).toMatchObject({
      failure: { code: 'corrupt' },
    });
    expect(await store.putStream(expected, breaking(unreachable))).toMatchObject({
      failure: { code: 'peer-unreachable' },
    });
    expect(await store.putStream(expected, breaking(full))).toMatchObject({ failure: { code: 'disk-full' } });
    const bytes = Buffer.from('without a place');
    await writeFile(join(dir, 'content', hashOf(bytes).slice(0, 2)), 'no folder');
    expect(await store.putBytes(bytes)).toMatchObject({ failure: { code: 'disk-failed' } });
    expect(await readdir(join(dir, 'content', 'incoming'))).toEqual([]);
    expect(store.bytes).toBe(0);
  });

  it('removes the leftovers of an unfinished write, and reports missing blobs', async () => {
    const store = await open();
    await writeFile(join(dir, 'content', 'incoming', '0f'.repeat(12)), 'half');
    await open();
    expect(await readdir(join(dir, 'content', 'incoming'))).toEqual([]);
    const absent = hashOf(Buffer.from('absent'));
    expect(await store.pathOf(absent)).toBeNull();
    expect(await store.pathOf(contentHash('../../etc/passwd'))).toBeNull();
    expect(await store.read(absent, 10)).toMatchObject({ failure: { code: 'not-found' } });
    expect(await store.putFile(join(dir, 'absent'))).toMatchObject({ failure: { code: 'not-found' } });
    expect(await store.place({ hash: absent, bytes: 1, at: 0 }, join(dir, 'x'), plain)).toMatchObject({
      failure: { code: 'not-found' },
    });
  });

  it('places a copy with its executable bit, and detects a corrupt blob before overwriting the target', async () => {
    const store = await open();
    const put = await store.putBytes(Buffer.from('#!/bin/sh\n'));
    if (!put.ok) throw new Error(english(put.failure.message));
    const target = join(dir, 'deep', 'er', 'tool');
    const tool = { ...put.value, at: 0 };
    expect(await store.place(tool, target, { ...plain, mode: 0o755 })).toEqual({ ok: true, value: null });
    if (process.platform !== 'win32') expect((await stat(target)).mode & 0o777).toBe(0o755);
    const stored = await store.pathOf(put.value.hash);
    await writeFile(stored ?? '', 'damaged');
    expect(await store.place(tool, target, { ...plain, mode: 0o755 })).toMatchObject({
      failure: { code: 'corrupt' },
    });
    expect(await readFile(target, 'utf8')).toBe('#!/bin/sh\n');
    expect(await readdir(join(dir, 'deep', 'er'))).toEqual(['tool']);
  });

  it('removes the temporary files left by a crash when the same files are placed again', async () => {
    const to = join(dir, 'results');
    const files = Array.from({ length: 2_000 }, (_, at) => ({ at: 0, bytes: 5, to: join(to, `${at}.txt`), ...plain }));
    const store = await open();
    const stored = await store.putBytes(Buffer.from('whole'));
    const hash = stored.ok ? stored.value.hash : '';
    const url = new URL('../../src-main/adapters/disk/file-content-store.ts', import.meta.url).href;
    const script = join(dir, 'placing.mjs');
    await writeFile(
      script,
      `const { openContentStore } = await import(${JSON.stringify(url)});
       const opened = await openContentStore(${JSON.stringify(join(dir, 'content'))});
       await opened.value.placeTogether(${JSON.stringify(hash)}, ${JSON.stringify(files)});`,
    );
    const placing = spawn(process.execPath, [script], { stdio: 'inherit' });
    const ended = new Promise((resolve) => placing.once('close', (_, signal) => resolve(signal)));
    await vi.waitFor(async () => expect(await readdir(to)).not.toEqual([]), { interval: 1, timeout: 10_000 });
    placing.kill('SIGKILL');
    expect(await ended).toBe('SIGKILL');
    expect((await readdir(to)).filter((name) => name.endsWith('.tmp'))).not.toEqual([]);

    expect(await store.placeTogether(contentHash(hash), files)).toEqual({ ok: true, value: null });
    expect((await readdir(to)).sort()).toEqual(files.map((file) => basename(file.to)).sort());
  });

  it('prunes least recently used blobs first, useful blobs last and needed blobs never', async () => {
    const store = await open();
    const hashes = [];
    for (const letter of ['a', 'b', 'c']) {
      const put = await store.putBytes(Buffer.alloc(100, letter));
      if (put.ok) hashes.push(put.value.hash);
    }
    const [a, b, c] = hashes;
    if (a === undefined || b === undefined || c === undefined) throw new Error('not stored');
    for (const [hash, secondsAgo] of [
      [a, 30],
      [b, 20],
      [c, 10],
    ] as const) {
      const used = new Date(Date.now() - secondsAgo * 1_000);
      await utimes((await store.pathOf(hash)) ?? '', used, used);
    }
    const kept = (...needed: ContentHash[]) => Promise.resolve({ needed: new Set(needed), useful: new Set([b]) });
    expect(await store.prune(1, () => kept(a))).toBeGreaterThanOrEqual(100);
    expect([await store.has(a), await store.has(b), await store.has(c)]).toEqual([true, true, false]);
    expect(store.bytes).toBe(200);
    expect(await store.prune(1_000_000, () => kept(a))).toBeGreaterThanOrEqual(100);
    expect(await readdir(join(dir, 'content', 'incoming'))).toEqual([]);
  });

  it('reserves space before it writes, summing concurrent writes', async () => {
    const asked: number[] = [];
    const opened = await openContentStore(join(dir, 'content'), async (bytes) => void asked.push(bytes));
    if (!opened.ok) throw new Error(english(opened.failure.message));
    const store = opened.value;
    await writeFile(join(dir, 'input'), Buffer.alloc(500));
    await Promise.all([store.putBytes(Buffer.alloc(1_000)), store.putBytes(Buffer.alloc(2_000))]);
    await store.putFile(join(dir, 'input'));
    await store.ensureSpaceFor(7);
    expect(asked).toEqual([1_000, 3_000, 500, 7]);
  });

  it('never prunes a held blob, from before it is stored until the last hold is released', async () => {
    const store = await open();
    const bytes = Buffer.from('wanted');
    const first = store.hold();
    const second = store.hold();
    second.keep([hashOf(bytes)]);
    await store.putBytes(bytes, first);
    await store.putBytes(Buffer.from('not wanted'));
    first.release();
    first.release();
    await store.prune(1_000_000, nothingRetained);
    expect(await store.has(hashOf(bytes))).toBe(true);
    expect(store.bytes).toBe(bytes.byteLength);
    // The hold is released while prune reads the list of retained blobs. A record of the blob written just before may
    // be missing from that list, so the blob must survive this prune.
    await store.prune(1_000_000, () => {
      second.release();
      return nothingRetained();
    });
    expect(await store.has(hashOf(bytes))).toBe(true);
    await store.prune(1_000_000, nothingRetained);
    expect(store.bytes).toBe(0);
  });
});

describe('a small file', () => {
  it('is replaced atomically, with its mode, leaving no temporary file', async () => {
    const path = join(dir, 'sub', 'policy.json');
    await writeFileAtomically(path, 'one');
    expect(await writeFileAtomically(path, '{"two":2}')).toEqual({ ok: true, value: null });
    const read = await readSmallFile(path, 1_000);
    expect(read.ok && read.value?.toString()).toBe('{"two":2}');
    if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect(await readdir(join(dir, 'sub'))).toEqual(['policy.json']);
    expect(await readSmallFile(join(dir, 'none'), 1_000)).toEqual({ ok: true, value: null });
  });
});

describe('output', () => {
  it('can be read from an offset, waited for, and tailed', async () => {
    const path = join(dir, 'out');
    await writeFile(path, 'hello');
    const text = (result: Awaited<ReturnType<typeof readOutput>>): string =>
      result.ok ? Buffer.from(result.value.bytes).toString() : result.failure.code;
    expect(text(await readOutput(path, 1, 3))).toBe('ell');
    expect(await readOutput(path, 5, 10)).toMatchObject({ value: { nextOffset: 5, totalBytes: 5 } });
    const waiting = readOutput(path, 5, 100, 10_000);
    await writeFile(path, ' world', { flag: 'a' });
    expect(text(await waiting)).toBe(' world');
    expect(text(await readTail(path, 5))).toBe('world');
    expect(text(await readOutput(join(dir, 'none'), 0, 1))).toBe('not-found');
  });
});
