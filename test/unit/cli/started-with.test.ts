import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { nodeArguments } from '../../../src-main/hosts/cli/node-process.ts';

const calmYoungBytes = `
  const session = new inspector.Session();
  session.connect();
  session.post('HeapProfiler.collectGarbage', () =>
    process.stdout.write(String(v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size)));
  setTimeout(() => {}, 200);`;

test('the engine of a node keeps room for young objects even when it has given back all that it can', () => {
  const flags = nodeArguments().slice(0, -1);
  const bytes = Number(execFileSync(process.execPath, [...flags, '-e', calmYoungBytes], { encoding: 'utf8' }));
  expect(bytes).toBeGreaterThanOrEqual(4 * 1_024 * 1_024);
});
