import { describe, expect, it } from 'vitest';
import { household } from './household.ts';

const { folder, machine } = household(['ada', 'bob', 'cy'], { slots: 2 });
const slow = { timeout: 120_000 };

const on = (name: string, command: string, flags = '') => `skein here --on ${name} ${flags} -- sh -c '${command}'`;

describe('an ignored file that has come back', slow, () => {
  it('is dropped everywhere once I have changed it, is named, and is never replaced unless it was sent', async () => {
    const { sh } = await folder({ '.gitignore': '*.csv\n' });
    const prepare = (name: string) => on(name, 'echo 900 > w.csv', '--output w.csv');
    await sh(`${prepare('bob')}; ${prepare('cy')}; echo 9 > w.csv`);
    for (const name of ['bob', 'cy'])
      expect(await sh(`${on(name, 'cat w.csv || echo none')} 2>&1`)).toMatch(
        /not sent: w\.csv\..*--input w\.csv.*none/s,
      );
    expect(await sh(`${prepare('bob')} 2>&1`)).toContain('w.csv was kept, because you have changed it');
    expect(await sh(`cat w.csv; ${on('bob', 'cat w.csv || echo none')}`)).toBe('9\nnone');
    expect(await sh(`${on('bob', 'cat w.csv; echo 10 > w.csv', '--input w.csv')} 2>&1; cat w.csv`)).toBe('9\n10');
  });

  it('stays while mine is the same, also after a new date, and goes where another machine has made a newer one', async () => {
    const { sh } = await folder({ '.gitignore': '*.csv\n' });
    await sh(`${on('bob', 'echo first > w.csv', '--output w.csv')}; touch w.csv`);
    expect(await sh(`${on('bob', 'cat w.csv')} 2>&1`)).toBe('first');
    await sh(on('cy', 'echo second > w.csv', '--output w.csv'));
    expect(await sh(`${on('bob', 'cat w.csv || echo none')}; ${on('cy', 'cat w.csv')}`)).toBe('none\nsecond');
  });

  it('takes its deleted folder along, once, and leaves the caches that never came back', async () => {
    const { sh } = await folder({ '.gitignore': 'public\ncache\n' });
    await sh(on('bob', 'mkdir public cache; touch public/old public/unreturned cache/kept', '--output public/old'));
    await sh('rm -r public');
    await machine('ada').stop();
    await machine('ada').start();
    const list = 'find * -type f | sort | xargs';
    expect(await sh(on('bob', `mkdir -p public; touch public/new; ${list}`))).toBe('cache/kept public/new');
    expect(await sh(on('bob', list))).toBe('cache/kept public/new');
  });

  it('follows mine also if it was appended to', async () => {
    const { sh } = await folder({ '.gitignore': '*.csv\n' });
    await sh(`${on('bob', 'echo 900 >> w.csv', '--output w.csv')}; echo 9 > w.csv`);
    expect(await sh(`${on('bob', 'cat w.csv || echo none')} 2>&1`)).toMatch(/not sent: w\.csv\..*none/s);
    expect(await sh(`rm w.csv; ${on('bob', 'echo 1 >> w.csv', '--output w.csv')}; cat w.csv`)).toBe('1');
  });

  it('has each line once if the tasks of a list append to it', async () => {
    const { sh } = await folder({ '.gitignore': '*.csv\n', 'add.sh': 'echo $1 >> all.csv\n' });
    const list = 'skein here --array 1-8 --output all.csv -- sh add.sh {}';
    expect(await sh(`${list}; sort all.csv | xargs`)).toBe('1 2 3 4 5 6 7 8');
  });

  it('goes with its deleted folder, also where that folder was never sent', async () => {
    const { sh } = await folder({ '.gitignore': '*.cache\n' });
    await sh(`${on('bob', 'mkdir site; touch site/page site/x.cache')}; ${on('cy', 'true')}; rm -r site`);
    expect(await sh(`${on('bob', 'ls')}; ls`)).toBe('');
  });

  it('is named where a command lacks it, and can be restored if that command has replaced it', async () => {
    const script = 'cat history.csv day > new; mv new history.csv\n';
    const { sh } = await folder({ '.gitignore': '*.csv\n', 'add.sh': script, day: 'mon\n' });
    const add = (name: string) => `skein here --on ${name} --output history.csv -- sh add.sh 2>&1`;
    await sh(`${add('bob')}; echo tue > day`);
    expect(await sh(`${on('cy', 'true')} 2>&1`)).toMatch(/ran without these ignored files.*: history\.csv\./);
    expect(await sh(add('cy'))).toContain('not given your version');
    expect(await sh('skein undo --yes > /dev/null 2>&1; cat history.csv')).toBe('mon');
  });

  it('is named if the command deletes it', async () => {
    const { sh } = await folder({ '.gitignore': 'public\n' });
    await sh(on('bob', 'mkdir -p public/old; touch public/old/page public/index', '--output public'));
    expect(await sh(`${on('bob', 'rm -r public/old')} 2>&1`)).toContain('yours stay: public/old/page. To');
  });

  it('follows mine also if it was not ignored for a while', async () => {
    const { sh } = await folder({ '.gitignore': 'out\n' });
    await sh(on('bob', 'mkdir out; echo old > out/a', '--output out'));
    await sh(`: > .gitignore; echo fixed > out/a; ${on('cy', 'true')}; echo out > .gitignore`);
    expect(await sh(`${on('bob', 'cat out/a || echo none')} 2>&1`)).toMatch(/not sent: out\/a\..*none/s);
  });

  it('has the set-up run again if that had made it', async () => {
    const { sh } = await folder({ '.gitignore': 'data\n' });
    const run = on(
      'bob',
      'cat data/set',
      `--output data --setup 'echo setting up; mkdir -p data; echo made > data/set'`,
    );
    await sh(run);
    expect(await sh(`${run} 2>&1`)).toBe('made');
    expect(await sh(`rm data/set; ${run} 2>&1`)).toMatch(/^setting up\nmade|^made\nsetting up/);
    expect(await sh(`echo mine > data/set; ${run} 2>&1`)).toContain('setting up');
    expect(await sh(`${run} 2>&1`)).not.toContain('setting up');
  });
});

