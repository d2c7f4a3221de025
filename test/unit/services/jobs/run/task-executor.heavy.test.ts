import { noLimits, type AcceptLimits } from '../../../../../shared/domain/accept-limits.ts';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import {
  contentHash,
  lockName,
  nodeId,
  sessionId,
  swarmId,
  type ContentHash,
  type JobId,
  type NodeId,
} from '../../../../../shared/domain/ids.ts';
import type { Unavailability } from '../../../../../shared/domain/sharing-conditions.ts';
import type { AcceptPolicy, Role } from '../../../../../shared/domain/member.ts';
import { type JobSpec } from '../../../../../shared/domain/task.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import type { Task } from '../../../../../src-main/core/tasks/job.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import type { TaskExecutor } from '../../../../../src-main/services/jobs/run/task-executor.ts';
import {
  JobSignatures,
  signJob,
  type SignedJobFields,
} from '../../../../../src-main/services/jobs/log/job-signature.ts';
import { supportedLevel } from '../../../../../src-main/core/levels/feature-levels.ts';
import type { SessionManager } from '../../../../../src-main/services/replica/session-manager.ts';
import { startExecutor } from './executor-fixture.ts';
import { FakeProcessRunner, none } from '../../fake-process-runner.ts';
import { LocalReplica, ManualClock, settled, plainJob } from '../../fakes.ts';
import { createSigner } from '../../../swarm/signers.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';

const ttlMs = 20_000;
const session = sessionId('self#aa.1');

/** The signature of jobs whose submitters have no keys, such as `friend`. */
const unchecked = 'ab'.repeat(64);
const { refusalOf } = JobSignatures.prototype;

