/**
 * `npm run test:windows [-- NAME]`: tests the Windows build under Wine. First a swarm of a Linux and a Windows node is used through
 * both command lines, then vitest itself runs on Windows' Node with the integration tests that need no POSIX shell.
 */
import { spawnSync } from 'node:child_process';
import { copyFile, mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { prepareClone } from '../../test/windows/clone.ts';
import {
  runWindows,
  wineEnvironment,
  windowsModules,
  windowsNode,
  windowsPackage,
  windowsPath,
} from '../../test/windows/wine.ts';
import { buildHeadless } from '../build/build-desktop.ts';
import { provideMicromamba } from '../package/bundled-micromamba.ts';
import { buildRenderer } from '../build/build-renderer.ts';
import { stageHeadless } from '../package/package-headless.ts';
import { fetchPackage } from '../package/platform-packages.ts';
import { maySkip } from './expected-skips.ts';
import { reportTestRun, readVitestReport, sumTestCounts, type TestCounts } from './test-counts.ts';
import { runVitest } from './test-suites.ts';
import { hasWine, linuxTools, runInWineChroot, wineCache } from '../tools/wine.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const timeoutMs = 60 * 60_000;
const prepared = '--prepared';
const args = process.argv.slice(2).filter((arg) => arg !== prepared);

/** npm installs only the native packages of this system; vitest and the sources need these on Windows. */
async function unpackWindowsModules(): Promise<void> {
  const lock = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8')) as {
    readonly packages: Readonly<Record<string, { readonly version: string; readonly integrity: string }>>;
  };
  for (const name of ['@rolldown/binding-win32-x64-msvc', '@koromix/koffi-win32-x64']) {
    const locked = lock.packages[`node_modules/${name}`];
    if (locked === undefined) throw new Error(`${name} is not in package-lock.json`);
    const folder = join(windowsModules, name);
    await mkdir(folder, { recursive: true });
    const unpack = ['-xzf', await fetchPackage({ ...locked, name }), '-C', folder, '--strip-components=1'];
    if (spawnSync('tar', unpack, { stdio: 'inherit' }).status !== 0) throw new Error(`${name} could not be unpacked`);
  }
}

async function runVitestOnWindows(): Promise<TestCounts> {
  process.stdout.write('\nvitest on Windows, which prints its results at the end\n');
  const report = join(wineCache, 'report.json');
  await rm(report, { force: true });
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'test/windows/vitest.config.ts'];
  const options = ['--passWithNoTests', '--reporter=default', '--reporter=json', `--outputFile.json=Z:${report}`];
  const { code, output } = await runWindows([windowsNode, ...vitest, ...options, ...args], {
    cwd: root,
    env: {
      NODE_PATH: `Z:${windowsModules}`,
      SKEIN_TEST_NODE: windowsPath(join(windowsPackage, 'lib/out/node/main.js')),
    },
    timeoutMs,
  });
  process.stdout.write(output);
  // The integration tests that need POSIX are left out here, and run in another part.
  const counts = await readVitestReport(report, (test) => test.includes('/test/integration/') || maySkip(test));
  return code !== 0 && counts.failed === 0
    ? { ...counts, failed: 1, failures: ['vitest on Windows: see above'] }
    : counts;
}

async function runTests(): Promise<void> {
  const wine = (...command: readonly string[]): unknown =>
    spawnSync(command[0] ?? '', command.slice(1), { env: wineEnvironment, stdio: 'ignore' });
  await mkdir(wineEnvironment.WINEPREFIX, { recursive: true });
  // Keep wineserver running, or it would restart for each command.
  wine('wineserver', '--persistent');
  try {
    wine('wine', 'wineboot', '--init');
    reportTestRun(sumTestCounts([await runVitest(['mixed-swarm'], { timeoutMs, args }), await runVitestOnWindows()]));
  } finally {
    wine('wineserver', '--kill');
  }
}

if (!process.argv.includes(prepared)) {
  await buildRenderer();
  await buildHeadless();
  await rm(windowsPackage, { recursive: true, force: true });
  await stageHeadless(windowsPackage, 'windows-x64');
  await unpackWindowsModules();
  await prepareClone();
  await mkdir(linuxTools, { recursive: true });
  await copyFile(await provideMicromamba(), join(linuxTools, 'micromamba'));
}
if (hasWine()) await runTests();
else if (process.argv.includes(prepared)) throw new Error(`Wine does not start; remove ${wineCache} and run it again`);
else process.exitCode = runInWineChroot([fileURLToPath(import.meta.url), prepared, ...args]);
