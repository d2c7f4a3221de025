import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findSystemTool } from '../../../../../../scripts/tools/system-tools.ts';
import { ok, unwrapResult } from '../../../../../../shared/domain/failure.ts';
import { nodeId } from '../../../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../../../src-main/adapters/disk/file-content-store.ts';
import { runTool } from '../../../../../../src-main/adapters/process/local-tool.ts';
import { systemClock } from '../../../../../../src-main/adapters/system/system-clock.ts';
import { makeTemporaryFolder } from '../../../../../../src-main/os/own-folders.ts';
import type { ProcessExit, ProcessRequest } from '../../../../../../src-main/ports/process-runner.ts';
import { Workspaces } from '../../../../../../src-main/services/files/workspaces/workspaces.ts';
import { baseEnvironment } from '../../../../../../src-main/services/jobs/run/attempt/task-environment.ts';
import { HomeFolder, homeVariables } from '../../../../../../src-main/services/jobs/run/prepare/home/home-folder.ts';
import { strayInLastingPlaces } from '../../../../../../src-main/services/jobs/run/attempt/stray-files.ts';
import { TaskHome } from '../../../../../../src-main/services/jobs/run/prepare/home/task-home.ts';
import { silentLogger } from '../../../fakes.ts';

let root: string;
let ownersHome: string;
let workspaces: Workspaces;

beforeEach(async () => {
  root = await makeTemporaryFolder('homes');
  ownersHome = join(root, 'owner');
  const store = unwrapResult(await openContentStore(root));
  workspaces = new Workspaces(join(root, 'workspaces'), store, systemClock, silentLogger, () => 2);
});
afterEach(async () => {
  await workspaces.unload();
  await rm(root, { recursive: true, force: true });
});

async function put(folder: string, path: string, text = ''): Promise<void> {
  await mkdir(dirname(join(folder, path)), { recursive: true });
  await writeFile(join(folder, path), text);
}

/** Starts a process whose part the test plays. `end` returns the files that it has left. */
async function start({ submitter = 'anna', platform = process.platform, jobEnv = {} } = {}) {
  const owner = { home: ownersHome, env: {}, platform };
  const home = new TaskHome({ workspaces, submitter: nodeId(submitter), isConfined: false, owner });
  const exit = Promise.withResolvers<ProcessExit>();
  let env: ProcessRequest['env'] = {};
  const runner = home.wrapRunner({
    start: async (request) => {
      env = request.env;
      return ok({
        pid: 1,
        exit: exit.promise,
        kill: () => undefined,
        hold: () => undefined,
        setWaiting: () => undefined,
      });
    },
  });
  const output = { stdoutPath: '', stderrPath: '', outputBytesMax: 0, timeoutMs: null };
  const request = { ...output, argv: ['task'], cwd: root, env: { ...baseEnvironment, ...jobEnv } };
  const started = unwrapResult(await runner.start(request));
  const end = async (): Promise<readonly string[]> => {
    exit.resolve({ type: 'exited', exitCode: 0, dropped: { stdout: 0, stderr: 0 } });
    const { leftInHome = [] } = await started.exit;
    home[Symbol.dispose]();
    return leftInHome;
  };
  /** Ends the process, and returns what may remain of the inputs that it has deleted. */
  const strays = async (deleted: readonly string[]): Promise<string[]> => {
    await end();
    const { leftInTemporary = [], homeUse } = await started.exit;
    const lasting = homeUse === undefined ? [] : await strayInLastingPlaces(homeUse, deleted, runTool);
    return [...leftInTemporary, ...lasting].map(({ path }) => path).sort();
  };
  return { env, strays, path: env['HOME'] ?? '', id: await home.id(), end };
}

