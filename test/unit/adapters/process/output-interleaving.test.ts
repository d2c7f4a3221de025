import { describe, expect, it } from 'vitest';
import { interleaveOutput } from '../../../../src-main/services/jobs/output/interleaved-output.ts';
import { lastErrorLine } from '../../../../src-main/services/jobs/output/last-errors.ts';
import { suggestOutputPattern } from '../../../../src-main/services/jobs/output/uncollected-files.ts';
import type { OutputRange } from '../../../../src-main/services/jobs/output/output-chunks.ts';

const start = { stdout: 0, stderr: 0, order: 0 };

/** A finished stream of which `bytes` bytes were read, starting at `offset`. */
function piece(text: string, offset = 0, bytes = Infinity): OutputRange {
  const whole = Buffer.from(text);
  const read = whole.subarray(offset, offset + bytes);
  return { offset, bytes: read, totalBytes: whole.length, ended: true, droppedBytes: 0 };
}

const run = (stream: 'stdout' | 'stderr', until: number, at: number) => ({ stream, until, at });
const textOf = ({ parts }: ReturnType<typeof interleaveOutput>): readonly string[] =>
  parts.map(({ stream, text }) => `${stream === 'stdout' ? 'o' : 'e'} ${text}`);

describe('output of two streams', () => {
  const runs = [run('stdout', 4, 0), run('stderr', 5, 9), run('stdout', 8, 18)];

  it('comes in the order in which it was written', () => {
    const read = interleaveOutput(
      { stdout: piece('one two '), stderr: piece('oops bad') },
      { runs, isWhole: true },
      start,
    );
    expect(textOf(read)).toEqual(['o one ', 'e oops ', 'o two ', 'e bad']);
    expect(read).toMatchObject({ ended: true, next: { stdout: 8, stderr: 8, order: 18 } });
  });

  it('resumes where one stream was not read far enough', () => {
    const first = { stdout: piece('one two ', 0, 2), stderr: piece('oops bad') };
    const read = interleaveOutput(first, { runs, isWhole: true }, start);
    expect(textOf(read)).toEqual(['o on']);
    const rest = { stdout: piece('one two ', 2), stderr: piece('oops bad') };
    expect(textOf(interleaveOutput(rest, { runs, isWhole: true }, read.next))).toEqual([
      'o e ',
      'e oops ',
      'o two ',
      'e bad',
    ]);
  });

  it('puts standard output first when the order is unknown, and reports missing bytes', () => {
    const pieces = { stdout: piece('one two ', 4), stderr: piece('bad') };
    const read = interleaveOutput(pieces, { runs: [], isWhole: true }, start);
    expect(read.parts).toEqual([
      { stream: 'stdout', missingBytes: 4, text: 'two ' },
      { stream: 'stderr', missingBytes: 0, text: 'bad' },
    ]);
  });

  it('keeps a multi-byte character whole even when it was written in two parts', () => {
    const cut = [run('stdout', 3, 0), run('stderr', 1, 9)];
    const read = interleaveOutput({ stdout: piece('caé!'), stderr: piece('x') }, { runs: cut, isWhole: true }, start);
    expect(textOf(read)).toEqual(['o ca', 'e x', 'o é!']);
  });
});

it.each([
  ['photos/a.jpg', 'photos/a.jpg.gz', '{file}.gz'],
  ['photos/a.jpg', 'small/a.jpg', 'small/{name}'],
  ['a.jpg', 'a-$&.png', '{stem}-$&.png'],
  ['a.jpg', 'log', 'log'],
  ['photos/a.jpg', 'photos/a-small.webp', '{noext}-small.webp'],
  ['a.csv', 'data.json', 'data.json'],
  ['a.csv', 'data/a.json', 'data/{stem}.json'],
  ['photos/a.jpg', 'photos/a.jpg', '{file}'],
  [undefined, 'log', 'log'],
])('for the task of %s, suggests for the output %s the pattern %s', (file, path, pattern) => {
  expect(suggestOutputPattern(path, file === undefined ? {} : { file })).toBe(pattern);
});

describe('the last error of a process', () => {
  it.each([
    ['reading\ncannot parse a.txt: line 7\n\n', 'cannot parse a.txt: line 7'],
    ['Traceback (most recent call last):\n  File "a.py", line 1\nValueError: no price\n', 'ValueError: no price'],
    ['Error: boom\n    at main (a.js:1:7)\n\nNode.js v24.1.0\n', 'Error: boom'],
    ['\u001b[31mfatal\u001b[0m: 10 %\rfatal: full\n', 'fatal: full'],
    ['  only this', 'only this'],
    ['\n', ''],
  ])('is the line that says what is wrong: %j', (text, line) => {
    expect(lastErrorLine(text)).toBe(line);
  });
});

it.each([
  [{ line: 'Vienna' }, 'maps/Vienna.svg', 'maps/{line}.svg'],
  [{ number: 7 }, 'take2-frame0007.png', 'take2-frame*.png'],
  [{ number: 0 }, 'log', 'log'],
])('for the task of %j, suggests for the output %s the pattern %s', (item, path, pattern) => {
  expect(suggestOutputPattern(path, item)).toBe(pattern);
});
