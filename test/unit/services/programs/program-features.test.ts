import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testPrograms } from '../../../programs-registry.ts';

it('only photos that are built like those of iOS 18 need a recent libheif', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-photos-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  // Each feature is tested with a picture of its kind.
  for (const [name, feature] of Object.entries({ 'old.heic': 'heic', 'new.HEIC': 'heic-ios18' }))
    await testPrograms.missingFeatures({ program: 'convert', features: [feature] }, async ([, inline = '']) => {
      await writeFile(join(folder, name), inline.slice(inline.indexOf(',') + 1), 'base64');
      return null;
    });
  await writeFile(join(folder, 'cut.heic'), (await readFile(join(folder, 'new.HEIC'))).subarray(0, 60));
  const needed = async (...names: readonly string[]) => {
    const files = names.map((path) => ({ path, absolute: join(folder, path) }));
    return (await testPrograms.completeUse({ program: 'convert', features: [] }, files)).features;
  };
  expect(await needed('a.jpg')).toEqual([]);
  expect(await needed('old.heic', 'cut.heic', 'gone.heic')).toEqual(['heic']);
  expect(await needed('old.heic', 'new.HEIC')).toEqual(['heic-ios18']);
  expect(await needed(...Array<string>(1_001).fill('old.heic'))).toEqual(['heic-ios18']);
});