it('keeps the caches of each submitter, and reports and deletes any other file', async () => {
  const first = await start();
  for (const path of ['.tool/a', 'go/pkg/a', 'Backup/2027/.letter', 'R']) await put(first.path, path, 'kept');
  await mkdir(join(first.path, 'Desktop/empty'), { recursive: true });
  expect(await first.end()).toEqual(['Backup/2027/.letter', 'R']);

  const second = await start();
  const other = await start({ submitter: 'chloe' });
  expect(await readFile(join(second.path, 'go/pkg/a'), 'utf8')).toBe('kept');
  const has = (path: string) => ['.tool', 'Backup', 'Desktop'].filter((name) => existsSync(join(path, name)));
  expect([has(second.path), has(other.path)]).toEqual([['.tool'], []]);
  expect([await second.end(), await other.end()]).toEqual([[], []]);
});

it('blames only the one of two concurrent tasks that has left a file, and shares their caches', async () => {
  const careless = await start();
  const innocent = await start();
  await put(careless.path, 'report.pdf');
  await put(innocent.path, '.cache/model', 'weights');
  expect(await readFile(join(careless.path, '.cache/model'), 'utf8')).toBe('weights');
  expect(await innocent.end()).toEqual([]);
  expect(existsSync(join(careless.path, 'report.pdf'))).toBe(true);
  expect(await careless.end()).toEqual(['report.pdf']);
});

it('lets a task delete or replace a cache', async () => {
  const first = await start();
  for (const path of ['.deleted/old', '.replaced/old']) await put(first.path, path);
  await first.end();
  const second = await start();
  for (const name of ['.deleted', '.replaced']) await rm(join(second.path, name), { recursive: true });
  await put(second.path, '.replaced/new');
  await second.end();
  for (const { path, end } of [await start(), await start()]) {
    expect([existsSync(join(path, '.deleted')), await readdir(join(path, '.replaced'))]).toEqual([false, ['new']]);
    await end();
  }
});

it('frees the disk of a deleted cache while another task runs, and follows no link in it', async () => {
  await put(ownersHome, 'Documents/letter');
  const long = await start();
  const first = await start();
  for (const path of ['.scratch/index', '.scratch/mod/v1/a.go']) await put(first.path, path);
  await symlink(join(ownersHome, 'Documents'), join(first.path, '.scratch/mod/link'), 'junction');
  for (const path of ['.scratch/mod/v1', '.scratch/mod']) await chmod(join(first.path, path), 0o555);
  await first.end();
  const second = await start();
  await rm(join(second.path, '.scratch'));
  await second.end();
  expect(await readdir(join(dirname(long.path), 'trash'))).toEqual([]);
  expect(existsSync(join(dirname(long.path), 'caches/.scratch'))).toBe(false);
  expect(await readdir(join(ownersHome, 'Documents'))).toEqual(['letter']);
  await long.end();
});

it('follows none of the links that a task has left', async () => {
  await put(ownersHome, '.local/lib/python3.13/site-packages/tool.py');
  await put(ownersHome, 'Documents/letter');
  const first = await start();
  await rm(join(first.path, '.local'));
  for (const name of ['.local', 'link'])
    await symlink(join(ownersHome, 'Documents'), join(first.path, name), 'junction');
  expect(await first.end()).toEqual(['link']);
  await (await start()).end();
  expect(await readdir(join(ownersHome, 'Documents'))).toEqual(['letter']);
});

it('finds what may remain of deleted inputs among the hidden entries and in the task’s own TMPDIR', async () => {
  const { env, path, strays } = await start();
  const temporary = env['TMPDIR'] ?? '';
  for (const file of ['.backup/x.tgz', '.local/share/Trash/a.csv']) await put(path, file, 'data');
  await put(temporary, 'old/b.csv', 'data');
  expect(await strays(['input'])).toEqual(['.backup/x.tgz', '.local/share/Trash/a.csv', 'old/b.csv']);
  expect(existsSync(temporary)).toBe(false);
});

