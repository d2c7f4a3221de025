import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { FailureError } from '../../../../../../shared/domain/failure.ts';
import { taskCommand } from '../../../../../../src-main/services/jobs/run/attempt/task-command.ts';
import { expandResultsPlaceholder } from '../../../../../../src-main/services/jobs/submit/parse/results-placeholder.ts';

const folder = mkdtempSync(join(tmpdir(), 'skein-quoting-'));
afterAll(() => rmSync(folder, { recursive: true }));

const run = ([program = '', ...args]: readonly string[], input = '') =>
  spawnSync(program, args, { cwd: folder, encoding: 'utf8', input });
const has = (...argv: string[]): boolean => run(argv).status === 0;

const pieces = [
  ...'\'"`\\$!#&|;<>(){}[]*?~=,%@-+:./ \t\n\r‘’‚‛“”„–aé1',
  ...[
    '$(touch x)',
    '`touch x`',
    '; touch x',
    '$HOME',
    '${x}',
    '<(touch x)',
    '\nEOF\n',
    "\n'@",
    '\n"@',
    '#>',
    '007',
    '{line}',
  ],
];
const hostile = fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((parts) => parts.join(''));
const samples = [...pieces, '', 'EOF', ...(await fc.sample(hostile, { numRuns: 20 }))];

/** A script with `{line}`, what it prints with `%` for the value, and the values that may be refused. */
type Case = readonly [script: string, prints: string, mayRefuse?: RegExp];

/** Returns the script filled in with each sample and its expected output, so that one process can run them all. */
function scriptsFor(shell: readonly string[], [script, prints, mayRefuse]: Case): (readonly [string, string])[] {
  return samples.flatMap((line) => {
    try {
      const filled = taskCommand([...shell, script], { index: 0, line }).at(-1) ?? '';
      return [[filled, prints.replaceAll('%', () => line)] as const];
    } catch (error) {
      if (error instanceof FailureError && mayRefuse?.test(line) === true) return [];
      throw error;
    }
  });
}

