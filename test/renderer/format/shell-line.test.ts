import { expect, test } from 'vitest';
import { shellOf } from '../../../src-renderer/format/shell-line.ts';

test.each([
  ...['echo hello > hello.txt', 'a|b', 'a && b', 'a; b', 'sort <in', 'ls *.txt', 'ls ~', 'ls # all', 'cd sub'],
  ...['echo $HOME', 'echo "in $HOME"', 'echo `date`', 'LANG=C sort {file}', 'echo "$(date)"'],
])('%s runs in sh', (line) => expect(shellOf(line, null, false)).toBe('sh'));

test.each(['echo {1..3}', 'cp a.{txt,bak}', 'make &> log', 'diff <(a) <(b)', '[[ -e a ]]'])(
  '%s runs in bash, since sh would read it differently',
  (line) => expect(shellOf(line, null, false)).toBe('bash'),
);

test.each([
  ...['hostname', 'cwebp {file} -o {stem}.webp', 'cp {} {.}.bak', "awk '{print $1}'", 'grep "a|b" x', 'echo a\\>b'],
  ...['echo "\\$5"', "sh -c 'a | b'", 'cmd /c dir > out.txt', 'ffmpeg -i a.mov a~1#%04d.png', 'git log --format=%h'],
])('%s needs no shell', (line) => expect(shellOf(line, null, false)).toBeNull());

test('a line for Windows runs in cmd, also for its built-in commands, unless the user chooses another shell', () => {
  const lines = ['dir', 'echo hi', 'tool %TEMP%', 'tool > a', 'hostname'];
  expect(lines.map((line) => shellOf(line, null, true))).toEqual(['cmd', 'cmd', 'cmd', 'cmd', null]);
  expect(shellOf('ls | wc -l', 'sh', true)).toBe('sh');
});
