import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sharedHousehold } from './household.ts';

const { folder, machine } = sharedHousehold(['ada', 'bob']);
const slow = { timeout: 120_000 };

/** `said` runs a command that may fail, and returns its exit code and standard error. */
async function workIn(files: Record<string, string>) {
  const { sh, cwd } = await folder(
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`work/${path}`, text])),
  );
  const inWork = (script: string) => sh(`cd work; ${script}`);
  return {
    cwd: `${cwd}/work`,
    sh: inWork,
    said: (command: string) => inWork(`set +ex; skein ${command} 2>&1 > /dev/null; echo "exit $?"`),
    list: async () => (await inWork('find . -type f | sort | cut -c3-')).split('\n'),
  };
}

describe('jobs with a lock', slow, () => {
  const invoice = 'n=$(cat next); echo $n > "invoice-$1"; echo $((n + 1)) > next';

  it('each build on the files of the one before, and the next holder finds their results', async () => {
    const { sh } = await workIn({ next: '100\n', 'invoice.sh': invoice, two: '1\n2\n' });
    const numbers = await sh(`token=$(skein lock hold invoices --until-released)
      a=$(skein submit --project --on bob --lock invoices -- sh invoice.sh a)
      b=$(skein submit --input next --lock invoices --each-line two -- sh invoice.sh {line})
      skein lock release invoices --token $token > /dev/null
      skein lock invoices -- test -e invoice-a
      skein wait $a > /dev/null; skein wait $b > /dev/null
      cat invoice-* next | sort`);
    expect(numbers).toBe('100\n101\n102\n103');
  });

  it('succeed when they are retried after a conflict, and leave nothing of the first attempt to apply', async () => {
    const { sh, said, cwd } = await workIn({ next: '100\n', 'invoice.sh': 'n=$(cat next); echo mine > invoice-$n' });
    const other = `test $n != 100 || { echo other > /.${cwd}/invoice-100; echo 101 > /.${cwd}/next; }`;
    const script = `. ./invoice.sh; ${other}; echo $((n + 1)) > next`;
    expect(await said(`submit --wait --project --on bob --lock invoices -- sh -c '${script}'`)).toMatch(/exit 10$/);
    expect(await said('retry last')).not.toContain('old files');
    expect(await said('wait last')).toMatch(/exit 0$/);
    await said('apply last --force');
    expect(await sh('cat invoice-100 invoice-101 next')).toBe('other\nmine\n102');
  });

  it('show each task what the one before has created, moved and deleted', async () => {
    const { sh, list } = await workIn({ 'free/a': 'a', 'free/b': 'b', 'free/c': 'c', two: '1\n2\n' });
    await sh(`skein here --on bob --lock seats --each-line two -- sh -c '
      mv free/$(ls free | head -1) seat{line}; if test -e odd; then rm odd; else echo > odd; fi'`);
    expect([await list(), await sh('cat seat*')]).toEqual([['free/c', 'seat1', 'seat2', 'two'], 'ab']);
    await sh('skein undo last --yes');
    expect(await list()).toEqual(['free/a', 'free/b', 'free/c', 'two']);
  });
});

