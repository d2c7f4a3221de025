import { chmod, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { succeed, useMixedSwarm, writeFiles } from './mixed-swarm.ts';

const swarm = useMixedSwarm();

async function here(setup: string, code: string) {
  await writeFiles(swarm.linFolder, { 'skein.yaml': 'on: win\n' });
  return swarm.lin('here', '--setup', setup, '--', 'node', '-p', code);
}

it('a set-up runs once, prints to standard error, and edited files keep their modes', async () => {
  const script = join(swarm.linFolder, 'tool');
  await writeFiles(swarm.linFolder, { tool: 'a' });
  await chmod(script, 0o750);
  const run = () =>
    here(
      'mkdir deps && node -p "(40 + 2) + \'-installed\'"',
      'fs.appendFileSync("to" + "ol", "b"), fs.existsSync("deps")',
    );
  const first = await run();
  expect([first.stdout.toString().trim(), first.output]).toEqual(['true', expect.stringContaining('42-installed')]);
  expect((await run()).output).not.toContain('42-installed');
  expect([await readFile(script, 'utf8'), (await stat(script)).mode & 0o777]).toEqual(['abb', 0o750]);
});

it('the lines of a set-up run in turn, until one fails', async () => {
  expect(await succeed(here('# folders\nmkdir a\ncd a\n\nmkdir \\\n  b\n', 'fs.existsSync("a/b")'))).toBe('true');
  expect(await succeed(here('# nothing\n# yet', '1'))).toBe('1');
  const { code, output } = await here('node -e "process.exit(7)"\nmkdir c', '1');
  expect([code === 0, output]).toEqual([false, expect.stringMatching(/set-up.* 7/)]);
});

it('the tasks of a job see the small and large files of their set-up, which are not results', async () => {
  const setup = `node -e "fs.mkdirSync('deps'); for (const n of [1, 99999]) fs.writeFileSync('deps/' + n, Buffer.alloc(n))"`;
  const code = 'fs.writeFileSync("{index}.txt", String(fs.statSync("deps/1").size + fs.statSync("deps/99999").size))';
  await succeed(
    swarm.lin('submit', '--wait', '--on', 'win', '--array', '1-2', '--setup', setup, '--', 'node', '-e', code),
  );
  expect(await readdir(swarm.linFolder)).toEqual(['1.txt', '2.txt']);
  expect(await readFile(join(swarm.linFolder, '2.txt'), 'utf8')).toBe('100000');
});

it('a project on Windows runs on Linux, without the files that it ignores in any case', async () => {
  await writeFiles(swarm.winFolder, {
    'skein.yaml': 'on: lin\n',
    '.gitignore': '*.log\r\n',
    'src/a.txt': '',
    'src/B.LOG': '',
  });
  await succeed(swarm.win('here', '--gitignore', '--', 'sh', '-c', 'ls s?c > list'));
  expect(await readFile(join(swarm.winFolder, 'list'), 'utf8')).toBe('a.txt\n');
});

it('a task gets a home of its own, which keeps caches and no other files', async () => {
  const run = (code: string) => swarm.onWin('--', 'node', '-p', code);
  const ownersHome = await succeed(swarm.winNode('-p', 'os.homedir()'));
  const variables = 'const e = process.env; JSON.stringify([os.homedir(), e.HOMEDRIVE + e.HOMEPATH, e.APPDATA])';
  const [home = '', ...others] = JSON.parse(await succeed(run(variables))) as string[];
  expect(home).not.toBe(ownersHome);
  expect(others).toEqual([home, `${home}\\AppData\\Roaming`]);

  const cached = 'path.join(process.env.LOCALAPPDATA, "cached")';
  await succeed(run(`fs.writeFileSync(${cached}, "kept")`));
  const { code, output } = await run('fs.writeFileSync(path.join(os.homedir(), "letter"), "")');
  expect([code === 0, output]).toEqual([false, expect.stringContaining('~/letter')]);
  expect(await succeed(run(`fs.readFileSync(${cached}, "utf8")`))).toBe('kept');
  expect(await succeed(swarm.onWin('--real-home', '--', 'node', '-p', 'os.homedir()'))).toBe(ownersHome);
});

it('a task has a TEMP of its own and the owner’s TMP, where its moved inputs are found', async () => {
  const ownersTmp = await succeed(swarm.winNode('-p', 'process.env.TMP'));
  const variables = 'JSON.stringify([process.env.TMP, process.env.TEMP])';
  const seen: unknown = JSON.parse(await succeed(swarm.onWin('--', 'node', '-p', variables)));
  expect(seen).toEqual([ownersTmp, expect.stringContaining('skein-task-')]);

  await writeFiles(swarm.linFolder, { 'moved.csv': 'data' });
  const move = `fs.copyFileSync('moved.csv', path.join(process.env.TMP, 'moved.csv')); fs.rmSync('moved.csv')`;
  const { code, output } = await swarm.onWin('--input', 'moved.csv', '--', 'node', '-e', move);
  expect([code === 0, output]).toEqual([false, expect.stringContaining('%TMP%')]);
  expect(await readFile(join(swarm.linFolder, 'moved.csv'), 'utf8')).toBe('data');
});

it('a task gets a part of a folder only after the user has answered', async () => {
  await writeFiles(swarm.linFolder, { 'a.txt': 'a', 'b.txt': 'b' });
  const command = ['--', 'node', '-p', '1'];
  const { code, output } = await swarm.onWin(...command);
  expect([code === 0, output]).toEqual([false, expect.stringContaining('may read other files')]);
  expect(await succeed(swarm.lin('run', '--on', 'lin', '--', 'cat', 'a.txt'))).toBe('a');
  await succeed(swarm.lin('answers', '--only-named', 'node 1'));
  expect(await succeed(swarm.onWin(...command))).toBe('1');
});

it('a task in a terminal has a console, and its exit code arrives', async () => {
  // Under Wine, node-pty's programs get no standard handles, so this one opens the console itself.
  const program = String.raw`fs.writeSync(fs.openSync('\\\\.\\CONOUT$', 'r+'), String(6 * 1111)); process.exit(3)`;
  const { code, output } = await swarm.onWin('--tty', '--', 'node', '-e', program);
  expect([code, output]).toEqual([3, expect.stringContaining('6666')]);
});

it('an owner who allows only some programs gets the installed ones', async () => {
  await succeed(swarm.win('accept', 'commands', '--only', 'cat,node'));
  await writeFiles(swarm.linFolder, { 'a.txt': 'text', 'cat.cmd': '@echo sent', 'node.cmd': '@echo sent' });
  expect(await succeed(swarm.onWin('--input', '*', '--', 'cat', '--', 'a.txt'))).toBe('text');
  expect(await succeed(swarm.onWin('--input', '*', '--', 'node', '-p', '1'))).toBe('1');
});
