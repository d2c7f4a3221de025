import { describe, expect, it } from 'vitest';
import { testPrograms } from '../../../programs-registry.ts';

const percentOf = (end: string, command = '', begin = ''): number | null =>
  testPrograms.progressOf({ command, begin, end });

describe('progress parsed from the output of a process', () => {
  const input = (duration: string): string =>
    `Input #0, mov,mp4, from 'in.mp4':\n  Duration: ${duration}, start: 0.000000, bitrate: 49 kb/s\n`;
  const frame = (time: string): string =>
    `frame=  146 fps= 33 q=28.0 size=       1kB time=${time} bitrate=   2.1kbits/s speed=0.865x    \n`;

  it('is the current time of FFmpeg relative to its longest input', () => {
    const begin = `${input('00:00:20.00')}${input('00:00:05.00')}`;
    expect(percentOf(frame('00:00:02.40') + frame('00:00:05.00'), '', begin)).toBe(25);
    // Looped inputs and cameras have no known duration.
    expect(percentOf(frame('00:00:25.00'), '', begin)).toBeNull();
    expect(percentOf(frame('00:00:05.00'), '', input('N/A'))).toBeNull();
  });

  it('is the current frame and sample of Blender relative to the frames in its command', () => {
    const line = 'Fra:3 Mem:14.67M (Peak 20.60M) | Time:00:00.19 | Mem:5.21M, Peak:5.21M | Scene, ViewLayer | ';
    expect(percentOf(`${line}Sample 16/64`, 'blender -b a.blend -f 3')).toBe(25);
    expect(percentOf(`${line}Sample 32/64`, 'blender -b a.blend -s 1 -e 10 -a')).toBe(25);
    expect(percentOf(`${line}Finished\nSaved: 'r_0003.png'\n`, 'blender -b a.blend -f 1..4')).toBe(75);
    expect(percentOf(`${line}Updating Scene`, 'blender -b a.blend -f 3')).toBe(0);
    expect(percentOf(`${line}Sample 32/64`, 'blender -b a.blend -a')).toBeNull();
  });

  it('is the overall percentage of rsync, or the share of files that it has checked', () => {
    const each = '\nf10\n         32,768  10%    6.25MB/s    0:00:00  \n';
    const file = '        300,000 100%   47.68MB/s    0:00:00 (xfr#2, to-chk=30/40)\n';
    expect(percentOf(`${file}${each}`, 'rsync -a --progress a/ b')).toBe(25);
    expect(percentOf(each, 'rsync -a --progress a/ b')).toBeNull();
    expect(percentOf(each, 'rsync -a --info=progress2 a/ b')).toBe(10);
    expect(
      percentOf('         12.00M  40%  228.26MB/s    0:00:00 (xfr#40, to-chk=0/41)\n', 'rsync -h --info=progress2'),
    ).toBe(40);
  });

  it('is the percentage printed by pytest or by a build', () => {
    expect(percentOf('test_0.py ......... [ 20%]\n......          [ 33%]\ntest_1.py ..')).toBe(33);
    expect(percentOf('test_0.py::test_a[0] PASSED                 [  7%]\n')).toBe(7);
    expect(percentOf('[ 12%] Building CXX object a.o\n[ 25%] Building CXX object b.o\n')).toBe(25);
  });

  it('is unknown for anything else', () => {
    for (const text of ['', '50% off', 'cpu 35%', 'time=00:00:05.00', 'at [35%] of it', 'Fra:3', '[120%] x'])
      expect(percentOf(text), text).toBeNull();
  });
});

it.each([
  ["convert: no images defined `a.jpg' @ error/convert.c/ConvertImageCommand/3229.", true],
  ['./a.mov: Invalid data found when processing input', true],
  ['Image file a.png cannot be read!', true],
  ["qpdf: a.pdf: can't find startxref", true],
  ['No space left on device', false],
])('whether “%s” reports an unreadable input is %s', (line, expected) => {
  expect(testPrograms.reportsUnreadableInput(line)).toBe(expected);
});
