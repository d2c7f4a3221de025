import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { valueOf } from '../../shared/domain/failure.ts';
import { readOutput, readTail } from '../../src-main/adapters/disk/output-reader.ts';
import { ChildProcessRunner } from '../../src-main/adapters/process/child-process-runner.ts';
import { endTree } from '../../src-main/adapters/process/guarded-trees.ts';
import { birthOf, liveProcesses } from '../../src-main/adapters/process/process-tree.ts';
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
  if (!result.ok) throw new Error(result.failure.message);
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

/** Process ids that programs wrote, one per line, to `pids`. */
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

/** Its state as one letter, and the process that started it. */
async function statusOf(pid: number): Promise<readonly string[]> {
  const status = await readFile(`/proc/${String(pid)}/stat`, 'latin1');
  return status.slice(status.lastIndexOf(')') + 2).split(' ');
}
const helperOf = async ({ pid }: RunningProcess): Promise<number> => Number((await statusOf(pid))[1]);
const allStand = async (pids: readonly number[]): Promise<boolean> =>
  (await Promise.all(pids.map(async (pid) => (await statusOf(pid))[0]))).every((state) => state === 'T');

/** A program with a child of its own, and a grandchild in a session of its own that ignores polite requests. */
const family =
  'echo $$ >> pids; (echo $BASHPID >> pids; exec sleep 60) & setsid bash -c \'trap "" TERM; echo $$ >> pids; while :; do sleep 1; done\' & wait';