describe('a deletion', slow, () => {
  it('is named with --no-apply, and carried out later even if the cache is gone', async () => {
    const { sh, said, list } = await workIn({ 'a.txt': 'a', 'b.txt': 'b' });
    expect(await said(`submit --no-apply --each-file '*.txt' --wait -- gzip {file}`)).toMatch(
      /kept here: a.txt, b.txt\. To delete them: skein apply \d+/,
    );
    await sh('skein keep --free; skein apply last');
    expect(await list()).toEqual(['a.txt.gz', 'b.txt.gz']);
  });

  it.each([
    ['the new name stays on the worker', 'here --gitignore -- mv a.txt a.bak', /only copy.*a\.bak.*exit 125/s],
    [
      '--output does not name the new file',
      `run --apply --output log -- sh -c 'mv a.txt moved; touch log'`,
      /only copy.*moved/,
    ],
    [
      'its folder has moved to such a name',
      `here --gitignore -- sh -c 'mv sub sub.bak; rm a.txt'`,
      /only copy.*sub\.bak/,
    ],
    ['it has moved out of the project', 'here --apply -- mv a.txt ..', /did not come back: \.\.\/a\.txt/],
    [
      'it has moved out of the task’s folder',
      `run --only-named --apply -- sh -c 'mv a.txt $(dirname $PWD)'`,
      /did not come back: \.\.\/a\.txt/,
    ],
    ['the results go elsewhere', 'run --apply --into out -- gzip a.txt', /only whole files/],
    [
      'the file was split',
      `submit --apply --wait --each-file a.txt --split 1lines --output '{stem}.out' -- mv {file} {stem}.out`,
      /only whole files/,
    ],
    ['the task failed', `here --apply -- sh -c 'rm a.txt; exit 3'`, /task failed/],
    ['another task failed', `here --apply --array 1-2 -- sh -c 'test {} = 1 && rm a.txt'`, /Other tasks were given it/],
  ])('keeps the file if %s', async (_, command, why) => {
    const { sh, said } = await workIn({ 'a.txt': 'one\ntwo\n', taken: 'mine', 'sub/b': 'b', '.gitignore': '*.bak\n' });
    expect(await said(command)).toMatch(why);
    expect(await sh('skein apply last || true; cat a.txt taken')).toBe('one\ntwo\nmine');
  });

  it('fails the job if the new name is taken, and the command that it names finishes the move', async () => {
    const { sh, said, list } = await workIn({ 'a.txt': 'a', taken: 'mine' });
    const output = await said(`run --only-named -- sh -c 'mv a.txt t$(echo aken)'`);
    expect(output).toMatch(/only copy.*taken.*exit 125$/s);
    await sh(/skein apply \d+ --force/.exec(output)?.[0] ?? 'false');
    expect([await list(), await sh('cat taken')]).toEqual([['taken'], 'a']);
    expect(await sh('skein undo --yes > /dev/null; cat a.txt taken')).toBe('amine');
  });

  it('waits for the lines that were made of the file', async () => {
    const { sh, said } = await workIn({ 'a.txt': 'a\n', 'b.txt': 'b\n', all: 'head\n' });
    await sh(
      `skein submit --no-apply --wait --each-file '*.txt' -- sh -c 'cat {file} >> all; rm {file}'; echo head > all`,
    );
    expect(await said('apply last')).toMatch(/a\.txt\. It may be the only copy.*exit 1$/s);
  });

  it('spares a file that the task has moved onto a link to it', async () => {
    const { sh } = await workIn({ 'a.txt': 'a' });
    expect(await sh('ln -s a.txt b.txt; skein run -- mv a.txt b.txt || cat b.txt')).toBe('a');
  });

  it('lets a watch take the same file again', async () => {
    const { sh } = await workIn({ 'a.csv': 'a\n', 'inbox/.keep': '', all: 'head\n' });
    const drop = 'cp -p a.csv inbox/; while [ -e inbox/a.csv ]; do sleep 0.2; done; sleep 3';
    const plan = await sh(`skein submit --watch 'inbox/*.csv' --apply -- sh -c 'cat {file} >> all; rm {file}'`);
    expect(await sh(`${drop}; ${drop}; skein plan remove ${plan} > /dev/null; cat all`)).toBe('head\na\na');
  });

  it('edits an input where it was read from, unless the originals are kept', async () => {
    const { sh, said, list } = await workIn({ keep: '', '../other/x.txt': 'x' });
    const edit = '--wait --only-named --each-file ../other/x.txt -- sed -i s/x/y/ {file}';
    expect(await said(`submit --no-apply ${edit}`)).toMatch(/other\/x\.txt stays as it was/);
    await sh(`rm x.txt; skein submit ${edit}`);
    expect([await sh('cat ../other/x.txt'), await list()]).toEqual(['y', ['keep']]);
  });

  it('spares a file that has changed, one of the same name, and one behind a link', async () => {
    const { sh, said } = await workIn({ 'a.txt': 'a', 'x.txt': 'x', '../other/x.txt': 'x', '../other/y.txt': 'y' });
    await sh('ln -s ../other link; skein run --no-apply -- rm a.txt; echo new > a.txt');
    expect(await said('apply last')).toMatch(/a\.txt\. The file here has changed since.*exit 1$/s);
    expect(await said('submit --wait --each-file ../other/x.txt link/y.txt -- rm {file}')).toMatch(
      /To finish.*exit 10$/s,
    );
    expect(await sh('cat a.txt x.txt ../other/*')).toBe('new\nxxy');
    expect(await sh('skein apply last > /dev/null; cat x.txt; ls ../other')).toBe('x');
  });
});

