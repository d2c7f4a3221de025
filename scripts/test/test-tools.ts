/** `npm run test:tools`: installs the programs that tests need, and fails if one is still missing. */
import { provideMicromamba, provideTestedVersions } from '../package/bundled-micromamba.ts';
import { unavailableFaults } from '../chaos/faults.ts';
import { installedChromium } from '../tools/chromium.ts';
import { missingExamplePackages } from '../tools/example-tools.ts';
import { whyNoLan } from '../lan/network.ts';
import { findSystemTool, installPackages, mayInstallPackages, unpackedTool } from '../tools/system-tools.ts';

/** Executables and their Debian packages. */
const tools = {
  busybox: 'busybox',
  bwrap: 'bubblewrap',
  faketime: 'faketime',
  'fiu-ctrl': 'fiu-utils',
  fusermount3: 'fuse3',
  git: 'git',
  'gpg-agent': 'gpg-agent',
  ip: 'iproute2',
  ksh: 'ksh',
  lsof: 'lsof',
  makensis: 'nsis',
  nft: 'nftables',
  openssl: 'openssl',
  pandoc: 'pandoc',
  pasta: 'passt',
  perl: 'perl',
  ps: 'procps',
  script: 'bsdutils',
  spin: 'spin',
  unzip: 'unzip',
  zsh: 'zsh',
};

const missingPackages = (): string[] => [
  ...Object.entries(tools).flatMap(([tool, from]) => (findSystemTool(tool) === null ? [from] : [])),
  ...(installedChromium() === null ? ['chromium', 'fonts-liberation'] : []),
  ...missingExamplePackages(),
];

let missing = missingPackages();
// A second try, because one failed download would fail the whole run.
for (let tries = 0; tries < 2 && missing.length > 0 && mayInstallPackages(); tries++) {
  installPackages(missing, 10 * 60_000);
  missing = missingPackages();
}

// Without one on the PATH, this downloads the pinned release into `.cache/micromamba`, which `run-parts.ts` adds to the PATH.
const noMicromamba = await provideMicromamba()
  .then(provideTestedVersions)
  .then(
    () => [],
    (error: unknown) => [`micromamba could not be downloaded: ${String(error)}`],
  );

const problems = new Set([
  ...noMicromamba,
  ...missing.map((name) => `the Debian package ${name} is not installed`),
  ...(unpackedTool('promtool', 'prometheus') === null ? ['promtool is not installed'] : []),
  // The long runs leave out what they cannot do, and no test report shows that.
  ...unavailableFaults(whyNoLan() === null).values(),
]);
for (const problem of problems) process.stdout.write(`failed: ${problem}\n`);
process.exitCode = problems.size === 0 ? 0 : 1;
