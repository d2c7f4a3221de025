/** The parts of a project that are not plain files of its repository: links, submodules, and what a set-up has made. */
import { expect, it } from 'vitest';
import { household } from '../large-work/household.ts';

const { folder } = household(['ada', 'bob']);

/** Runs a script twice. In it, `here SCRIPT FLAGS…` runs a command locally the first time, and elsewhere the second. */
async function expectLocalOutput(script: string, setup = 'true'): Promise<void> {
  const run = async (here: string) => (await folder({ 'p/code': '' })).sh(`here() { ${here}; }; cd p; ${script}`);
  expect(await run(`skein here --on bob --setup '${setup}' "\${@:2}" -- sh -c "$1"`)).toBe(
    await run(`${setup}; sh -c "$1"`),
  );
}

it('names a link that leaves the project, and sends its target only on request', async () => {
  const { sh } = await folder({ 'sets/a': 'a', 'sets/b': 'b', 'p/code': '' });
  const read = `-- sh -c 'cat data/* 2>&- || true' 2>&1`;
  expect(await sh(`cd p; ln -s ../sets data; skein here ${read}`)).toMatch(
    /not sent: data. To send them: --input data$/,
  );
  expect(await sh(`cd p; skein here --input data ${read}; skein here --input data/a ${read}`)).toBe('aba');
});

it('keeps absolute links inside the project', async () => {
  await expectLocalOutput(`ln -s "$PWD/code" one; ln -s ../p/code two; here 'echo new > code; cat one two'`);
});

it('applies a submodule’s own ignore rules', async () => {
  const { sh } = await folder({ 'data/old.csv': '', 'p/.gitignore': '*.csv' });
  const git = 'git -c user.name=t -c user.email=t@example.org -c protocol.file.allow=always';
  await sh(`(cd data; git init -q; git add .; ${git} commit -qm d); cd p; git init -q; ${git} submodule -q add ../data
    mkdir -p .git/modules/data/info; echo '*.tmp' >> .git/modules/data/info/exclude; skein here -- touch a.csv data/a.csv data/a.tmp`);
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