describe('a job that has failed for its changes', slow, () => {
  const overTaken = `sh -c 'echo new > t$(echo aken)'`;

  it('succeeds once they are applied, and its hook and its dependents go on', async () => {
    const { sh, cwd } = await workIn({ taken: 'mine' });
    const hook = `--on-end 'echo $SKEIN_JOB_STATE >> ../states'`;
    const job = await sh(
      `skein submit --only-named ${hook} -- sh -c 'until [ -e /.${dirname(cwd)}/go ]; do sleep 0.1; done; echo new > t$(echo aken)'`,
    );
    // In another folder a dependent is a job at once. In the same folder it is a step.
    const elsewhere = await workIn({ keep: '' });
    const touchAfter = async (earlier: string, name: string) =>
      elsewhere.sh(`mkdir ../${name}; cd ../${name}; skein submit --after ${earlier} -- touch done`);
    const second = await touchAfter(job, 'second');
    const third = await touchAfter(second, 'third');
    const unwanted = await touchAfter(job, 'unwanted');
    await sh(`skein submit --after ${job} -- touch step`);
    await sh(`skein cancel ${unwanted}; touch ../go; ! skein wait ${third}`);
    await expect.poll(() => sh('cat ../states || true'), slow).toBe('failed');

    await sh(`echo edited > taken; ! skein apply ${job}`);
    expect(await sh(`skein wait ${job} > /dev/null || echo failed`)).toBe('failed');
    await sh(`skein apply ${job} --force; skein wait ${job}; skein wait ${third}; ! skein wait ${unwanted}`);
    await expect.poll(() => sh('ls; cat taken'), slow).toBe('step\ntaken\nnew');
    expect(await elsewhere.sh('cd ..; ls */done')).toBe('second/done\nthird/done');
    await expect.poll(() => sh('cat ../states'), slow).toBe('failed\nsucceeded');
  });

  it('tells its queue of no success before they are applied', async () => {
    const { sh } = await workIn({ taken: 'mine' });
    const take = 'skein queue take outcomes';
    await sh(`! skein submit --only-named --wait --results-to outcomes -- ${overTaken}`);
    expect(JSON.parse(await sh(take))).toMatchObject({ state: 'failed' });
    await sh('skein apply last --force');
    expect(JSON.parse(await sh(take))).toMatchObject({ state: 'succeeded' });
  });

  it('lets the next step of its workflow start once they are applied', async () => {
    const steps = `steps:\n  first:\n    command: ${overTaken}\n    only-named: true\n  second:\n    after: first\n    command: touch second\n`;
    const { sh, said } = await workIn({ taken: 'mine', 'flow.yaml': steps });
    const output = await said('submit --wait -f flow.yaml');
    await sh(/skein apply \d+ --force/.exec(output)?.[0] ?? 'false');
    await expect.poll(() => sh('ls'), slow).toBe('flow.yaml\nsecond\ntaken');
  });
});

