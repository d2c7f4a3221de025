import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { argvOf, shellOf, startsBackground, wrappingShell } from '../../../src-renderer/format/shell-line.ts';

test.each([
  ...['echo hello > hello.txt', 'a|b', 'a && b', 'a; b', 'sort <in', 'ls *.txt', 'ls ~', 'ls # all', 'cd sub'],
  ...['echo $HOME', 'echo "in $HOME"', 'echo `date`', 'LANG=C sort {file}', 'echo "$(date)"', 'source x'],
  ...['echo one\necho two', 'echo {1..3}', 'cp a.{txt,bak}', '[[ -e a ]]', 'pwsh -File x.ps1 > out.txt'],
])('%s runs in bash', (line) => expect(shellOf(line, false)).toBe('bash'));

test.each([
  ...['hostname', 'cwebp {file} -o {stem}.webp', 'cp {} {.}.bak', "awk '{print $1}'", 'grep "a|b" x', 'echo a\\>b'],
  ...["sh -c 'a | b'", 'ffmpeg -i a.mov a~1#%04d.png', 'git log --format=%h', 'time-it', './run'],
])('%s needs no shell', (line) => expect(shellOf(line, false)).toBe('none'));

test
  .skipIf(process.platform === 'win32')
  .each([
    ...[
      'echo $HOSTNAME',
      'echo -e "a\\tb" | cat',
      "printf %s $'\\t'",
      'x=abcd; echo ${x:0:3}',
      '[ a == a ] && echo same',
    ],
    ...['echo "\\$5"', 'echo a\\b', 'echo "a\\`b"', 'echo "a \\"b\\" c" d\\ e', 'echo "5$"', 'echo "a\\nb"'],
  ])('%s prints what it prints in a terminal', (line) => {
  const parsed = argvOf(line, shellOf(line, false));
  const [program = '', ...args] = parsed.ok ? parsed.argv : [];
  expect(String(spawnSync(program, args).stdout)).toBe(String(spawnSync('bash', ['-c', line]).stdout));
});

test.each([
  ...['dir', 'dir/b', 'echo hi', 'DATE /t', 'tool %TEMP%', 'tool "%USERPROFILE%\\a.txt"', 'tool > a', "tool 'a > b'"],
  ...['xcopy src\\*.txt dst', 'tool .\\*.txt', 'robocopy src\\ dst\\ /E', 'tool "C:\\dir\\" > "out.txt"'],
])('%s runs in cmd on Windows', (line) => expect(shellOf(line, true)).toBe('cmd'));

test.each([
  'hostname',
  'tool C:\\data\\a.txt "b c"',
  'cmd /c dir > out.txt',
  'powershell -NoProfile -Command ls | sort',
])('%s needs no shell on Windows', (line) => expect(shellOf(line, true)).toBe('none'));

test.each([
  ["python -c print('hi')", ['python', '-c', "print('hi')"]],
  ["python -c x='hi'", ['python', '-c', "x='hi'"]],
  ["tool 'a b.txt' O'Brien.txt C:\\O'Neil\\a", ['tool', 'a b.txt', "O'Brien.txt", "C:\\O'Neil\\a"]],
  [`python -c "print('hi')"`, ['python', '-c', "print('hi')"]],
  ["python -c 'print(1)' --name='a b'", ['python', '-c', 'print(1)', '--name=a b']],
  ["cmd /c python -c print('hi')", ['cmd', '/c', 'python', '-c', "print('hi')"]],
  ['cmd /c echo a\necho b', ['cmd', '/c', 'echo a\necho b']],
  [`powershell -c "echo 'a'" x`, ['powershell', '-c', "echo 'a'", 'x']],
  ["cmd /c type 'a b.txt'", ['cmd', '/c', 'type', 'a b.txt']],
  ["powershell -c Get-Item 'a b.txt' | sort", ['powershell', '-c', "Get-Item 'a b.txt' | sort"]],
  ["powershell -c 'ls | sort'", ['powershell', '-c', 'ls | sort']],
])('on Windows, %s keeps the apostrophes and line breaks that its program needs', (line, argv) => {
  expect(argvOf(line, shellOf(line, true), true)).toEqual({ ok: true, argv });
  // The form shows a job that is edited again in this way.
  expect(argvOf(quoteShellCommand(argv), 'none', true)).toEqual({ ok: true, argv });
});

test('a process that nothing waits for is pointed out', () => {
  const lines = ['nohup a >log 2>&1 &', 'a & b', 'a & b & wait', 'a && b 2>&1 |& c &>d', 'echo "a & b"'];
  expect(lines.map((line) => startsBackground(line, 'bash'))).toEqual([true, true, false, false, false]);
});

test('a job’s shell is recognised when the job is edited again', () => {
  expect([wrappingShell(['sh', '-c', 'ls']), wrappingShell(['sh', '-c', 'ls', 'x'])]).toEqual(['sh', 'none']);
});
