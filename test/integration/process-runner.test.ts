import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { readOutput, readTail } from '../../src-main/adapters/disk/output-reader.ts';
import { ChildProcessRunner } from '../../src-main/adapters/process/child-process-runner.ts';
import { terminateTree } from '../../src-main/adapters/process/guarded-trees.ts';
import { processStartTime, liveProcesses } from '../../src-main/adapters/process/process-tree.ts';
import type { ProcessExit, ProcessRequest, RunningProcess } from '../../src-main/ports/process-runner.ts';

const runnerUrl = new URL('../../src-main/adapters/process/child-process-runner.ts', import.meta.url).href;
const onLinux = process.platform === 'linux';

let dir = '';
let runner: ChildProcessRunner;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'skein-process-'));
  runner = new ChildProcessRunner({ stateDir: dir });
});
afterEach(async () => {
  await runner.stop();
  await rm(dir, { recursive: true, force: true });
});

function request(argv: readonly string[], changes: Partial<ProcessRequest> = {}): ProcessRequest {
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin' };
  return {
    argv,
    cwd: dir,
    env,
    stdoutPath: join(dir, 'out'),
    stderrPath: join(dir, 'err'),
    outputBytesMax: 10_000,
    timeoutMs: null,
    ...changes,
  };
}

async function start(argv: readonly string[], changes: Partial<ProcessRequest> = {}): Promise<RunningProcess> {
  const result = await runner.start(request(argv, changes));
  if (!result.ok) throw new Error(english(result.failure.message));
  return result.value;
}
const run = async (argv: readonly string[], changes: Partial<ProcessRequest> = {}): Promise<ProcessExit> =>
  (await start(argv, changes)).exit;

