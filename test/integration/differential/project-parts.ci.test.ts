/** The parts of a project that are not plain files of its repository: links, submodules, and what a set-up has made. */
import { expect, it } from 'vitest';
import { sharedHousehold } from '../large-work/household.ts';

const { folder } = sharedHousehold(['ada', 'bob']);

/** Runs a script twice. In it, `here SCRIPT FLAGS…` runs a command locally the first time, and elsewhere the second. */
async function expectLocalOutput(script: string, setup = 'true'): Promise<void> {
  const run = async (here: string) => (await folder({ 'p/code': '' })).sh(`here() { ${here}; }; cd p; ${script}`);
  expect(await run(`skein here --on bob --setup '${setup}' "\${@:2}" -- sh -c "$1"`)).toBe(
    await run(`${setup}; sh -c "$1"`),
  );
}

it('refuses a link that leaves the project, and sends its target only on request', async () => {
  const { sh } = await folder({ 'sets/a': 'a', 'sets/b': 'b', 'p/code': '' });
  const read = `-- sh -c 'cat data/* 2>&- || true'`;
  expect(await sh(`cd p; ln -s ../sets data; skein here ${read} 2>&1 || echo exit $?`)).toMatch(
    /lead out of the project.*: data\.[^]*--input data[^]*exit 2$/,
  );
  expect(await sh(`cd p; skein here --exclude data ${read}`)).toBe('');
  expect(await sh(`cd p; skein here --input data ${read}; skein here --input data/a ${read}`)).toBe('aba');
});

it('keeps absolute links inside the project', async () => {
  await expectLocalOutput(`ln -s "$PWD/code" one; ln -s ../p/code two; here 'echo new > code; cat one two'`);
});

it('applies a submodule’s own ignore rules', async () => {
  const { sh } = await folder({ 'data/old.csv': '', 'p/.gitignore': '*.csv' });
  const git = 'git -c user.name=t -c user.email=t@example.org -c protocol.file.allow=always';
  await sh(`(cd data; git init -q; git add .; ${git} commit -qm d); cd p; git init -q; ${git} submodule -q add ../data
    mkdir -p .git/modules/data/info; echo '*.tmp' >> .git/modules/data/info/exclude; skein here --gitignore -- touch a.csv data/a.csv data/a.tmp`);
  expect(await sh('cd p; echo * data/*')).toBe('data data/a.csv data/old.csv');
});

it('returns what a command writes among the files of the set-up, which stay', async () => {
  const train = `here 'ls runs/logs; cat runs/seed >> runs/logs/all'; cat runs/logs/all`;
  await expectLocalOutput(
    `${train}; rm runs/logs/all; ${train}; ${train}; ${train}; rm -r runs; ${train}`,
    'mkdir -p runs/logs; echo 7 > runs/seed',
  );
});

it('returns what the tasks of a job write there', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --wait --array 1-3 --setup 'mkdir -p runs/logs; echo 7 > runs/seed' -- cp runs/seed runs/logs/{}`,
  );
  expect(await sh('grep -r . | sort | xargs')).toBe('runs/logs/1:7 runs/logs/2:7 runs/logs/3:7');
});

it('gives each job the set-up’s small files as they were made', async () => {
  const { sh } = await folder();
  const submit = `skein submit --only-named --wait --on bob --setup 'echo head > table' --into $n -- sh -c "echo $n >> table"`;
  expect(await sh(`for n in 1 2; do ${submit} >&2; done; cat */table | xargs`)).toBe('head 1 head 2');
});

it('returns what tasks write into the workspace that their set-up has named', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --wait --array 1-6 --setup 'pwd > root' -- sh -c 'sleep 0.1; cd "$(cat root)"; mkdir -p out; echo {} > out/{}'`,
  );
  expect(await sh('cat out/* | xargs')).toBe('1 2 3 4 5 6');
});

