import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { terminateTree } from '../../../src-main/adapters/process/guarded-trees.ts';
import { processStartTime } from '../../../src-main/adapters/process/process-tree.ts';
import { isProcessAlive } from '../../../src-main/hosts/process-alive.ts';
import { containTree, isJobRunning, jobMembers, killedExitCode } from '../../../src-main/windows/job-object.ts';

const stay = 'setTimeout(() => {}, 600_000)';
const soon = { timeout: 60_000 };

/** Starts a process that has already spawned a detached child before it is assigned to a job object. */
async function startParent(): Promise<{ pid: number; mark: string; child: number; exit: Promise<unknown[]> }> {
  const code = `console.log(child_process.spawn(process.execPath, ['-e', '${stay}'], { detached: true, stdio: 'ignore' }).pid)`;
  const parent = spawn(process.execPath, ['-e', code], { stdio: ['ignore', 'pipe', 'ignore'] });
  const [line] = (await once(parent.stdout, 'data')) as [Buffer];
  const child = Number(/\d{2,}(?!m)/.exec(line.toString())?.[0]);
  return { pid: parent.pid ?? 0, mark: randomUUID(), child, exit: once(parent, 'exit') };
}

it('a job object includes children that were started before it, and closing it kills them', async () => {
  const tree = await startParent();
  const close = containTree(tree);
  expect(jobMembers(tree.mark)).toEqual(expect.arrayContaining([tree.pid, tree.child]));
  close();
  await tree.exit;
  await vi.waitFor(() => expect(isProcessAlive(tree.child)).toBe(false), soon);
});

it('a guarded tree is killed by its marker alone, as when its pid was never reported', async () => {
  const tree = await startParent();
  const close = containTree(tree);
  await terminateTree({ pid: 0, mark: tree.mark, birth: '', isAsked: false }, 0);
  expect(isJobRunning(tree.mark)).toBe(false);
  expect((await tree.exit)[0]).toBe(killedExitCode);
  close();
});

it('a guarded process without a job object is killed too, unless its pid has been reused', async () => {
  const program = spawn(process.execPath, ['-e', stay]);
  const exit = once(program, 'exit');
  const tree = { pid: program.pid ?? 0, mark: randomUUID(), isAsked: false };
  await terminateTree({ ...tree, birth: '1' }, 0);
  expect(isProcessAlive(tree.pid)).toBe(true);
  await terminateTree({ ...tree, birth: processStartTime(tree.pid) }, 0);
  await exit;
});