async function eventually(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
  const until = performance.now() + 10_000;
  while (!(await holds())) {
    if (performance.now() > until) throw new Error(`it never came about: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Waits until the test processes have written `count` process ids to the file `pids`, one per line, and returns them. */
async function writtenPids(count: number): Promise<readonly number[]> {
  let pids: readonly number[] = [];
  await eventually(`${String(count)} processes run`, async () => {
    const text = await readFile(join(dir, 'pids'), 'utf8').catch(() => '');
    pids = text
      .split('\n')
      .filter((line) => line !== '')
      .map(Number);
    return pids.length >= count;
  });
  return pids;
}
const alive = (pids: readonly number[]): readonly number[] =>
  liveProcesses()
    .map((one) => one.pid)
    .filter((pid) => pids.includes(pid));

/** Returns the fields of `/proc/<pid>/stat` after the command name: first the state letter, then the parent's pid. */
async function statusOf(pid: number): Promise<readonly string[]> {
  const status = await readFile(`/proc/${String(pid)}/stat`, 'latin1');
  return status.slice(status.lastIndexOf(')') + 2).split(' ');
}
const helperOf = async ({ pid }: RunningProcess): Promise<number> => Number((await statusOf(pid))[1]);
const allSuspended = async (pids: readonly number[]): Promise<boolean> =>
  (await Promise.all(pids.map(async (pid) => (await statusOf(pid))[0]))).every((state) => state === 'T');

/** A script that starts a child, and another descendant that has its own session and ignores SIGTERM. */
const family =
  'echo $$ >> pids; (echo $BASHPID >> pids; exec sleep 60) & setsid bash -c \'trap "" TERM; echo $$ >> pids; while :; do sleep 1; done\' & wait';

describe('a process', () => {
  it('reports its exit code, and writes its output to its files', async () => {
    expect(await run(['sh', '-c', 'echo to out; echo to err >&2; exit 3'])).toMatchObject({
      type: 'exited',
      exitCode: 3,
    });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('to out\n');
    expect(await readFile(join(dir, 'err'), 'utf8')).toBe('to err\n');
  });

  it('that alternates between stdout and stderr has the order recorded', async () => {
    const until = (file: string): string => `until grep -qs x ${file}; do sleep 0.01; done`;
    await run(['sh', '-c', `echo x; ${until('out')}; echo x >&2; ${until('err')}; echo more`]);
    expect(await readFile(join(dir, 'out.order'), 'utf8')).toBe('out 2\nerr 2\n');
  });

  it('that is killed by a signal is reported with the name of the signal', async () => {
    expect(await run(['sh', '-c', 'kill -USR1 $$'])).toMatchObject({ type: 'signalled', signal: 'SIGUSR1' });
  });

  it('gets only the given environment and its tree marker, and an empty stdin', async () => {
    expect(await run(['env'], { env: { PATH: '/usr/bin:/bin', GREETING: 'hello there' } })).toMatchObject({
      exitCode: 0,
    });
    const names = (await readFile(join(dir, 'out'), 'utf8'))
      .trim()
      .split('\n')
      .map((line) => line.split('=')[0]);
    expect(names.sort()).toEqual(['GREETING', 'PATH', 'SKEIN_TREE']);
    expect(await run(['cat'])).toMatchObject({ type: 'exited', exitCode: 0 });
  });

  it('reads stdin from a file or a stream with backpressure, and need not read all of it', async () => {
    await writeFile(join(dir, 'in'), 'from a file');
    await run(['cat'], { input: join(dir, 'in') });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('from a file');

    const all = Buffer.from(Array.from({ length: 700_000 }, (_, at) => (at * 7) % 256));
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield all.subarray(0, 5);
      yield all.subarray(5);
    };
    await run(['cat'], { input: pieces(), stdoutPath: join(dir, 'fed'), outputBytesMax: 10_000_000 });
    expect((await readFile(join(dir, 'fed'))).equals(all)).toBe(true);

    let asked = 0;
    const endless = async function* (): AsyncGenerator<Uint8Array> {
      for (; asked < 10_000; asked++) yield all;
    };
    const ends = await run(['head', '-c', '5'], { input: endless(), stdoutPath: join(dir, 'head') });
    expect(ends).toMatchObject({ type: 'exited', exitCode: 0 });
    expect((await readFile(join(dir, 'head'))).equals(all.subarray(0, 5))).toBe(true);
    expect(asked).toBeLessThan(10);
  });

  it('is killed when its input stream fails', async () => {
    const broken = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from('half');
      throw new Error('the other half is gone');
    };
    expect(await run(['cat'], { input: broken() })).toMatchObject({ type: 'killed' });
  });

  it('that does not exist, is not executable or has no working folder is refused with the reason', async () => {
    await writeFile(join(dir, 'plain'), 'text', { mode: 0o644 });
    expect(await runner.start(request(['no-such-program']))).toMatchObject({ failure: { code: 'not-found' } });
    expect(await runner.start(request([join(dir, 'plain')]))).toMatchObject({ failure: { code: 'not-authorised' } });
    expect(await runner.start(request(['true'], { cwd: join(dir, 'gone') }))).toMatchObject({
      failure: { code: 'internal' },
    });
  });

  it('that exceeds its output limit runs to completion, and the head and tail of its output are retained', async () => {
    const outputBytesMax = 80_000;
    const written = Array.from({ length: 400_000 }, (_, line) => `${String(line)}\n`).join('');
    expect(await run(['seq', '0', '399999'], { outputBytesMax })).toMatchObject({ type: 'exited', exitCode: 0 });
    const path = join(dir, 'out');
    const first = unwrapResult(await readOutput(path, 0, 1_000_000));
    expect(Buffer.from(first.bytes).toString()).toBe(written.slice(0, 30_000));
    const last = unwrapResult(await readTail(path, 40_000));
    expect(last).toMatchObject({ totalBytes: written.length, nextOffset: written.length });
    expect(Buffer.from(last.bytes).toString()).toBe(written.slice(-40_000));
    // A reader that continues after the head gets the offset at which the retained output resumes.
    const next = unwrapResult(await readOutput(path, first.nextOffset, 10));
    expect(next.offset).toBeGreaterThan(written.length - outputBytesMax);
    expect(Buffer.from(next.bytes).toString()).toBe(written.slice(next.offset, next.offset + 10));
    const files = (await readdir(dir)).filter((name) => name.startsWith('out'));
    const sizes = await Promise.all(files.map(async (name) => (await stat(join(dir, name))).size));
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThanOrEqual(outputBytesMax);
  });

  it('waits for a follower, which receives every byte even beyond the output limit', async () => {
    const program = await start(['seq', '0', '399999'], { outputBytesMax: 80_000, isFollowed: true });
    const parts: Uint8Array[] = [];
    let over = false;
    void program.exit.then(() => (over = true));
    for (let offset = 0; ;) {
      const wasOver = over;
      runner.acknowledgeOutput(join(dir, 'out'), offset);
      const piece = unwrapResult(await readOutput(join(dir, 'out'), offset, 50_000, wasOver ? 0 : 60));
      expect(piece.offset).toBe(offset);
      offset = piece.nextOffset;
      parts.push(piece.bytes);
      if (wasOver && piece.bytes.length === 0) break;
    }
    expect(Buffer.concat(parts).toString()).toBe(
      Array.from({ length: 400_000 }, (_, line) => `${String(line)}\n`).join(''),
    );
  });
});

describe.runIf(onLinux)('a process tree', () => {
  it('is killed entirely at its timeout', async () => {
    const program = await start(['bash', '-c', family], { timeoutMs: 1_500 });
    const pids = await writtenPids(3);
    expect(await program.exit).toMatchObject({ type: 'timed-out' });
    expect(alive(pids)).toEqual([]);
  });

  it('is killed entirely, including a grandchild in its own session', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    expect(alive(pids)).toHaveLength(3);
    program.kill(50);
    program.kill(50);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    expect(alive(pids)).toEqual([]);
  });

  it('is suspended and resumed as a whole', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    program.hold(true);
    await eventually('all stand still', () => allSuspended(pids));
    program.hold(false);
    await eventually(
      'they go on',
      async () => !(await allSuspended(pids.slice(0, 1))) && !(await allSuspended(pids.slice(2))),
    );
    expect(alive(pids)).toHaveLength(3);
  });

  it('that is suspended still receives SIGTERM and gets its grace period', async () => {
    const program = await start([
      'bash',
      '-c',
      'trap "echo bye; exit" TERM; echo $$ >> pids; while :; do sleep 0.01; done',
    ]);
    const pids = await writtenPids(1);
    program.hold(true);
    await eventually('it stands still', () => allSuspended(pids));
    program.kill(5_000);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('bye\n');
  });

  it('that yields runs at low priority, as do its children', async () => {
    await run(['sh', '-c', 'until [ "$(nice)" = 10 ]; do :; done; nice'], { yields: true });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('10\n');
  });

  it.skipIf(!existsSync('/proc/self/autogroup'))(
    'that yields and keeps running gets a low autogroup priority',
    async () => {
      const script = 'until grep -q "nice 10" /proc/self/autogroup; do sleep 0.01; done';
      expect(await run(['sh', '-c', script], { yields: true, timeoutMs: 10_000 })).toMatchObject({ exitCode: 0 });
    },
  );

  it.skipIf(process.platform !== 'linux')('is killed first when memory runs out, and so are its children', async () => {
    const script = '(until grep -qx 1000 /proc/self/oom_score_adj; do sleep 0.01; done); cat /proc/$$/oom_score_adj';
    await run(['sh', '-c', script], { timeoutMs: 10_000 });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('1000\n');
  });

  it('is reported as silent only if both streams are empty', async () => {
    const exits = [await run(['true']), await run(['echo']), await run(['sh', '-c', 'echo >&2'])];
    expect(exits.map(({ isSilent }) => isSilent)).toEqual([true, false, false]);
  });

  it('does not outlive its root process', async () => {
    const program = await start([
      'bash',
      '-c',
      'setsid bash -c "echo \\$\\$ >> pids; exec sleep 60" & while [ ! -s pids ]; do sleep 0.01; done; exit 7',
    ]);
    expect(await program.exit).toMatchObject({ type: 'exited', exitCode: 7 });
    expect(alive(await writtenPids(1))).toEqual([]);
  });

  it('does not outlive its root process in the same process group either', async () => {
    expect(await run(['sh', '-c', 'sleep 600 & echo $! >> pids; exit 7'])).toMatchObject({
      type: 'exited',
      exitCode: 7,
    });
    expect(alive(await writtenPids(1))).toEqual([]);
  });

  it('reaps orphaned zombies, and does not kill the orphans of another tree', async () => {
    const lasting = await start(['sh', '-c', '(sleep 60 & echo $! >> pids); (true & echo $! >> pids); exec sleep 60']);
    const [orphan = 0, ended = 0] = await writtenPids(2);
    await eventually('the ended one is gone', () => !existsSync(`/proc/${ended}`));
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
    expect(alive([orphan])).toEqual([orphan]);
    lasting.kill(0);
    await lasting.exit;
    expect(alive([orphan])).toEqual([]);
  });

  it('that clears its environment is still found by its session', async () => {
    const program = await start([
      'bash',
      '-c',
      'env -i bash -c "set -m; echo \\$\\$ >> pids; sleep 60 & echo \\$! >> pids; wait" & wait',
    ]);
    const pids = await writtenPids(2);
    program.kill(0);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    expect(alive(pids)).toEqual([]);
  });

  it('dies with the owning process, even when that gets SIGKILL', async () => {
    const script = join(dir, 'owner.ts');
    await writeFile(
      script,
      `import { ChildProcessRunner } from ${JSON.stringify(runnerUrl)};
       const runner = new ChildProcessRunner({ stateDir: ${JSON.stringify(await mkdtemp(join(dir, 'owner-')))} });
       await runner.start(${JSON.stringify(request(['bash', '-c', family]))});
       setInterval(() => {}, 1_000);`,
    );
    const owner = spawn(process.execPath, [script], { stdio: 'ignore' });
    const pids = await writtenPids(3);
    expect(alive(pids)).toHaveLength(3);
    owner.kill('SIGKILL');
    await eventually('the tree is gone', () => alive(pids).length === 0);
  });

  it('is reported as killed when the helper dies, and the next process starts through a new helper', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    process.kill(await helperOf(program), 'SIGKILL');
    expect(await program.exit).toMatchObject({ type: 'killed' });
    await eventually('the tree is gone', () => alive(pids).length === 0);
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
  });

  it('is killed in time when the owning process hangs, as are the external processes that it guards', async () => {
    const script = join(dir, 'owner.ts');
    await writeFile(
      script,
      `import { ChildProcessRunner } from ${JSON.stringify(runnerUrl)};
       import { spawn } from 'node:child_process';
       const runner = new ChildProcessRunner({ stateDir: ${JSON.stringify(await mkdtemp(join(dir, 'owner-')))} });
       runner.rely(() => 60_000, 50);
       process.on('SIGUSR2', () => {
         runner.rely(() => 300, 50);
         process.kill(process.pid, 'SIGSTOP');
       });
       const mark = runner.guard.newMark();
       const env = { ...process.env, SKEIN_TREE: 'another,' + mark };
       const other = spawn('bash', ['-c', ${JSON.stringify(family)}], { cwd: ${JSON.stringify(dir)}, env, detached: true, stdio: 'ignore' });
       runner.guard.watch({ pid: other.pid, mark });
       await runner.start(${JSON.stringify(request(['bash', '-c', family]))});
       setInterval(() => {}, 1_000);`,
    );
    const owner = spawn(process.execPath, [script], { stdio: 'ignore' });
    const pids = await writtenPids(6);
    expect(alive(pids)).toHaveLength(6);
    owner.kill('SIGUSR2');
    await eventually('both trees are gone', () => alive(pids).length === 0);
    expect(await allSuspended([owner.pid ?? 0])).toBe(true);
    owner.kill('SIGKILL');
  });

  it('outlives the lease if it does not depend on consensus', async () => {
    const [bound, free] = [undefined, true].map(async (outlivesLease) =>
      unwrapResult(await runner.start(request(['sleep', '60'], { outlivesLease }))),
    );
    runner.rely(() => 50, 50);
    expect(await (await bound)?.exit).toMatchObject({ type: 'killed' });
    const other = await free;
    expect(alive([other?.pid ?? 0])).toHaveLength(1);
    other?.kill(0);
    expect(await other?.exit).toMatchObject({ type: 'killed' });
  });

  it('is killed although the helper hangs, and the next process starts through a new helper', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    process.kill(await helperOf(program), 'SIGSTOP');
    program.kill(50);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    await eventually('the tree is gone', () => alive(pids).length === 0);
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
  });

  it('is not confused with an unrelated process that has reused its pid', async () => {
    const stranger = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
    const pid = stranger.pid ?? 0;
    const tree = { pid, mark: 'lock-x.1.', isAsked: false };
    await terminateTree({ ...tree, birth: '1' }, 0);
    expect(alive([pid])).toEqual([pid]);
    await terminateTree({ ...tree, birth: processStartTime(pid) }, 0);
    expect(alive([pid])).toEqual([]);
  });

  it('is killed by its marker while its root pid is still unknown', async () => {
    const mark = 'lock-x.2.';
    const env = { ...process.env, SKEIN_TREE: `another,${mark}` };
    spawn('bash', ['-c', family], { cwd: dir, env, detached: true, stdio: 'ignore' });
    const pids = await writtenPids(3);
    expect(alive(pids)).toHaveLength(3);
    await terminateTree({ pid: 0, mark, birth: '', isAsked: false }, 0);
    await eventually('the tree is gone', () => alive(pids).length === 0);
  });

  it('left behind by an earlier run with the same state folder is killed by the next run', async () => {
    const program = await start(['sleep', '60']);
    await symlink(dir, join(dir, 'link'));
    const next = new ChildProcessRunner({ stateDir: join(dir, 'link') });
    expect(await program.exit).toMatchObject({ type: 'signalled', signal: 'SIGKILL' });
    await next.stop();
  });

  it('is left alone by a run whose state folder has the same path but is another folder', async () => {
    const stateDir = join(dir, 'state');
    await mkdir(stateDir);
    const first = new ChildProcessRunner({ stateDir });
    const program = unwrapResult(await first.start(request(['sh', '-c', 'until [ -e go ]; do sleep 0.05; done'])));
    await rename(stateDir, join(dir, 'moved'));
    await mkdir(stateDir);
    const other = new ChildProcessRunner({ stateDir });
    await writeFile(join(dir, 'go'), '');
    expect(await program.exit).toMatchObject({ type: 'exited', exitCode: 0 });
    await Promise.all([first.stop(), other.stop()]);
  });
});

describe('many processes', () => {
  it('that follow short silent ones lose no output, leave nothing behind and can be killed', async () => {
    const afterSilence = async (script: string): Promise<RunningProcess> => {
      for (let turn = 0; turn < 3; turn++) await run(['true']);
      return start(['sh', '-c', script], { outputBytesMax: 1_000_000 });
    };
    expect(await (await afterSilence('echo brief >&2')).exit).toMatchObject({ exitCode: 0, isSilent: false });
    expect(await readFile(join(dir, 'err'), 'utf8')).toBe('brief\n');
    await (
      await afterSilence('head -c 200000 /dev/zero')
    ).exit;
    expect((await stat(join(dir, 'out'))).size).toBe(200_000);
    await (
      await afterSilence('sleep 60 & echo $! >> pids')
    ).exit;
    expect(alive(await writtenPids(1))).toEqual([]);
    const long = await afterSilence('exec sleep 60');
    long.kill(0);
    expect(await long.exit).toMatchObject({ type: 'killed' });
  });

  it.runIf(onLinux)('that are still starting when their owner exits do not survive', async () => {
    // Test the helper without a runner, because a live runner would kill whatever the helper missed.
    const mark = `late-${String(process.pid)}.`;
    const program = fileURLToPath(new URL('spawn-helper.ts', runnerUrl));
    // Occupy the helper's only pool thread when the requests arrive, so that no process has started by the time the
    // helper looks for processes to kill.
    const takeThread = `process.stdin.once('data', () => process.getBuiltinModule('crypto').pbkdf2('', '', 2e6, 32, 'sha256', () => {}))`;
    const helper = spawn(process.execPath, ['--import', `data:text/javascript,${takeThread}`, program, mark], {
      env: { ...process.env, UV_THREADPOOL_SIZE: '1' },
    });
    await once(helper.stdout, 'data');
    const orders = Array.from({ length: 40 }, (_, id) => {
      const asked = request(['/bin/sleep', '60'], { env: { SKEIN_TREE: `${mark}${String(id)}` } });
      return `${JSON.stringify({ ...asked, type: 'start', id, input: { type: 'none' } })}\n`;
    });
    helper.stdin.end(orders.join(''));
    expect(await once(helper, 'exit')).toEqual([0, null]);
    expect(liveProcesses().filter(({ marks }) => marks.some((each) => each.startsWith(mark)))).toEqual([]);
  });

  it('start sequentially and in parallel', async () => {
    const count = 300;
    const from = performance.now();
    let left = count;
    const worker = async (): Promise<void> => {
      while (left-- > 0) expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
    };
    await Promise.all([worker(), worker(), worker(), worker()]);
    console.info(
      `${String(Math.round((count * 1_000) / (performance.now() - from)))} programs per second, four at a time`,
    );
  }, 30_000);
});
