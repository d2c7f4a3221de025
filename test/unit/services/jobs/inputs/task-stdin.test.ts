import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { attemptFolder } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { selectStdinFile, resolveProcessStdin } from '../../../../../src-main/services/jobs/inputs/task-stdin.ts';
import { testFileStats } from '../../fakes.ts';

it('the standard input file is transferred with the inputs and moved out of the work folder', async () => {
  const root = await mkdtemp(join(tmpdir(), 'skein-input-'));
  try {
    await writeFile(join(root, 'piped'), 'hello');
    const { path, bytes } = unwrapResult(await selectStdinFile(join(root, 'piped'), testFileStats));
    expect(bytes).toBe(5);
    const folder = attemptFolder(root, { job: 1, index: 0, attempt: 1 } as Parameters<typeof attemptFolder>[1]);
    await mkdir(folder.work, { recursive: true });
    await rename(join(root, 'piped'), join(folder.work, path));
    const manifest = { version: 1, submission: 's', shared: [], items: [], stdin: 'file' } as const;
    const input = await resolveProcessStdin(manifest, folder, () => expect.fail('nothing is fed'));
    expect(await readFile(String(input), 'utf8')).toBe('hello');
    expect(await readdir(folder.work)).toEqual([]);
  } finally {
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  }
});
