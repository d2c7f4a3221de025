import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { nameFromBytes } from '../../../shared/domain/file-names.ts';
import { passableCommand } from '../../../src-main/services/jobs/run/raw-arguments.ts';

it.skipIf(process.platform === 'win32')('hands a program arguments of any bytes, and all others as they are', () => {
  const raw = Buffer.from([0x63, 0xe9, 0x27, 0x25, 0x5c, 0x0a, 0x0a]);
  const others = ['', "it's $HOME", '`x`\n', '%s\\0', ...Array.from({ length: 9 }, (_, at) => `a${at}`)];
  const argv = ['printf', '%s|', nameFromBytes(raw), ...others];
  const [program = '', ...rest] = passableCommand(argv);
  const expected = Buffer.concat([raw, Buffer.from(`|${others.map((text) => `${text}|`).join('')}`)]);
  expect(execFileSync(program, rest)).toEqual(expected);
  expect(passableCommand(others)).toBe(others);
});