it.each([
  ['many folders', 'seq -f out/%g 250 | xargs mkdir -p', 'echo r > out/7/r'],
  ['a link', 'mkdir -p out/1; ln -s out/1 latest', 'echo r > latest/r'],
  ['an edited input', 'sed -i s/old/new/ conf', 'mkdir -p out/1; cp conf out/1/r'],
  ['a variable', 'echo $N > made', 'mkdir -p out/1; cp made out/1/r'],
])('gives the local result twice after a set-up with %s', async (_, setup, command) => {
  const run = async (script: string) =>
    (await folder({ conf: 'old\n' })).sh(`for N in 1 2; do ${script}; cat out/*/r; rm -rf out latest; done`);
  expect(
    await run(`skein submit --only-named --wait --on bob --env N=$N --setup '${setup}' -- sh -c '${command}' >&2`),
  ).toBe(await run(`${setup}; ${command}`));
});

it('keeps checkpoints in a folder of the set-up when a later set-up fails', async () => {
  const { sh } = await folder({ '.gitignore': 'saved' });
  const here = (more: string) => `skein here --on bob --setup 'mkdir -p saved; ${more}' --`;
  expect(
    await sh(`${here('')} touch saved/model; ${here('touch saved/half; false')} true || ${here('')} ls saved`),
  ).toBe('model');
});

it('installs a folder again when its code has changed', async () => {
  await expectLocalOutput(
    `mkdir lib; for n in 1 2; do echo $n > lib/a.py; here 'cat installed'; done`,
    'pip() { cp $2/a.py installed; }; pip install ./lib',
  );
});

it('builds again from a file that was restored with an older time', async () => {
  const { sh } = await folder({ '.gitignore': 'built' });
  expect(
    await sh(`for year in 2021 2020 2090 2019; do echo $year > code; touch -t $year"01010000" code
      skein here --on bob --gitignore -- sh -c 'test -e built -a ! code -nt built || cp -p code built; cat built'; done | xargs`),
  ).toBe('2021 2020 2090 2019');
});

it.each([
  ['run --only-named', '.venv'],
  ['here', 'tools/node_modules'],
])('gives each job of `%s` the set-up’s own %s', async (command, packages) => {
  const { sh } = await folder({ code: '' });
  const { cwd: gate } = await folder();
  const setup = `mkdir -p ${packages}; test -e ${packages}/a || echo pinned > ${packages}/a; printf x >> ${gate}/count`;
  const job = (script: string) =>
    `skein ${command} --on bob --setup '${setup}' -- sh -c 'cd ${packages}; ${script}; cat * | xargs'`;
  expect(await sh(`${job('echo added > b')}; ${job('echo more >> a')}; cat ${gate}/count`)).toBe(
    'pinned added\npinned more\nx',
  );
  expect(
    await sh(`${job(`echo first > b; touch ${gate}/began; until test -e ${gate}/end; do sleep 0.1; done`)} &
      eventually test -e ${gate}/began; ${job('echo second > c')}; touch ${gate}/end; wait`),
  ).toBe('pinned second\npinned first');
});

it.each(['here', 'submit --wait'])('returns results of `%s` into a linked folder that was sent', async (command) => {
  const { sh } = await folder({ 'sets/a': 'a', 'p/.gitignore': 'data\n*.csv' });
  const said = await sh(`cd p; ln -s ../sets data
    ! skein ${command} --on bob --input data/ -- sh -c 'mkdir data/new; cp data/a data/new/b.csv; ln -s ../x data/out' 2>&1`);
  expect(said).toContain('not made here: ../sets/out');
  expect(await sh('test -L p/data; echo p/* sets/*; cat sets/new/b.csv')).toBe('p/data sets/a sets/new\na');
});

it.each([
  ['was sent in part', 'sets', 'data/a', 'true'],
  ['holds hooks', '.hg', 'data', 'true'],
  // The path is reversed, since it would otherwise mean the task's copy. A plain `../other` would be refused.
  ['has another target by now', 'sets', 'data', 'ln -sfn \\$(echo ..)/other \\$(echo $(pwd | rev) | rev)/data'],
])('keeps and names results for a linked folder that %s', async (_, target, input, meanwhile) => {
  const { sh } = await folder({ [`${target}/a`]: '', 'other/a': '', 'p/.gitignore': 'data' });
  expect(
    await sh(
      `cd p; ln -s ../${target} data; skein here --on bob --input ${input} -- sh -c "echo r > data/b; ${meanwhile}" 2>&1 || test $? = 125`,
    ),
  ).toContain('data (from job');
  expect(await sh('ls p/data/; cat p/*from*/b')).toBe('a\nr');
});
