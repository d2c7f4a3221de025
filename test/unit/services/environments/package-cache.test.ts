import { createHash } from 'node:crypto';
import { readFile, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { StoredPin } from '../../../../shared/domain/environment.ts';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';
import { PackageCache, prunedEntriesMin } from '../../../../src-main/services/environments/package-cache.ts';
import { silentLogger } from '../fakes.ts';

it('the package index drops evicted blobs as it grows, without marking the others as used', async () => {
  const home = await makeTemporaryFolder('package-cache');
  onTestFinished(() => rm(home, { recursive: true, force: true, maxRetries: 5 }));
  const store = unwrapResult(await openContentStore(join(home, 'content')));
  const cache = new PackageCache(home, store, silentLogger);
  const put = async (text: string): Promise<StoredPin> => ({
    ...unwrapResult(await store.putBytes(Buffer.from(text))),
    channel: 'conda-forge',
    subdir: 'noarch',
    file: `${text}.conda`,
    sha256: createHash('sha256').update(text).digest('hex'),
  });
  const pathOf = async ({ hash }: StoredPin): Promise<string> => (await store.pathOf(hash)) ?? '';

  const retained = await put('retained');
  const evicted = await Promise.all(Array.from({ length: prunedEntriesMin }, (_, at) => put(`evicted-${at}`)));
  await cache.addBlobs([retained, ...evicted]);
  for (const pin of evicted) await rm(await pathOf(pin));
  const retainedPath = await pathOf(retained);
  const lastUse = new Date('2020-01-01');
  await utimes(retainedPath, lastUse, lastUse);

  const added = await put('added');
  await cache.addBlobs([added]);
  const index: unknown = JSON.parse(await readFile(join(home, 'package-blobs.json'), 'utf8'));
  expect(index).toEqual({ [retained.sha256]: retained.hash, [added.sha256]: added.hash });
  expect((await stat(retainedPath)).mtime).toEqual(lastUse);
  expect(await cache.find([retained, added])).toEqual([retained.hash, added.hash]);
}, 60_000);