describe('a workspace', slow, () => {
  it('is empty after --fresh, on every machine and only once', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n', source: '' });
    await sh(`${on('bob', 'touch old.o')}; ${on('cy', 'touch old.o')}`);
    expect(await sh(on('bob', 'ls; touch new.o', '--fresh'))).toBe('source');
    expect(await sh(`${on('bob', 'ls | xargs')}; ${on('cy', 'ls')}`)).toBe('new.o source\nsource');
  });

  it('follows a folder that I have deleted or spelled anew, with its ignored files', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n', 'Utils/Deep/m': '', 'old/n': '' });
    await sh(`${on('bob', 'touch Utils/Deep/m.o old/n.o')}; mv Utils utils; mv utils/Deep utils/deep; rm -r old`);
    expect(await sh(on('bob', 'find * | sort | xargs'))).toBe('utils utils/deep utils/deep/m utils/deep/m.o');
    expect(await sh('ls')).toBe('utils');
  });

  it('keeps an ignored folder of which one file was once sent', async () => {
    const { sh } = await folder({ '.gitignore': 'build\n', 'build/config': '' });
    await sh(on('bob', 'touch build/cache', '--input build/config'));
    expect(await sh(on('bob', 'ls build'))).toBe('cache');
  });

  it('exists once for each slot, and once more', async () => {
    const { sh, cwd } = await folder();
    await sh(`mkdir p; cd p; for n in $(seq 60); do echo $n > $n.in; done
      skein here --on bob --setup 'echo >> ${cwd}/set-ups' --each-file '*.in' -- cp {file} {stem}.out`);
    expect(await sh('ls p/*.out | wc -l')).toBe('60');
    expect(Number(await sh('wc -l < set-ups'))).toBeLessThanOrEqual(3);
  });
});

