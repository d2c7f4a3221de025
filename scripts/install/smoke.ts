/**
 * `node scripts/install/smoke.ts --package DIR [--app EXECUTABLE] [--peer DIR] [--home DIR] [--update COMMAND]`: starts an installed Skein,
 * joins a second node and runs a job. It imports only Node's own modules, so the release workflow can run it without `npm install`.
 *
 * `--package` is an unpacked headless package, for the desktop app its `resources/skein`. With `--app` the app has to start the
 * node. `--peer` is the package of the second node, by default the same. `--update` is a shell command that installs again while
 * everything runs; the node must then still work. `--home` must not exist yet, and is not deleted. With `--packages` the installed
 * node also runs zstd and Python from conda-forge. With `--recipe` it runs “Extract audio”, and downloads FFmpeg unless the machine
 * has one. Both need the internet.
 */
import assert from 'node:assert/strict';
import { execFile, execSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';

/** Installing Python under qemu takes minutes. */
const stepMsMax = 420_000;
const isWindows = process.platform === 'win32';
/** Hosted runners neither route multicast nor answer permission dialogs. */
const loopbackOnly = ['--listen', '127.0.0.1', '--no-mdns'];
/** The task: reverses its input file, and records the CPU that it ran on. Skein would read braces as placeholders. */
const task = `const fs = require('fs'), file = process.argv[1];
fs.writeFileSync(file + '.out', fs.readFileSync(file).reverse());
fs.writeFileSync('arch.out', process.arch);`;

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const { values: options } = parseArgs({
  options: { package: text, app: text, peer: text, home: text, update: text, packages: flag, recipe: flag },
});
if (options.package === undefined) throw new Error('give the folder of the installed package with --package DIR');

const folder = await realpath(await mkdtemp(join(tmpdir(), 'skein-smoke-')));
const reportStep = (line: string): void => void process.stdout.write(`ok  ${line}\n`);

class Installation {
  readonly name: string;
  readonly home: string;
  readonly node: string;
  readonly #command: readonly string[];

  constructor(name: string, packageFolder: string, home = join(folder, name)) {
    this.name = name;
    this.home = resolve(home);
    this.node = resolve(packageFolder, 'lib', isWindows ? 'node.exe' : 'node');
    // Node runs skein.cmd only through a shell, which would mangle the task's arguments.
    this.#command = isWindows
      ? [this.node, resolve(packageFolder, 'lib/out/cli/main.cjs')]
      : [resolve(packageFolder, 'skein')];
  }

  async skein(...args: readonly string[]): Promise<string> {
    const [file = '', ...rest] = [...this.#command, '--home', this.home, ...args];
    const running = promisify(execFile)(file, rest, { cwd: folder, timeout: stepMsMax });
    running.child.stdin?.end();
    return (await running).stdout.trim();
  }

  async waitUntilRunning(): Promise<void> {
    const deadline = performance.now() + stepMsMax;
    for (;;) {
      try {
        return void (await this.skein('daemon', 'status'));
      } catch (error) {
        if (performance.now() > deadline) throw error;
        await sleep(500);
      }
    }
  }
}

async function runJob(submitter: Installation, worker: Installation): Promise<void> {
  const input = randomBytes(1_000_000);
  const results = await mkdtemp(join(folder, 'results-'));
  await writeFile(join(folder, 'input'), input);
  await submitter.skein(
    ...['submit', '--on', worker.name, '--each-file', 'input', '--output', '*.out', '--into', results, '--wait'],
    ...['--only-named', '--', worker.node, '--eval', task, '{file}'],
  );
  assert.ok(input.reverse().equals(await readFile(join(results, 'input.out'))), 'the job returned a wrong result');
  reportStep(
    `a job from ${submitter.name} ran on ${worker.name} (${await readFile(join(results, 'arch.out'), 'utf8')})`,
  );
}

async function runRecipe(machine: Installation): Promise<void> {
  // A Sun audio file: the header's size, the data's size, 16-bit PCM, the sample rate and one channel.
  const header = Buffer.from(Uint32Array.of(24, 88_200, 3, 44_100, 1).buffer).swap32();
  await writeFile(join(folder, 'some noise.au'), [Buffer.from('.snd'), header, randomBytes(88_200)]);
  const results = await mkdtemp(join(folder, 'results-'));
  await machine.skein(
    ...['submit', '--saved', 'audio', 'videos=*.au', '--download'],
    ...['--on', machine.name, '--into', results, '--wait'],
  );
  const mp3 = await readFile(join(results, 'some noise.mp3'));
  assert.ok(mp3.toString('latin1', 0, 3) === 'ID3' && mp3.length > 20_000, 'the recipe returned no second of MP3');
  reportStep('it ran the recipe “Extract audio”');
}

function startApp(app: string, args: readonly string[]): void {
  spawn(app, args, { stdio: ['ignore', 'inherit', 'inherit'] })
    .on('error', (error) => process.stderr.write(`${error.message}\n`))
    .unref();
}

const installed = new Installation('installed', options.package, options.home);
const peer = new Installation('peer', options.peer ?? options.package);
// The tasks run each package's own Node, and a sandbox shows only the programs on the PATH.
process.env['PATH'] = [process.env['PATH'], dirname(installed.node), dirname(peer.node)].join(delimiter);
// Check this before the cleanup below could stop a user's own node.
if (options.home !== undefined && existsSync(options.home)) throw new Error(`${options.home} already exists`);

try {
  const flags = ['--name', installed.name, ...loopbackOnly];
  if (options.app === undefined) await installed.skein('daemon', 'start', ...flags);
  else startApp(options.app, ['--home', installed.home, ...flags]);
  await installed.waitUntilRunning();
  reportStep(options.app === undefined ? 'the node started' : 'the app started its node');

  await peer.skein('daemon', 'start', '--name', peer.name, ...loopbackOnly);
  await peer.skein('init', 'smoke');
  await installed.skein('join', await peer.skein('invite', '--yes'));
  for (const each of [installed, peer]) await each.skein('accept', 'commands', '--from', 'everyone');
  reportStep('it joined a second node');
  await runJob(peer, installed);
  await runJob(installed, peer);

  if (options.packages === true) {
    const run = ['run', '--on', installed.name, '--only-named', '--with'];
    assert.match(await peer.skein(...run, 'zstd', '--', 'zstd', '--version'), /Zstandard/);
    const python = ['python', '-c', 'import platform, ssl; print(platform.machine())'];
    reportStep(`it ran zstd and Python (${await peer.skein(...run, 'python', '--', ...python)}) that its peer sent`);
  }

  if (options.recipe === true) await runRecipe(installed);

  if (options.update !== undefined) {
    execSync(options.update, { stdio: ['ignore', 'inherit', 'inherit'], timeout: stepMsMax });
    await installed.waitUntilRunning();
    reportStep('the node runs after an update');
    await runJob(peer, installed);
  }
} catch (error) {
  for (const { name, home } of [installed, peer]) {
    const log = await readFile(join(home, 'node.log'), 'utf8').catch(() => 'none');
    process.stderr.write(`--- the log of ${name}\n${log.slice(-4_000)}\n`);
  }
  throw error;
} finally {
  // The app goes first, because it would start its node again.
  if (options.app !== undefined)
    await promisify(execFile)(options.app, ['--home', installed.home, '--quit'], { timeout: stepMsMax }).catch(
      () => null,
    );
  for (const each of [installed, peer]) await each.skein('daemon', 'stop').catch(() => null);
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
}
