import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { RootPaths } from '../../../../../../src-main/services/jobs/run/attempt/root-paths.ts';
import { taskCommand } from '../../../../../../src-main/services/jobs/run/attempt/task-command.ts';

const roots = new RootPaths(['/home/ada/lab', '/disk/my lab']);
const mapped = (text: string, paths = roots): string => paths.replace(text, () => '/w', 'linux');

it.each([
  ['/home/ada/lab', '/w'],
  ['/disk/my lab/out', '/w/out'],
  ['--out=/home/ada/lab/a', '--out=/w/a'],
  ['-I/home/ada/lab/include', '-I/w/include'],
  ['/usr/lib:/home/ada/lab/lib:/home/ada/lab', '/usr/lib:/w/lib:/w'],
  ['sqlite:////home/ada/lab/a.db', 'sqlite:////w/a.db'],
  ['file:///home/ada/lab/a', 'file:///w/a'],
  ['open("/home/ada/lab/a")', 'open("/w/a")'],
  [String.raw`cd /home/ada/lab && ls >/disk/my\ lab/x`, 'cd /w && ls >/w/x'],
])("takes %s for the task's copy", (text, expected) => expect(mapped(text)).toBe(expected));

it.each([
  '/home/ada/lab2/a',
  '/home/ada/lab.old',
  '/home/ada/lab 2/a',
  '/backup/home/ada/lab/a',
  '/./home/ada/lab/a',
  'nas:/home/ada/lab/a',
  'https://example.org/home/ada/lab/a',
])('leaves %s as it is', (text) => expect(mapped(text)).toBe(text));

it('takes either slash and any case from Windows, and no whole disk for a root', () => {
  expect(mapped(String.raw`-o=c:/users\Ada\out\a.txt`, new RootPaths([String.raw`C:\Users\Ada`]))).toBe(
    '-o=/w/out/a.txt',
  );
  expect(mapped('/usr/bin/env', new RootPaths(['/']))).toBe('/usr/bin/env');
});

it.skipIf(process.platform === 'win32')("quotes the task's folder in a script, also within a value", () => {
  const argv = ['sh', '-c', `printf '%s|' /home/ada/lab/a "/home/ada/lab/b" {line}`];
  const item = { index: 0, line: '/home/ada/lab/c' };
  const [program = '', ...args] = taskCommand(argv, item, 'linux', { roots, folder: "/it's $w" });
  expect(execFileSync(program, args, { encoding: 'utf8' })).toBe("/it's $w/a|/it's $w/b|/it's $w/c|");
});