describe('the system’s own files', slow, () => {
  it('are not sent with a project, unless they are tracked or named', async () => {
    const { sh } = await folder({ 'a.doc': '', '~$a.doc': '', '.DS_Store': '', 'Thumbs.db': '', 'desktop.ini': '' });
    await sh('git init -q; git add -f desktop.ini');
    expect(await sh(on('bob', 'LC_ALL=C ls -A | xargs', '--input Thumbs.db'))).toBe('Thumbs.db a.doc desktop.ini');
  });

  it('are named if the command names them, with advice that works', async () => {
    const { sh } = await folder({ 'a/.DS_Store': '', '.DS_Store': '', 'a/b': '' });
    const clean = (flags = '') => on('bob', 'find . -name .DS_Store -delete', `--apply ${flags}`);
    const advice = /add (--input .*)$/.exec(await sh(`${clean()} 2>&1`))?.[1];
    expect(await sh(`${clean(advice)}; find . -type f`)).toBe('./a/b');
  });

  it('match no wildcard, and make --new-only repeat nothing', async () => {
    const { sh } = await folder({ 'in/a.doc': 'a', 'in/~$a.doc': '', 'lib/tool': '' });
    const submit = `skein submit --new-only --input lib --each-file 'in/*' --keep-order -- echo {name}`;
    expect(await sh(submit)).toBe('a.doc');
    expect(await sh(`touch in/Thumbs.db lib/.DS_Store; ${submit}`)).toBe('');
    expect(await sh(`skein submit --each-file '*/Thumbs.db' --keep-order -- echo {name}`)).toBe('Thumbs.db');
  });
});

describe('what `here` says', slow, () => {
  it('names this machine if it ran here', async () => {
    const { sh } = await folder({ a: '' });
    expect(await sh(`${on('ada', 'true')} 2>&1`)).toContain('On this machine (ada)');
    expect(await sh(`${on('bob', 'true')} 2>&1`)).toBe('');
  });

  it('ends with 0 once a retry has settled a conflict', async () => {
    const { sh, cwd } = await folder({ 'p/1.in': '', 'p/2.in': '', 'p/shared': 'old' });
    const once = `test -e ${cwd}/{stem} || { touch ${cwd}/{stem}; echo {stem} > shared; }`;
    expect(await sh(`cd p; ${on('bob', once, `--apply --each-file '*.in'`)} || echo exit $?`)).toBe('exit 10');
    expect(await sh('skein retry last; skein wait last 2>&1')).toContain('2 of 2 tasks succeeded');
  });

  it('gives advice that brings back all files that stayed, but no cache', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n.cache\n', 'src/a/keep': '', 'src/b/keep': '' });
    const build = 'mkdir -p .cache; touch .cache/CACHEDIR.TAG; for n in $(seq 30); do touch a/$n.o b/$n.o; done';
    const said = await sh(`git init -q; cd src; ${on('bob', build)} 2>&1`);
    expect(said).not.toContain('.cache');
    const advice = /add (--output .*)$/.exec(said)?.[1];
    expect(await sh(`cd src; ${on('bob', build, advice)} 2>&1; find . -name '*.o' | wc -l`)).toBe('60');
  });

  it('does not claim to know whether a large ignored folder has changed', async () => {
    const { sh } = await folder({ '.gitignore': 'big\nsmall\n' });
    const fill =
      'mkdir small; touch small/a; for d in $(seq 50); do mkdir -p big/$d; (cd big/$d; seq 100 | xargs touch); done';
    expect(await sh(`${on('bob', fill)} 2>&1`)).toContain('changed and stayed on the other machine: big, small.');
    expect(await sh(`${on('bob', 'true')} 2>&1`)).toMatch(/^Ignored folders that are too large to check.*: big\.$/);
    expect(await sh(`${on('bob', 'touch big/7/new')} 2>&1`)).toContain('changed and stayed on the other machine: big.');
  });
});
