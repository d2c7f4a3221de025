/**
 * `npm run test:deb`: in a clean Debian without a network, installs the Debian package and then the archive with the
 * manual's commands, and uses, updates and removes them. Takes a few minutes and needs root on a Debian-based system.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageHeadless } from '../package/package-headless.ts';
import { findSystemTool, installPackages, mayInstallPackages } from '../tools/system-tools.ts';

const dist = fileURLToPath(new URL('../../dist/headless/', import.meta.url));
const scripts = import.meta.dirname;
const manual = fileURLToPath(new URL('../../docs/installing.md', import.meta.url));
const stepMsMax = 10 * 60_000;
/** Packages that users have anyway, plus those that Skein's package depends on. */
const packages = [
  'systemd',
  'dbus',
  'libpam-systemd',
  'sudo',
  'libstdc++6',
  'libatomic1',
  'fuse3',
  'bubblewrap',
  'passt',
];
const unit = `[Service]
Type=oneshot
ExecStart=/root/use.sh
TimeoutStartSec=5min
StandardOutput=file:/root/log
StandardError=inherit
ExecStopPost=systemctl poweroff
`;

function run(program: string, args: readonly string[]): void {
  const { status, error } = spawnSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'], timeout: stepMsMax });
  if (status !== 0) throw new Error(`${program} failed: ${error?.message ?? String(status)}`);
}

async function main(): Promise<void> {
  if (!mayInstallPackages()) throw new Error('this needs root on a system that descends from Debian');
  if (findSystemTool('mmdebstrap') === null && !installPackages(['mmdebstrap'], stepMsMax))
    throw new Error('there is no mmdebstrap');
  const tempFolder = mkdtempSync(join(tmpdir(), 'skein-deb-'));
  try {
    const root = join(tempFolder, 'root');
    await packageHeadless({ platforms: [], withDeb: true });
    run('mmdebstrap', ['--quiet', '--variant=minbase', `--include=${packages.join(',')}`, 'bookworm', root]);
    for (const file of [...globSync(join(dist, 'skein*')), join(scripts, 'use.sh'), manual])
      copyFileSync(file, join(root, 'root', basename(file)));
    writeFileSync(join(root, 'etc/systemd/system/use.service'), unit);
    run('chroot', [root, 'systemctl', 'add-wants', 'multi-user.target', 'use.service']);
    run('unshare', ['--mount', join(scripts, 'boot.sh'), root]);
    const log = readFileSync(join(root, 'root/log'), 'utf8');
    if (!log.endsWith('everything worked\n')) throw new Error(`it ended with:\n${log}`);
  } finally {
    rmSync(tempFolder, { recursive: true, force: true, maxRetries: 5 });
  }
  process.stdout.write('ok  installed, used, updated and removed in a clean Debian\n');
}

await main();
