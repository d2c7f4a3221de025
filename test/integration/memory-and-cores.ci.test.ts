import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { ChildProcessRunner } from '../../src-main/adapters/process/child-process-runner.ts';
import type { ProcessExit, ProcessRequest } from '../../src-main/ports/process-runner.ts';

const onLinux = process.platform === 'linux';
const megabyte = 1_024 ** 2;

let dir = '';
let runner: ChildProcessRunner;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'skein-room-'));
  runner = new ChildProcessRunner({ stateDir: dir });
});
afterEach(async () => {
  await runner.stop();
  await rm(dir, { recursive: true, force: true });
});

async function run(argv: readonly string[], changes: Partial<ProcessRequest> = {}, name = 'out'): Promise<ProcessExit> {
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin' };
  const paths = { cwd: dir, stdoutPath: join(dir, name), stderrPath: join(dir, `${name}.err`) };
  const started = await runner.start({ argv, env, ...paths, outputBytesMax: 10_000, timeoutMs: 20_000, ...changes });
  return unwrapResult(started).exit;
}
const written = async (name = 'out'): Promise<string> => (await readFile(join(dir, name), 'utf8')).trim();

/** Returns the argv of a pipeline in which `tail` holds `megabytes` of memory while the command `then` runs. */
const allocateInChild = (megabytes: number, then: string): readonly string[] => [
  'sh',
  '-c',
  `(head -c ${megabytes * megabyte} /dev/zero; ${then}) | tail -c 1G > /dev/null`,
];

/**
 * Returns the argv of a shell that holds `megabytes` itself, shared with its forks, while `then` runs. Allocating takes
 * about a second per 20 MB.
 */
const allocateInShell = (megabytes: number, then: string): readonly string[] => [
  'bash',
  '-c',
  `held=$(head -c ${megabytes * megabyte} /dev/zero | tr '\\0' x); ${then}`,
];

it.runIf(onLinux)(
  'a process that exceeds its memory limit is killed with its children, and others keep running',
  async () => {
    const other = run(allocateInChild(20, 'sleep 1'), { memoryBytes: 400 * megabyte }, 'other');
    const exit = await run(['bash', '-c', '"$@"; echo went on', '-', ...allocateInChild(200, 'sleep 20')], {
      memoryBytes: 100 * megabyte,
    });
    expect(exit).toMatchObject({ type: 'over-memory' });
    expect(exit.type === 'over-memory' && exit.tookBytes).toBeGreaterThan(100 * megabyte);
    expect(exit.isSilent).toBe(true);
    expect(await other).toMatchObject({ type: 'exited', exitCode: 0 });
  },
);

it.runIf(onLinux)('memory shared between processes counts once, and peak usage is reported', async () => {
  // The forks live for 3 s because a slow poll, as on a busy computer, delays the next one by a second or two.
  const forks = Array.from({ length: 6 }, () => '(sleep 3; :) &').join(' ');
  const exit = await run(allocateInShell(100, `${forks} wait`), { memoryBytes: 500 * megabyte });
  expect(exit).toMatchObject({ type: 'exited', exitCode: 0 });
  expect(exit.peakBytes).toBeGreaterThan(100 * megabyte);
});

it.runIf(onLinux && availableParallelism() > 1)('a process sees only the cores assigned to it', async () => {
  const processors = 'grep Cpus_allowed_list /proc/self/status';
  const [one, other] = ['one', 'other'].map((name) =>
    run(['sh', '-c', `sleep 0.2; ${processors}`], { cores: 1 }, name),
  );
  await run(['nproc'], { cores: 1 });
  expect(await written()).toBe('1');
  await Promise.all([one, other]);
  expect(await written('one')).not.toBe(await written('other'));
  await run(['nproc'], {}, 'unbound');
  expect(await written('unbound')).toBe(String(availableParallelism()));
});

it.runIf(onLinux && availableParallelism() > 1)(
  'processes that share a resource allowance are limited to it together',
  async () => {
    const part = { cores: 1, memoryBytes: 400 * megabyte };
    const processors = 'grep Cpus_allowed_list /proc/self/status';
    const [one, other] = ['one', 'other'].map((name) => run(['sh', '-c', `sleep 0.2; ${processors}`], { part }, name));
    await Promise.all([one, other]);
    expect(await written('one')).toBe(await written('other'));
    expect(await run(allocateInChild(450, 'sleep 3'), { part })).toMatchObject({
      type: 'over-memory',
      isShared: false,
    });
    const alone = run(allocateInChild(450, 'sleep 3'), {}, 'alone');
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    const exits = await Promise.all(names.map((name) => run(allocateInChild(75, 'sleep 3'), { part }, name)));
    const over = exits.filter((exit) => exit.type === 'over-memory');
    expect(over.length).toBeGreaterThan(0);
    expect(over.every(({ isShared }) => isShared)).toBe(true);
    expect(exits.filter((exit) => exit.type === 'exited').length).toBeGreaterThan(2);
    expect(await alone).toMatchObject({ type: 'exited', exitCode: 0 });
  },
);

it('a missing executable is reported as not found, also with CPU affinity', async () => {
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin' };
  const paths = { cwd: dir, stdoutPath: join(dir, 'out'), stderrPath: join(dir, 'err') };
  const request = { argv: ['no-such-program'], env, ...paths, outputBytesMax: 10_000, timeoutMs: null, cores: 1 };
  expect(await runner.start(request)).toMatchObject({ ok: false, failure: { code: 'not-found' } });
});
