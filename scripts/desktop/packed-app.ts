import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suiteMsMax } from '../test/test-suites.ts';
import { runNode } from '../tools/run-tool.ts';
import { provideDesktopPackages } from './desktop.ts';
import { electronForTests, type TestElectron } from './electron-for-tests.ts';

/** Packs the app with a real Electron into a folder that exists while `use` runs, and installs what desktops need. */
export async function withPackedApp<Value>(
  use: (installation: string, electron: TestElectron) => Promise<Value>,
): Promise<Value> {
  process.umask(0o022);
  provideDesktopPackages();
  const electron = await electronForTests();
  console.error(`Packing the app with ${electron.description}`);
  // Not in the clone, which the machines' user may be unable to read. Many installations have a space in their path.
  const output = await mkdtemp(join(tmpdir(), 'Skein app-'));
  try {
    await chmod(output, 0o755);
    const flags = ['--dir', '--electron-dist', electron.folder, '--output', output];
    const packed = await runNode(['scripts/package/package.ts', ...flags], { timeoutMs: suiteMsMax });
    if (packed.exitCode !== 0) throw new Error(`the app could not be packed:\n${packed.output}`);
    return await use(
      join(output, process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`),
      electron,
    );
  } finally {
    await rm(output, { recursive: true, force: true });
  }
}