describe('several tasks that change one file', slow, () => {
  const append = {
    'add.awk': 'BEGIN { print ARGV[1] ",1" >> "rows.csv" }',
    'rows.csv': 'head\n',
    'a.in': '',
    'b.in': '',
  };
  const addRows = `submit --project --new-only --wait --each-file '*.in' -- awk -f add.awk {file}`;

  it('keep one row each when --new-only runs them again', async () => {
    const { sh, said } = await workIn(append);
    await sh(`skein ${addRows}; echo mine >> rows.csv; sed -i s/,1/,2/ add.awk`);
    expect(await said(addRows)).toContain('replaced by their new ones: rows.csv');
    expect(await said(addRows)).toContain('have succeeded before');
    expect(await sh('sort rows.csv')).toBe('a.in,2\nb.in,2\nhead\nmine');
    expect(await sh('skein undo last --yes > /dev/null; sort rows.csv')).toBe('a.in,1\nb.in,1\nhead\nmine');
    expect(await said(addRows)).toContain('2 of 2 tasks succeeded');
    expect(await sh('sort rows.csv')).toBe('a.in,2\nb.in,2\nhead\nmine');
    expect(await sh(`sed -i /a.in/d rows.csv; skein ${addRows} > /dev/null; sort rows.csv`)).toBe(
      'a.in,2\nb.in,2\nhead\nmine',
    );
  });

  it('keep a row that the user has edited when --new-only runs them again', async () => {
    const { sh, said } = await workIn(append);
    await sh(`skein ${addRows}; sed -i s/,1/,mine/ rows.csv; sed -i s/,1/,2/ add.awk`);
    expect(await said(addRows)).not.toContain('replaced by their new ones');
    expect(await sh('sort rows.csv')).toBe('a.in,2\na.in,mine\nb.in,2\nb.in,mine\nhead');
  });

  it('keep the rows of an item whose content is new, and a result that is written anew whole', async () => {
    const { sh } = await workIn({ 'a.in': 'A\n', 'b.in': 'b\n', all: 'head\n', 'v.txt': '' });
    const run = `skein here --new-only --each-file '*.in' -- sh -c 'cat {file} v.txt > {stem}.out; tail -1 {file} >> all' > /dev/null`;
    await sh(`${run}; echo B >> a.in; ${run}; echo 1 > v.txt; ${run}; echo 2 >> v.txt; ${run}`);
    expect([await sh('cat a.out'), await sh('LC_ALL=C sort all')]).toEqual(['A\nB\n1\n2', 'A\nB\nb\nhead']);
  });

  it('fail if each appends the same line to a new file, which may be its header', async () => {
    const { said } = await workIn({ 'add.py': 'print("done", file=open("t.csv", "a"))' });
    expect(await said('here --array 1-2 -- python3 add.py')).toMatch(/changed the same file.*t\.csv.*exit 10$/s);
  });

  it('succeed as shards only if they all give it the same content', async () => {
    const { sh, said } = await workIn({ source: 'new', built: 'old' });
    expect(await sh('skein here --shards 3 -- cp source built > /dev/null; ls; cat built')).toBe('built\nsource\nnew');
    expect(await said(`here --shards 2 -- sh -c 'echo {index} > built'`)).toMatch(/changed the same file.*exit 10$/s);
  });

  it.each([
    ['in different ways', 's/head/{stem}/', 2],
    ['in the same way', 's/head/more head/', 1],
  ])('fail with --apply if they do so %s', async (_, script, versions) => {
    const { said, list } = await workIn(append);
    expect(await said(`here --apply --each-file '*.in' -- sh -c 'sed -i "${script}" rows.csv' {file}`)).toMatch(
      /Several tasks changed the same file.*rows\.csv.*exit 10$/s,
    );
    expect((await list()).filter((name) => name.startsWith('rows'))).toHaveLength(versions);
  });
});

