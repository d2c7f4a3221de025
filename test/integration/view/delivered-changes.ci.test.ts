/** What a task changes in its view is changed on the submitter. For more random scripts: `SEED=1 RUNS=50 npm test -- delivered-changes`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { householdWithViews } from '../large-work/household.ts';
import { Dice } from './dice.ts';
import { hasFuse } from './has-fuse.ts';
import { randomScript } from './random-script.ts';

const slow = { timeout: 180_000 };
const firstSeed = Number(process.env['SEED'] ?? 1);
const seedsOf = (runs: number): number[] =>
  Array.from({ length: Number(process.env['RUNS'] ?? runs) }, (_, index) => firstSeed + index);
/** The first two seeds have the last two. */
const faults = ['killed worker', 'lost link', 'killed submitter'] as const;

const tree = String.raw`find . -type f -printf '%p %m ' -exec sh -c 'cksum < "$0"' {} \; -o -printf '%p %y %m %l\n' | sort`;
/** The times that were given or set. Undo gives some files the current time. */
const times = String.raw`find . -type f ! -newermt 2020-01-01 -printf '%p %Ts\n' | sort`;

async function killAndStart(node: NodeProcess): Promise<void> {
  await node.kill();
  await node.start();
}

/** Runs `work` while the machine is cut off from the others. */
async function withoutLink({ api, name }: NodeProcess, work: () => Promise<void>): Promise<void> {
  await api.outages.begin({ machine: name, forMs: 60_000 });
  try {
    for await (const { view } of await api.outages.watch()) if (view.own !== null) break;
    await work();
  } finally {
    await api.outages.end();
  }
}

