import { existsSync, readFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { killModelProcesses, runModelProcess } from '../../scripts/models/model-processes.ts';

const folder = mkdtempSync(join(tmpdir(), 'skein-model-programs-'));
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // A zombie process counts as exited.
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}

describe.runIf(process.platform === 'linux')('a model checker process', () => {
  it('is killed at its time limit', async () => {
    const { stopped } = await runModelProcess('sleep', ['3600'], folder, 100);
    expect(stopped).toBe('time limit');
  });

  it('is killed with its children when the check is interrupted, and no further process starts', async () => {
    const pids = join(folder, 'pids');
    const running = runModelProcess('sh', ['-c', `sleep 60 & echo $$ $! > ${pids}; wait`], folder, 60_000);
    await expect.poll(() => existsSync(pids) && readFileSync(pids, 'utf8').endsWith('\n')).toBe(true);
    const started = readFileSync(pids, 'utf8').trim().split(' ').map(Number);
    expect(started.map(isAlive)).toEqual([true, true]);
    killModelProcesses();
    expect((await running).stopped).toBe('interrupted');
    await expect.poll(() => started.some(isAlive)).toBe(false);
    expect((await runModelProcess('sleep', ['60'], folder, 60_000)).stopped).toBe('interrupted');
  });
});