it('does not take caches, tools’ files, empty files or links for deleted inputs', async () => {
  await put(ownersHome, '.tool-versions', 'ruby 3.4');
  await put(ownersHome, 'Documents/letter', 'private');
  const { env, path, strays } = await start();
  for (const file of ['.cache/a', '.m2/repository/a.jar', '.tool/CACHEDIR.TAG', '.tool/a']) await put(path, file, 'x');
  await put(path, '.lock');
  await symlink(join(ownersHome, 'Documents'), join(path, '.link'), 'junction');
  await put(env['TMPDIR'] ?? '', 'node-compile-cache/a', 'x');
  expect(await strays(['letter'])).toEqual([]);
});

it('finds the old files of a folder that was moved to the home, but not those of earlier tasks', async () => {
  await put(root, 'work/data/deep/moved.csv', 'data');
  const first = await start();
  await put(first.path, '.backup/earlier.csv', 'data');
  await first.end();
  // The next task must start in a later tick of the file system's clock.
  const changedAt = async (path: string) => (await stat(path)).ctimeMs;
  await expect
    .poll(() => put(root, 'clock', 'x').then(() => changedAt(join(root, 'clock'))))
    .toBeGreaterThan(await changedAt(join(first.path, '.backup/earlier.csv')));

  const { path, strays } = await start();
  await rename(join(root, 'work/data'), join(path, '.backup/data'));
  expect(await strays(['data/deep/moved.csv'])).toEqual(['.backup/data/deep/moved.csv']);
});

it('is measured and evicted like a workspace, and then has another id', async () => {
  const first = await start();
  await put(first.path, '.cache/model', 'x'.repeat(100_000));
  expect(await workspaces.evict(Infinity)).toBe(0);
  await first.end();
  await workspaces.tidy();
  expect(await workspaces.evict(Infinity)).toBeGreaterThanOrEqual(100_000);
  const second = await start();
  expect([second.id === first.id, await readdir(join(second.path, '.cache'))]).toEqual([false, []]);
  await second.end();
});

it('leads tools to the owner’s installations, but not to the owner’s secrets or caches', async () => {
  for (const path of ['.rustup/a', '.pyenv/a', '.volta/a', '.cargo/a', '.local/share/mise/a'])
    await put(ownersHome, path);
  await put(ownersHome, '.tool-versions', 'ruby 3.4\n');
  await put(ownersHome, '.config/mise/config.toml', '[tools]\nnode = ["24"]\n[env]\nTOKEN = "secret"\n');
  const { env, path, end } = await start({ jobEnv: { VOLTA_HOME: 'chosen' } });
  expect(env).toMatchObject({
    RUSTUP_HOME: join(ownersHome, '.rustup'),
    PYENV_ROOT: join(ownersHome, '.pyenv'),
    MISE_DATA_DIR: join(ownersHome, '.local/share/mise'),
    VOLTA_HOME: 'chosen',
    CARGO_HOME: expect.stringContaining(dirname(path)),
  });
  expect(env).not.toHaveProperty('RBENV_ROOT');
  expect(await readFile(join(path, '.tool-versions'), 'utf8')).toBe('ruby 3.4\n');
  expect(await readFile(join(path, '.config/mise/conf.d/skein-owner.toml'), 'utf8')).toBe('[tools]\nnode = ["24"]\n');
  await end();
});

it.each([
  ['darwin', 'Library/Caches', 'Library/Python/3.13/lib/python/site-packages'],
  ['win32', 'AppData/Local', 'AppData/Roaming/Python/Python313/site-packages'],
] as const)('has the folders of %s, and the owner’s packages for Python', async (platform, cache, site) => {
  await put(ownersHome, `${site}/tool.py`);
  const { path, end } = await start({ platform });
  expect([await readdir(join(path, cache)), await readdir(join(path, site))]).toEqual([[], ['skein-owner.pth']]);
  await put(path, `${cache}/tool/data`);
  expect(await end()).toEqual([]);
});

