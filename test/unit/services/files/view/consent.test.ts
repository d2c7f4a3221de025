import { chmod } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { failureError } from '../../../../../shared/domain/failure.ts';
import type { Reply } from '../../../../../shared/contract/questions.ts';
import { toViewPath } from '../../../../../src-main/services/files/view/view-paths.ts';
import { never, privateKey, submitterDisk, worker } from './submitter-disk.ts';

describe('without a question, a task gets', () => {
  it('its folder, its repository and what was typed', async () => {
    const files = ['project/src/a.c', 'project/.git/config', 'project/out/big', 'Music/a.wav', 'Films/2020/b.mp4'];
    const disk = await submitterDisk({
      ...Object.fromEntries(files.map((name) => [name, name])),
      'project/.gitignore': 'out',
    });
    const task = await disk.run({ folder: 'project/src', root: 'project', typed: ['Music/a.wav', 'Films'] });
    expect(await Promise.all(files.map(task.cat))).toEqual(files);
    expect([await task.ls('project/out'), await task.ls('Films/2020')]).toEqual([['big'], ['b.mp4']]);
    expect(disk.questions()).toEqual([]);
  });

  it('the history of a linked work tree', async () => {
    const disk = await submitterDisk({
      'project/.git': 'gitdir: ../main/.git/worktrees/w',
      'main/.git/worktrees/w/commondir': '../..',
      'main/.git/HEAD': 'ref',
      'main/a.c': '',
    });
    const task = await disk.run();
    expect([await task.cat('main/.git/HEAD'), await task.cat('main/a.c')]).toEqual(['ref', null]);
    expect(disk.questions()).toEqual(['open elsewhere main/a.c']);
  });

  it('the fonts, and none of the other hidden folders and caches', async () => {
    const disk = await submitterDisk({
      '.local/share/fonts/office.ttf': 'font',
      '.local/share/keyrings/login': '',
      '.config/app/profile/cookies': '',
      '.cache': { link: 'Library/Cookies' },
      'Library/Cookies/all': '',
      'Library/CloudStorage/Box/a.txt': '',
    });
    const task = await disk.run();
    expect([await task.ls('.local/share/fonts'), await task.cat('.local/share/fonts/office.ttf')]).toEqual([
      ['office.ttf'],
      'font',
    ]);
    const names = [
      '.local/share',
      '.local/share/keyrings',
      '.config/app/profile',
      '.cache',
      'Library/Cookies',
      'Library/CloudStorage/Box/a.txt',
    ];
    expect(await Promise.all(names.map(task.exists))).toEqual([true, false, false, false, false, true]);
    expect([await task.ls('.local/share'), disk.questions()]).toEqual(['denied', []]);
  });

  it('a job’s folder and a typed file among the hidden folders', async () => {
    const disk = await submitterDisk({ '.config/vim/rc': 'rc', '.config/app/1/a': 'a', '.config/app/1/b': 'b' });
    const task = await disk.run({ folder: '.config/vim', typed: ['.config/app/1/a'] });
    expect(await Promise.all(['vim/rc', 'app/1/a', 'app/1/b'].map((name) => task.cat(`.config/${name}`)))).toEqual([
      'rc',
      'a',
      null,
    ]);
    expect(disk.questions()).toEqual([]);
  });

  it('only those entries of /tmp that hold its folder or a typed path', async () => {
    const disk = await submitterDisk({ '../tmp/x/job/a': 'a', '../tmp/x/b': '', '../tmp/in': 'in', '../tmp/y/c': '' });
    const task = await disk.run({ folder: '../tmp/x/job', typed: ['../tmp/in'] });
    expect([await task.cat('../tmp/x/job/a'), await task.cat('../tmp/in')]).toEqual(['a', 'in']);
    expect([await task.exists('../tmp/x/b'), await task.exists('../tmp/y')]).toEqual([true, false]);
    expect([await task.ls('../tmp'), disk.questions()]).toEqual(['denied', []]);
  });

  it('everything if it runs on the submitter', async () => {
    const disk = await submitterDisk({ '.gitconfig': 'a', 'project/.env': 'b', 'Mail/c': 'c', 'project/id_rsa': 'd' });
    disk.user.isThere = false;
    const task = await disk.run({}, { worker: { ...worker, isSubmitter: true } });
    const names = ['.gitconfig', 'project/.env', 'Mail/c', 'project/id_rsa'];
    expect([await Promise.all(names.map(task.cat)), disk.questions()]).toEqual([['a', 'b', 'c', 'd'], []]);
  });

  it('dependencies, unless they do not fit the worker', async () => {
    const files = ['project/node_modules/a/index.js', 'project/env/lib/b.py', 'project/node_modules/c/typed.js'];
    const disk = await submitterDisk({
      ...Object.fromEntries(files.map((name) => [name, 'x'])),
      'project/env/pyvenv.cfg': '',
    });
    const job = await disk.submit({ typed: ['project', 'project/node_modules/c/typed.js'] });
    const unfit = disk.taskOn(job.attempt({ worker: { ...worker, sharesDependencies: false } }));
    expect(await Promise.all(files.map(disk.taskOn(job.attempt()).cat))).toEqual(['x', 'x', 'x']);
    expect(await Promise.all(files.map(unfit.cat))).toEqual([null, null, 'x']);
  });
});

