import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { valueOf } from '../../shared/domain/failure.ts';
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
  return valueOf(started).exit;
}
const written = async (name = 'out'): Promise<string> => (await readFile(join(dir, name), 'utf8')).trim();

/** Programs of which one, `tail`, holds on to so many megabytes while what follows runs. */
const keeping = (megabytes: number, then: string): readonly string[] => [
  'sh',
  '-c',
  `(head -c ${megabytes * megabyte} /dev/zero; ${then}) | tail -c 1G > /dev/null`,
];

/** A shell that holds them itself, as do all that it begins; it takes a second for 20 of them. */
const holding = (megabytes: number, then: string): readonly string[] => [
  'bash',
  '-c',
  `held=$(head -c ${megabytes * megabyte} /dev/zero | tr '\\0' x); ${then}`,
];

it.runIf(onLinux)(
  'a program that takes more memory than it may is ended with all that it started, and others go on',
  async () => {
    const other = run(keeping(20, 'sleep 1'), { memoryBytes: 400 * megabyte }, 'other');
    const exit = await run(['bash', '-c', '"$@"; echo went on', '-', ...keeping(200, 'sleep 20')], {
      memoryBytes: 100 * megabyte,
    });
    expect(exit).toMatchObject({ type: 'over-memory' });
    expect(exit.type === 'over-memory' && exit.tookBytes).toBeGreaterThan(100 * megabyte);
    expect(exit.isSilent).toBe(true);
    expect(await other).toMatchObject({ type: 'exited', exitCode: 0 });
  },
);

it.runIf(onLinux)('memory that processes share counts once, and what they took at most is known', async () => {
  // Where a look takes long, as on a busy computer, the next comes a second or two later.
  const forks = Array.from({ length: 6 }, () => '(sleep 3; :) &').join(' ');
  const exit = await run(holding(100, `${forks} wait`), { memoryBytes: 500 * megabyte });
  expect(exit).toMatchObject({ type: 'exited', exitCode: 0 });
  expect(exit.peakBytes).toBeGreaterThan(100 * megabyte);
});

it.runIf(onLinux && availableParallelism() > 1)('a program counts only the cores that it is to use', async () => {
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
  'programs that share a part of the machine get no more of it together',
  async () => {
    const part = { cores: 1, memoryBytes: 400 * megabyte };
    const processors = 'grep Cpus_allowed_list /proc/self/status';
    const [one, other] = ['one', 'other'].map((name) => run(['sh', '-c', `sleep 0.2; ${processors}`], { part }, name));
    await Promise.all([one, other]);
    expect(await written('one')).toBe(await written('other'));
    expect(await run(keeping(450, 'sleep 3'), { part })).toMatchObject({ type: 'over-memory', isShared: false });
    const alone = run(keeping(450, 'sleep 3'), {}, 'alone');
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    const exits = await Promise.all(names.map((name) => run(keeping(75, 'sleep 3'), { part }, name)));
    const over = exits.filter((exit) => exit.type === 'over-memory');
    expect(over.length).toBeGreaterThan(0);
    expect(over.every(({ isShared }) => isShared)).toBe(true);
    expect(exits.filter((exit) => exit.type === 'exited').length).toBeGreaterThan(2);
    expect(await alone).toMatchObject({ type: 'exited', exitCode: 0 });
  },
);

it('a program that is not there is said to be so also where it is to be bound to some cores', async () => {
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin' };
  const paths = { cwd: dir, stdoutPath: join(dir, 'out'), stderrPath: join(dir, 'err') };
  const request = { argv: ['no-such-program'], env, ...paths, outputBytesMax: 10_000, timeoutMs: null, cores: 1 };
  expect(await runner.start(request)).toMatchObject({ ok: false, failure: { code: 'not-found' } });
});
