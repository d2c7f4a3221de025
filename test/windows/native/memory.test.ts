import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { memoryWatch } from '../../../src-main/adapters/process/memory-watch.ts';
import { containTree } from '../../../src-main/windows/job-object.ts';
import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';

const mebibyte = 1_024 ** 2;

it('a task without a limit is measured, and so is the machine', async () => {
  const task = spawn(process.execPath, [
    '-e',
    'held = Buffer.alloc(300 << 20, 1); console.log(); setTimeout(() => {}, 600_000)',
  ]);
  const tree = { pid: task.pid ?? 0, mark: randomUUID() };
  onTestFinished(containTree(tree));
  await once(task.stdout, 'data');
  const watched = memoryWatch.watch(tree, { bytes: Infinity, sharedBytes: Infinity }, () => undefined);
  const machine = await new Promise<MachineMemory>((resolve) => (memoryWatch.onSample = resolve));
  expect(watched.residentBytes).toBeGreaterThan(300 * mebibyte);
  expect(watched.residentBytes).toBeLessThan(500 * mebibyte);
  expect(machine.availableBytes).toBeGreaterThan(0);
  expect(machine.availableBytes).toBeLessThan(machine.totalBytes - 300 * mebibyte);
  watched.stop();
  expect(watched.lostProcess()).toBe(false);
});