describe('a task is never offered', () => {
  it('keys, by name or by content', async () => {
    const keys = { id_ed25519: 'x', deploy: privateKey, 'tls.pem': privateKey, '.ssh/config': '' };
    const inProject = Object.entries(keys).map(([name, text]) => [`project/${name}`, text] as const);
    const disk = await submitterDisk({
      ...Object.fromEntries(inProject),
      'project/id_ed25519.pub': 'public',
      'project/ca.pem': '-----BEGIN CERTIFICATE',
    });
    disk.user.reply = () => 'file';
    const task = await disk.run({ typed: ['project/id_ed25519'] });
    expect(await Promise.all(inProject.map(([name]) => task.cat(name)))).toEqual([null, null, null, null]);
    expect([await task.cat('project/id_ed25519.pub'), await task.cat('project/ca.pem')]).not.toContain(null);
    expect(disk.questions()).toEqual([]);
    expect([...task.source.served.withheld.values()]).toEqual(['key', 'key', 'key', 'key']);
  });

  it('the home of this node or of another', async () => {
    const disk = await submitterDisk({
      'skein/notes': '',
      'project/other/state.lock.holder': '1\n',
      'project/other/identity.key': '\x08\x01\x12\x40',
      'project/other/api-token': 'token',
      'project/other/mine.txt': '',
    });
    const task = await disk.run({ typed: ['skein/notes', 'project/other/api-token'] });
    expect([await task.exists('skein'), await task.cat('skein/notes')]).toEqual([false, null]);
    expect([await task.ls('project/other'), disk.questions()]).toEqual([['mine.txt'], []]);
  });

  it.runIf(process.platform === 'linux')('the node’s own process, even through a typed path', async () => {
    const disk = await submitterDisk({});
    const task = await disk.run({ typed: ['/proc/self/environ', '/dev/stdout', '/'] });
    expect([await task.exists('/proc'), await task.exists(`/proc/${process.pid}/environ`)]).toEqual([false, false]);
    expect(await task.source.destinationOf(disk.path('bin/ls'), false, never)).toBe('declined');
    expect(disk.questions()).toEqual(['change elsewhere bin/ls']);
  });

  it('excluded files, inside and outside its folder', async () => {
    const hidden = ['project/build/a', 'project/b.log', 'project/c.raw', 'Data/d.log', 'Data/e.csv', 'private/f'];
    const shown = ['project/src/build/g', 'build/h', 'Data/i'];
    const disk = await submitterDisk({
      ...Object.fromEntries([...hidden, ...shown].map((name) => [name, ''])),
      'project/.skeinignore': '*.raw',
      'Data/.skeinignore': 'e.csv',
    });
    const patterns = ['./build', '*.log', '../private', 'anna'];
    const task = await disk.run({ typed: ['Data'], exclude: { base: disk.local('project'), patterns } });
    expect(await Promise.all(hidden.map(task.exists))).not.toContain(true);
    expect(await Promise.all(shown.map(task.exists))).not.toContain(false);
    expect(await task.ls('project')).toEqual(['.skeinignore', 'src']);
  });

  it('what an earlier answer has kept here', async () => {
    const disk = await submitterDisk({
      'project/.gitignore': 'data\nout\nnode_modules',
      'project/.git/HEAD': '',
      'project/data/a': '',
      'project/out/b': '',
      'project/node_modules/c': '',
      'project/.env': '',
    });
    const subjects = [
      { type: 'git' },
      { type: 'pattern', folder: '.', line: 'data' },
      { type: 'secret', path: '.env' },
    ] as const;
    const answered = await disk.run({ answers: subjects.map((subject) => ({ subject, travels: false })) });
    expect(await answered.ls('project')).toEqual(['.gitignore', 'node_modules', 'out']);
    const flagged = await disk.run({ keepsIgnored: true, typed: ['project/data'] });
    expect(await flagged.ls('project')).toEqual(['.env', '.git', '.gitignore', 'data', 'node_modules']);
    expect(await flagged.ls('project/data')).toEqual(['a']);
  });
});

