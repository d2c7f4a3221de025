import { describe, expect, it } from 'vitest';
import { onlyDeletes } from '../../../../src-main/services/programs/deleting-programs.ts';
import { readsOnlyNamedFiles } from '../../../../src-main/services/programs/named-file-programs.ts';

const argvOf = (line: string) => (line.startsWith('$ ') ? ['sh', '-c', line.slice(2)] : line.split(' '));

describe('a command reads only the files that it names', () => {
  it.each([
    'gzip -k {file}',
    'uname -a',
    '/usr/bin/sort a.csv',
    'lame.exe a.wav',
    'grep -i a*b notes',
    'sha256sum a',
    '$ sort a | uniq -c > b && gzip b',
    '$ cwebp {file} -o {stem}.webp',
    `$ grep '[a-z]*$' < a`,
  ])('yes: %s', (line) => expect(readsOnlyNamedFiles(argvOf(line))).toBe(true));

  it.each([
    'pandoc a.md',
    'ffmpeg -i list.m3u a.mp3',
    'ls',
    'sed 1rother a',
    './gzip a',
    'tools/cat a',
    'sh run.sh',
    'sh',
    'xargs cat',
    'grep -rn word',
    'sha256sum -c SUMS',
    'sort --files0-from=list',
    '$ cat *.csv',
    '$ cat [ab].csv',
    '$ cat a.{csv,txt}',
    '$ cat $(cat list)',
    '$ cat `cat list`',
    `$ echo "it's" $NAME "it's"`,
    '$ cat a; make',
    '$ cat a | grep -R b',
    '$ cd sub && cat a',
    '$ cat a | sh',
    '$ {line}',
  ])('no: %s', (line) => expect(readsOnlyNamedFiles(argvOf(line))).toBe(false));
});

describe('a command only deletes', () => {
  it.each(['rm -r a b', '/bin/rm a', 'find . -name *.tmp -delete', '$ cd a && rm *.o; echo done', 'cmd /c del a.txt'])(
    'yes: %s',
    (line) => expect(onlyDeletes(argvOf(line))).toBe(true),
  );

  it.each([
    'mv a /b',
    './rm a',
    'sh clean.sh',
    'cmd',
    '$ cp a /b; rm a',
    'find . -exec mv {} /b ;',
    'cmd /c move a D:',
    '$ {line}',
  ])('no: %s', (line) => expect(onlyDeletes(argvOf(line))).toBe(false));
});
