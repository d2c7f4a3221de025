/** Downloads a program that Skein itself runs, and that needs no other file of its packages. */
import { randomUUID } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { failureError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { removeFile, renameFile } from '../../os/single-files.ts';
import { installerFiles } from './micromamba-release.ts';
import { useOwnEnvironment, type OwnEnvironmentOptions } from './own-tools.ts';

export interface ProgramDownload {
  readonly program: string;
  readonly packageName: string;
  /** The path of the copy, which stays when the environment is deleted to free space. */
  readonly to: string;
}

export interface ProgramDownloads {
  readonly downloadProgram: (download: ProgramDownload, signal: AbortSignal) => Promise<void>;
}

/** Gets the channel's newest version. Throws a FailureError. */
export async function downloadProgram(
  options: OwnEnvironmentOptions,
  { program, packageName, to }: ProgramDownload,
  signal: AbortSignal,
): Promise<void> {
  const { packages } = options;
  const specs = [packageName];
  const build = await packages.solveForSelf(specs, signal);
  if (build === null) throw failureError('not-found', msg('run.programMissing', { program }));
  using environment = await useOwnEnvironment(options, { program, specs, build }, signal, (needsInstaller, hold) => {
    const pins = [...build.packages, ...(needsInstaller ? installerFiles[build.platform] : [])];
    return packages.gather(program, new Map([[build.platform, pins]]), { hold, signal });
  });
  const partial = `${to}.${randomUUID()}`;
  try {
    await copyFile(join(environment.prefix, 'bin', program), partial);
    await renameFile(partial, to);
  } finally {
    await removeFile(partial);
  }
}
