import { lstat, mkdir, readdir, readFile, stat, symlink, writeFile, chmod } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { wineEnvironment } from '../wine.ts';
import { eventually, succeed, useMixedSwarm, writeFiles } from './mixed-swarm.ts';

const swarm = useMixedSwarm();
const tree = { 'folder/sub/note.txt': 'text', 'folder/go.sh': '#!/bin/sh\necho ran\n' };
const usableModes = { folder: '755', 'folder/sub': '755', 'folder/sub/note.txt': '644', 'folder/go.sh': '755' };

async function modesIn(folder: string): Promise<Record<string, string>> {
  const modes: Record<string, string> = {};
  for (const path of Object.keys(usableModes))
    modes[path] = ((await stat(join(folder, path))).mode & 0o777).toString(8);
  return modes;
}

it('a folder sent from Windows arrives with usable and safe modes', async () => {
  await writeFiles(swarm.winFolder, tree);
  const sending = succeed(swarm.win('send', 'lin', 'folder'));
  await eventually('the offer', async () => (await swarm.lin('inbox', 'accept')).code === 0);
  await sending;
  expect(await modesIn(join(swarm.root, 'Downloads'))).toEqual(usableModes);
});

it('inputs from Windows have usable and safe modes, and their scripts run', async () => {
  await writeFiles(swarm.winFolder, tree);
  const script = `stat -c %a ${Object.keys(usableModes).join(' ')}; folder/go.sh`;
  const printed = await succeed(swarm.win('run', '--on', 'lin', '--input', 'folder', '--', 'sh', '-c', script));
  expect(printed.split('\n')).toEqual([...Object.values(usableModes), 'ran']);
});

it('a script with Windows line endings is refused on Linux with the reason', async () => {
  await writeFiles(swarm.winFolder, { 'go.sh': '#!/bin/sh\r\necho ran\r\n' });
  const { code, output } = await swarm.win('run', '--on', 'lin', '--input', 'go.sh', '--', './go.sh');
  expect([code, output]).toEqual([126, expect.stringContaining('./go.sh has Windows line endings')]);
});

it('inputs and outputs may be named with backslashes on Windows', async () => {
  await writeFiles(swarm.winFolder, { 'in/a.txt': 'a', 'more/b.txt': 'b' });
  const files = [
    '--each-file',
    'in\\*.txt',
    '--input',
    '.\\more\\b.txt',
    '--output',
    'out\\{name}',
    '--into',
    'back\\here',
  ];
  const script = 'mkdir out; cat {file} more/b.txt > out/{name}';
  await succeed(swarm.win('submit', '--on', 'lin', ...files, '--wait', '--', 'sh', '-c', script));
  expect(await readFile(join(swarm.winFolder, 'back/here/out/a.txt'), 'utf8')).toBe('ab');
});

it('a read-only result on Windows can be replaced', async () => {
  for (const text of ['old', 'new']) {
    const make = `echo ${text} > a; chmod 444 a`;
    await succeed(
      swarm.win('run', '--only-named', '--on', 'lin', '--output', 'a', '--overwrite', '--', 'sh', '-c', make),
    );
  }
  expect(await readFile(join(swarm.winFolder, 'a'), 'utf8')).toBe('new\n');
});

it('results created on Windows have usable and safe modes', async () => {
  const make = `fs.mkdirSync('folder/sub', { recursive: true });
    for (const [path, text] of Object.entries(${JSON.stringify(tree)})) fs.writeFileSync(path, text)`;
  await succeed(swarm.onWin('--output', 'folder', '--', 'node', '-e', make));
  expect(await modesIn(swarm.linFolder)).toEqual(usableModes);
});

it('inputs come back from Windows only if they changed, and keep their modes', async () => {
  await writeFiles(swarm.linFolder, { 'data/private.txt': 'old', 'data/same.txt': 'same' });
  await chmod(join(swarm.linFolder, 'data/private.txt'), 0o600);
  const change = ['node', '-e', `fs.writeFileSync('data/private.txt', 'new')`];
  await succeed(swarm.onWin('--input', 'data', '--output', 'data', '--into', 'out', '--', ...change));
  expect(await readdir(join(swarm.linFolder, 'out/data'))).toEqual(['private.txt']);
  expect((await stat(join(swarm.linFolder, 'out/data/private.txt'))).mode & 0o777).toBe(0o600);
});

it('many small results and a large one arrive on Windows', async () => {
  const make = 'mkdir out; for n in $(seq 200); do echo $n > out/$n.txt; done; head -c 20000000 /dev/zero > out/large';
  await succeed(swarm.win('run', '--only-named', '--on', 'lin', '--output', 'out', '--', 'sh', '-c', make));
  expect(await readdir(join(swarm.winFolder, 'out'))).toHaveLength(201);
  expect((await stat(join(swarm.winFolder, 'out/large'))).size).toBe(20_000_000);
});

async function writeLinkedTree(name: string): Promise<void> {
  await mkdir(join(swarm.linFolder, name, 'real'), { recursive: true });
  await writeFile(join(swarm.linFolder, name, 'real/a.txt'), 'a');
  await symlink('real/a.txt', join(swarm.linFolder, name, 'to-file'));
  await symlink('real', join(swarm.linFolder, name, 'to-folder'));
}

it('a task that cannot create symlinks gets copies, which do not replace the symlinks of the submitter', async () => {
  await writeLinkedTree('linked');
  const read = ['node', '-p', `fs.readFileSync('linked/to-file') + fs.readFileSync('linked/to-folder/a.txt')`];
  expect(await succeed(swarm.onWin('--input', 'linked', '--output', 'linked', '--', ...read))).toBe('aa');
  expect((await lstat(join(swarm.linFolder, 'linked/to-file'))).isSymbolicLink()).toBe(true);
  expect((await readdir(join(swarm.linFolder, 'linked'))).toSorted()).toEqual(['real', 'to-file', 'to-folder']);
});

it('symlinks in results become copies, and a dangling one is reported', async () => {
  const make = 'mkdir out; echo a > out/a; ln -s a out/b; ln -s missing out/c';
  const { code, output } = await swarm.win(
    'run',
    '--only-named',
    '--on',
    'lin',
    '--output',
    'out',
    '--',
    'sh',
    '-c',
    make,
  );
  expect(code, output).toBe(0);
  expect(await readFile(join(swarm.winFolder, 'out/b'), 'utf8')).toBe('a\n');
  expect(output).toContain('out/c was left out, because links cannot be created here.');
});

it('links in a folder sent to Windows become copies', async () => {
  const name = `linked-${process.pid}-${Date.now()}`;
  await writeLinkedTree(name);
  const sending = succeed(swarm.lin('send', 'win', name));
  await eventually('the offer', async () => (await swarm.win('inbox', 'accept')).code === 0);
  await sending;
  const downloads = join(wineEnvironment.WINEPREFIX, 'drive_c/users', userInfo().username, 'Downloads');
  expect(await readFile(join(downloads, name, 'to-folder/a.txt'), 'utf8')).toBe('a');
});
