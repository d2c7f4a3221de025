import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { jobId, nodeId, type NodeId } from '../../../../../shared/domain/ids.ts';
import { readOutput, readTail } from '../../../../../src-main/adapters/disk/output-reader.ts';
import { byteStreamsPerPeerMax } from '../../../../../src-main/adapters/libp2p/limits.ts';
import type { AttemptKey } from '../../../../../src-main/core/tasks/commands.ts';
import type { Task } from '../../../../../src-main/core/tasks/job.ts';
import { requests } from '../../../../../src-main/formats/requests.ts';
import { TailStore } from '../../../../../src-main/services/files/results/transport/tail-store.ts';
import { longPollsPerWorkerMax } from '../../../../../src-main/services/jobs/output/long-polls.ts';
import { OutputReader } from '../../../../../src-main/services/jobs/output/output-reader.ts';
import { LocalReplica, silentLogger } from '../../fakes.ts';
import { StreamSwitch } from '../../paired-streams.ts';

const submitter = nodeId('submitter');
const slowWorker = nodeId('slow');
const manyTasks = Array.from({ length: 2 * byteStreamsPerPeerMax }, (_, index) => index);

let root: string;
let network: StreamSwitch;
let replica: LocalReplica;
let reader: OutputReader;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-concurrent-reads-'));
  network = new StreamSwitch();
  replica = new LocalReplica();
  reader = new OutputReader({
    self: submitter,
    rpc: network.rpcOf(submitter),
    tails: new TailStore(join(root, 'tails'), silentLogger),
    attemptsHome: root,
    replica,
    roleOf: () => 'worker',
    departedAt: null,
    runner: { acknowledgeOutput: () => undefined },
    outputFiles: { read: readOutput, tail: readTail },
    logger: silentLogger,
  });
});
afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }));

/** Starts a worker whose tasks have printed their index. Like a connection, it refuses streams over the limit. */
function startWorker(node: NodeId, mayAnswer: (waitMs: number) => Promise<void>): void {
  let openStreams = 0;
  network.rpcOf(node).serve(requests.readOutput, async ({ key, waitMs }, exchange) => {
    if (openStreams >= byteStreamsPerPeerMax) return null;
    openStreams += 1;
    await mayAnswer(waitMs);
    const bytes = Buffer.from(String(key.index));
    const range = { offset: 0, totalBytes: bytes.length, ended: true, dropped: 0, bytes: bytes.length };
    await exchange.send(requests.readOutput.response, range);
    await exchange.write(bytes);
    openStreams -= 1;
    return undefined;
  });
}

async function read(
  node: NodeId,
  index: number,
  waitMs: number,
  signal = new AbortController().signal,
): Promise<string> {
  const key = { job: jobId(7), index, attempt: 1, token: 9 } as AttemptKey;
  const request = { stream: 'stdout', offset: 0, bytesMax: 100, waitMs, hold: false } as const;
  const { piece } = await reader.readPieceOrTail(key, node, request, signal);
  return Buffer.from(piece.bytes).toString();
}

it.each([
  { what: 'read', waitMs: 0 },
  { what: 'followed', waitMs: 10_000 },
])(
  'more ended tasks than a connection has streams are $what in full, and delay no other worker',
  async ({ waitMs }) => {
    const answers = Promise.withResolvers<void>();
    const quickWorker = nodeId('quick');
    startWorker(slowWorker, () => answers.promise);
    startWorker(quickWorker, () => Promise.resolve());

    const outputs = Promise.all(manyTasks.map((index) => read(slowWorker, index, waitMs)));
    expect(await read(quickWorker, 0, waitMs)).toBe('0');
    answers.resolve();
    expect(await outputs).toEqual(manyTasks.map(String));
  },
);

function keepTasksRunning(): void {
  const running = { attempts: [{ number: 1, token: 9, endedAt: null }] } as unknown as Task;
  vi.spyOn(replica.state().tasks, 'task').mockReturnValue(running);
}

it('followers of more running tasks than a connection has streams get their output, and delay no other read', async () => {
  keepTasksRunning();
  const printed = Promise.withResolvers<void>();
  let longPolls = 0;
  startWorker(slowWorker, async (waitMs) => {
    if (waitMs === 0) return;
    longPolls += 1;
    await printed.promise;
  });

  const followed = Promise.all(manyTasks.map((index) => read(slowWorker, index, 10_000)));
  expect(await read(slowWorker, 0, 0)).toBe('0');
  printed.resolve();
  expect(await followed).toEqual(manyTasks.map(String));
  expect(longPolls).toBe(longPollsPerWorkerMax);
});

it('followers of one task share a request, which outlasts the follower that began it', async () => {
  keepTasksRunning();
  const printed = Promise.withResolvers<void>();
  const asked = vi.fn(() => printed.promise);
  startWorker(slowWorker, asked);

  const leaving = new AbortController();
  const first = read(slowWorker, 3, 10_000, leaving.signal);
  const others = Promise.all(manyTasks.map(() => read(slowWorker, 3, 10_000)));
  leaving.abort(new Error('gone'));
  await expect(first).rejects.toThrow('gone');
  printed.resolve();
  expect(new Set(await others)).toEqual(new Set(['3']));
  expect(asked).toHaveBeenCalledOnce();
});
