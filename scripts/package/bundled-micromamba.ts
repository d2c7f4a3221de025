/** The pinned micromamba with its licences, for the built packages. */
import { existsSync } from 'node:fs';
import { glob, mkdir, mkdtemp, readFile, rename, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Pin, Platform } from '../../shared/domain/environment.ts';
import { runTool } from '../../src-main/adapters/process/local-tool.ts';
import { programPath } from '../../src-main/adapters/process/executable-search.ts';
import { Channel } from '../../src-main/services/environments/channel.ts';
import { downloadRelease, installerFiles } from '../../src-main/services/environments/micromamba-release.ts';
import { matchesPin } from '../../src-main/services/environments/package-cache.ts';
import { ownPlatform } from '../../src-main/services/environments/package-downloader.ts';
import type { ArchiveFile } from './package-archives.ts';

const cache = fileURLToPath(new URL('../../.cache/micromamba', import.meta.url));
const timeoutMs = 5 * 60_000;

/** Returns the path of a micromamba for this machine: the one on the PATH, or else its makers' release. */
export async function provideMicromamba(): Promise<string> {
  const { file } = await programPath('micromamba', process.env['PATH'] ?? '');
  if (file !== null) return file;
  const [pinned] = ownPlatform === null ? [] : installerFiles[ownPlatform];
  if (pinned === undefined) throw new Error('there is no micromamba for this machine');
  const path = join(cache, pinned.file);
  await mkdir(cache, { recursive: true });
  if (!(await matchesPin(path, pinned))) await downloadRelease(pinned, path, AbortSignal.timeout(timeoutMs));
  return path;
}

const folderOf = ({ sha256 }: Pin): string => join(cache, sha256.slice(0, 16));

/** The Linux build of the version that is pinned for macOS, so that tests can run it. */
export const macVersionForLinux: Pin = {
  channel: 'conda-forge',
  subdir: 'linux-64',
  file: 'micromamba-2.5.0-1.tar.bz2',
  bytes: 6_647_388,
  sha256: '4ae6e5cdff233616c94d4bb69cf77a572d67b0b227073de12c3aa0ff23795ded',
};

export const testedVersions = [...installerFiles['linux-64'].map(({ from }) => from), macVersionForLinux];

export async function provideTestedVersions(): Promise<void> {
  if (ownPlatform === 'linux-64') for (const archive of testedVersions) await unpacked(archive, ownPlatform);
}

/** The executable of one of `testedVersions`; null unless it has been provided and runs here. */
export const testedMicromamba = (archive: Pin): string | null =>
  ownPlatform === archive.subdir && existsSync(folderOf(archive)) ? join(folderOf(archive), 'bin', 'micromamba') : null;

async function unpacked(archive: Pin, platform: Platform): Promise<string> {
  const folder = folderOf(archive);
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true });
  const scratch = await mkdtemp(join(cache, 'download-'));
  try {
    const channel = new Channel({ program: await provideMicromamba(), folder: join(scratch, 'index'), runTool });
    await rename(await channel.unpack(archive, platform, scratch, AbortSignal.timeout(timeoutMs)), folder);
    return folder;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** The files for the folder `into` of a package. */
export async function micromambaFiles(platform: Platform, into: string): Promise<readonly ArchiveFile[]> {
  const files = new Map<string, ArchiveFile>();
  const add = async (name: string, source: string, isProgram = false): Promise<void> =>
    void files.set(name, { path: `${into}/${name}`, bytes: await readFile(source), isProgram });
  for (const file of installerFiles[platform]) {
    const folder = await unpacked(file.from, platform);
    if (!(await matchesPin(join(folder, file.path), file)))
      throw new Error(`${file.file} does not have its pinned SHA-256`);
    await add(file.file, join(folder, file.path), true);
    for await (const licence of glob(join(folder, 'info', 'licenses', '**', '*')))
      if ((await stat(licence)).isFile())
        await add(`licenses/${file.from.file.split('-')[0] ?? ''}-${basename(licence)}`, licence);
  }
  return [...files.values()];
}
