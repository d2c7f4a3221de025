import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Submission } from '../../../../../shared/contract/submission.ts';
import { toFailure } from '../../../../../shared/domain/failure.ts';
import { english } from '../../../../../shared/language/message.ts';
import { upgradeRequest } from '../../../../../src-main/formats/stored-submission.ts';
import { expandPlaceholders } from '../../../../../src-main/services/common/placeholders.ts';
import { literalTemplate } from '../../../../../src-main/services/jobs/submit/parse/literal-template.ts';
import { planOnDisk } from './plan-on-disk.ts';

type Options = Partial<Submission>;
let cwd: string;

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'skein-mistakes-'));
  await writeFile(join(cwd, 'a.txt'), 'a');
});
afterAll(() => rm(cwd, { recursive: true, force: true }));

const plan = (options: Options) => planOnDisk({ argv: ['echo'], cwd, onlyNamed: true, ...options });
/** The message and the hint; null if the job is accepted. */
const refusalOf = (options: Options): Promise<string | null> =>
  plan(options).then(
    () => null,
    (error: unknown) => {
      const { message, hint = '' } = toFailure(error);
      return `${english(message)} ${english(hint)}`;
    },
  );

const table = (text: string, ...argv: string[]): Options => ({ each: { type: 'rows', text }, argv });
const rows = (...argv: string[]): Options => table('name,city,email\nAnna,Rome,a@b.org\nBoris,Oslo,b@b.org\n', ...argv);
const files = (...argv: string[]): Options => ({ each: { type: 'files', globs: ['*.txt'] }, argv });
const lines = (...argv: string[]): Options => ({ each: { type: 'lines', lines: ['one', 'two'] }, argv });

it.each<[Options, string]>([
  [rows('echo', 'Dear', '{nmae}', '{city}'), 'Did you mean {name}?'],
  [rows('sh', '-c', 'echo "Dear {surname}," {city}'), 'The placeholders are: {name}, {city}, {email}, {index}.'],
  [rows('python3', 'send.py', '--to={address}', '{city}'), '{address} is not a placeholder'],
  [rows('python3', '-c', 'send("{mail}")', '{name}'), 'Did you mean {email}?'],
  [rows('echo', '{name}', '{4}'), '{4} is not a placeholder'],
  [{ ...rows('echo', '{name}'), outputs: ['{ctiy}.pdf'] }, 'Did you mean {city}?'],
  [{ ...rows('echo', '{name}'), env: { TO: '{emial}' } }, 'Did you mean {email}?'],
  [files('cp', '{file}', '{stme}.bak'), 'Did you mean {stem}?'],
  [files('gzip', '{path}'), '{path} is not a placeholder'],
  [files('python3', '-c', 'open("{fiel}")'), 'Did you mean {file}?'],
  [lines('echo', '{}', 'out{#}'), 'write {index}'],
  [lines('sh', '-c', 'date'), 'Put {line} into the command'],
  [{ argv: ['train', '{lr}'], matrix: ['lr=1,2', 'seed=1-3'] }, 'does not use {seed}'],
  [{ argv: ['gzip', ':::', 'a', 'b'] }, '--each-file'],
  [{ argv: ['PGPASSWORD=secret', 'psql'] }, 'env PGPASSWORD=…'],
  [table('lake.png,640\nhill.png,800\n', 'echo', '{1}', '{2}'), '--no-header'],
  [table('Anna,Rome\nBoris,Oslo\n', 'echo', '{1}'), '--no-header'],
  [table('name,amount\nAnna,10\nBoris\n', 'echo', '{name}', '{amount}'), 'Line 3 has too few cells'],
  [table('name,weight\n,kg\nAnna,61\nBob,80.5\n', 'echo', '{weight}'), 'Line 2 has only text'],
  [table('name,owed\nAnna,"1,000.50"\nBob,80\nTotal,"1,080.50"\n', 'echo', '{name}'), 'Line 4 is the total'],
  [table('Nr;Name;Betrag\n1;Anna;1,50\n2;Bob;2\n;Summe:;3,50\n', 'echo', '{Name}'), 'Line 4 is the total'],
])('refuses %j with a remedy, unless it is to run as written', async (options, remedy) => {
  expect(await refusalOf(options)).toContain(remedy);
  expect((await plan({ ...options, asWritten: true })).remarks).not.toEqual([]);
});