const posixCases: readonly Case[] = [
  ['p {line} a{line}b {line}{line}', '<%><a%b><%%>'],
  [`p "{line}" '{line}' "it's {line}" 'say "{line}"'`, `<%><%><it's %><say "%">`],
  [String.raw`p \"{line}\' "\"{line}\\" "a\{line}" \{line}`, String.raw`<"%'><"%\><a\%><%>`],
  ['v=1; p $v{line} "$v{line}"; w={line}; p "$w"', '<1%><1%><%>'],
  [`p "$(p {line} "{line}" '{line}' "$(p {line})")" {line}`, '<<%><%><%><<%>>><%>'],
  ['p "$(case a in a) p {line};; esac; (p {line})) {line}"', '<<%><%> %>'],
  ['v=`p {line} "{line}" \'{line}\'`; p "$v" "`p {line} \\"{line}\\"`"', '<<%><%><%>><<%><%>>'],
  ['p ${no:-{line}}x "${no:-{line}}" {line}', '<%x><%><%>', /[\\"'{}\n]|[<>]\(/],
  ["p a#{line} # it's {line}\np {line}", '<a#%><%>'],
  ['p $((1 << 2)) {line}; ( (p {line}) )', '<4><%><%>'],
  [`cat <<EOF; p {line}\n"{line}" it's $(p {line})\n{line}\nEOF\np {line}`, `"%" it's <%>\n%\n<%><%>`, /EOF|\\\n/],
  ["cat <<-'EOF'\n\t$a {line}\n\tEOF\np {line}", '$a %\n<%>', /EOF|\n\t/],
  [`eval "p {line}"; eval 'p "{line}"'; (trap 'p {line}' EXIT)`, '<%><%><%>'],
  [`env sh -c 'printf "<%s>" {line} "{line}"'; sh -c 'printf "<%s>" "$1"' sh {line}`, '<%><%><%>'],
];
const dollarQuotes: Case = [String.raw`p $'\t{line}\'' {line}; cat <<< {line}`, "<\t%'><%>%\n"];

describe.each(['sh', 'bash', 'bash --posix', 'zsh', 'ksh', 'busybox sh'])('a value in a script for %s', (name) => {
  const shell = name.split(' ');
  const cases = /^(bash|zsh|ksh)/.test(name) ? [...posixCases, dollarQuotes] : posixCases;
  test.skipIf(process.platform === 'win32' || !has(...shell, '-c', ':')).for(cases)('stays text: %j', (given) => {
    const scripts = scriptsFor([...shell, '-c'], given);
    const all = scripts.map(([script]) => `${script}\nprintf '\\0'`);
    const { stdout, stderr } = run([...shell, '-c', [`p() { printf '<%s>' "$@"; }`, ...all].join('\n')]);
    expect(stderr).toBe('');
    expect(stdout.split('\0').slice(0, -1)).toEqual(scripts.map(([, prints]) => prints));
    expect(readdirSync(folder)).toEqual([]);
  });
});

const powerShellCases: readonly Case[] = [
  ['p {line} a{line}b out/{line}', '<%><a%b><out/%>'],
  ['p {line}.txt {line}{line}x', '<%.txt><%%x>', /^\s/],
  [`p "{line}" '{line}' "it's ""{line}\`"" 'it''s {line}' “{line}” ‘{line}’`, `<%><%><it's "%"><it's %><%><%>`],
  ['$v = {line}; $w={line}; p $v $w ({line})', '<%><%><%>'],
  ['$v = "a"; p "$v{line}" $v/{line} --to={line}', '<a%><a/%><--to=%>', /[{}]/],
  [`p "a$('{line}' + "{line}")b{line}"`, '<a%%b%>', /^$|[()`"“”„]/],
  ["p a <# it's {line} #> {line} # it's {line}\np {line}", '<a><%><%>'],
  [`p @'\nit's {line}.\n'@ @"\n"{line}"\n"@ {line}`, `<it's %.><"%"><%>`, /^@|[\r\n].@/],
];

test.skipIf(!has('pwsh', '-Version'))('a value in a script for PowerShell stays text', { timeout: 120_000 }, () => {
  const scripts = powerShellCases.flatMap((given) => scriptsFor(['pwsh', '-Command'], given));
  const runner = `
    function p { $args | ForEach-Object { "<$_>" } }
    [Console]::InputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new()
    [Console]::In.ReadToEnd() | ConvertFrom-Json |
      ForEach-Object { try { (Invoke-Expression $_) -join '' } catch { "$_" } } | ConvertTo-Json`;
  const { stdout } = run(['pwsh', '-NoProfile', '-Command', runner], JSON.stringify(scripts.map(([script]) => script)));
  expect((JSON.parse(stdout) as string[]).map((prints, at) => [scripts[at]?.[0], prints])).toEqual(scripts);
  expect(readdirSync(folder)).toEqual([]);
});

const forLine = (line: string, ...argv: string[]): readonly string[] => taskCommand(argv, { index: 7, line }, 'linux');
const forFile = (file: string, ...argv: string[]): readonly string[] => taskCommand(argv, { index: 7, file }, 'linux');

describe('the script of a command', () => {
  test.each([
    '/bin/sh -c',
    'bash -lc',
    'bash --norc -euo pipefail -c',
    'bash -O extglob -c -e --',
    'env A=1 nice -n 5 timeout 10 /usr/bin/zsh -c',
    'sudo -u anna busybox sh -c',
    'docker run --rm debian bash -c',
    'flock -w 5 lockfile -c',
    'flock lockfile sh -c',
    'su anna -c',
    'C:\\Git\\bin\\BASH.EXE -c',
    'pwsh -NoProfile -c',
    'powershell.exe -ExecutionPolicy Bypass -Command',
    'powershell -NonInteractive',
  ])('is found after %s', (start) => {
    expect(forLine('a b', ...start.split(' '), 'cat {line}').at(-1)).toBe("cat 'a b'");
  });

  test.each([
    'sh script.sh -c',
    'sh -c cat sh',
    'grep bash -c',
    'flock lockfile wc -c',
    'pwsh -File a.ps1',
    'pwsh a.ps1',
  ])('is not what follows %s', (start) => {
    expect(forLine('a b', ...start.split(' '), 'x {line}').at(-1)).toBe('x a b');
  });

  test('is all the arguments after -Command', () => {
    expect(forFile("it's", 'pwsh', '-c', 'Get-Item', '{file}', '"{file}"').slice(3)).toEqual(["'it''s'", `"it's"`]);
  });

  test('is the line or cell itself if there is nothing else in it, but never a file name', () => {
    expect(forLine('a | b', 'sh', '-c', '{line}')[2]).toBe('a | b');
    expect(forLine('a | b', 'pwsh', '-c', '{line}')[2]).toBe('a | b');
    expect(forLine('a | b', 'sh', '-c', 'cd x && eval {line}')[2]).toBe("cd x && eval 'a | b'");
    expect(taskCommand(['sh', '-c', '{step}'], { index: 0, named: { step: 'a | b' } })[2]).toBe('a | b');
    expect(forFile('a | b', 'sh', '-c', '{file}')[2]).toBe("'a | b'");
    expect(forFile('a | b', 'pwsh', '-c', '{file}')[2]).toBe("& 'a | b'");
  });

  test('keeps plain values as they are, unless they would be syntax', () => {
    expect(forLine('lr=0.1', 'sh', '-c', 'train {line} {1..{index}}')[2]).toBe('train lr=0.1 {1..7}');
    expect(forLine('lr=0.1', 'sh', '-c', '{line} x; echo {index}>n')[2]).toBe("'lr=0.1' x; echo '7'>n");
    expect(forLine('a,b', 'bash', '-c', 'ls {x,{line}}')[2]).toBe("ls {x,'a,b'}");
  });

  test('takes only numbers into arithmetic, and reads them as decimal', () => {
    expect(forLine('010', 'sh', '-c', 'echo $(({line} + 1)) {line}')[2]).toBe('echo $((10 + 1)) 010');
    for (const script of [
      'echo $(({line}))',
      '(( {line} ))',
      'echo $[{line}]',
      'echo ${a:{line}}',
      '[[ "{line}" -gt 1 ]]',
    ])
      expect(() => forLine('a[$(touch x)]', 'bash', '-c', script), script).toThrow('cannot be quoted inside');
  });
});

test('a file name that looks like an option gets ./ where it begins an argument', () => {
  expect(forFile('-rf.a', 'cp', '{file}', '{stem}.b', 'x{name}', '--in={file}').slice(1)).toEqual([
    './-rf.a',
    './-rf.b',
    'x-rf.a',
    '--in=-rf.a',
  ]);
  expect(forFile('-n', 'sh', '-c', 'f={file}; cat {file} "{file}" "my {file}"')[2]).toBe(
    'f=./-n; cat ./-n "./-n" "my -n"',
  );
  expect(forFile('-n', 'pwsh', '-c', 'cat {file} "{file}"')[2]).toBe('cat ./-n "./-n"');
  expect(taskCommand(['cmd', '/c', 'sort {file}'], { index: 0, file: '-n' }, 'win32')[2]).toBe('sort ./-n');
  expect(forLine('-n', 'echo', '{line}')).toEqual(['echo', '-n']);
});

test('double braces are a literal placeholder, and all other braces stay', () => {
  const others = ['{print $1}', '${file}', '{{.Id}}', '{}', '{a: {b: 1}}'];
  expect(forFile('a', 'x', '{{file}}', '{{{file}}}', '{"n":{index}}', ...others).slice(1)).toEqual([
    ...['{file}', '{{file}}', '{"n":7}'],
    ...others,
  ]);
});

test('the names of gathered results stay text', () => {
  const results = ['-n', "it's $a", '{index}'].map((path) => ({ type: 'link', path, target: 'x' }) as const);
  const command = (...argv: string[]): readonly string[] =>
    taskCommand(expandResultsPlaceholder({ argv, each: { type: 'machines' } }, results), { index: 0 });
  expect(command('cat', '{results}', '{{results}}')).toEqual(['cat', './-n', "it's $a", '{index}', '{results}']);
  expect(command('sh', '-c', 'cat {results}')[2]).toBe(String.raw`cat ./-n 'it'\''s $a' '{index}'`);
  expect(command('sh', '-c', 'cat "{results}"')[2]).toBe(String.raw`cat "./-n" "it's \$a" "{index}"`);
  expect(command('sh', '-c', 'echo "got {results}"')[2]).toBe(String.raw`echo "got -n it's \$a {index}"`);
  expect(command('pwsh', '-c', 'tool {results}')[2]).toBe("tool ./-n 'it''s $a' '{index}'");
});