describe('a question', () => {
  it('names the program, the machine, the file and its folder', async () => {
    const disk = await submitterDisk({ 'Data/a.csv': 'a' });
    const task = await disk.run();
    expect(await task.source.open(await task.file('Data/a.csv'), 'R\x1b[2J', never)).toBe('denied');
    expect(disk.user.asked).toEqual([
      {
        job: 7,
        machine: 'worker',
        program: 'R?[2J',
        access: 'open',
        reason: 'elsewhere',
        isFolder: false,
        isFolderWanted: false,
        path: disk.local('Data/a.csv'),
        folder: disk.local('Data'),
      },
    ]);
  });

  it.each([
    ['file', ['a', 'b', 'c'], 3],
    ['folder', ['a', 'b', 'c'], 1],
    ['no', [null, null, null], 3],
  ] as const)('that is answered with %s is remembered for later jobs', async (reply, contents, count) => {
    const files = { 'Data/a': 'a', 'Data/b': 'b', 'Data/deep/c': 'c' };
    const disk = await submitterDisk(files);
    disk.user.reply = () => reply;
    for (const task of [await disk.run(), null]) {
      const { cat } = task ?? (await disk.run());
      expect(await Array.fromAsync(Object.keys(files).values().map(cat))).toEqual(contents);
    }
    expect(disk.questions()).toHaveLength(count);
  });

  it('about a listing leaves the folder’s names and files as they were', async () => {
    const disk = await submitterDisk({ 'Data/a': 'a' });
    const task = await disk.run();
    expect([await task.ls('Data'), await task.ls('Data'), await task.exists('Data/a')]).toEqual([
      'denied',
      'denied',
      true,
    ]);
    expect([await task.cat('Data/a'), await task.exists('Data/a')]).toEqual([null, false]);
    expect(disk.questions()).toEqual(['list elsewhere Data', 'open elsewhere Data/a']);
  });

  it('is asked for each secret, also in a folder that was sent or typed', async () => {
    const disk = await submitterDisk({
      'project/.env': 'a',
      'project/job.yaml': 'webhook: https://hooks.example/1',
      'Data/b': 'b',
      'Data/passwords.csv': 'c',
      'Typed/.env': 'd',
      'Typed/prod.env': 'e',
    });
    disk.user.reply = () => 'folder';
    const task = await disk.run({ typed: ['Typed', 'Typed/prod.env'], jobFileNames: /\.yaml$/ });
    for (const name of [
      'project/.env',
      'project/job.yaml',
      'Data/b',
      'Data/passwords.csv',
      'Typed/.env',
      'Typed/prod.env',
    ])
      expect(await task.cat(name)).not.toBeNull();
    expect(disk.questions()).toEqual([
      'open secret project/.env',
      'open secret project/job.yaml',
      'open elsewhere Data/b',
      'open secret Data/passwords.csv',
      'open secret Typed/.env',
    ]);
    expect(disk.user.remembered.map(({ type }) => type)).toEqual(['path', 'path', 'folder', 'path', 'path']);
  });

  it.each([
    ['Downloads', false],
    ['project', true],
  ] as const)('is asked for an unnamed file in the wide folder %s', async (folder, isOnlyNamed) => {
    const disk = await submitterDisk({ [`${folder}/a`]: 'a', [`${folder}/letter`]: '', [`${folder}/.git/HEAD`]: '' });
    const task = await disk.run({ folder, typed: [`${folder}/a`], isOnlyNamed });
    expect(await task.ls(folder)).toEqual(['.git', 'a', 'letter']);
    expect([await task.cat(`${folder}/a`), await task.cat(`${folder}/letter`)]).toEqual(['a', null]);
    expect(disk.questions()).toEqual([`open wide ${folder}/letter`]);
  });

  it('is not asked in an ordinary folder of a wide repository', async () => {
    const disk = await submitterDisk({ 'Documents/thesis/a': 'a', 'Documents/tax': '' });
    const task = await disk.run({ folder: 'Documents/thesis', root: 'Documents' });
    expect([await task.cat('Documents/thesis/a'), await task.cat('Documents/tax')]).toEqual(['a', null]);
    expect(disk.questions()).toEqual(['open wide Documents/tax']);
  });

  it('sends a wide folder for one job, and the home without its subfolders', async () => {
    const files = ['Downloads/a', 'Downloads/deep/b', 'c.txt', 'd.txt', 'Mail/e'];
    const disk = await submitterDisk(Object.fromEntries(files.map((name) => [name, ''])));
    disk.user.reply = () => 'folder';
    await Array.fromAsync(files.values().map((await disk.run()).cat));
    expect(disk.questions()).toEqual(['Downloads/a', 'c.txt', 'Mail/e'].map((name) => `open elsewhere ${name}`));
    expect(disk.user.remembered).toEqual([{ type: 'folder', path: disk.local('Mail'), travels: true }]);
  });

  it.each([{ folder: 'Documents' }, { folder: '.', typed: ['Documents'] }])(
    'deep in a wide folder that is the job’s or was typed offers all of it for one job: %j',
    async (scope) => {
      const files = ['Documents/tax/2026/a', 'Documents/letters/b', 'Documents/c', 'Mail/old/d'];
      const disk = await submitterDisk(Object.fromEntries(files.map((name) => [name, ''])));
      disk.user.reply = () => 'folder';
      await Array.fromAsync(files.values().map((await disk.run(scope)).cat));
      expect(disk.user.asked.map(({ folder }) => folder)).toEqual(['Documents', 'Mail/old'].map(disk.local));
      expect(disk.user.remembered.map(({ path }) => path)).toEqual([disk.local('Mail/old')]);
    },
  );

  it('about a settings file is asked once, and only if somebody is there', async () => {
    const disk = await submitterDisk({
      '.gitconfig': 'a',
      '.dotfiles/vimrc': 'b',
      '.vimrc': { link: '.dotfiles/vimrc' },
    });
    disk.user.reply = () => 'file';
    const readBoth = async () =>
      Array.fromAsync(['.gitconfig', '.dotfiles/vimrc'].values().map((await disk.run()).cat));
    disk.user.isThere = false;
    expect([await (await disk.run()).exists('.gitconfig'), await readBoth()]).toEqual([false, [null, null]]);
    disk.user.isThere = true;
    expect(await readBoth()).toEqual(['a', 'b']);
    disk.user.isThere = false;
    expect(await readBoth()).toEqual(['a', 'b']);
    expect(disk.questions()).toEqual(['open setting .gitconfig', 'open setting .dotfiles/vimrc']);
  });

  it('is asked about each file in ~/.config and its subfolders, also through a link, and never lists them', async () => {
    const disk = await submitterDisk({
      '.config/black': 'a',
      '.config/git/ignore': 'b',
      '.config/ruff': { link: '../dotfiles/ruff' },
      'dotfiles/ruff/ruff.toml': 'c',
      '.config/browser/Default/Cookies': 'd',
    });
    const names = ['.config/black', '.config/git/ignore', 'dotfiles/ruff/ruff.toml', '.config/browser/Default/Cookies'];
    const readAll = async () => Array.fromAsync(names.values().map((await disk.run()).cat));
    disk.user.reply = () => 'file';
    disk.user.isThere = false;
    expect(await readAll()).toEqual([null, null, null, null]);
    disk.user.isThere = true;
    expect([await readAll(), await (await disk.run()).ls('.config/git')]).toEqual([['a', 'b', 'c', null], 'denied']);
    expect(disk.questions()).toEqual(names.slice(0, 3).map((name) => `open setting ${name}`));
  });

  it('is asked once about a program’s data in ~/.local/share, at any depth', async () => {
    const names = ['.local/share/pandoc/templates/a.html', '.local/share/pandoc/filters/b.lua'];
    const disk = await submitterDisk(Object.fromEntries(names.map((name) => [name, 'x'])));
    const readAll = async () => Array.fromAsync(names.values().map((await disk.run()).cat));
    disk.user.reply = () => 'folder';
    disk.user.isThere = false;
    expect(await readAll()).toEqual([null, null]);
    disk.user.isThere = true;
    expect(await readAll()).toEqual(['x', 'x']);
    expect(disk.questions()).toEqual([`open setting ${names[0]}`]);
  });

  it('that nobody can answer fails the task, unless it is about a settings file', async () => {
    const disk = await submitterDisk({ '.gitconfig': '', 'Data/a': '' });
    disk.user.reply = () => Promise.reject(failureError('needs-answer', 'no terminal'));
    const task = await disk.run();
    expect(await task.cat('.gitconfig')).toBeNull();
    await expect(task.cat('Data/a')).rejects.toHaveProperty('failure.code', 'needs-answer');
    expect(disk.user.remembered).toEqual([]);
  });

  it('of several tasks is asked once, and again only if its task has ended', async () => {
    const disk = await submitterDisk({ 'Data/a': 'a', 'Data/b': 'b' });
    const answer = Promise.withResolvers<Reply>();
    const cancelled = new AbortController();
    disk.user.reply = (_, signal) =>
      signal === never
        ? answer.promise
        : new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('withdrawn'))));
    const job = await disk.submit();
    const first = disk.taskOn(job.attempt({ ended: cancelled.signal })).cat('Data/a');
    await expect.poll(disk.questions).toHaveLength(1);
    const others = ['Data/a', 'Data/a', 'Data/b'].map((name) => disk.taskOn(job.attempt()).cat(name));
    cancelled.abort();
    await expect(first).rejects.toThrow('withdrawn');
    await expect.poll(disk.questions).toHaveLength(2);
    answer.resolve('folder');
    expect([await Promise.all(others), disk.questions().length]).toEqual([['a', 'a', 'b'], 2]);
  });

  it('is never raised by reading or listing ahead', async () => {
    const names = ['project/a', 'project/.env', 'project/deploy', 'Data/b'];
    const disk = await submitterDisk({
      'project/a': 'a',
      'project/.env': '',
      'project/deploy': privateKey,
      'Data/b': '',
    });
    const { source, file } = await disk.run();
    const contents = await source.readAhead(await Promise.all(names.map(file)));
    expect(contents).toEqual([Buffer.from('a'), null, null, null]);
    expect(await source.listAhead(disk.path('Data'))).toBeNull();
    expect([await source.listAhead(disk.path('project')), disk.questions()]).toMatchObject([{ length: 3 }, []]);
  });

  it('cannot be avoided by reading without opening', async () => {
    const disk = await submitterDisk({ 'Data/a': 'a' });
    const { source, file } = await disk.run();
    await expect(source.read(await file('Data/a'), 0, 1, never)).rejects.toHaveProperty(
      'failure.code',
      'not-authorised',
    );
    expect(disk.questions()).toEqual(['open elsewhere Data/a']);
  });
});