it('leads the Python install manager to the owner’s runtimes, and lets it install none', async () => {
  async function settings(): Promise<unknown> {
    const { path, end } = await start({ platform: 'win32' });
    const text = await readFile(join(path, 'AppData/Roaming/Python/PyManager.json'), 'utf8');
    await end();
    return JSON.parse(text);
  }
  expect(await settings()).toEqual({ install_dir: join(ownersHome, 'AppData/Local/Python'), automatic_install: false });

  const chosen = { install_dir: join(root, '100%%'), default_tag: '3.13' };
  const text = `\uFEFF${JSON.stringify({ ...chosen, password: 'secret' })}`;
  await put(ownersHome, 'AppData/Roaming/Python/PyManager.json', text);
  expect(await settings()).toEqual({ ...chosen, automatic_install: false });
});

it('shares hidden files between the homes of Windows, which cannot link to them', async () => {
  const onWindows = { platform: 'win32' } as const;
  const setup = await start(onWindows);
  for (const name of ['.gitconfig', '.deleted']) await put(setup.path, name, 'first');
  await setup.end();

  const writer = await start(onWindows);
  const reader = await start(onWindows);
  expect(await readFile(join(reader.path, '.gitconfig'), 'utf8')).toBe('first');
  await put(writer.path, '.gitconfig', 'the second');
  await rm(join(writer.path, '.deleted'));
  expect([await writer.end(), await reader.end()]).toEqual([[], []]);

  for (const { path, end } of [await start(onWindows), await start(onWindows)]) {
    expect(await readFile(join(path, '.gitconfig'), 'utf8')).toBe('the second');
    expect(existsSync(join(path, '.deleted'))).toBe(false);
    await end();
  }
});

it('gives a home of Windows its own AppData if the junction cannot be followed', async () => {
  const shared = { caches: join(root, 'caches'), trash: join(root, 'trash') };
  await put(shared.caches, '.cache/kept');
  // Like a junction under Redirection Guard, a link to this loop can be read but not followed.
  await symlink(join(shared.caches, 'AppData'), join(shared.caches, 'AppData'), 'junction');
  const home = new HomeFolder(join(root, 'home'), shared, 'win32');
  for (const task of ['first', 'second']) {
    await home.open();
    await writeFile(join(home.path, 'AppData', 'Local', task), '');
    expect(await readdir(join(home.path, '.cache'))).toEqual(['kept']);
    expect(await home.close()).toEqual([]);
  }
  expect(await readdir(join(home.path, 'AppData', 'Local'))).toEqual(['first', 'second']);
  expect(await readdir(shared.caches)).toContain('AppData');
});

it.skipIf(findSystemTool('gpg-connect-agent') === null)(
  'lets GnuPG start its agent in a long home of macOS',
  async () => {
    const store = unwrapResult(await openContentStore(join(root, 'store')));
    workspaces = new Workspaces(join(root, 'long'.repeat(25)), store, systemClock, silentLogger, () => 2);
    const { env, path, strays } = await start({ platform: 'darwin' });
    expect((await stat(join(path, '.gnupg'))).mode & 0o777).toBe(0o700);
    const args = ['getinfo version', 'killagent', '/bye'];
    expect(execFileSync('gpg-connect-agent', args, { env, encoding: 'utf8', stdio: 'pipe' })).toMatch(/^D \d/);
    expect(await strays(['input'])).toEqual([]);
  },
);

it('sets every variable by which Windows and macOS find the home', () => {
  expect(homeVariables('/h', 'darwin')).toEqual({ HOME: '/h', CFFIXED_USER_HOME: '/h' });
  expect(homeVariables('D:\\skein\\h', 'win32')).toEqual({
    HOME: 'D:\\skein\\h',
    USERPROFILE: 'D:\\skein\\h',
    HOMEDRIVE: 'D:',
    HOMEPATH: '\\skein\\h',
    APPDATA: 'D:\\skein\\h\\AppData\\Roaming',
    LOCALAPPDATA: 'D:\\skein\\h\\AppData\\Local',
  });
});
