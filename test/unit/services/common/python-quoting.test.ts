import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { fillCommand } from '../../../../src-main/services/common/fill-command.ts';

/** `@` stands for the value. */
const fill = (argv: readonly string[], text: string): readonly string[] =>
  fillCommand((mark) => argv.map((word) => word.replaceAll('@', () => mark({ text, isPath: false }))), 'never');

function run(argv: readonly string[], text: string): string {
  const [program = '', ...args] = fill(argv, text);
  return execFileSync(program, args, { encoding: 'utf8' });
}

const hasPython = process.platform !== 'win32' && spawnSync('python3', ['-V']).status === 0;
const awkward = `Anna's "new" C:\\temp\\new {x} '''\r\n$HOME #1\\`;

describe.skipIf(!hasPython)('a value in a Python string', () => {
  it.each([
    `print('@')`,
    `print("@")`,
    `print('''@''')`,
    `print(f"@")`,
    `print(b'@'.decode())`,
    `# it's a comment\nx = "it's \\" #"; print('@' if"x"else'')`,
    `x = f"{ {1: 2}[1]:#>{3}} {{"; print('@')`,
  ])('arrives as written in %j', (code) => {
    expect(run(['python3', '-Sc', code], awkward)).toBe(`${awkward}\n`);
  });

  it('arrives as written through a shell and a wrapper', () => {
    const script = `env python3 -W ignore -S -c "print('@')" | cat`;
    expect(run(['sh', '-c', script], awkward)).toBe(`${awkward}\n`);
  });

  it('keeps its backslashes in a raw string', () => {
    expect(run(['python3', '-Sc', `print(r"@")`], `Anna's C:\\new`)).toBe(`Anna's C:\\new\n`);
  });
});

it.each([
  [`print(r'@')`, `it's`],
  [`print(r'@')`, 'C:\\'],
  [`print('\\@')`, `'`],
  ['# @', 'a\nb'],
])('%j refuses the value %j', (code, value) => {
  expect(() => fill(['python', '-c', code], value)).toThrow(/cannot/i);
});

it.each([
  [['python', '-c', 'print(@)']],
  [['python', '-c', 'print(f"{@}")']],
  [['python', '-c', 'pass', `'@'`]],
  [['python', 'tool.py', '-c', `'@'`]],
  [['python', '-mtool', '-c', `'@'`]],
  [['echo', 'python', '-c', `'@'`]],
])('a value outside a Python string is unchanged in %j', (argv) => {
  expect(fill(argv, `'a'`)).toEqual(argv.map((word) => word.replace('@', `'a'`)));
});
