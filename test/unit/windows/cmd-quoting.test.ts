import { describe, expect, test } from 'vitest';
import { taskCommand } from '../../../src-main/services/jobs/run/attempt/task-command.ts';
import { batchCommandLine, joinCmdCommand } from '../../../src-main/windows/cmd-quoting.ts';
import { programFileNames } from '../../../src-main/windows/find-program.ts';
import { shebangCommand } from '../../../src-main/windows/resolve-command.ts';
import fc from '../../seeded-check.ts';
import { expandResultsPlaceholder } from '../../../src-main/services/jobs/submit/parse/results-placeholder.ts';

const hostile = fc.string({ unit: fc.constantFrom(...'ab1 \t&|<>^%!"()\\,;=ü'), maxLength: 12 });

/**
 * Simulates how cmd parses a line: variables are expanded, then operators outside quotes split it. Throws if either has
 * an effect.
 */
function throughCmd(line: string): string {
  const expanded = line.replace(/%%cd:~,%|%/g, (found) => {
    if (found === '%') throw new Error(`an unescaped % in ${line}`);
    return '%';
  });
  return expanded.replace(/"[^"]*"?|\^.|[&|<>]/g, (found) => {
    if (found.startsWith('"')) return found;
    if (found.startsWith('^')) return found.slice(1);
    throw new Error(`the operator ${found} in ${line}`);
  });
}

/** Splits a line as described in "Parsing C command-line arguments" in Microsoft's documentation. */
function argumentsOf(line: string): readonly string[] {
  const words: string[] = [];
  let word: string | null = null;
  let isQuoted = false;
  for (let rest = line; rest !== '';) {
    const [token = '', slashes] = /^(?:(\\*)"|[^])/.exec(rest) ?? [];
    rest = rest.slice(token.length);
    if (slashes === undefined && !isQuoted && /\s/.test(token)) {
      if (word !== null) words.push(word);
      word = null;
      continue;
    }
    word = (word ?? '') + (slashes === undefined ? token : slashes.slice(0, slashes.length >> 1));
    if (slashes === undefined) continue;
    if (slashes.length % 2 === 1) word += '"';
    else if (isQuoted && rest.startsWith('"')) {
      word = `${word}"`;
      rest = rest.slice(1);
    } else isQuoted = !isQuoted;
  }
  return word === null ? words : [...words, word];
}

const lineFor = (value: string, ...command: readonly string[]): string =>
  taskCommand(['cmd', '/c', ...command], { index: 1, line: value, file: value }, 'win32')[2] ?? '';

describe('a batch file', () => {
  test('passes any arguments on unchanged', async () => {
    await fc.assert(
      fc.property(fc.array(hostile, { maxLength: 4 }), (args) => {
        const line = throughCmd(batchCommandLine('C:\\a&b\\100%.cmd', args));
        expect(argumentsOf(line)).toEqual(['C:\\a&b\\100%.cmd', ...args]);
        // As `%*` inserts them, they are parsed a second time, without expansion.
        expect(throughCmd(line.replaceAll('%', '_'))).toBe(line.replaceAll('%', '_'));
      }),
    );
  });

  test('cannot be given a line break', () => {
    expect(() => batchCommandLine('a.cmd', ['a\r\nb'])).toThrow('line break');
  });
});

describe('a value in cmd /c', () => {
  test.each([
    [['tool', 'in\\{line}.txt', '{line}']],
    [['tool in\\{line}.txt {line}']],
    [['tool "in\\{line}.txt" "{line}"']],
  ])('reaches the program unchanged: %j', async (command) => {
    await fc.assert(
      fc.property(hostile, (value) => {
        expect(argumentsOf(throughCmd(lineFor(value, ...command)))).toEqual(['tool', `in\\${value}.txt`, value]);
      }),
    );
  });

  test.each([[['echo', '{line}']], [['echo {line}']]])('is echoed without quotes: %j', async (command) => {
    await fc.assert(
      fc.property(hostile, (value) => void expect(throughCmd(lineFor(value, ...command))).toBe(`echo ${value}`)),
    );
  });

  test('leaves the syntax around it alone', () => {
    expect(lineFor('a&b', 'sort', '<', '{file}', '>{file}.out', '2>&1', '&&', 'dir', '%TEMP%', 'R&D')).toBe(
      'sort < "a&b" >"a&b.out" 2>&1 && dir %TEMP% "R&D"',
    );
    expect(lineFor('a&b', 'echo {line}>{file} & if "{line}"=="x" ver')).toBe('echo a^&b>"a&b" & if "a&b"=="x" ver');
    expect(lineFor('a&b', 'echo {line} | more')).toBe('echo "a&b" | more');
    expect(lineFor('a&b', 'tool "x & echo " {line}')).toBe('tool "x & echo " "a&b"');
  });

  test('is a command only where it is the whole line', () => {
    expect(lineFor('ver & ver', '{line}')).toBe('ver & ver');
    expect(lineFor('a&b.cmd', '{file}')).toBe('"a&b.cmd"');
  });

  test('is refused where no escape works', () => {
    expect(() => lineFor('a\nb', 'type {file}')).toThrow('line break');
    expect(() => lineFor('%OS%', 'type {file} | more')).toThrow('would expand variables');
    expect(() => lineFor('%OS%', 'call', 'a.cmd', '{file}')).toThrow('would expand variables');
    expect(() => taskCommand(['cmd', '/V:ON', '/C', 'echo {line}'], { index: 1, line: '!OS!' }, 'win32')).toThrow(
      'would expand',
    );
  });

  test('is not escaped for other programs, nor on other systems', () => {
    const values = { index: 1, line: 'a&b' };
    expect(taskCommand(['tool', '/c', '{line}'], values, 'win32')).toEqual(['tool', '/c', 'a&b']);
    expect(taskCommand(['cmd', '/c', 'x', '{line}'], values, 'linux')).toEqual(['cmd', '/c', 'x', 'a&b']);
  });
});

test('the names of gathered results stay text for cmd', () => {
  const results = ['&', 'a b.txt'].map((path) => ({ type: 'link', path, target: 'x' }) as const);
  for (const command of [['type', '{results}', '>{index}'], ['type {results} >{index}']])
    expect(expandResultsPlaceholder({ argv: ['cmd', '/c', ...command], each: { type: 'machines' } }, results)).toEqual([
      'cmd',
      '/c',
      'type "&" "a b.txt" >{index}',
    ]);
});

test('a program name stands for the files of PATHEXT that can be started, in its order', () => {
  expect(programFileNames('npm', '.EXE;.JS;.CMD')).toEqual(['npm.exe', 'npm.cmd', 'npm.com', 'npm.ps1', 'npm']);
  expect(programFileNames('python3.12').slice(0, 3)).toEqual(['python3.12', 'python3.12.com', 'python3.12.exe']);
});

test.each([
  ['#!/bin/bash -e\r', ['bash', '-e']],
  ['#! /usr/bin/env python3', ['python3']],
  ['#!/usr/bin/env -S A=1 node --no-warnings', ['node', '--no-warnings']],
  ['#!/usr/bin/env', []],
  ['echo', []],
])('the interpreter of %j is %j', (line, command) => {
  expect(shebangCommand(line)).toEqual(command);
});

test('refuses a cmd /c string of several lines, but not one line with line breaks around it', () => {
  for (const script of ['echo one\necho two', 'echo one\r\necho two\r\n'])
    expect(() => joinCmdCommand(['cmd', '/c', script])).toThrow('only the first line');
  expect(joinCmdCommand(['cmd', '/c', '\r\necho one\r\n\r\n'])).toEqual(['cmd', '/c', 'echo one']);
});
