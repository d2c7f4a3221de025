import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nameFromBytes } from '../../../../../../shared/domain/file-name-encoding.ts';
import { wrapNonUtf8Arguments } from '../../../../../../src-main/services/jobs/run/attempt/non-utf8-arguments.ts';

it.skipIf(process.platform === 'win32')('passes non-UTF-8 arguments to a process, and all others unchanged', () => {
  const raw = Buffer.from([0x63, 0xe9, 0x27, 0x25, 0x5c, 0x0a, 0x0a]);
  const others = ['', "it's $HOME", '`x`\n', '%s\\0', ...Array.from({ length: 9 }, (_, at) => `a${at}`)];
  const argv = ['printf', '%s|', nameFromBytes(raw), ...others];
  const [program = '', ...rest] = wrapNonUtf8Arguments(argv);
  const expected = Buffer.concat([raw, Buffer.from(`|${others.map((text) => `${text}|`).join('')}`)]);
  expect(execFileSync(program, rest)).toEqual(expected);
  expect(wrapNonUtf8Arguments(others)).toBe(others);
});

it.skipIf(process.platform === 'win32').each(['-c', '-a=b', 'lr=1'])(
  'starts an executable named %s with non-UTF-8 arguments',
  (name) => {
    const folder = mkdtempSync(join(tmpdir(), 'skein-raw-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    symlinkSync('/bin/echo', join(folder, name));
    const [shell = '', ...rest] = wrapNonUtf8Arguments([name, nameFromBytes(Buffer.from([0xe9]))]);
    for (const program of [shell, '/bin/bash'])
      expect(execFileSync(program, rest, { env: { PATH: folder, SHLVL: '1' }, encoding: 'latin1' })).toBe('é\n');
  },
);