describe('what tasks cannot see', slow, () => {
  it.each([
    [`sh -c 'cmp a.txt b.txt && rm {file}'`, /kept here: a\.txt, b\.txt.*deleted files with the same content/],
    [`sh -c '[ -s t.csv ] || echo name >> t.csv; echo {file} >> t.csv'`, /began with the same line.*t\.csv/],
  ])('is said after %s', async (command, notice) => {
    const { said } = await workIn({ 'a.txt': 'same', 'b.txt': 'same', 't.csv': '' });
    expect(await said(`here --apply --each-file '*.txt' -- ${command}`)).toMatch(notice);
  });

  it('includes a database that is open here, which is left alone', async () => {
    const open = `import sqlite3, os, sys\nc = sqlite3.connect("a.db"); c.execute("pragma journal_mode=wal"); c.execute("create table if not exists t(x)")\nc.execute("insert into t values(1)"); c.commit(); sys.argv[1:] and os._exit(0); c.close()`;
    const { sh, said } = await workIn({ 'add.py': open });
    const before = await sh('python3 add.py crash; cksum a.db a.db-wal');
    expect(await said('here --apply -- python3 add.py')).toMatch(
      /This database is open.*a\.db was kept, because its database is open/s,
    );
    expect(await sh('cksum a.db a.db-wal')).toBe(before);
    expect(await said('run -- cksum a.db')).toMatch(/would not see its latest changes: a\.db.*exit 2$/s);
    await sh('python3 add.py');
    expect(await said('run -- cksum a.db')).toMatch(/exit 0$/);
  });
});

describe('undo', slow, () => {
  it('brings back a file that the task never saw, and an earlier result', async () => {
    const { sh, said } = await workIn({
      'out.txt': 'mine',
      'w.awk': 'BEGIN { srand(); print ENVIRON["SKEIN_TASK_ID"] > "out.txt" }',
    });
    expect(await said('run --only-named --overwrite -- awk -f w.awk')).toMatch(
      /not given your version: out.txt.*skein undo \d+/,
    );
    expect(await said('undo last')).toMatch(/restore out\.txt.*--yes.*exit 2$/s);
    expect(await sh('skein undo last --yes > /dev/null; cat out.txt')).toBe('mine');
    await sh('skein apply last');
    const earlier = await sh('cat out.txt');
    expect(await said('run --only-named -- awk -f w.awk')).toMatch(/Replaced here \(1\): out\.txt.*exit 0$/s);
    expect(await sh('skein undo last --yes > /dev/null; cat out.txt')).toBe(earlier);
  });

  it('leaves what has changed since, and a result whose source is gone', async () => {
    const { sh, said, list } = await workIn({ 'a.txt': 'a', 'b.txt': 'b', 'c.txt': 'c' });
    await sh(
      `skein submit --wait --each-file '*.txt' -- cp {file} {stem}.copy; rm a.txt; echo B | head -c1 > b.copy; touch -r c.copy b.copy`,
    );
    expect(await said('undo last --yes')).toMatch(
      /b\.copy\. The file here has changed.*a\.copy\. It may have been made from a file that is gone, or could not be restored: a\.txt/s,
    );
    expect(await list()).toEqual(['a.copy', 'b.copy', 'b.txt', 'c.txt']);
  });

  it('cuts appended lines off under every name of a file, and apply restores a read-only folder', async () => {
    const { sh } = await workIn({ a: '1\n' });
    await sh(`ln a ../b; skein here --apply -- sh -c 'echo 2 >> a; mkdir -m 555 d'; skein undo last --yes`);
    expect(await sh('cat ../b; skein apply last > /dev/null; stat -c %a d; chmod 755 d')).toBe('1\n555');
  });

  it('brings an earlier result back, also after a restart and for a removed job', async () => {
    const { sh, list } = await workIn({ keep: '' });
    const job = await sh(
      `skein run -- sh -c 'echo 1 > r'; skein submit --only-named --wait -- sh -c 'echo 2 > $(echo r)'`,
    );
    await sh(`skein remove ${job}`);
    await machine().stop();
    await machine().start();
    await sh(`until skein undo ${job} --yes; do sleep 0.2; done`);
    expect([await list(), await sh('cat r')]).toEqual([['keep', 'r'], '1']);
  });

  it('must be possible for every deletion and replacement', async () => {
    const { sh, said } = await workIn({ 'a.txt': 'a', 'b.txt': 'b' });
    await sh('for name in a b; do head -c 3000000 /dev/zero >> $name.txt; done; skein keep 1M');
    try {
      expect(await said('run --apply -- rm a.txt')).toMatch(/kept here: a.txt\. There is no room/);
      expect(await said(`run --apply -- sh -c 'echo new > a.txt' a.txt`)).toContain(
        'a.txt was kept, because there is no room',
      );
      expect(await said(`here -- sh -c 'echo new > b.txt'`)).toMatch(/b\.txt was kept.*exit 125$/s);
      expect(await sh('wc -c < a.txt; wc -c < b.txt')).toBe('3000001\n3000001');
    } finally {
      await sh('skein keep auto');
    }
  });
});

