import { expect, it } from 'vitest';
import { tokenizeWithTargets } from '../../../../../../src-main/services/common/command-words/command-tokenizer.ts';
import { readCommand, type CommandPaths } from '../../../../../../src-main/services/jobs/submit/guess/read-command.ts';

const read = (script: string): CommandPaths => readCommand(tokenizeWithTargets(['sh', '-c', script]), { OUT: 'made' });

it.each<[string, Partial<CommandPaths>]>([
  ['echo 1 >> a.csv', { appended: ['a.csv'], initialised: [], replaced: [] }],
  ['date | tee -a a.log', { appended: ['a.log'], replaced: [] }],
  ['date | tee a.log', { appended: [], replaced: ['a.log'] }],
  ['echo head > a.csv; echo 1 >> a.csv', { appended: [], replaced: ['a.csv'] }],
  ['rm -f a.csv; echo 1 >> a.csv', { appended: [], replaced: ['a.csv'] }],
  ['[ -f a.csv ] || echo head > a.csv; echo 1 >> a.csv', { appended: ['a.csv'], initialised: ['a.csv'], replaced: [] }],
  ['sort a > b; cp b a', { replaced: ['b'] }],
  ['echo 1 >> $OUT/a', { appended: ['made/a'] }],
  ['log=logs/a; echo 1 >> "$log"', { appended: ['logs/a'] }],
  ['echo 1 >> ${LOG:-usual.log}', { appended: ['usual.log'] }],
  ['echo 1 >> $UNKNOWN/a', { appended: ['*/a'] }],
  ['echo 1 >> $(date +%F).log', { appended: ['*.log'] }],
  ['for n in a b; do echo 1 >> $n.log; done', { appended: ['a.log', 'b.log'] }],
  ['cd sub; echo 1 >> a', { appended: ['a', 'sub/a'] }],
  ['echo 1 >> $PWD/a', { appended: ['a'] }],
  ['mkdir -p out logs', { created: ['out', 'logs'] }],
  ['mkdir out \\', { created: ['out'] }],
])('reads %s', (script, paths) => {
  expect(read(script)).toMatchObject(paths);
});

it.each([
  ['cc -o bin/tool main.c', 'bin/tool/', 'main.c'],
  ['render --output=frames scene', 'frames/', 'scene'],
  ['mv a.txt filed', 'filed/', 'a.txt'],
])('tells the destination of %s from what it reads', (script, destination, source) => {
  const paths = read(script);
  expect(paths.destinations).toContain(destination);
  expect(paths.read).toContain(source);
  expect(paths.read).not.toContain(destination.slice(0, -1));
});