describe('a change', () => {
  it.each([
    ['project/new/a.o', true, null],
    ['project/id_rsa', true, null],
    ['Exports/2027', true, null],
    ['Exports/2027/typed.pdf', true, null],
    ['../tmp/out.pdf', true, null],
    ['../tmp/scratch/out.pdf', false, 'change elsewhere ../tmp/scratch/out.pdf'],
    ['.bashrc', false, null],
    ['.config/autostart/a.desktop', false, null],
    ['skein/a', false, null],
    ['project/a.log', false, null],
    ['project/settings/a.desktop', false, null],
    ['project/.env', false, 'change secret project/.env'],
    ['Exports/other.pdf', false, 'change elsewhere Exports/other.pdf'],
    ['project/data/a', false, 'change elsewhere Data/a'],
  ])('to %s is delivered: %s', async (name, isDelivered, question) => {
    const disk = await submitterDisk({
      'project/.env': '',
      'project/.skeinignore': '*.log',
      'project/data': { link: '../Data' },
      'project/settings': { link: '../.config' },
      'Data/b': '',
      '.config/c': '',
    });
    const { source } = await disk.run({ typed: ['Exports/2027/typed.pdf'] });
    const destination = await source.destinationOf(toViewPath(disk.local(name)), false, never);
    expect([typeof destination === 'string' ? null : destination.local, disk.questions()]).toEqual([
      isDelivered ? disk.local(name) : null,
      question ? [question] : [],
    ]);
  });
});

it.skipIf(process.platform === 'win32' || process.getuid?.() === 0)(
  'settings that programs may read, but that cannot be listed, are not skipped',
  async () => {
    const disk = await submitterDisk({ '.config/git/config': '' });
    onTestFinished(() => chmod(disk.local('.config'), 0o700));
    await chmod(disk.local('.config'), 0o100);
    await expect(disk.run()).rejects.toThrow('.config');
    // A local command has no settings either.
    await chmod(disk.local('.config'), 0);
    expect(await (await disk.run()).cat('.config/git/config')).toBeNull();
  },
);
