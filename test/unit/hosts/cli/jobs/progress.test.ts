import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein progress writes to the progress file that the worker polls, and reports when run outside a task', async () => {
  cli = await cliHarness(null);
  const path = join(cli.home, 'progress');
  const tell = (...words: string[]) => cli.start(['progress', ...words], undefined, { SKEIN_PROGRESS: path }).result;
  expect(await tell('42%', 'frame 420', 'of\n1000')).toEqual({ code: 0, out: '', err: '' });
  expect(await readFile(path, 'utf8')).toBe('42 frame 420 of 1000\n');
  expect(await tell('101')).toMatchObject({
    code: exitCodes.usage,
    err: expect.stringContaining('is not a percentage'),
  });
  expect((await cli.skein(['progress', '42'])).err).toContain('not running inside a Skein task');
});