describe.skipIf(!hasFuse())('the changes of a task in a view', () => {
  const { folder, machine } = householdWithViews();

  it.each(seedsOf(2))('are those of a local run, and undo takes them back, for script %i', slow, async (seed) => {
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

  it.each(seedsOf(2))(
    'are those of a local run, or none, amid a lost link or a kill, for script %i',
    slow,
    async (seed) => {
      const { cwd, sh } = await folder();
      const { script } = randomScript(cwd, seed, 15);
      const dice = new Dice(`fault ${seed}`);
      // The task stops at a random line, or after its last. Without a sandbox, an absolute path inside a program is the worker's.
      const lines = script.split('\n');
      const stopsAt = dice.oneIn(2) ? lines.length : 1 + dice.below(lines.length);
      const stop = `: > ${cwd}-stopped; until [ -e ${cwd}-go ]; do sleep 0.01; done`;
      await sh('cp -a start job');
      for (const side of ['start', 'local', 'job'])
        writeFileSync(join(cwd, side, 'work', 'script'), lines.toSpliced(stopsAt, 0, stop).join('\n'));
      const job = await sh('cd job/work; skein submit --on cy -- sh script ../out');
      await sh(`eventually test -e ${cwd}-stopped`);

      const goOn = async (): Promise<void> => {
        writeFileSync(`${cwd}-go`, '');
        // This only picks the moment: while the task runs, reports or uploads, or while its results are placed.
        await sleep(dice.below(300));
      };
      const fault = faults[seed % faults.length];
      if (fault === 'lost link') await withoutLink(machine('cy'), goOn);
      else await goOn().then(() => killAndStart(machine(fault === 'killed submitter' ? 'ada' : 'cy')));

      const said = await sh(`skein wait ${job} 2>&1 || echo "exit code $?"`);
      const about = `${cwd}\n${fault} at line ${stopsAt}\n${script}\n${said}`;
      const listing = (side: string) => sh(`set +x; cd ${side}; rm -rf work/*' (failed)'; ${tree}`);
      const hasFailed = said.includes('exit code');
      expect(hasFailed && fault !== 'killed worker', about).toBe(false);
      expect(await listing('job'), about).toBe(await listing(hasFailed ? 'start' : 'local'));
      const undone = await sh(`cd job/work; skein undo ${job} --yes 2>&1 || true`);
      expect(await listing('job'), `${about}\n${undone}`).toBe(await listing('start'));
    },
  );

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

  it('add up in the outputs that a list names, whose other results stay at their paths', slow, async () => {
    const task = 'echo $1 >> all.csv; echo $1 >> new.csv; echo $1 > $1.out';
    const { sh } = await folder({ 'task.sh': task, 'all.csv': '0\n' });
    // No reading of the command can tell what this script does.
    const command = `sh -c 'eval "$(cat task.sh)"' sh {n}`;
    const outputs = `--output all.csv --output new.csv --output '{n}.out'`;
    await sh(`skein submit --wait --on bob --each n=1-2 ${outputs} -- ${command}`);
    expect(await sh('ls | xargs; sort *.csv | xargs')).toBe('1.out 2.out all.csv new.csv task.sh\n0 1 1 2 2');
  });

  it('do not make a watch run for the table that its script appends to', slow, async () => {
    const { sh } = await folder({ 'task.sh': 'table=$(echo all).csv; cat "$1" >> $table', 'a.csv': 'a\n' });
    await sh(`skein submit --name table --on bob --watch '*.csv' -- sh task.sh {}; eventually grep a all.csv`);
    for (const name of ['b', 'c']) await sh(`echo ${name} > ${name}.csv; eventually grep ${name} all.csv`);
    await sh('skein plan remove table');
    expect(await sh('xargs < all.csv')).toBe('a b c');
  });

  it.each(['', '--output old.log'])('include the old lines of an unsent file with --into %s', slow, async (flags) => {
    const { sh } = await folder({ 'work/task.sh': 'echo 1 >> old.log', 'work/old.log': '0\n' });
    const job = `skein run --on bob --into ../out ${flags} -- sh < task.sh`;
    expect(await sh(`cd work; ${job}; cat old.log ../out/old.log`)).toBe('0\n0\n1');
  });

  it.each(['new', 'new/', './new'])('include a renamed, unfetched folder with --output %s', slow, async (output) => {
    const { sh } = await folder({ 'old/a': 'a\n' });
    const run = (flags: string) => `skein run --on bob --output ${output} ${flags} -- sh -c 'mv $(echo dlo | rev) new'`;
    expect(await sh(`! ${run('--output other')} 2>&1`)).toContain('Nothing matches other.');
    expect(await sh(`${run('')}; ls; cat new/a`)).toBe('new\na');
  });

  it('fail a step that only hands its results on, if they lie outside or lack their content', slow, async () => {
    const steps = `steps:
      first: { command: sh task.sh ../out, on: bob }
      second: { each-result: first, command: 'cat {}', stdout: '{name}.copy', on: bob }`;
    const { sh } = await folder({ 'work/steps.yaml': steps, 'work/old': '0\n', 'out/kept': '' });
    const run = (script: string) =>
      sh(`cd work; echo '${script}' > task.sh; skein submit -f steps.yaml --wait 2>&1 || echo failed`);
    expect(await run('echo 1 | tee part $1/new')).toMatch(/only hands its results on.*out\/new.*failed$/s);
    expect(await run('mv $(echo dlo | rev) part')).toMatch(/appended to old without having the content.*failed$/s);
    await run('echo 1 | tee part /tmp/scratch-$$');
    expect(await sh('cat work/part.copy')).toBe('1');
  });

  it('are named by the folders that they went to, also after a cancellation', slow, async () => {
    const { sh, cwd } = await folder({ 'work/a': '', 'out/kept': '' });
    const said = await sh('cd work; skein submit --on bob --wait -- cp a ../out/a 2>&1');
    expect(said).toContain(`Outputs are in ${cwd}/out.`);

    const job = await sh(`cd work; skein submit --on bob -- sh -c 'echo half > part; echo ready; sleep 600'`);
    await sh(`eventually sh -c 'skein logs ${job} | grep -q ready'`);
    expect(await sh(`skein cancel ${job} 2>&1`)).toContain(`“job ${job} (cancelled)”`);
    expect(await sh(`eventually cat 'work/job ${job} (cancelled)/part'`)).toBe('half');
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
    expect(await run('echo 1 > .git/hooks/pre-commit')).toMatch(/do not come back.*: \.git$/);
    expect(await run(`${git} commit --allow-empty -m second`)).toMatch(/changed the git repository.*failed$/s);
    expect(await sh(tree)).toBe(before);
  });
});
