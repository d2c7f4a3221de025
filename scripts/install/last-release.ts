import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');
/** Skein 0.9. */
const lastRelease = 'a5228234';

function run(cwd: string, program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'], timeout: 15 * 60_000 });
}

export const installLastRelease = (): string => installRelease(lastRelease);

/** Packs a release from the clone's history and installs it, once. Returns the folder of the package. */
export function installRelease(commit: string): string {
  const prefix = join(root, '.cache', `release-${commit}`);
  const installed = join(prefix, 'node_modules', 'skein');
  if (existsSync(installed)) return installed;
  console.log(`building the release ${commit} (only the first time)`);
  const sources = mkdtempSync(join(tmpdir(), 'skein-release-'));
  try {
    run(root, 'git', 'archive', '--output', join(sources, 'sources.tar'), commit);
    run(sources, 'tar', '-xf', 'sources.tar');
    run(sources, 'npm', 'pack', '--loglevel=error');
    const partial = `${prefix}.partial`;
    mkdirSync(partial, { recursive: true });
    const packed = globSync(join(sources, 'skein-*.tgz'));
    run(partial, 'npm', 'install', '--prefix', partial, '--ignore-scripts', '--no-audit', ...packed);
    renameSync(partial, prefix);
    return installed;
  } finally {
    rmSync(sources, { recursive: true, force: true });
  }
}
