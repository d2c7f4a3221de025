import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { records } from '../../../src-main/formats/records.ts';
import { emptyFolderSync, makeTemporaryFolder, moveTree, removeTree } from '../../../src-main/os/own-folders.ts';
import { renameFile } from '../../../src-main/os/single-files.ts';
import { filesAmong, homeEntries, takenNames } from '../../../src-main/services/swarm/home-entries.ts';
import { archiveMembership } from '../../../src-main/services/swarm/membership-archive.ts';
import { findSwarmHome } from '../../../src-main/services/swarm/swarm-home.ts';
import { StoredRecord } from '../../../src-main/store/record.ts';
import { plant } from '../../user-files.ts';

const segment = 'journal-00000000-00000000.seg';
const isPosix = process.platform !== 'win32';
const project = join(import.meta.dirname, '../../..');

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-own-'));
  await writeOwn('state.lock.holder');
});
afterEach(() => rm(home, { recursive: true, force: true }));

async function writeOwn(...names: string[]): Promise<void> {
  for (const path of names.map((name) => join(home, name))) {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(path, '1\n', { mode: 0o600 });
  }
}

it('neither deletes nor moves a folder that it cannot show to be Skein’s', async () => {
  const check = await plant(home, ['photos/a.jpg', `other/journal/${segment}`]);
  const own = await makeTemporaryFolder('test', home);
  for (const path of [home, join(home, 'photos'), join(home, 'other', 'journal'), `${own}/../photos`]) {
    await expect(removeTree(path)).rejects.toThrow();
    await expect(moveTree(path, join(own, 'moved'))).rejects.toThrow();
    await expect(renameFile(path, join(own, 'moved'))).rejects.toThrow();
    expect(() => emptyFolderSync(path)).toThrow();
  }
  await check();
});

it.runIf(isPosix)('follows no link, at the end of a path or on the way', async () => {
  const check = await plant(home, ['photos/2020/a.jpg']);
  const own = await makeTemporaryFolder('test', home);
  for (const link of [join(own, 'link'), join(home, 'pieces')]) await symlink(join(home, 'photos'), link);
  expect(await removeTree(join(own, 'link', '2020'))).toBe(false);
  expect(() => emptyFolderSync(join(own, 'link'))).toThrow();
  expect(await removeTree(join(home, 'pieces'))).toBe(false);
  expect(await removeTree(own)).toBe(true);
  await check();
});

it.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)(
  'enters no mount point, even of the same disk',
  async () => {
    const check = await plant(home, ['photos/2020/a.jpg']);
    const own = await makeTemporaryFolder('test', home);
    await plant(own, ['scratch.txt', 'my data/hidden']);
    const script = `const { removeTree, emptyFolderSync } = await import(process.argv[1]);
    const own = process.argv[2];
    console.log(await removeTree(own + '/my data/2020'), await removeTree(own));
    try { emptyFolderSync(own) } catch ({ code }) { console.log(code) }`;
    const mounted = ['-rm', 'sh', '-ec', 'mount --bind photos "$0/my data"; exec "$@"', own];
    const node = [process.execPath, '-e', script, join(project, 'src-main/os/own-folders.ts'), own];
    const env = { PATH: process.env['PATH'] };
    expect(execFileSync('unshare', [...mounted, ...node], { cwd: home, env, encoding: 'utf8' })).toBe(
      'false false\nEPERM\n',
    );
    expect(await readdir(own)).toEqual(['my data']);
    await check();
  },
);

it('pruning the archives spares what an earlier release moved there', async () => {
  const oldest = 'left/1700000000000';
  await writeOwn(`${oldest}/swarm.json`, `${oldest}/journal/${segment}`, `${oldest}/mail/${segment}`);
  const check = await plant(join(home, oldest), ['mail/letter.txt', 'plans/1.json', 'table.json', 'book/lock']);
  for (const later of [1, 2, 3]) {
    await writeOwn('swarm.json');
    await archiveMembership(await findSwarmHome(home), 1_700_000_000_000 + later);
  }
  await check();
  expect((await readdir(join(home, oldest))).sort()).toEqual(['book', 'mail', 'plans', 'table.json']);
  expect(await readdir(join(home, oldest, 'mail'))).toEqual(['letter.txt']);
});

it.runIf(isPosix)(
  'a folder that the user has linked to another disk stays in use, without the past swarm’s files',
  async () => {
    await writeOwn('swarm.json', `disk/${segment}`, 'sending/for-jobs/0123abcd/input');
    await symlink(join(home, 'disk'), join(home, 'journal'));
    await archiveMembership(await findSwarmHome(home), 1);
    expect(await readdir(join(home, 'disk'))).toEqual(['.skein-moved']);
    expect(basename((await findSwarmHome(home)).journal)).toBe('journal');
    expect(existsSync(join(home, 'sending/for-jobs/0123abcd/input'))).toBe(true);
  },
);

it('a private mode alone, which every file has on Windows, does not make something Skein’s', async () => {
  await writeOwn('attempts/2024.3.15/thesis.txt', 'attempts/2024.3.15/tmp/a');
  expect(await removeTree(join(home, 'attempts/2024.3.15/tmp'))).toBe(false);
  await writeFile(join(home, 'table.json'), '{"rows":[1]}', { mode: 0o600 });
  await writeFile(join(home, 'management.json'), '{"a":1}\n{"a":2}\n', { mode: 0o600 });
  expect(await takenNames(home)).toEqual(['table.json', 'management.json']);
});

it('tells a damaged record from a user’s file of the same name', async () => {
  const names = filesAmong(homeEntries).flatMap(({ file }) => (/^\w.*\.json$/.test(file) ? file : []));
  for (const name of names) await writeFile(join(home, name), '{"half', { mode: 0o600 });
  expect(await takenNames(home)).toEqual([]);
  for (const name of names) await rm(join(home, name));
  await plant(home, names);
  expect(await takenNames(home)).toEqual(names);
});

it.runIf(isPosix)('a record does not replace a file that the user has created since it was found missing', async () => {
  const record = new StoredRecord(records.dhtRecords, home);
  expect(await record.read()).toBeNull();
  const check = await plant(home, ['table.json']);
  await expect(record.write({})).rejects.toThrow('table.json');
  await check();
});

it.runIf(isPosix)('the linter forbids other ways to delete or move a folder', async () => {
  const imports = [
    "{ rm } from 'node:fs/promises'",
    "{ renameSync } from 'fs'",
    "* as all from 'node:fs'",
    "fs from 'node:fs'",
  ];
  await mkdir(join(home, 'src-main'));
  await writeFile(join(home, 'src-main/a.ts'), imports.map((each) => `import ${each};\n`).join(''));
  for (const file of ['.oxlintrc.json', 'scripts/check/plain-code.js']) await cp(join(project, file), join(home, file));
  const linter = [join(project, 'node_modules/oxlint/bin/oxlint'), '--format', 'unix'];
  const { stdout } = spawnSync(process.execPath, linter, { cwd: home, encoding: 'utf8' });
  expect(stdout.match(/no-restricted-imports/g)).toHaveLength(imports.length);
});
