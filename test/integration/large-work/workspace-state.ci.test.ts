import { describe, expect, it } from 'vitest';
import { sharedHousehold } from './household.ts';

const { folder, machine } = sharedHousehold(['ada', 'bob', 'cy']);
const slow = { timeout: 120_000 };

const on = (name: string, command: string, flags = '') => `skein here --on ${name} ${flags} -- sh -c '${command}'`;

describe('an ignored file that has come back', slow, () => {
  it('is an ordinary file of the project, which every machine gets as I have it', async () => {
    const { sh } = await folder({ '.gitignore': '*.csv\n' });
    expect(await sh(`${on('bob', 'echo 900 > w.csv')}; cat w.csv; ${on('cy', 'cat w.csv')}`)).toBe('900\n900');
    expect(await sh(`echo 9 > w.csv; ${on('bob', 'cat w.csv; echo 10 >> w.csv')}; xargs < w.csv`)).toBe('9\n9 10');
    expect(await sh(`rm w.csv; ${on('bob', 'ls')}; ${on('cy', 'ls')}`)).toBe('');
  });

  it('makes what I add to its new folder travel only after my answer, also after a restart', async () => {
    const { sh } = await folder({ '.gitignore': 'public\n' });
    await sh(`${on('bob', 'mkdir public; touch public/old')}; touch public/mine`);
    expect(await sh(`${on('cy', 'true')} 2>&1 || echo exit $?`)).toMatch(/--input public.*exit 2$/s);
    await sh('skein answers --send public');
    await machine('ada').stop();
    await machine('ada').start();
    expect(await sh(on('cy', 'ls public | xargs; rm public/old'))).toBe('mine old');
    expect(await sh('ls public')).toBe('mine');
    expect(await sh(`rm -r public; ${on('bob', 'ls')}`)).toBe('');
  });

  it('does not make my own files in its folder travel', async () => {
    const { sh } = await folder({ '.gitignore': 'data\n', 'data/private': '' });
    await sh(on('bob', 'mkdir data; touch data/result', '--gitignore --output data/result'));
    expect(await sh(`${on('bob', 'true')} 2>&1 || echo exit $?`)).toMatch(/--input data.*exit 2$/s);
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
});

describe('a workspace', slow, () => {
  it('is empty after --fresh, on every machine and only once', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n', source: '' });
    await sh(`${on('bob', 'touch old.o', '--gitignore')}; ${on('cy', 'touch old.o', '--gitignore')}`);
    expect(await sh(on('bob', 'ls; touch new.o', '--fresh --gitignore'))).toBe('source');
    expect(await sh(`${on('bob', 'ls | xargs', '--gitignore')}; ${on('cy', 'ls', '--gitignore')}`)).toBe(
      'new.o source\nsource',
    );
  });

  it('follows a folder that I have deleted or spelled anew, with its ignored files', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n', 'Utils/Deep/m': '', 'old/n': '' });
    await sh(
      `${on('bob', 'touch Utils/Deep/m.o old/n.o', '--gitignore')}; mv Utils utils; mv utils/Deep utils/deep; rm -r old`,
    );
    expect(await sh(on('bob', 'find * | sort | xargs', '--gitignore'))).toBe(
      'utils utils/deep utils/deep/m utils/deep/m.o',
    );
    expect(await sh('ls')).toBe('utils');
  });

  it('keeps an ignored folder of which one file was once sent', async () => {
    const { sh } = await folder({ '.gitignore': 'build\n', 'build/config': '' });
    await sh(on('bob', 'touch build/cache', '--input build/config'));
    expect(await sh(on('bob', 'ls build', '--gitignore'))).toBe('cache');
  });

  it('returns what a late task of a list has written through a hard link elsewhere', async () => {
    const { sh, cwd } = await folder();
    const link = `${cwd}/link`;
    await sh(`mkdir p; cd p; echo old > data.txt
      echo '[ $1 != 40 ] || { ln data.txt ${link} && echo new > ${link} && rm ${link}; }' > edit.sh
      skein here --on bob --array 1-40 -- sh edit.sh {}`);
    expect(await sh('cat p/data.txt')).toBe('new');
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

  it('are sent if the command names them', async () => {
    const { sh } = await folder({ 'a/.DS_Store': '', '.DS_Store': '', 'a/b': '' });
    expect(await sh(`${on('bob', 'find . -name .DS_Store -delete')}; find . -type f`)).toBe('./a/b');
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
    const once = `test -e /.${cwd}/{stem} || { touch /.${cwd}/{stem}; echo {stem} > shared; }`;
    expect(await sh(`cd p; ${on('bob', once, `--apply --each-file '*.in'`)} || echo exit $?`)).toBe('exit 10');
    expect(await sh('skein retry last; skein wait last 2>&1')).toContain('2 of 2 tasks succeeded');
  });

  it('gives advice that brings back all files that stayed, but no cache', async () => {
    const { sh } = await folder({ '.gitignore': '*.o\n.cache\n', 'src/a/keep': '', 'src/b/keep': '' });
    const build = 'mkdir -p .cache; touch .cache/CACHEDIR.TAG; for n in $(seq 30); do touch a/$n.o b/$n.o; done';
    const said = await sh(`git init -q; cd src; ${on('bob', build, '--gitignore')} 2>&1`);
    expect(said).not.toContain('.cache');
    const advice = /add (--output .*)$/.exec(said)?.[1];
    expect(await sh(`cd src; ${on('bob', build, `--gitignore ${advice}`)}; find . -name '*.o' | wc -l`)).toBe('60');
  });

  it('does not claim to know whether a large ignored folder has changed', async () => {
    const { sh } = await folder({ '.gitignore': 'big\nsmall\n' });
    const fill =
      'mkdir small; touch small/a; for d in $(seq 50); do mkdir -p big/$d; (cd big/$d; seq 100 | xargs touch); done';
    expect(await sh(`${on('bob', fill, '--gitignore')} 2>&1`)).toContain(
      'changed and stayed on the other machine: big, small.',
    );
    expect(await sh(`${on('bob', 'true', '--gitignore')} 2>&1`)).toMatch(
      /^Ignored folders that are too large to check.*: big\.$/,
    );
    expect(await sh(`${on('bob', 'touch big/7/new', '--gitignore')} 2>&1`)).toContain(
      'changed and stayed on the other machine: big.',
    );
  });
});
