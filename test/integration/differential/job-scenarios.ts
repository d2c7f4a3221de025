import fc from '../../seeded-check.ts';
import { quoted, type Scenario } from './scenario.ts';

const names = ['a.txt', 'B c.txt', "it's.txt", 'über.txt', 'x[1].txt', '$HOME.txt', '{}.txt', '100%.txt', 'a.b.txt'];
const flags = fc.subarray(
  [
    '--private',
    '--not-on ada',
    '--assign balanced',
    '--retries 0',
    '--at-once 2',
    '--no-copy',
    '--race',
    '--setup true',
    '--overwrite',
  ],
  { maxLength: 3 },
);

export const jobs = fc
  .record({
    flags,
    files: fc.dictionary(
      fc.constantFrom(...names),
      fc.constantFrom('', 'b\r\na\r\n', '\ufeffno end', 'x\0y\n'.repeat(30_000)),
      { minKeys: 1, maxKeys: 4 },
    ),
    work: fc.constantFrom(
      'sort "$f" > "$f.out"',
      'wc -c "$f"',
      'echo done >> history',
      'cp "$f" "made/$f"',
      'mkdir -p "out/$f/empty"; cp "$f" "out/$f"',
      'cp "$f" "$f.sh"; chmod +x "$f.sh"',
      'ln -s "$f" "$f.link"',
      'test -s "$f" || failed=1',
    ),
    batch: fc.constantFrom('', '--batch 2'),
  })
  .map(({ files, work, batch, flags }): Scenario => {
    const command = `sh -c ${quoted(`for f; do ${work}; done; exit $failed`)} sh`;
    return {
      files,
      prepare: 'mkdir made; echo before > history',
      local: `${command} *.txt | sort || echo failed`,
      swarm: `skein submit --only-named ${flags.join(' ')} ${batch} --each-file '*.txt' -k -- ${command} {} | sort || echo failed`,
    };
  });

export const commands = fc
  .record({
    flags: fc.subarray(['--private', '--on bob', '--retries 0', '--once', '--lock one', '--setup true'], {
      maxLength: 2,
    }),
    input: fc.constantFrom('true', 'printf "no end"', 'printf "a\\0b\\r\\n\\377"', 'seq 200000'),
    work: fc.constantFrom(
      'cat',
      'cat >&2',
      'tee copy | cksum',
      'head -c 3',
      'printf "%s|" "$@"',
      'mkdir d; cat > "d/$1"',
    ),
    end: fc.constantFrom('', '', 'exit 1', 'exit 10', 'exit 127', 'exit 255', 'kill -TERM $$', 'kill -SEGV $$'),
    words: fc.array(fc.constantFrom('a b', '', '*', '$HOME', "it's", '--on', 'ü', 'a\nb'), { maxLength: 3 }),
  })
  .map(({ flags, input, work, end, words }): Scenario => {
    const command = `sh -c ${quoted(`${work}; ${end}`)} sh first ${words.map(quoted).join(' ')}`;
    // Skein adds lines of its own to standard error, and puts the files of a failed task into a folder.
    const run = (prefix: string): string =>
      `${input} | ${prefix} ${command} 2> ../errors > ../printed; echo \${PIPESTATUS[1]}; cksum < ../printed; grep -ac '^199999$' ../errors`;
    return {
      local: run(''),
      swarm: run(`skein run ${flags.join(' ')} --`),
      observe: String.raw`find . -type f -printf '%f ' -exec sh -c 'cksum < "$0"' {} \; | sort`,
    };
  });

/** `here` runs its last argument. */
const actions = [
  'echo more >> main.txt',
  'echo new > "lib/new file.txt"',
  'echo other > next; mv next main.txt',
  'git add -A; git commit -qm next',
  'git checkout -q .',
  'git tag -f v2 > /dev/null',
  'test ! -e out/report || echo by hand >> out/report',
  'here "make -s; cat build/app"',
  'here "make -s; cat build/app"',
  'here --setup true "make -s; cat build/app"',
  'here "sed -i s/e/E/ main.txt; exit 3"',
  'here "chmod +x main.txt; ln -sf main.txt link"',
  '(cd lib; here "ls; cat ../main.txt > copy")',
  'here --output out "mkdir -p out; md5sum main.txt > out/report"',
  'here --output out "mkdir -p out; echo 1 > out/other"',
  'here --input .git "git describe --tags --dirty; git status --short"',
  'here --state saved "mkdir -p saved; echo 1 >> saved/n; cat saved/n"',
  'echo piped | here "cat > got"',
];
const identity = ['AUTHOR', 'COMMITTER']
  .map((who) => `export GIT_${who}_NAME=t GIT_${who}_EMAIL=t@example.org GIT_${who}_DATE=2020-01-01T00:00Z`)
  .join('; ');

export const projects = fc
  .array(fc.tuple(fc.constantFrom('bob', 'bob', 'cy'), fc.constantFrom(...actions)), { minLength: 8, maxLength: 10 })
  .map((steps): Scenario => {
    // File times advance in ticks, and `make` must see each step as later than the one before.
    const script = [
      identity,
      ...steps.map(([machine, action]) => `on=${machine}; sleep 0.02; ${action}; echo $?`),
      'rm -rf build',
    ].join('\n');
    return {
      files: {
        '.gitignore': 'build\nout\n',
        'main.txt': 'one\n',
        'lib/a.txt': 'a\n',
        Makefile: 'build/app: main.txt lib/a.txt\n\tmkdir -p build; cat $^ > $@\n',
      },
      prepare: `${identity}; git init -q; git add -A; git commit -qm first; git tag v1`,
      local: `here() { sh -c "\${@: -1}"; }; ${script}`,
      swarm: `here() { skein here --on $on "\${@:1:$#-1}" -- sh -c "\${@: -1}"; }; ${script}`,
    };
  });
