import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';

const repository = new URL('../../../../', import.meta.url);
const root = mkdtempSync(join(tmpdir(), 'program-group-'));
afterAll(() => rmSync(root, { recursive: true }));

let folders = 0;
/** Runs a command in a new folder with these files, and returns the group that it prints. */
function groupOf([command = '', ...args]: readonly string[], files: Record<string, string> = {}, input = ''): string {
  const cwd = join(root, String(folders++));
  mkdirSync(cwd);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const env = { ...process.env, PYTHONPATH: fileURLToPath(new URL('python', repository)) };
  const group = execFileSync(command, args, { cwd, env, input, encoding: 'utf8' }).trim();
  expect(group).toMatch(/^(command|process):[\w-]+$/);
  return group;
}

const nodeModule = new URL('src-main/hosts/client/program-group.ts', repository).href;
const languages = [
  {
    program: process.execPath,
    main: 'main.js',
    other: 'app.js',
    launcher: 'require("./app.js")',
    asModule: ['main'],
    inline: '-e',
    code: `import("${nodeModule}")\n.then(({ programGroup }) => console.log(programGroup(__filename)))\n`,
  },
  {
    program: process.platform === 'win32' ? 'python' : 'python3',
    main: 'main.py',
    other: 'app.py',
    launcher: 'import app',
    asModule: ['-m', 'main'],
    inline: '-c',
    code: 'import sys, skein._services as s\nprint(s._own_group(sys._getframe().f_code.co_filename))\n',
  },
];

describe.each(languages)('the group of $main', ({ program, main, other, launcher, asModule, inline, code }) => {
  const unrelated = `${code}"another database"\n`;

  it.each([[[main]], [asModule]])('depends on its text, but not on its folder or line endings (%j)', (args) => {
    const run = (text: string): string => groupOf([program, ...args], { [main]: text });
    const group = run(code);
    expect(run(`#!/elsewhere\n${code}`.replaceAll('\n', '\r\n'))).toBe(group);
    expect(run(unrelated)).not.toBe(group);
  });

  it('depends on the file that makes the offer, if the script is only a launcher', () => {
    const run = (text: string): string => groupOf([program, main], { [main]: launcher, [other]: text });
    expect(run(code)).not.toBe(run(unrelated));
  });

  it('depends on code from the command line', () => {
    const group = groupOf([program, inline, code]);
    expect(groupOf([program, inline, code])).toBe(group);
    expect(groupOf([program, inline, unrelated])).not.toBe(group);
  });

  it('matches no other if the code has no file', () => {
    expect(groupOf([program], {}, code)).not.toBe(groupOf([program], {}, code));
  });
});
