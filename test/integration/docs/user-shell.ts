import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launcher } from '../../launcher.ts';

export const root = fileURLToPath(new URL('../../..', import.meta.url));

/** What scripts can call: `on MACHINE COMMAND…` and `eventually COMMAND…`. */
const prelude = `set -eo pipefail
on() { SKEIN_HOME="$HOMES/$1" "\${@:2}"; }
eventually() { local end=$((SECONDS + 30)); until "$@"; do ((SECONDS < end)) || return 1; sleep 0.05; done; }
`;

/** A user's terminal for tests: bash with `skein` in its PATH, and a home folder of its own. */
export class UserShell {
  readonly home: string;
  /** The shell's environment. Nodes get it too, so that tasks find the executables that a test has put into `~/bin`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly #groups: number[] = [];

  private constructor(home: string) {
    this.home = home;
    const path = [join(home, 'bin'), dirname(process.execPath), process.env['PATH'] ?? ''];
    this.environment = { HOME: home, PATH: path.join(delimiter), TMPDIR: tmpdir() };
  }

  static async create(at?: string): Promise<UserShell> {
    const home = at ?? (await mkdtemp(join(tmpdir(), 'skein-user-')));
    await mkdir(join(home, 'bin'), { recursive: true });
    await rm(join(home, 'bin', 'skein'), { force: true });
    await symlink(launcher, join(home, 'bin', 'skein'));
    return new UserShell(home);
  }

  /** A new folder with these files. Those that start with `#!` are executable. */
  async folderWith(files: Readonly<Record<string, string>> = {}): Promise<string> {
    const folder = await mkdtemp(join(this.home, 'work-'));
    await writeFiles(folder, files);
    return folder;
  }

  /**
   * Runs a script as the user of the node in `skeinHome` and returns its output. Throws with a trace if any command
   * fails. Background processes keep running until `stopAll`.
   */
  async run(script: string, cwd: string, skeinHome: string): Promise<string> {
    // Files instead of pipes, which background processes would hold open.
    const logs = await mkdtemp(join(this.home, 'logs-'));
    const streams = ['stdout', 'stderr'].map((name) => join(logs, name));
    const descriptors = streams.map((file) => openSync(file, 'a'));
    const env = { ...this.environment, SKEIN_HOME: skeinHome };
    // Not exported, or every job would inherit it.
    const homes = `HOMES='${dirname(skeinHome)}'\n`;
    const child = spawn('bash', ['-c', `${homes}${prelude}set -x\n${script}`], {
      cwd,
      env,
      stdio: ['ignore', ...descriptors],
      detached: true,
    });
    for (const descriptor of descriptors) closeSync(descriptor);
    if (child.pid !== undefined) this.#groups.push(child.pid);
    const [code] = (await once(child, 'exit')) as [number | null];
    const [stdout = '', stderr = ''] = await Promise.all(streams.map((file) => readFile(file, 'utf8')));
    if (code !== 0) throw new Error(`exit code ${code}\n${stderr.slice(-3_000)}\n${stdout.slice(-3_000)}`);
    return stdout;
  }

  stopAll(): void {
    for (const leader of this.#groups.splice(0)) stopGroup(leader);
  }
}

export async function writeFiles(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
}

function stopGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGTERM');
  } catch (error) {
    // The process group is gone. macOS reports EPERM when only zombies are left.
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
