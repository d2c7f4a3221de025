/** Builds the Debian package, with a menu entry, icons, a systemd user service and an AppArmor profile. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { systemdUnit } from '../../src-main/hosts/cli/daemon/autostart.ts';
import { appArmorPreamble, appArmorProfile } from '../../src-main/os/linux-remedies.ts';
import { archiveSeconds, type ArchiveFile } from './package-archives.ts';

const assets = fileURLToPath(new URL('../../assets/', import.meta.url));
const architectures: Readonly<Record<string, string>> = { x64: 'amd64' };
const bundledNode = '/usr/lib/skein/lib/node';
const serviceCommand = [bundledNode, '/usr/lib/skein/lib/out/node/main.js'];
const profile = `${appArmorPreamble}\n${appArmorProfile('skein', bundledNode)}\n`;

/** A node gets its profile when it starts, so that is loaded before the services restart. */
const maintainerScript = (): Buffer =>
  Buffer.concat(['apparmor', 'services'].map((name) => readFileSync(join(assets, 'debian', name))));

/** Files to copy from `assets/`, with their paths in the package. */
const extras = [
  { from: 'debian/skein.desktop', path: 'usr/share/applications/skein.desktop' },
  { from: 'icon.svg', path: 'usr/share/icons/hicolor/scalable/apps/skein.svg' },
  { from: 'icons/48x48.png', path: 'usr/share/icons/hicolor/48x48/apps/skein.png' },
  { from: 'icons/256x256.png', path: 'usr/share/icons/hicolor/256x256/apps/skein.png' },
];

export interface DebOptions {
  readonly version: string;
  readonly cpu: string;
  /** The files of the headless package. */
  readonly program: readonly ArchiveFile[];
}

/** Writes the package into the folder `into`. Throws if dpkg-deb is missing. */
export async function writeDeb(into: string, { version, cpu, program }: DebOptions): Promise<void> {
  const architecture = architectures[cpu] ?? cpu;
  const name = `skein_${version}_${architecture}.deb`;
  const tempFolder = await mkdtemp(join(tmpdir(), 'skein-deb-'));
  const umask = process.umask(0o022);
  try {
    const tree = join(tempFolder, 'tree');
    const files: readonly ArchiveFile[] = [
      { path: 'DEBIAN/control', bytes: Buffer.from(controlOf(version, architecture, program)) },
      { path: 'DEBIAN/postinst', bytes: maintainerScript(), isProgram: true },
      { path: 'DEBIAN/prerm', bytes: maintainerScript(), isProgram: true },
      { path: 'usr/lib/skein/apparmor-profile', bytes: Buffer.from(profile) },
      { path: 'usr/lib/systemd/user/skein.service', bytes: Buffer.from(systemdUnit(serviceCommand)) },
      ...program.map((file) => ({ ...file, path: `usr/lib/skein/${file.path}` })),
      ...extras.map(({ from, ...file }) => ({ ...file, bytes: readFileSync(join(assets, from)) })),
    ];
    for (const { path, bytes, isProgram = false } of files) {
      await mkdir(dirname(join(tree, path)), { recursive: true });
      await writeFile(join(tree, path), bytes, { mode: isProgram ? 0o755 : 0o644 });
    }
    await mkdir(join(tree, 'usr/bin'));
    await symlink('../lib/skein/skein', join(tree, 'usr/bin/skein'));
    // The fastest xz level compresses better than the best gzip level.
    const packed = spawnSync('dpkg-deb', ['--root-owner-group', '-Zxz', '-z1', '--build', tree, join(into, name)], {
      encoding: 'utf8',
      env: { ...process.env, SOURCE_DATE_EPOCH: String(archiveSeconds) },
    });
    if (packed.status !== 0)
      throw new Error(`dpkg-deb could not pack ${name}: ${packed.error?.message ?? packed.stderr}`);
  } finally {
    process.umask(umask);
    await rm(tempFolder, { recursive: true, force: true });
  }
}

/** `Depends` lists the libraries that the official Node.js builds require, fuse3 for files on demand, and two for the sandbox. */
const controlOf = (version: string, architecture: string, program: readonly ArchiveFile[]): string => `Package: skein
Version: ${version}
Architecture: ${architecture}
Maintainer: The Skein authors
Installed-Size: ${Math.ceil(program.reduce((sum, { bytes }) => sum + bytes.length, 0) / 1_024)}
Depends: libc6 (>= 2.28), libstdc++6 (>= 6), libatomic1, fuse3, bubblewrap, passt
Suggests: xdg-utils
Section: net
Priority: optional
Description: share work across the machines you already own
 Machines find each other on the local network, run commands over files, and
 keep exclusive things exclusive: no server, no shared drive, no account.
`;
