/** What a task changes in its view is changed on the submitter. For more random scripts: `SEED=1 RUNS=50 npm test -- delivered-changes`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { householdWithViews } from '../large-work/household.ts';
import { hasFuse } from './has-fuse.ts';
import { randomScript } from './random-script.ts';

const slow = { timeout: 180_000 };
const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 2) }, (_, index) => firstSeed + index);

const tree = String.raw`find . -type f -printf '%p %m ' -exec sh -c 'cksum < "$0"' {} \; -o -printf '%p %y %m %l\n' | sort`;
/** The times that were given or set. Undo gives some files the current time. */
const times = String.raw`find . -type f ! -newermt 2020-01-01 -printf '%p %Ts\n' | sort`;

describe.skipIf(!hasFuse())('the changes of a task in a view', () => {
  const { folder } = householdWithViews();

  it.each(seeds)('are those of a local run, and undo takes them back, for script %i', slow, async (seed) => {
    const { cwd, sh } = await folder();
    const { script, files } = randomScript(cwd, seed, 4 + (seed % 5) * 5);
    writeFileSync(join(cwd, 'script'), script);
    const form = seed % 2 === 0 ? 'here' : 'run';
    const worker = seed % 4 < 2 ? 'bob' : 'cy';
    const job = `skein ${form} --on ${worker} -- sh -s ../out ${files.map((name) => `'${name}'`).join(' ')} < ../../script`;
    const said = await sh(`cp -a start job; cd job/work; ${job} 2>&1 || echo "exit code $?"`);
    const about = `${cwd}\n${job}\n${script}\n${said}`;
    const listing = (side: string, what = tree) => sh(`set +x; cd ${side}; ${what}`);

    expect(said, about).not.toContain('exit code');
    expect(await listing('job', `${tree}; ${times}`), about).toBe(await listing('local', `${tree}; ${times}`));
    const undone = await sh('cd job/work; skein undo last --yes 2>&1 || true');
    expect(await listing('job'), `${about}\n${undone}`).toBe(await listing('start'));
  });

  it.each(['submit -k', 'here'])('add up when the tasks of %s append to the same files', slow, async (form) => {
    const task = 'for file in old new ../out/new; do echo $1 >> $file.log; done';
    const { sh } = await folder({ 'work/task.sh': task, 'work/old.log': '0\n', 'out/kept': '' });
    const logs = 'for file in old new ../out/new; do sort $file.log | paste -sd,; done';
    const job = `skein ${form} --on bob --each n=1-4 -- sh task.sh {n} ../out > /dev/null`;
    expect(await sh(`cd work; ${job}; ${logs}`)).toBe('0,1,2,3,4\n1,2,3,4\n1,2,3,4');
    expect(await sh('cd work; skein undo last --yes > /dev/null; cat *.log; ls ../out')).toBe('0\nkept');
  });

  it('add up when the script of a list appends to one table and writes into an empty folder', slow, async () => {
    const { sh } = await folder({
      'task.sh': 'echo $1 >> all.csv; echo $1 >> new.csv; echo $1 > out/$1',
      'all.csv': '0\n',
    });
    await sh('mkdir out; skein submit --wait --not-on ada --each n=1-3 -- sh task.sh {n}');
    expect(await sh('for files in all.csv new.csv "out/*"; do sort $files | paste -sd,; done')).toBe(
      '0,1,2,3\n1,2,3\n1,2,3',
    );
  });

  it('are all left undone if one needs an answer that nobody can give', slow, async () => {
    const task = 'echo new > new; rm old; echo new > ../elsewhere';
    const { sh } = await folder({ 'work/task.sh': task, 'work/old': '' });
    const said = await sh('cd work; ! skein run --on bob -- sh task.sh 2>&1');
    expect(said).toMatch(/wants to write to .*elsewhere/);
    expect(await sh('find . -type f | sort')).toBe('./work/old\n./work/task.sh');
  });

  it('stay on the worker in .git and in dependencies, and are named unless they are caches', slow, async () => {
    const git = 'git -c user.name=a -c user.email=a@example.com';
    const { sh } = await folder({ a: '', 'node_modules/.cache/a': '', 'node_modules/x/a': '' });
    await sh(`git init -q; git add a; ${git} commit -qm first; touch -d '1 hour ago' a`);
    const before = await sh(tree);
    const run = (script: string) => sh(`echo '${script}' | skein run --on bob -- sh 2>&1 > /dev/null || echo failed`);
    expect(await run('git status; echo 1 | tee node_modules/.cache/a node_modules/.cache/b')).toBe('');
    expect(await run('echo 1 > node_modules/x/b')).toMatch(/do not come back.*: node_modules$/);
    expect(await run(`${git} commit --allow-empty -m second`)).toMatch(/changed the git repository.*failed$/s);
    expect(await sh(tree)).toBe(before);
  });
});
