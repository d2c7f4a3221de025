/**
 * `npm run test:arm64`: runs the packaged archive for Linux on arm64 under qemu-user, in a swarm with an x64 node. Needs x64 Linux 6.7
 * or newer with user namespaces. As root on Debian it installs qemu and the arm64 libraries.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageHeadless } from '../package/package-headless.ts';
import { findSystemTool, installPackages, mayInstallPackages } from '../tools/system-tools.ts';

const dist = fileURLToPath(new URL('../../dist/headless/', import.meta.url));
const smoke = fileURLToPath(new URL('smoke.ts', import.meta.url));
const stepMsMax = 15 * 60_000;
const packages = ['qemu-user', 'libc6-arm64-cross', 'libstdc++6-arm64-cross', 'libatomic1-arm64-cross'];
const libraries = '/usr/aarch64-linux-gnu';
/** Magic and mask for binfmt_misc: a 64-bit little-endian ELF file of type EXEC or DYN, for machine 0xb7. */
const arm64Elf = [
  `\\x7fELF\\x02\\x01${'\\x00'.repeat(10)}\\x02\\x00\\xb7\\x00`,
  `${'\\xff'.repeat(6)}${'\\x00'.repeat(10)}\\xfe\\xff\\xff\\xff`,
].join(':');
/**
 * The node starts further arm64 processes, so the kernel has to know qemu. Since Linux 6.7 a user namespace can have a binfmt_misc of
 * its own, which leaves the machine's untouched.
 */
const withHandler = 'mount -t binfmt_misc none "$1" && printf %s "$2" >"$1/register" && shift 2 && exec "$@"';

function findQemu(): string {
  const find = (): string | null =>
    existsSync(join(libraries, 'lib/libstdc++.so.6')) ? findSystemTool('qemu-aarch64') : null;
  if (find() === null && mayInstallPackages()) installPackages(packages, stepMsMax);
  const qemu = find();
  if (qemu === null) throw new Error(`install these Debian packages first: ${packages.join(' ')}`);
  return qemu;
}

function unpack(platform: string, into: string): string {
  const folder = join(into, platform);
  mkdirSync(folder);
  execFileSync('tar', ['--strip-components=1', '-xf', ...globSync(join(dist, `skein-*-${platform}.tar.gz`))], {
    cwd: folder,
  });
  return folder;
}

if (process.platform !== 'linux' || process.arch !== 'x64') throw new Error('this needs Linux on x64');
const qemu = findQemu();
await packageHeadless({ platforms: ['linux-arm64', 'linux-x64'], withDeb: false });
const folder = mkdtempSync(join(tmpdir(), 'skein-arm64-'));
try {
  // A script rather than QEMU_LD_PREFIX, because tasks do not inherit the node's environment.
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  const interpreter = join(bin, 'qemu');
  writeFileSync(interpreter, `#!/bin/sh\nexec ${qemu} -L ${libraries} "$@"\n`, { mode: 0o755 });
  const binfmt = join(folder, 'binfmt_misc');
  mkdirSync(binfmt);
  const command = [
    process.execPath,
    smoke,
    '--packages',
    '--package',
    unpack('linux-arm64', folder),
    '--peer',
    unpack('linux-x64', folder),
  ];
  const handler = `:arm64:M::${arm64Elf}:${interpreter}:`;
  execFileSync('unshare', ['--map-root-user', '--mount', 'sh', '-c', withHandler, 'sh', binfmt, handler, ...command], {
    // A sandbox shows only the programs on the PATH.
    env: { ...process.env, PATH: [process.env['PATH'], bin].join(delimiter) },
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: stepMsMax,
  });
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}