describe('a list of tasks in a project', slow, () => {
  it('runs in the subfolder with the whole repository, but without secrets', async () => {
    const { sh, said, cwd } = await workIn({
      '.env': 'A=1',
      'inc/h': 'h',
      'src [1]/a.c': 'a',
      'src [1]/b.c': 'b',
      'lib/l.c': 'l',
      '.gitignore': '*.o',
    });
    const build = `here --exclude ../.env --new-only --each-file '*.c' '../lib/*.c' --output '{noext}.o' -- sh -c 'cat {file} ../inc/h b.c ../.env > {noext}.o; true'`;
    const inSource = (command: string) => sh(`cd 'src [1]'; set +x; skein ${command} 2>&1`);
    await sh('git init -q');
    expect(await inSource(build)).toContain(`Sending the folder ${cwd} (5 files`);
    expect(await sh('cat */*.o')).toBe('lhbahbbhb');
    await sh('echo more >> "src [1]/a.c"; echo n > "src [1]/new.c"; rm lib/l.o');
    expect(await inSource(build)).toMatch(/3 of 3 tasks succeeded/);
    await sh('echo 2 >> inc/h');
    expect(await inSource(build)).toContain('4 of 4 tasks succeeded');
    expect(await sh('skein submit -k --project --input .env -- cat .env')).toBe('A=1');
    expect(await said('submit --wait --project --input . -- cat .env')).toMatch(/look like secrets.*exit 2$/s);
  });

  it('shows large items to every task, and replaces their earlier results', async () => {
    const { sh, said } = await workIn({ note: '' });
    await sh('for name in a b; do head -c 40000000 /dev/urandom > $name.raw; done');
    const copy = `here --each-file '*.raw' -- sh -c 'ls > {stem}.seen; date +%N | cat - {file} > {stem}.out'`;
    expect(await said(copy)).toContain('every machine gets all of them');
    expect(await said(copy)).toMatch(/Replaced here \(4\).*exit 0$/s);
    expect(await sh('echo $(grep raw a.seen) $(ls)')).toBe('a.raw b.raw a.out a.raw a.seen b.out b.raw b.seen note');
  });

  it('ends with Ctrl+C, and deletes nothing then', async () => {
    const { sh } = await workIn({ 'a.txt': 'a', 'b.txt': 'b' });
    const script = `set -m; skein here --apply --each-file '*.txt' -- sh -c 'rm {file}; sleep 60' 2> ../said & until grep -q '^Job' ../said; do sleep 0.1; done; sleep 1; kill -INT -$!; wait $! || echo $?`;
    expect([await sh(script), await sh('skein wait last || echo $? *.txt')]).toEqual(['130', '11 a.txt b.txt']);
  });

  it('runs again with --new-only for a file whose edit was reverted', async () => {
    const { sh } = await workIn({ 'a.txt': 'a', 'b.txt': 'b' });
    const edit = `skein here --new-only --each-file '*.txt' -- sed -i s/$/x/ {file}`;
    expect(await sh(`${edit}; printf a > a.txt; ${edit}; cat *.txt`)).toBe('axbx');
  });

  it('is a key of job files and workflow steps', async () => {
    const flow = `project: true\nsteps:\n  each:\n    each-file: '*.in'\n    command: sh -c 'cat {file} $(echo ../to)p > {stem}.part'\n  all:\n    gather: each\n    command: sh -c 'cat {results} *.in > all'\n`;
    const { sh } = await workIn({ top: 't', 'sub/a.in': 'a', 'sub/b.in': 'b', 'sub/flow.yaml': flow });
    expect(await sh('git init -q; skein submit -f sub/flow.yaml --wait > /dev/null; cat sub/all')).toBe('atbtab');
  });

  it('is an option of the API and of the Python library', async () => {
    const { sh, cwd } = await workIn({ top: 't', 'sub/a.in': 'a' });
    await sh('git init -q');
    const { job } = await machine().api.tasks.submit({ argv: ['cat', '../top'], cwd: `${cwd}/sub`, project: true });
    expect(await sh(`skein wait ${job}; skein logs ${job}`)).toBe('t');
    const script = `import skein\nfor task in skein.Skein().submit(["cat", "{file}", "../top"], files="*.in", project=True).results(): print(task.text())`;
    expect(
      await sh(
        `cd sub; PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=${import.meta.dirname}/../../../python python3 -c '${script}'`,
      ),
    ).toBe('at');
  });
});

