/** Finds executables on this system, and installs Debian packages where that is allowed. */
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Folders of administration tools, which a user's PATH may not include. */
const systemFolders = ['/usr/sbin', '/sbin'];

/** Whether this user may execute the file. */
export function isExecutableByUser(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the full path of an executable, or null if it is not installed. */
export function findSystemTool(name: string): string | null {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), ...systemFolders];
  return folders.map((folder) => join(folder, name)).find(isExecutableByUser) ?? null;
}

/** Whether packages may be installed without asking: only as root on a Debian-based system. */
export const mayInstallPackages = (): boolean => process.getuid?.() === 0 && existsSync('/etc/debian_version');

/** Runs `apt-get update` and `apt-get install`, each for at most `msMax` milliseconds. Returns whether both succeeded. */
export function installPackages(packages: readonly string[], msMax: number): boolean {
  const steps = [
    ['update', '-q'],
    ['install', '-q', '-y', '--no-install-recommends', ...packages],
  ];
  return steps.every((args) => {
    const result = spawnSync('apt-get', args, {
      // Send apt's progress to standard error, because standard output carries the caller's result.
      stdio: ['ignore', 2, 2],
      env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
      timeout: msMax,
    });
    return result.status === 0;
  });
}

/** A tool that Debian ships with a server. The package is only unpacked, so no server starts. Null if it is unavailable. */
export function unpackedTool(name: string, debianPackage: string): string | null {
  const cwd = join(import.meta.dirname, '../..', 'node_modules', '.cache', debianPackage);
  const tool = findSystemTool(name) ?? join(cwd, 'usr', 'bin', name);
  if (!existsSync(tool) && mayInstallPackages()) {
    mkdirSync(cwd, { recursive: true });
    spawnSync('sh', ['-c', 'apt-get download "$0" && dpkg -x ./*.deb .', debianPackage], { cwd, timeout: 120_000 });
  }
  return existsSync(tool) ? tool : null;
}
