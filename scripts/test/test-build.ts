/** Builds Skein once for a test run. From its sources, a node needs six times the processor time to start. */
import { rmSync } from 'node:fs';
import { cp, mkdir, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { buildCommandLine, buildNodeBundle } from '../build/build-desktop.ts';

const root = join(import.meta.dirname, '../..');

/** Sets `SKEIN_TEST_NODE` to the node's bundle, and `SKEIN_TEST_LAUNCHER` to a `skein` command that starts a copy of it. */
export async function buildForTests(): Promise<void> {
  if (process.env['SKEIN_TEST_NODE'] !== undefined) return;
  await mkdir(join(root, '.cache'), { recursive: true });
  const folder = await mkdtemp(join(root, '.cache', 'test-node-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  process.env['SKEIN_TEST_NODE'] = await buildNodeBundle(folder);

  const installed = join(folder, 'package');
  await buildCommandLine(join(installed, 'out'));
  await cp(join(folder, 'node'), join(installed, 'out', 'node'), { recursive: true });
  for (const file of ['package.json', 'scripts/skein.cjs', 'scripts/launch/machine.cjs', 'scripts/launch/run-on.cjs'])
    await cp(join(root, file), join(installed, file));
  process.env['SKEIN_TEST_LAUNCHER'] = join(installed, 'scripts', 'skein.cjs');
}
