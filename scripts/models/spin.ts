/** Finds Spin and a C compiler for the models, and installs Debian's where that is allowed and possible. */
import { spawnSync } from 'node:child_process';
import { findSystemTool, installPackages, mayInstallPackages } from '../tools/system-tools.ts';

export interface ModelTools {
  readonly spin: string;
  readonly compiler: string;
}

/** Exit code of `models` when the tools are unavailable. */
export const modelToolsMissing = 3;

const packageManagerMsMax = 5 * 60_000;

/** Returns the paths of both tools, or logs what is missing and how to install it and returns null. */
export function findModelTools(
  log: (line: string) => void = (line) => void process.stderr.write(`${line}\n`),
): ModelTools | null {
  const found = installedTools();
  if (found !== null) return found;
  if (mayInstallPackages()) {
    log('models: spin or a C compiler is not there; installing them with apt-get');
    if (installPackages(['spin', 'gcc', 'libc6-dev'], packageManagerMsMax)) return installedTools();
    log('models: apt-get could not install them');
  }
  log(
    'models: they need spin (6.5 or later, spinroot.com) and gcc or clang on the PATH.\n' +
      '  Debian, Ubuntu: sudo apt-get install spin gcc libc6-dev    macOS: brew install spin',
  );
  return null;
}

function installedTools(): ModelTools | null {
  const spin = findSystemTool('spin');
  const compiler = findSystemTool('gcc') ?? findSystemTool('clang') ?? findSystemTool('cc');
  // Unrelated tools are also called `spin`.
  const isModelChecker =
    spin !== null && spawnSync(spin, ['-V'], { encoding: 'utf8' }).stdout.startsWith('Spin Version');
  return isModelChecker && compiler !== null ? { spin, compiler } : null;
}