describe('a program', () => {
  it('ends with its own exit code, its output in its files', async () => {
    expect(await run(['sh', '-c', 'echo to out; echo to err >&2; exit 3'])).toMatchObject({
      type: 'exited',
      exitCode: 3,
    });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('to out\n');
    expect(await readFile(join(dir, 'err'), 'utf8')).toBe('to err\n');
  });

  it('that writes to both streams in turn leaves a note of the order', async () => {
    const until = (file: string): string => `until grep -qs x ${file}; do sleep 0.01; done`;
    await run(['sh', '-c', `echo x; ${until('out')}; echo x >&2; ${until('err')}; echo more`]);
    expect(await readFile(join(dir, 'out.order'), 'utf8')).toBe('out 2\nerr 2\n');
  });

  it('that a signal ends is reported with the name of the signal', async () => {
    expect(await run(['sh', '-c', 'kill -USR1 $$'])).toMatchObject({ type: 'signalled', signal: 'SIGUSR1' });
  });

  it('sees the given environment, the mark of its tree and nothing else, and an empty input', async () => {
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

  it('reads a file or bytes as they come, asked for only as it takes them, and need not read them all', async () => {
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

  it('ends when its input breaks', async () => {
    const broken = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from('half');
      throw new Error('the other half is gone');
    };
    expect(await run(['cat'], { input: broken() })).toMatchObject({ type: 'killed' });
  });

  it('that does not exist, may not be executed or has no folder is refused with the reason', async () => {
    await writeFile(join(dir, 'plain'), 'text', { mode: 0o644 });
    expect(await runner.start(request(['no-such-program']))).toMatchObject({ failure: { code: 'not-found' } });
    expect(await runner.start(request([join(dir, 'plain')]))).toMatchObject({ failure: { code: 'not-authorised' } });
    expect(await runner.start(request(['true'], { cwd: join(dir, 'gone') }))).toMatchObject({
      failure: { code: 'internal' },
    });
  });

  it('that writes more than its limit runs to its end, and its beginning and its end are kept', async () => {
    const outputBytesMax = 80_000;
    const written = Array.from({ length: 400_000 }, (_, line) => `${String(line)}\n`).join('');
    expect(await run(['seq', '0', '399999'], { outputBytesMax })).toMatchObject({ type: 'exited', exitCode: 0 });
    const path = join(dir, 'out');
    const first = valueOf(await readOutput(path, 0, 1_000_000));
    expect(Buffer.from(first.bytes).toString()).toBe(written.slice(0, 30_000));
    const last = valueOf(await readTail(path, 40_000));
    expect(last).toMatchObject({ totalBytes: written.length, nextOffset: written.length });
    expect(Buffer.from(last.bytes).toString()).toBe(written.slice(-40_000));
    // Whoever reads on from the beginning is told where the rest goes on.
    const next = valueOf(await readOutput(path, first.nextOffset, 10));
    expect(next.offset).toBeGreaterThan(written.length - outputBytesMax);
    expect(Buffer.from(next.bytes).toString()).toBe(written.slice(next.offset, next.offset + 10));
    const files = (await readdir(dir)).filter((name) => name.startsWith('out'));
    const sizes = await Promise.all(files.map(async (name) => (await stat(join(dir, name))).size));
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThanOrEqual(outputBytesMax);
  });

  it('waits for whoever follows it, who gets every byte of much more than is kept', async () => {
    const program = await start(['seq', '0', '399999'], { outputBytesMax: 80_000, isFollowed: true });
    const parts: Uint8Array[] = [];
    let over = false;
    void program.exit.then(() => (over = true));
    for (let offset = 0; ;) {
      const wasOver = over;
      runner.heed(join(dir, 'out'), offset);
      const piece = valueOf(await readOutput(join(dir, 'out'), offset, 50_000, wasOver ? 0 : 60));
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
  it('ends whole at its timeout', async () => {
    const program = await start(['bash', '-c', family], { timeoutMs: 1_500 });
    const pids = await writtenPids(3);
    expect(await program.exit).toMatchObject({ type: 'timed-out' });
    expect(alive(pids)).toEqual([]);
  });

  it('ends whole when it is killed, a grandchild in its own session included', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    expect(alive(pids)).toHaveLength(3);
    program.kill(50);
    program.kill(50);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    expect(alive(pids)).toEqual([]);
  });

  it('stands still whole while it is held, and goes on', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    program.hold(true);
    await eventually('all stand still', () => allStand(pids));
    program.hold(false);
    await eventually('they go on', async () => !(await allStand(pids.slice(0, 1))) && !(await allStand(pids.slice(2))));
  });

  it('that is held still hears that it is to end, and has its time for that', async () => {
    const program = await start([
      'bash',
      '-c',
      'trap "echo bye; exit" TERM; echo $$ >> pids; while :; do sleep 0.01; done',
    ]);
    const pids = await writtenPids(1);
    program.hold(true);
    await eventually('it stands still', () => allStand(pids));
    program.kill(5_000);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('bye\n');
  });

  it('that yields has a low priority, and so has what it starts', async () => {
    await run(['sh', '-c', 'until [ "$(nice)" = 10 ]; do :; done; nice'], { yields: true });
    expect(await readFile(join(dir, 'out'), 'utf8')).toBe('10\n');
  });

  it.skipIf(!existsSync('/proc/self/autogroup'))(
    'that yields and stays has a low priority between sessions',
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

  it('is known to be silent where neither stream has a byte', async () => {
    const exits = [await run(['true']), await run(['echo']), await run(['sh', '-c', 'echo >&2'])];
    expect(exits.map(({ isSilent }) => isSilent)).toEqual([true, false, false]);
  });

  it('does not outlive its program', async () => {
    const program = await start([
      'bash',
      '-c',
      'setsid bash -c "echo \\$\\$ >> pids; exec sleep 60" & while [ ! -s pids ]; do sleep 0.01; done; exit 7',
    ]);
    expect(await program.exit).toMatchObject({ type: 'exited', exitCode: 7 });
    expect(alive(await writtenPids(1))).toEqual([]);
  });

  it('leaves no zombie of what has lost its parent, and does not cost another program its own', async () => {
    const lasting = await start(['sh', '-c', '(sleep 60 & echo $! >> pids); (true & echo $! >> pids); exec sleep 60']);
    const [orphan = 0, ended = 0] = await writtenPids(2);
    await eventually('the ended one is gone', () => !existsSync(`/proc/${ended}`));
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
    expect(alive([orphan])).toEqual([orphan]);
    lasting.kill(0);
    await lasting.exit;
    expect(alive([orphan])).toEqual([]);
  });

  it('that wipes its environment is still found by its session', async () => {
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

  it('dies with the process that owns it, even when that is killed outright', async () => {
    const script = join(dir, 'owner.ts');
    await writeFile(
      script,
      `import { ChildProcessRunner } from ${JSON.stringify(runnerUrl)};
       const runner = new ChildProcessRunner({ stateDir: ${JSON.stringify(join(dir, 'owner'))} });
       await runner.start(${JSON.stringify(request(['bash', '-c', family]))});
       setInterval(() => {}, 1_000);`,
    );
    const owner = spawn(process.execPath, [script], { stdio: 'ignore' });
    const pids = await writtenPids(3);
    owner.kill('SIGKILL');
    await eventually('the tree is gone', () => alive(pids).length === 0);
  });

  it('is reported as killed when the helper dies, and the next program starts through a new helper', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    process.kill(await helperOf(program), 'SIGKILL');
    expect(await program.exit).toMatchObject({ type: 'killed' });
    await eventually('the tree is gone', () => alive(pids).length === 0);
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
  });

  it('ends in time when the process that owns it hangs, as do the programs of others that it guards', async () => {
    const script = join(dir, 'owner.ts');
    await writeFile(
      script,
      `import { ChildProcessRunner } from ${JSON.stringify(runnerUrl)};
       import { spawn } from 'node:child_process';
       const runner = new ChildProcessRunner({ stateDir: ${JSON.stringify(join(dir, 'owner'))} });
       const mark = runner.guard.newMark();
       const env = { ...process.env, SKEIN_TREE: 'another,' + mark };
       const other = spawn('bash', ['-c', ${JSON.stringify(family)}], { cwd: ${JSON.stringify(dir)}, env, detached: true, stdio: 'ignore' });
       runner.guard.watch({ pid: other.pid, mark });
       await runner.start(${JSON.stringify(request(['bash', '-c', family]))});
       runner.rely(() => 60_000, 50);
       process.on('SIGUSR2', () => {
         runner.rely(() => 300, 50);
         process.kill(process.pid, 'SIGSTOP');
       });
       setInterval(() => {}, 1_000);`,
    );
    const owner = spawn(process.execPath, [script], { stdio: 'ignore' });
    const pids = await writtenPids(6);
    expect(alive(pids)).toHaveLength(6);
    owner.kill('SIGUSR2');
    await eventually('both trees are gone', () => alive(pids).length === 0);
    owner.kill('SIGKILL');
  });

  it('goes on after the lease where it needs no agreement of the swarm', async () => {
    const [bound, free] = [undefined, true].map(async (outlivesLease) =>
      valueOf(await runner.start(request(['sleep', '60'], { outlivesLease }))),
    );
    runner.rely(() => 50, 50);
    expect(await (await bound)?.exit).toMatchObject({ type: 'killed' });
    const other = await free;
    expect(alive([other?.pid ?? 0])).toHaveLength(1);
    other?.kill(0);
    expect(await other?.exit).toMatchObject({ type: 'killed' });
  });

  it('ends although the helper hangs, and the next program starts through a new helper', async () => {
    const program = await start(['bash', '-c', family]);
    const pids = await writtenPids(3);
    process.kill(await helperOf(program), 'SIGSTOP');
    program.kill(50);
    expect(await program.exit).toMatchObject({ type: 'killed' });
    await eventually('the tree is gone', () => alive(pids).length === 0);
    expect(await run(['true'])).toMatchObject({ type: 'exited', exitCode: 0 });
  });

  it('is not taken for a stranger that has its number by now', async () => {
    const stranger = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
    const pid = stranger.pid ?? 0;
    const tree = { pid, mark: 'lock-x.1.', isAsked: false };
    await endTree({ ...tree, birth: '1' }, 0);
    expect(alive([pid])).toEqual([pid]);
    await endTree({ ...tree, birth: birthOf(pid) }, 0);
    expect(alive([pid])).toEqual([]);
  });

  it('ends by its mark when nobody has said yet which process leads it', async () => {
    const mark = 'lock-x.2.';
    const env = { ...process.env, SKEIN_TREE: `another,${mark}` };
    spawn('bash', ['-c', family], { cwd: dir, env, detached: true, stdio: 'ignore' });
    const pids = await writtenPids(3);
    await endTree({ pid: 0, mark, birth: '', isAsked: false }, 0);
    await eventually('the tree is gone', () => alive(pids).length === 0);
  });

  it('left behind by an earlier run of the same state folder is ended by the next one', async () => {
    const program = await start(['sleep', '60']);
    const next = new ChildProcessRunner({ stateDir: dir });
    expect(await program.exit).toMatchObject({ type: 'signalled', signal: 'SIGKILL' });
    await next.stop();
  });
});

describe('many programs', () => {
  it('that follow brief silent ones lose no output, leave nothing behind and can be ended', async () => {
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

  it.runIf(onLinux)('that are still being started when their owner goes do not stay', async () => {
    // The helper alone: a runner that lives on would end what that has missed.
    const mark = `late-${String(process.pid)}.`;
    const program = fileURLToPath(new URL('spawn-helper.ts', runnerUrl));
    // Its only thread is taken when the orders come, so that none has begun before it looks for what to end.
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

  it('start one after the other and side by side', async () => {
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