describe('the executor', () => {
  let root: string;
  let clock: ManualClock;
  let replica: LocalReplica;
  let store: ContentStore;
  let programs: FakeProcessRunner;
  let sessionManager: SessionManager;
  let executor: TaskExecutor;

  let accepts: AcceptPolicy;
  let limits: AcceptLimits;
  let unavailability: Unavailability | null;
  let hasProgram: boolean;
  let slots: number;
  let isSandboxed: boolean;
  const alice = createSigner();
  const swarm = swarmId('5'.repeat(64));
  const roles = new Map<NodeId, Role>([
    [nodeId('self'), 'admin'],
    [alice.id, 'submitter'],
    [nodeId('friend'), 'submitter'],
    [nodeId('guest'), 'observer'],
  ]);

  beforeEach(async () => {
    root = await makeTemporaryFolder('executor');
    clock = new ManualClock();
    replica = new LocalReplica();
    replica.state().levels.initialize(supportedLevel);
    store = unwrapResult(await openContentStore(join(root, 'content')));
    programs = new FakeProcessRunner();
    vi.spyOn(JobSignatures.prototype, 'refusalOf').mockImplementation(function (this: JobSignatures, job, id) {
      return job.signature === unchecked ? null : refusalOf.call(this, job, id);
    });
    accepts = { from: 'everyone' };
    limits = noLimits;
    unavailability = null;
    slots = 2;
    hasProgram = true;
    isSandboxed = false;
    const owner = () => ({ accepts, limits, unavailability, hasProgram, slots, isSandboxed });
    ({ sessionManager, executor } = startExecutor({
      root,
      clock,
      replica,
      store,
      programs,
      swarm,
      roles,
      ttlMs,
      owner,
    }));
    await settled();
  });

  afterEach(async () => {
    await executor.stop();
    vi.restoreAllMocks();
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  });

  async function listOf(indices: readonly number[]): Promise<ContentHash> {
    const items = indices.map((index) => ({ index, line: 'a line', inputs: [] }));
    const list = JSON.stringify({ version: 1, submission: 's', shared: [], items });
    return unwrapResult(await store.putBytes(Buffer.from(list))).hash;
  }

  function submit(submission: SignedJobFields & { readonly signature?: string }): JobId {
    const accepted = replica.apply({ type: 'job-submitted', signature: unchecked, ...submission });
    if (accepted.type !== 'job-accepted') throw new Error('the job was not accepted');
    return accepted.job;
  }

  const give = (job: JobId, index: number, to = { node: replica.self, session }) =>
    replica.apply({ type: 'tasks-assigned', assignments: [{ job, index, attempt: 1, ...to, reason: 'test' }] });

  async function assign(
    change: Partial<JobSpec> = {},
    submitter = replica.self,
    elsewhere: ContentHash | null = null,
    sign: (job: SignedJobFields) => { readonly signature?: string } = () => ({}),
  ): Promise<() => Task> {
    const spec: JobSpec = { ...plainJob, argv: ['work', '{line}'], outputs: [], ...change };
    const submitted = { submitter, spec, taskCount: 1, manifest: elsewhere ?? (await listOf([0])) };
    const job = submit({ ...submitted, ...sign(submitted) });
    give(job, 0);
    return () => {
      const task = replica.state().tasks.task(job, 0);
      if (task === null) throw new Error('the task is gone');
      return task;
    };
  }

  /** Opens a session with two slots for another machine. Only the machine named `other` is connected. */
  function offerSlots(name: string) {
    const capacity = { slots: 2, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
    const worker = { session: sessionId(`${name}#1.1`), node: nodeId(name) };
    const program = { version: '1.0.0', supports: supportedLevel };
    replica.apply({ type: 'session-opened', ...worker, name, ttlMs, capacity, program });
    return worker;
  }

  /** Advances timers and lets disk I/O proceed until `ready` returns true. */
  async function until(what: string, ready: () => boolean): Promise<void> {
    const deadline = performance.now() + 5_000;
    while (!ready()) {
      if (performance.now() > deadline) throw new Error(`${what}: it did not come to that`);
      await clock.advance(5);
    }
  }

  it('runs a task assigned to its session with placeholders and environment filled in, and reports the result', async () => {
    const task = await assign();
    await until('the program starts', () => programs.started.length === 1);
    const request = programs.started[0]?.request;
    expect(request?.argv).toEqual(['work', 'a line']);
    expect(request?.env).toMatchObject({
      SKEIN_TASK_ID: '1.0',
      SKEIN_ATTEMPT: '1',
      SKEIN_FENCING_TOKEN: String(task().attempts[0]?.token),
      SKEIN_PEER: 'self',
      SKEIN_PROGRESS: join(root, 'attempts', '1.0.1', 'progress'),
    });
    await until('it is known to run', () => task().state === 'running');
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('the end is reported', () => task().state === 'succeeded');
  });

  it('limits the cores and memory of a task, and suggests a higher limit when it is exceeded', async () => {
    const task = await assign({ cores: 2, memoryBytes: 4 * 1_024 ** 3, retries: 3 });
    await until('the program starts', () => programs.started.length === 1);
    const { env, ...request } = programs.started[0]?.request ?? {};
    expect(request).toMatchObject({ cores: 2, memoryBytes: 4 * 1_024 ** 3 });
    expect(env).toMatchObject({ SKEIN_CORES: '2', OMP_NUM_THREADS: '2', SKEIN_MEMORY: '4294967296' });
    programs.started[0]?.end({ type: 'over-memory', tookBytes: 4.3 * 1_024 ** 3, isShared: false, dropped: none });
    await until('the end is reported', () => task().state === 'failed');
    expect(task().reason).toBe(
      'it used 4.3 GiB of memory, more than the 4G that it requested; submit it again with --memory 6G',
    );
  });

  it('reports peak memory', async () => {
    const task = await assign();
    await until('the program starts', () => programs.started.length === 1);
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none, peakBytes: 5_000_000 });
    await until('the end is reported', () => task().state === 'succeeded');
    expect(task().attempts[0]?.outcome).toEqual({ type: 'exited', exitCode: 0, peakBytes: 5_000_000 });
  });

  it.each([
    [
      'a machine that its owner does not accept',
      { from: 'nobody' } as const,
      'friend',
      'its owner does not accept work',
    ],
    ['an observer', { from: 'everyone' } as const, 'guest', 'is only an observer'],
    ['a machine that is no member', { from: 'everyone' } as const, 'stranger', 'no longer a member'],
  ])('rejects a task from %s just before it would start', async (_who, policy, submitter, reason) => {
    accepts = policy;
    const task = await assign({}, nodeId(submitter));
    await until('it is refused', () => task().attempts[0]?.outcome !== null);
    expect(task().attempts[0]?.outcome).toMatchObject({ type: 'rejected', reason: expect.stringContaining(reason) });
    expect(programs.started).toEqual([]);
  });

  it('hands back a task that a pause has overtaken, and may still run its job afterwards', async () => {
    const task = await assign();
    slots = 0;
    await until('it is handed back', () => task().attempts[0]?.outcome !== null);
    expect(task().attempts[0]?.outcome?.type).toBe('returned');
    expect(replica.state().tasks.job(task().job)?.rejectedBy.size).toBe(0);
  });

  it('runs only allowed, locally installed executables for other members, and probes no others for their version', async () => {
    limits = { ...noLimits, only: ['ffmpeg'] };
    const friend = nodeId('friend');
    for (const [change, reason] of [
      [{ argv: ['sh', '-c', 'ffmpeg'] }, 'runs only ffmpeg for others'],
      [{ argv: ['./ffmpeg'] }, 'runs only ffmpeg for others'],
      [{ argv: ['ffmpeg'], env: { PATH: '.' } }, 'runs ffmpeg for others only without variables, and the job has PATH'],
    ] as const) {
      const task = await assign(change, friend);
      await until('it is refused', () => task().attempts[0]?.outcome !== null);
      expect(task().attempts[0]?.outcome).toEqual({ type: 'rejected', reason });
    }
    const other = await assign({ argv: ['ffmpeg'], needs: ['python3>=3'] }, friend);
    await until('it is given back', () => other().attempts[0]?.outcome !== null);
    expect(JSON.stringify(other().attempts[0]?.outcome)).toContain('python3 of an unknown version is installed');
    await assign({ argv: ['ffmpeg', '{line}'] }, friend);
    await assign({ argv: ['sh'] });
    await until('both start', () => programs.started.length === 2);
    expect(programs.started.map(({ request }) => request.argv)).toContainEqual(['/usr/bin/ffmpeg', 'a line']);
    expect(programs.started.map(({ request }) => request.argv)).toContainEqual(['sh']);
  });

  it('runs an allowed command template, unless the values of a task are unsafe', async () => {
    const friend = nodeId('friend');
    const command = { name: 'greet', argv: ['echo', '{line}', '{n}'], numbers: ['n'], words: [], input: false };
    limits = { ...noLimits, only: ['saved:greet'], saved: [command] };
    await assign({ argv: ['echo', '{line}', '7'] }, friend);
    await until('it starts', () => programs.started[0]?.request.argv.join() === '/usr/bin/echo,a line,7');
    const item = { index: 0, line: '-e', inputs: [] };
    for (const [list, reason] of [
      [{ items: [item] }, 'runs “greet” for others only with plain names, not with “-e”'],
      [{ items: [{ ...item, line: 'x', named: { line: '/etc' } }] }, 'only with plain names, not with “/etc”'],
      [{ items: [{ ...item, line: 'x' }], stdin: 'fed' }, 'only without standard input'],
      [{ items: [{ ...item, line: 'x', inputs: [{ type: 'link', path: 'a', target: '/etc' }] }] }, 'without links'],
    ] as const) {
      const text = JSON.stringify({ version: 1, submission: 's', shared: [], ...list });
      const { hash } = unwrapResult(await store.putBytes(Buffer.from(text)));
      const task = await assign({ argv: ['echo', '{line}', '7'] }, friend, hash);
      await until('it is refused', () => task().attempts[0]?.outcome !== null);
      expect(task().attempts[0]?.outcome).toMatchObject({ type: 'rejected', reason: expect.stringContaining(reason) });
    }
    expect(programs.started).toHaveLength(1);
  });

  it('runs a job signed by a listed member once, and rejects replays and forgeries', async () => {
    accepts = { from: 'listed', members: [alice.id] };
    const sign = (job: SignedJobFields) => ({ signature: signJob(alice, swarm, job) });
    const usual = ['work', '{line}'];
    const first = await assign({}, alice.id, null, sign);
    await until('the program starts', () => programs.started.length === 1);
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it has ended', () => first().state === 'succeeded');

    const forged = 'its signature does not match the submitter';
    for (const [argv, submitter, reason] of [
      [usual, alice.id, 'was already used for job 1'],
      [['rm', '-r', '/'], alice.id, forged],
      [usual, replica.self, forged],
    ] as const) {
      const task = await assign({ argv }, submitter, null, (job) =>
        sign({ ...job, spec: { ...job.spec, argv: usual } }),
      );
      await until('it is refused', () => task().attempts[0]?.outcome !== null);
      expect(task().attempts[0]?.outcome).toMatchObject({ type: 'rejected', reason: expect.stringContaining(reason) });
    }
    expect(programs.started).toHaveLength(1);
  });

  it.each([
    ['not-found', 127],
    ['not-authorised', 126],
  ] as const)(
    'fails a task at once with the exit code of a shell when starting its executable gives %s',
    async (code, exitCode) => {
      programs.refusal = { code, message: 'the program x cannot start' };
      const task = await assign({ argv: ['{line}'], retries: 3 });
      await until('it is over', () => task().state === 'failed');
      expect(task()).toMatchObject({
        reason: 'the program x cannot start',
        attempts: [{ outcome: { type: 'broken', retryable: false, exitCode } }],
      });
    },
  );

  it.each([
    ['./s.sh', [], '--input ./s.sh'],
    ["echo 'a b' | wc", [], `sh -c 'echo '\\''a b'\\'' | wc'`],
    ['{line}', ['x'], ''],
  ])('suggests a fix when the executable %s is not found', async (program, others, advice) => {
    programs.refusal = { code: 'not-found', message: 'no such program' };
    const task = await assign({ argv: [program, ...others] });
    await until('it is over', () => task().state === 'failed');
    expect(task().reason).toMatch(/^no such program/);
    expect(task().reason.endsWith(advice)).toBe(true);
    expect(task().reason.includes(';')).toBe(advice !== '');
  });

  it.each([
    ['ffmpeg', 'me has no ffmpeg'],
    ['/opt/ffmpeg', 'me has no /opt/ffmpeg'],
    ['./render.sh', 'no such program; to send your own file, add --input ./render.sh'],
    ['{line}', 'no such program'],
  ])(
    'leaves a task to other machines when the executable %s is missing, unless it came with the job',
    async (program, reason) => {
      programs.refusal = { code: 'not-found', message: 'no such program' };
      const task = await assign({ argv: [program, 'x'] });
      await until('it is over', () => task().state === 'failed');
      expect(task()).toMatchObject({ reason, attempts: [{ outcome: { exitCode: 127 } }] });
    },
  );

  it('fetches no inputs when the executable is missing', async () => {
    hasProgram = false;
    const film = {
      type: 'file',
      path: 'film.mov',
      hash: 'f'.repeat(64),
      at: 0,
      bytes: 9,
      mode: 0o644,
      modifiedMs: null,
    };
    const list = { version: 1, submission: 's', shared: [film], items: [{ index: 0, inputs: [] }] };
    const { hash } = unwrapResult(await store.putBytes(Buffer.from(JSON.stringify(list))));
    const task = await assign({ argv: ['ffmpeg', 'film.mov'] }, nodeId('friend'), hash);
    await until('it is over', () => (task().attempts[0]?.outcome ?? null) !== null);
    expect(task().attempts[0]?.outcome).toMatchObject({ reason: 'there is no program ffmpeg on this machine' });
  });

  it('waits for the inputs of an offline submitter before it hands the task back', async () => {
    const task = await assign({}, nodeId('friend'), contentHash('f'.repeat(64)));
    await clock.advance(5_000);
    expect(task().attempts[0]?.endedAt).toBeNull();
    await clock.advance(600_000);
    await until('it goes elsewhere', () => task().attempts[0]?.endedAt !== null);
    expect(task().attempts[0]?.outcome).toMatchObject({ type: 'returned' });
  });

  it.each([
    ['failed', 1],
    ['ended well without one of its outputs', 0],
  ])('sends the submitter the partial outputs of a process that %s', async (_how, exitCode) => {
    const task = await assign({ outputs: ['part', 'missing'] });
    await until('the program starts', () => programs.started.length === 1);
    await writeFile(join(programs.started[0]?.request.cwd ?? '', 'part'), 'half');
    programs.started[0]?.end({ type: 'exited', exitCode, dropped: none });
    await until('the end is reported', () => task().state === 'failed');
    const manifest = replica.state().tasks.job(task().job)?.manifest ?? '';
    expect(await readFile(join(root, 'submissions', manifest), 'utf8')).toMatch(/received 0#1 [0-9a-f]{64}/);
  });

  it('suspends the tasks of other members when the owner is present, and hands them back after some minutes', async () => {
    const wide = { slots: 2 };
    const guest = await assign(wide, nodeId('friend'));
    await until('the program starts', () => programs.started.length === 1);
    expect(programs.started[0]?.request.yields).toBe(true);
    unavailability = { why: 'person' };
    executor.updateSuspension();
    expect([programs.holds, executor.suspendedSlots]).toEqual([[true], 2]);
    await sessionManager.announceCapacity();

    const own = await assign(wide);
    await until('the owner has the slots', () => programs.started.length === 2);
    programs.started[1]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it is done', () => own().state === 'succeeded');
    const late = await assign({}, nodeId('friend'));
    await until('nothing new begins for others', () => late().attempts[0]?.outcome !== null);
    expect(late()).toMatchObject({ state: 'waiting', attempts: [{ outcome: { type: 'broken', retryable: true } }] });

    offerSlots('unreachable');
    await clock.advance(600_000);
    expect(guest().attempts[0]?.endedAt).toBeNull();
    offerSlots('other');
    await until('it may go there', () => guest().attempts[0]?.endedAt !== null);
    expect(guest().attempts[0]?.outcome).toMatchObject({
      reason: 'The task was stopped: the machine is not taking tasks from others now (is in use)',
      retryable: true,
    });
  });

  it('gives back a task that waits for a slot only when unassigned tasks do not keep the other machine busy', async () => {
    const indices = [...Array(20).keys()];
    const spec = { ...plainJob, outputs: [] };
    const job = submit({ submitter: replica.self, spec, taskCount: 20, manifest: await listOf(indices) });
    const states = () => indices.slice(0, 4).map((index) => replica.state().tasks.task(job, index)?.state);
    offerSlots('other');
    for (const index of [0, 1, 2]) give(job, index);
    await until('both slots are taken', () => programs.started.length === 2);
    await clock.advance(10_000);
    // Disk timing decides which of the three gets no slot, because they are prepared concurrently.
    expect(states().toSorted()).toEqual(['assigned', 'running', 'running', 'waiting']);
    replica.apply({ type: 'tasks-cancelled', job, indices: indices.slice(3), by: 'self', reason: '' });
    await until('it is given back', () => states().slice(0, 3).includes('waiting'));
  });

  it('hands back a task that has not started when its submitter loses full rights', async () => {
    slots = 1;
    await assign();
    await until('the slot is taken', () => programs.started.length === 1);
    const task = await assign({}, nodeId('friend'));
    await settled();
    isSandboxed = true;
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it is over', () => task().attempts[0]?.endedAt !== null);
    expect([task().attempts[0]?.outcome?.type, programs.started.length]).toEqual(['returned', 1]);
  });

  it('resumes the tasks of other members when the owner has left', async () => {
    await assign({}, nodeId('friend'));
    await until('the program starts', () => programs.started.length === 1);
    for (const now of [{ why: 'person' }, { why: 'battery' }, null] as const) {
      unavailability = now;
      executor.updateSuspension();
    }
    expect([programs.holds, executor.suspendedSlots]).toEqual([[true, false], 0]);
  });

  it('kills a cancelled task and reports no result for it', async () => {
    const task = await assign();
    await until('the program starts', () => programs.started.length === 1);
    replica.apply({ type: 'tasks-cancelled', job: task().job, indices: null, by: 'me', reason: '' });
    await until('it is over', () => executor.running === 0);
    expect(programs.graces).toEqual([7]);
    expect(replica.state().tasks.job(task().job)?.refusedResults).toBe(0);
    expect(task().state).toBe('cancelled');
  });

  it('kills an exclusive task before the lease expires when its session is uncertain, and reports that once it can', async () => {
    const task = await assign({ atOnce: 1 });
    await until('it is known to run', () => task().state === 'running');
    replica.held = true;
    await clock.advance(0.76 * ttlMs);
    expect(programs.graces).toEqual([7]);
    expect(task().state).toBe('running');
    replica.release();
    await until('the loss is reported', () => task().attempts[0]?.endedAt !== null);
    expect(task().attempts[0]?.outcome).toMatchObject({ type: 'returned' });
  });

  it('does not restart an attempt that has finished locally but is not yet in the log', async () => {
    await assign();
    await until('the program starts', () => programs.started.length === 1);
    replica.held = true;
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it is over here', () => executor.running === 0);
    replica.emitStateReplaced();
    await clock.advance(50);
    await settled();
    expect(executor.running).toBe(0);
    expect(programs.started.length).toBe(1);
  });

  it('starts a task under its lock, passes the fencing token, and releases the lock with the attempt', async () => {
    const name = lockName('store');
    const task = await assign({ lock: name });
    await until('the program starts', () => programs.started.length === 1);
    expect(programs.started[0]?.request.env['SKEIN_FENCING_TOKEN']).toBe(
      String(replica.state().locks.get(name)?.holders[0]?.token),
    );
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it has ended', () => task().state === 'succeeded');
    expect(replica.state().locks.isFree(name)).toBe(true);
  });

  it('hands back a task that has missed its turn for a lock, instead of waiting in a slot', async () => {
    const name = lockName('store');
    replica.held = true;
    const task = await assign({ lock: name });
    replica.apply({ type: 'job-lock-queued', job: task().job, queued: false });
    replica.apply({ type: 'lock-requested', name, session, owner: 'client:x', label: '', wait: true });
    replica.release();
    await until('it has ended', () => task().attempts[0]?.outcome !== null);
    expect([task().attempts[0]?.outcome?.type, programs.started]).toEqual(['returned', []]);
  });

  it('passes the lock of a cancelled task to the next waiter once its process has exited', async () => {
    const name = lockName('store');
    const task = await assign({ lock: name });
    await until('the program starts', () => programs.started.length === 1);
    replica.apply({ type: 'tasks-cancelled', job: task().job, indices: null, by: 'me', reason: '' });
    expect(replica.state().locks.get(name)?.delays).toHaveLength(1);
    await until('it has ended', () => executor.running === 0);
    expect(replica.state().locks.isFree(name)).toBe(true);
  });

  it('stores outputs by hash, clears the work folder, and treats a missing output as a failure', async () => {
    const good = await assign({ outputs: ['{line}.txt'] });
    await until('the program starts', () => programs.started.length === 1);
    await writeFile(join(programs.started[0]?.request.cwd ?? '', 'a line.txt'), 'result');
    programs.started[0]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('it has ended', () => good().state === 'succeeded');
    expect(good().outputs).toMatchObject({ fileCount: 1, bytes: 6 });
    const bad = await assign({ outputs: ['none.txt'] });
    await until('the second program starts', () => programs.started.length === 2);
    programs.started[1]?.end({ type: 'exited', exitCode: 0, dropped: none });
    await until('the second has ended', () => bad().attempts[0]?.outcome !== null);
    expect(bad().attempts[0]?.outcome).toMatchObject({
      type: 'broken',
      retryable: false,
      reason: expect.stringContaining('none.txt'),
    });
    const attempts = join(root, 'attempts');
    let left: string[] = [];
    const look = async (): Promise<void> => {
      left = (await Promise.all((await readdir(attempts)).map((name) => readdir(join(attempts, name))))).flat();
    };
    await look();
    await until('the folders are clear', () => {
      void look();
      return !left.includes('work');
    });
  });
});
