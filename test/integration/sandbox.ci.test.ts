import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { nodeId } from '../../shared/domain/ids.ts';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import { bubblewrap } from '../../src-main/adapters/process/bubblewrap.ts';
import { ChildProcessRunner } from '../../src-main/adapters/process/child-process-runner.ts';
import { closedPolicy } from '../../src-main/formats/owner-policy.ts';
import { systemClock } from '../../src-main/adapters/system/system-clock.ts';
import { thisOwner } from '../../src-main/os/installed-tools.ts';
import { makeTemporaryFolder } from '../../src-main/os/own-folders.ts';
import type { AttemptFolder } from '../../src-main/services/files/task-folders/attempt-folder.ts';
import { Workspaces } from '../../src-main/services/files/workspaces/workspaces.ts';
import { SandboxPolicy } from '../../src-main/services/jobs/run/admit/sandbox-policy.ts';
import { baseEnvironment } from '../../src-main/services/jobs/run/attempt/task-environment.ts';
import { TaskHome } from '../../src-main/services/jobs/run/prepare/home/task-home.ts';
import { silentLogger } from '../unit/services/fakes.ts';

const works = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;
const hasSandbox = works('bwrap', '--unshare-all', '--ro-bind', '/', '/', 'true');
const hasVenv = works('/usr/bin/python3', '-c', 'import venv');
const secrets = [
  ...['.ssh/id_ed25519', '.cargo/credentials.toml', '.local/share/keyrings/login', '.config/gh/hosts.yml'],
  ...['.nvm/.npmrc', 'bin/.env', 'bin/.git/config', 'bin/token', 'project/.env', 'project/notes', 'share/letter'],
  ...['Documents/letter', '.local/share/skein/key', 'conda/envs/lab/conda-meta/state', '.volta/hooks.json'],
];
const onPath = [
  ...['', 'bin', '.local/bin', '.cargo/bin', '.nvm/current/bin', '.pyenv/shims', 'project/.venv/bin'],
  ...['bin/.more', 'later/bin', 'conda/condabin', '.asdf/shims', '.volta/bin', '.sdkman/candidates/java/current/bin'],
];

let home: string;
let runner: ChildProcessRunner;
let confinement: SandboxPolicy;
let workspaces: Workspaces;

async function put(path: string, text: string, mode = 0o644): Promise<void> {
  await mkdir(dirname(join(home, path)), { recursive: true });
  await writeFile(join(home, path), text, { mode });
}
const script = (path: string, text: string): Promise<void> => put(path, `#!/bin/sh\n${text}\n`, 0o755);
async function link(path: string, target: string): Promise<void> {
  await mkdir(dirname(join(home, path)), { recursive: true });
  await symlink(target, join(home, path));
}

interface Ran {
  readonly code: number | string;
  readonly out: string;
  readonly error: string;
  readonly remarks?: string | undefined;
}

/**
 * Runs `argv` as a task, sandboxed by default. `brought` names a script that is put in the task's folder and prints its
 * arguments. `at` is the submitter's folder.
 */
async function run(
  argv: string[],
  { brought = 'a.sh', isConfined = true, path = '', at = '', env = {} } = {},
): Promise<Ran> {
  const root = await mkdtemp(join(home, '.local/share/skein/task-'));
  const cwd = join(root, 'work');
  const stdoutPath = join(root, 'stdout');
  const stderrPath = join(root, 'stderr');
  await mkdir(dirname(join(cwd, brought)), { recursive: true });
  await writeFile(join(cwd, brought), '#!/bin/sh\necho ran "$@"\n', { mode: 0o755 });
  const folder = { root, progress: join(root, 'progress') } as AttemptFolder;
  const paths = await confinement.freePaths([at], workspaces.directory);
  using taskHome = new TaskHome({ workspaces, submitter: nodeId('guest'), isConfined, owner: thisOwner() });
  const started = await taskHome
    .wrapRunner(isConfined ? confinement.wrapRunner(runner, folder, nodeId('guest')) : runner)
    .start({
      mounts: paths.map((free) => ({ folder: cwd, path: free })),
      argv,
      cwd,
      stdoutPath,
      stderrPath,
      outputBytesMax: 2 ** 26,
      timeoutMs: null,
      cores: 1,
      env: { ...baseEnvironment, ...env, PATH: `${process.env['PATH'] ?? ''}:${path}` },
    });
  if (!started.ok) return { code: started.failure.code, out: '', error: english(started.failure.message) };
  const exit = await started.value.exit;
  const read = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '');
  const code = exit.type === 'exited' ? exit.exitCode : exit.type;
  const remarks = exit.failureRemarks?.map((text) => english(text)).join('\n') || undefined;
  return { code, out: (await read(stdoutPath)).trim(), error: await read(stderrPath), remarks };
}

