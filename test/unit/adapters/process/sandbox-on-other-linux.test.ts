import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { escapedExitCode, flawOfSelfTest } from '../../../../src-main/adapters/process/bubblewrap-flaws.ts';
import { bubblewrap } from '../../../../src-main/adapters/process/bubblewrap.ts';

it.runIf(process.platform === 'linux')(
  'gives `env` its option -S and the text in one argument, as uutils needs',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'skein-env-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const temporary = await mkdtemp(join(folder, 'own-'));
    const output = { stdoutPath: '', stderrPath: '', outputBytesMax: 0, timeoutMs: null };
    const request = { ...output, argv: ['true'], cwd: temporary, env: { NAME: 'value' } };
    const paths = { temporary, sharedMemory: temporary, files: [], hidden: folder, ownUse: 'self-test' } as const;
    const { argv } = await bubblewrap.confine(request, paths, 'none');
    const argsOfEnv = argv.slice(argv.lastIndexOf('/usr/bin/env'));
    expect(argsOfEnv.filter((arg) => arg.startsWith('-S'))).toEqual([expect.stringContaining('${CARRIED_0}')]);
  },
);

it('tells a self-test that could not start from one that has escaped', () => {
  expect(flawOfSelfTest(125, 'env: cannot unset\nmore').reason).toBe('Its test could not start: env: cannot unset');
  expect(flawOfSelfTest(escapedExitCode, '').reason).toBe('A trial program could reach what it should not.');
});