describe('the files that a plain job does not get', slow, () => {
  it('are named after a failure, but not by a run that succeeds in a script', async () => {
    const { said } = await workIn({ 'named.txt': '', 'other.txt': '' });
    const hint = /do not see other\.txt\. .*--input FILE.*--project/;
    expect(await said('run -- cat named.txt')).not.toMatch(hint);
    expect(await said('run -- grep x named.txt')).not.toMatch(hint);
    expect(await said(`run --only-named -- sh -c 'echo; exit 3'`)).not.toMatch(hint);
    expect(await said('run -- grep -f missing named.txt')).toMatch(hint);
    await said('submit -- cat missing named.txt');
    expect(await said('wait last')).toMatch(hint);
    expect(await said('submit --input named.txt -- true')).not.toMatch(hint);
    expect(await said(`submit --each-file '*.txt' -- true`)).not.toContain('do not see');
  });

  it('do not include the folder or the wildcard of a task, with --only-named', async () => {
    const { sh } = await workIn({
      'a/1': 'a',
      'a/deep/2': 'A',
      'b/1': 'b',
      'a-1.txt': 'x',
      'b-1.txt': 'y',
      list: 'a\nb\n',
    });
    const command = `sh -c 'find {} -type f | sort | xargs cat; cat {}-*.txt; ls | wc -l'`;
    expect((await sh(`skein submit -k --only-named --each-line list -- ${command}`)).replace(/\s/g, '')).toBe(
      'aAx2by2',
    );
  });

  it('include dependencies, for which --setup is offered only after a failure', async () => {
    const { said } = await workIn({ 'node_modules/a.js': '', 'main.js': '' });
    expect(await said('here -- true')).not.toContain('--setup');
    expect(await said('here -- cat node_modules/a.js')).toMatch(/stay here: node_modules.*--setup/);
    expect(await said(`here -- sh -c 'kill -INT $$'`)).not.toContain('--setup');
    expect(await said('here -- no-such-program')).not.toContain('stay here');
  });

  it('include edits of inputs that --output does not name', async () => {
    const { sh, said } = await workIn({ in: 'old' });
    const edit = `run --no-apply --input in --output out -- sh -c 'echo newer > in; touch out'`;
    expect(await said(edit)).toContain('not returned, because --output does not name them: in.');
    expect(await sh('cat in')).toBe('old');
  });
});