it.each<Options>([
  rows('awk', '{print}', '{name}'),
  rows('sh', '-c', `grep {name} a.txt | awk 'NR==1{next}{print}' > "\${OUT}"; { echo {a,b}; }`),
  rows('ssh', '{name}', "df | awk '{print}'"),
  rows('jq', '{id}', '{name}.json'),
  rows('python3', '-c', 'total = 1; print(f"{total}")', '{name}'),
  rows('sh', '-c', 'python3 - {name} <<END\nprint(f"{total}")\nEND'),
  rows('curl', '-w', '%{http_code}', '-d', '{"to":"{email}"}'),
  rows('pdflatex', String.raw`\def\to{{name}}\input{letter}`, '{city}'),
  { ...rows('echo', '{NAME}'), env: { FORMAT: '{time}:{message}' } },
  files('awk', '/x/{next}{print}', '{file}'),
  files('perl', '-ne', 'print $seen{names} if /a{3}/'),
  files('sh', '-c', 'wc "$1"'),
  lines('gallery-dl', '-f', '{id}.{extension}'),
  lines('parallel', 'echo', '{}', ':::', 'a'),
  { argv: ['bench'], matrix: ['run=1-3'], stdoutTo: '{run}.txt' },
  { argv: ['echo', '{#}', '{nmae}', ':::'] },
  table('name,city\nAnna,Rome\n', 'echo', '{1}', '{2}'),
  table('picture,width\nlake.png,640\n', 'echo', '{1}', '{2}'),
  table('word,translation\nHaus,house\n', 'echo', '{word}', '{2}'),
  table('name,note\nAnna,late\nBoris\n', 'echo', '{name}'),
  { each: { type: 'rows', text: 'Anna,Rome\nBoris,Oslo\n', header: false }, argv: ['echo', '{1}'] },
])('accepts %j', async (options) => {
  expect(await refusalOf(options)).toBeNull();
});

it.each([
  ['anna,10\nboris,5\nchloe,7\n', '1lines', true],
  ['anna,rome\nboris,rome\nchloe,oslo\n', '1lines', true],
  ['anna,10\nboris,5\nchloe,7\n', '1lines no-header', false],
  ['anna,10\nboris,5\nchloe,7\n', '1lines header', false],
  ['anna,10\nboris,5\nchloe,7\n', '1M', false],
  ['who,owed\nboris,5\nchloe,7\n', '1lines', false],
  ['word,translation\nHaus,house\nBaum,tree\n', '1lines', false],
  ['region,2025,2026\nnorth,5,9\nsouth,7,3\n', '1lines', false],
])('splitting %j by %s is refused: %s', async (text, split, isRefused) => {
  await writeFile(join(cwd, 'table.csv'), text);
  const refusal = await refusalOf({
    argv: ['cat'],
    each: { type: 'files', globs: ['table.csv'] },
    stdoutTo: 'out',
    split,
  });
  expect(refusal).toEqual(isRefused ? expect.stringContaining('--no-header') : null);
});

describe('a single command', () => {
  const onWorker = (text: string): string => expandPlaceholders(text, { index: 0 });

  it('reaches the worker with all its braces', async () => {
    const text = '{index} {{index}} {file} {{name}} {}';
    const { spec } = await plan({ argv: ['echo', text], env: { TEXT: text }, stdoutTo: '{index}.txt' });
    expect([spec.argv[1], spec.env['TEXT'], spec.stdoutTo].map((each = '') => onWorker(each))).toEqual([
      text,
      text,
      '{index}.txt',
    ]);
  });

  it('keeps any mix of braces, also on all machines', async () => {
    const texts = fc.array(fc.constantFrom('{', '}', '$', 'index', 'line', '{index}', '{line}', ' '));
    await fc.assert(
      fc.asyncProperty(texts, async (parts) => {
        const text = parts.join('');
        const [escaped = ''] = literalTemplate({ argv: [text], outputs: [], env: {}, each: { type: 'machines' } }).argv;
        expect(expandPlaceholders(escaped, { index: 1, line: 'boris' })).toBe(text);
      }),
      { numRuns: 2_000 },
    );
  });

  it('that 0.9 has stored keeps its meaning', async () => {
    const { spec } = await plan(
      upgradeRequest({ version: 1, argv: ['echo', '{index} {{index}} {{file}}', ':::', 'a'] }),
    );
    expect(onWorker(spec.argv[1] ?? '')).toBe('0 {index} {file}');
  });
});

it('a list that 0.9 has stored still runs, but its started rows are not repeated', async () => {
  const stored = rows('echo', '{nmae}', '{city}');
  const { spec, remarks } = await plan(upgradeRequest({ version: 1, ...stored }));
  expect(spec.mayHaveEffects).toBe(true);
  expect(english(remarks).join()).toContain('{nmae}');
  expect(await refusalOf(upgradeRequest({ version: 2, ...stored }))).toContain('{nmae}');
});
