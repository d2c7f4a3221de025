import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import { windowsScriptFailure } from '../../../../../../src-main/services/jobs/run/execute/windows-script-check.ts';

async function problem(argv: readonly string[], content: string | Buffer, platform: NodeJS.Platform = 'linux') {
  const folder = await mkdtemp(join(tmpdir(), 'skein-scripts-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'a'), content);
  return (await windowsScriptFailure(argv, folder, platform))?.message;
}

it.each([
  [['./a'], '#!/usr/bin/env python3\r\nprint()\r\n', 'Windows line endings'],
  [['./a'], '#!/bin/bash -e\r\nls\r\n', 'Windows line endings'],
  [['./a'], 'ls\r\n', 'Windows line endings'],
  [['bash', '-e', 'a'], 'ls\r\n', 'Windows line endings'],
  [['timeout', '5', './a'], '#!/bin/sh\r\n', 'Windows line endings'],
  [['sh', '-c', 'date && . ./a > out'], 'ls\r\n', 'Windows line endings'],
  [['sh', '-c', 'echo $(date); "./a"'], 'ls\r\n', 'Windows line endings'],
  [['sh', '-c', 'date && \\\n  ./a'], 'ls\r\n', 'Windows line endings'],
  [['bash', '-c', '(date; ./a 1)'], 'ls\r\n', 'Windows line endings'],
  [['./a'], '\uFEFF#!/bin/sh\nls\n', 'byte order mark'],
  [['sh', 'a'], Buffer.from('\uFEFFls\r\n', 'utf16le'), 'UTF-16'],
])('names what is wrong with a script from Windows: %j %j', async (argv, content, cause) => {
  expect(english(await problem(argv, content))).toContain(cause);
  expect(await problem(argv, content, 'win32')).toBeUndefined();
});

it.each([
  [['./a'], '#!/bin/sh\nprintf "\r\n"\n'],
  [['./a'], '#!/usr/bin/perl -w\r\nprint;\r\n'],
  [['./a'], '\x7fELF\0\r\n'],
  [['./missing'], ''],
  [['python3', './a'], '\uFEFFprint()\r\n'],
  [['cat', './a'], '#!/bin/sh\r\n'],
  [['sh', '-c', 'dos2unix a && ./a'], '#!/bin/sh\r\n'],
  [['sh', '-c', 'dos2unix "a" && ./a'], '#!/bin/sh\r\n'],
  [['sh', '-c', 'echo date > a; sh a'], '#!/bin/sh\r\n'],
  [['sh', '-c', 'wc -l \\\n  ./a'], 'x,y\r\n'],
  [['sh', '-c', 'xargs wc <<END\n./a\nEND'], 'x,y\r\n'],
  [['sh', '-c', 'exec < ./a; wc -l'], 'x,y\r\n'],
  [['sh', '-c', 'date # later; ./a'], 'x,y\r\n'],
  [['sh', '-c', "echo '$(./a)'"], 'x,y\r\n'],
  [['sh', '-c', 'case $1 in b) date;; ./a) date;; esac'], 'x,y\r\n'],
  [['bash', '-c', 'files=(./a ./b); wc "${files[@]}"'], 'x,y\r\n'],
  [['flock', './a', 'date'], 'x,y\r\n'],
])('accepts a command that would work: %j %j', async (argv, content) => {
  expect(await problem(argv, content)).toBeUndefined();
});
