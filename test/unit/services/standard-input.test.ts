import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { valueOf } from '../../../shared/domain/failure.ts';
import { attemptFolder } from '../../../src-main/services/files/attempt-folder.ts';
import { inputFile, programInput } from '../../../src-main/services/jobs/standard-input.ts';
import { looks } from './fakes.ts';

it('the file that every task reads travels with the others, and lies outside the folder of its program', async () => {
  const root = await mkdtemp(join(tmpdir(), 'skein-input-'));
  try {
    await writeFile(join(root, 'piped'), 'hello');
    const { path, bytes } = valueOf(await inputFile(join(root, 'piped'), looks));
    expect(bytes).toBe(5);
    const folder = attemptFolder(root, { job: 1, index: 0, attempt: 1 } as Parameters<typeof attemptFolder>[1]);
    await mkdir(folder.work, { recursive: true });
    await rename(join(root, 'piped'), join(folder.work, path));
    const manifest = { version: 1, submission: 's', shared: [], items: [], stdin: 'file' } as const;
    const input = await programInput(manifest, folder, () => expect.fail('nothing is fed'));
    expect(await readFile(String(input), 'utf8')).toBe('hello');
    expect(await readdir(folder.work)).toEqual([]);
  } finally {
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  }
});
