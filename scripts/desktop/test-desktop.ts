/** `npm run test:desktop [-- NAME]`: packs the app with a real Electron, and tests it on emulated machines. Needs root on Debian. */
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportTestRun, type TestCounts } from '../test/test-counts.ts';
import { runVitest, suiteMsMax } from '../test/test-suites.ts';
import { runNode } from '../tools/run-tool.ts';
import { provideDesktopPackages } from './desktop.ts';
import { DownloadError, electronForTests, type TestElectron } from './electron-for-tests.ts';

async function packAndTest(electron: TestElectron): Promise<TestCounts> {
  // Not in the clone, which the machines' user may be unable to read. Many installations have a space in their path.
  const output = await mkdtemp(join(tmpdir(), 'Skein app-'));
  try {
    await chmod(output, 0o755);
    const flags = ['--dir', '--electron-dist', electron.folder, '--output', output];
    const packed = await runNode(['scripts/package/package.ts', ...flags], { timeoutMs: suiteMsMax });
    if (packed.exitCode !== 0) throw new Error(`the app could not be packed:\n${packed.output}`);
    const environment = {
      SKEIN_TEST_APP: join(output, process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`),
      SKEIN_TEST_ELECTRON: electron.folder,
    };
    return await runVitest(['desktop'], { timeoutMs: suiteMsMax, args: process.argv.slice(2), environment });
  } finally {
    await rm(output, { recursive: true, force: true });
  }
}

try {
  process.umask(0o022);
  provideDesktopPackages();
  const electron = await electronForTests();
  console.log(`Packing the app with ${electron.description}`);
  reportTestRun({ ...(await packAndTest(electron)), notes: [`the desktop tests ran on ${electron.description}`] });
} catch (error) {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof DownloadError) {
    reportTestRun({ passed: 0, failed: 0, skipped: 1, notes: [`THE DESKTOP TESTS WERE SKIPPED: ${message}`] });
    process.exitCode = 0;
  } else reportTestRun({ passed: 0, failed: 1, skipped: 0, failures: [message] });
}