describe.skipIf(!hasSandbox)('the sandbox', () => {
  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-owner-'));
    for (const path of secrets) await put(path, 'secret', path === 'bin/token' ? 0o600 : 0o644);
    await link('bin/keys', '../.ssh');
    await link('bin/key', '../.ssh/id_ed25519');
    await script('bin/plain', 'echo plain');
    await script('bin/.more/nested', 'echo nested');
    await script('Documents/linked.sh', 'echo linked');
    await link('.local/bin/linked', join(home, 'Documents/linked.sh'));
    await script('apps/prefix-1/bin/prefix', 'cat "$(dirname "$(readlink -f "$0")")/../share/data"');
    await put('apps/prefix-1/share/data', 'prefix');
    await link('apps/prefix', 'prefix-1');
    await link('.local/bin/prefix', '../../apps/prefix/bin/prefix');
    await script('.nvm/v24/lib/node_modules/npm/cli.js', 'cat "$(dirname "$(readlink -f "$0")")/data"');
    await put('.nvm/v24/lib/node_modules/npm/data', 'npm');
    await link('.nvm/v24/bin/npm', '../lib/node_modules/npm/cli.js');
    await link('.nvm/current', join(home, '.nvm/v24'));
    await script('.cargo/bin/rustup', 'exec "$RUSTUP_HOME/toolchains/stable/bin/cargo"');
    await link('.cargo/bin/cargo', 'rustup');
    await script('.rustup/toolchains/stable/bin/cargo', 'echo cargo');
    await script('.pyenv/shims/shim', `exec ${home}/.pyenv/libexec/pyenv`);
    await script('.pyenv/libexec/pyenv', `exec ${home}/.pyenv/versions/3/bin/shim`);
    await script('.pyenv/versions/3/bin/shim', 'echo shim');
    await script('project/.venv/bin/venv', `cat ${home}/project/.venv/lib/data`);
    await put('project/.venv/lib/data', 'venv');
    await script('conda/condabin/conda', `exec ${home}/conda/envs/lab/bin/tool`);
    await script('conda/envs/lab/bin/tool', 'echo conda');
    await script('.asdf/shims/asdf', 'exec "$ASDF_DATA_DIR/installs/$(cat ~/.tool-versions)"');
    await script('.asdf/installs/3', 'echo asdf');
    await put('.tool-versions', '3');
    await script('.volta/bin/volta', 'exec "$VOLTA_HOME/tools/image/tool"');
    await script('.volta/tools/image/tool', 'echo volta');
    await script('bin/wrapper', `exec ${home}/private/tool`);
    await script('private/tool', 'echo private');
    await put('bin/backup', '#!/bin/sh\necho secret', 0o700);
    await put('apps/prefix-1/share/deep/key', 'secret', 0o640);
    await put('apps/prefix-1/share/closed/key', 'secret');
    await chmod(join(home, 'apps/prefix-1/share/closed'), 0o700);
    await put('apps/prefix-1/share/vanishing', 'secret', 0o600);
    for (let at = 0; at < 300; at++) await put(`apps/prefix-1/share/many/${at}`, 'secret', 0o600);
    await script('Downloads/blender-4.5/blender', 'cat "$(dirname "$(readlink -f "$0")")/lib/data"');
    await put('Downloads/blender-4.5/lib/data', 'blender');
    await link('.local/bin/blender', '../../Downloads/blender-4.5/blender');
    await script('.sdkman/candidates/java/17/bin/java', 'cat "${0%/*}/../conf/security/java.security"');
    await put('.sdkman/candidates/java/17/conf/security/java.security', 'java');
    await link('.sdkman/candidates/java/current', join(home, '.sdkman/candidates/java/17'));
    await script('snapd/bin/snap', 'exit 1');
    await link('.local/bin/snapped', '../../snapd/bin/snap');
    await put('bin/no-interpreter', '#!/nowhere/python\n', 0o755);
    await put('bin/not-executable', 'echo no');
    await put('.local/share/skein/sandbox.json', '{"on":true}');
    vi.stubEnv('HOME', home);
    vi.stubEnv('RUSTUP_HOME', undefined);
    vi.stubEnv('PATH', [...onPath.map((path) => join(home, path)), '/usr/bin', '/bin'].join(':'));
    for (const name of ['PYENV_ROOT', 'ASDF_DATA_DIR', 'VOLTA_HOME', 'SDKMAN_DIR']) vi.stubEnv(name, undefined);
    const stored = await makeTemporaryFolder('stored', join(home, '.local/share/skein'));
    const store = unwrapResult(await openContentStore(stored));
    workspaces = new Workspaces(join(stored, 'workspaces'), store, systemClock, silentLogger, () => 2);
    runner = new ChildProcessRunner({ stateDir: home });
    confinement = await SandboxPolicy.open(join(home, '.local/share/skein'), bubblewrap, {
      self: nodeId('owner'),
      policy: () => closedPolicy,
    });
    expect(confinement.refusal(nodeId('guest'))).toBeNull();
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await runner.stop();
    await workspaces.unload();
    await rm(home, { recursive: true });
  });

  it('gives a task its variables unchanged, and puts none on a command line, which other users can read', async () => {
    const value = ` two  words "$HOME" \${PATH} \\n 'ü'\n# ${randomUUID()}`;
    const env = { API_KEY: value, 'odd.name': '' };
    const variables = (await run(['cat', '/proc/self/environ'], { env })).out.split('\0');
    expect(variables).toEqual(expect.arrayContaining([`API_KEY=${value}`, 'odd.name=', 'TMPDIR=/tmp']));
    expect(variables.filter((line) => /^(CARRIED|PWD)/.test(line))).toEqual([expect.stringMatching(/^PWD=.*work$/)]);
    // The sandbox's first process is bubblewrap, with the command line that it has outside.
    const commandLine = (await run(['cat', '/proc/1/cmdline'], { env })).out;
    expect(commandLine).toContain('--unshare-all');
    expect(commandLine).not.toContain(value);
  });

  it('gives tasks different process ids, since programs take them for seeds', async () => {
    const ids = await Array.fromAsync(Array(4), async () => (await run(['sh', '-c', 'echo $$'])).out);
    expect(new Set(ids).size).toBeGreaterThanOrEqual(3);
  });

  it.each([
    'plain',
    'nested',
    'linked',
    'prefix',
    'npm',
    'cargo',
    'shim',
    'venv',
    'conda',
    'asdf',
    'volta',
    'blender',
    'java',
  ])('runs the tool %s from the home folder', async (tool) =>
    expect(await run([tool])).toEqual({ code: 0, out: tool, error: '' }),
  );

  it.skipIf(!hasVenv)('runs a script whose Python is in a virtual environment, as with pipx', async () => {
    const venv = '.local/share/pipx/venvs/tool';
    expect(works('/usr/bin/python3', '-m', 'venv', '--without-pip', join(home, venv))).toBe(true);
    const python = join(home, venv, 'bin/python');
    const install = 'import site; open(site.getsitepackages()[0] + "/tool.py", "w").write("print(42)")';
    expect(works(python, '-c', install)).toBe(true);
    await put('.local/bin/pytool', `#!${python}\nimport tool\n`, 0o755);
    expect(await run(['pytool'])).toEqual({ code: 0, out: '42', error: '' });
  });

  it.skipIf(!hasVenv)('finds the packages of pip install --user, and installs others in the task’s home', async () => {
    const python = ['/usr/bin/python3', '-c'];
    const printSite = 'import site; print(site.getusersitepackages())';
    const site = spawnSync('/usr/bin/python3', ['-c', printSite], { encoding: 'utf8' }).stdout.trim();
    await put(relative(home, join(site, 'owners.py')), 'print(42)');
    // Looks for tools again.
    await confinement.state();
    for (const isConfined of [true, false]) {
      expect(await run([...python, 'import owners'], { isConfined })).toEqual({ code: 0, out: '42', error: '' });
      expect((await run([...python, printSite], { isConfined })).out).toContain(workspaces.directory);
    }
  });

  it('gives the task’s home to programs that ask the system for it', async () => {
    const { out } = await run(['sh', '-c', 'getent passwd "$(id -u)" | cut -d: -f6; echo "$HOME"']);
    const [ofSystem, ofVariable] = out.split('\n');
    expect([ofSystem, ofVariable]).toEqual([ofVariable, expect.stringContaining(workspaces.directory)]);
  });

  it('runs a task at the submitter’s path, also where the owner has files or the same home', async () => {
    for (const at of ['/Users/anna/My Films', join(home, 'Documents/films'), join(home, 'private')])
      expect(await run(['sh', '-c', 'pwd -P; ls; plain'], { at })).toEqual({
        code: 0,
        out: `${at}\na.sh\nplain`,
        error: '',
      });
  });

  it('runs a task at its own path if the submitter’s would cover the system, tools or Skein', async () => {
    for (const at of ['/usr/src/app', '/proc/a', home, join(home, 'project'), join(home, '.local/share/skein/a')])
      expect(await run(['sh', '-c', 'venv && pwd'], { at })).toMatchObject({
        code: 0,
        out: expect.stringMatching(/\/work$/),
      });
  });

  it('lets no write succeed that would vanish, other than in /tmp', async () => {
    for (const at of ['', '/home/anna/work', '/tmp/anna/work']) {
      for (const path of [
        '../out',
        '/home/anna/vault',
        join(home, 'bin/.git/out'),
        join(home, '.local/share/skein/out'),
      ])
        expect((await run(['mkdir', '-p', path], { at })).error).toContain('Read-only');
      expect(await run(['sh', '-c', 'mkdir out /tmp/out && touch ~/.cache/out'], { at })).toMatchObject({ code: 0 });
    }
  });

  it('shows the system at its usual paths, read-only', async () => {
    const paths = ['/bin/sh', '/sbin', '/lib', '/sys/kernel'];
    const outside = spawnSync('realpath', paths, { encoding: 'utf8' }).stdout.trim();
    expect(await run(['realpath', '-e', ...paths])).toEqual({ code: 0, out: outside, error: '' });
    for (const path of ['/out', '/bin/out', '/lib/out'])
      expect((await run(['touch', path])).error).toContain('Read-only');
    const { out } = await run(['grep', ' /sys[ /]', '/proc/self/mounts']);
    for (const mount of out.split('\n')) expect(mount.split(' ')[3]).toMatch(/^ro,/);
  });

  it('finds a tool that was installed after the last task', async () => {
    expect(await run(['later'])).toMatchObject({ code: 127 });
    await script('later/bin/later', 'echo later');
    expect(await run(['later'])).toMatchObject({ code: 0, out: 'later' });
  });

  it('hides what other users may not read, at any depth and in any number, also after some of it has vanished', async () => {
    const search = ['grep', '-rls', 'secret', join(home, 'apps/prefix-1/share'), join(home, 'bin/backup')];
    expect((await run(search)).out).toBe('');
    await rm(join(home, 'apps/prefix-1/share/vanishing'));
    expect(await run(['prefix'])).toMatchObject({ code: 0, out: 'prefix' });
  });

  it('passes its test although a hidden file vanishes between the scan and the start', async () => {
    const real = spawnSync('sh', ['-c', 'command -v bwrap'], { encoding: 'utf8' }).stdout.trim();
    await put('bin/.lock', '');
    await script('bin/bwrap', `rm -f '${home}/bin/.lock'; exec ${real} "$@"`);
    const flaw = await bubblewrap.flaw();
    await rm(join(home, 'bin/bwrap'));
    expect(flaw).toBeNull();
  });

  it('counts a program that cannot start in it as missing, and knows why', async () => {
    const programs = ['plain', 'blender', 'cat', 'backup', 'snapped', 'no-interpreter'];
    const blocked = [];
    for (const program of programs) if (await confinement.blocks(nodeId('guest'), program)) blocked.push(program);
    expect(blocked).toEqual(programs.slice(3));
    expect(confinement.unusablePrograms.map(({ cause }) => cause)).toEqual(['hidden', 'packaged', 'hidden']);
    expect(await confinement.blocks(nodeId('owner'), 'backup')).toBe(false);
  });

  it('has a /var/tmp of its own, apart from /tmp', async () => {
    const ran = await run(['sh', '-c', 'ls /var/tmp; echo a > /tmp/a; mv /tmp/a /var/tmp/a; cat /var/tmp/a']);
    expect(ran).toMatchObject({ code: 0, out: 'a' });
  });

  it('hides secrets next to the tools, and makes the tools read-only', async () => {
    const paths = [...secrets, 'bin/keys/id_ed25519', 'bin/key'].map((path) => join(home, path));
    expect(await run(['grep', '-ls', 'secret', ...paths])).toMatchObject({ code: 2, out: '' });
    expect((await run(['touch', join(home, 'bin/plain')])).error).toContain('Read-only');
  });

  it('is mentioned when an executable is hidden, missing or not executable', async () => {
    const hidden = [['tool'], [join(home, 'private/tool')], ['wrapper']];
    for (const argv of [...hidden, ['./a=1'], ['no-interpreter'], ['not-executable'], ['sh', '-c', 'nothing']]) {
      const { code, remarks } = await run(argv, { path: join(home, 'private') });
      expect(code).toBe(argv[0] === 'not-executable' ? 126 : 127);
      expect(remarks).toContain('started in the sandbox');
    }
  });

  it('is mentioned after other errors without a view, apart from the output, and not after a silent failure', async () => {
    const { error, remarks } = await run(['cat', join(home, 'Documents/letter')]);
    expect(error).toMatch(/^cat: .*\n$/);
    expect(remarks).toContain('failed in the sandbox');
    expect(await run(['false'])).toEqual({ code: 1, out: '', error: '' });
  });

  it.each(['./lr=1.sh', 'lr=1/a.sh', 'lr=1', '-i', '-', '--', '-a=b', '-d/a.sh'])(
    'runs an executable named %s, just as without the sandbox',
    async (name) => {
      for (const isConfined of [true, false])
        expect(await run([name, 'x=1', '-v'], { brought: name, isConfined, path: '.' })).toEqual({
          code: 0,
          out: 'ran x=1 -v',
          error: '',
        });
    },
  );
});
