import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { contentHash, nodeId, sessionId } from '../../../../../shared/domain/ids.ts';
import { readOutput, readTail } from '../../../../../src-main/adapters/disk/output-reader.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import type { AttemptWork } from '../../../../../src-main/services/common/attempt-work.ts';
import { StdinStreams } from '../../../../../src-main/services/jobs/inputs/stdin-streams.ts';
import { failingInEnglish } from '../../../failing-in-english.ts';
import { LocalReplica, ManualClock, plainJob, settled, silentLogger } from '../../fakes.ts';
import { StreamSwitch } from '../../paired-streams.ts';
import { writeMessage, StreamReader } from '../../raw-messages.ts';

const worker = nodeId('worker');
const session = sessionId('worker#aa.1');
const manifest = contentHash('0'.repeat(64));
const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
const all = Buffer.from(Array.from({ length: 3_000_000 }, (_, at) => (at * 7) % 256));

let root: string;
let replica: LocalReplica;
let network: StreamSwitch;
let leaving: AbortController;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-inputs-'));
  replica = new LocalReplica();
  network = new StreamSwitch();
  leaving = new AbortController();
});
afterEach(async () => {
  leaving.abort();
  await rm(root, { recursive: true, force: true, maxRetries: 5 });
});

const inputsOf = (self: typeof worker, clock = systemClock): StdinStreams =>
  new StdinStreams({
    self,
    tailsHome: join(root, self),
    replica,
    outputFiles: { read: readOutput, tail: readTail },
    rpc: network.rpcOf(self),
    clock,
    logger: silentLogger,
  });

/** Submits a job from this machine and assigns one attempt to the worker. */
function runJob(): AttemptWork {
  replica.apply({ type: 'session-opened', session, node: worker, name: 'w', ttlMs: 1_000, capacity });
  const submitted = { submitter: replica.self, spec: plainJob, taskCount: 1, manifest };
  const accepted = replica.apply({ type: 'job-submitted', ...submitted });
  if (accepted.type !== 'job-accepted') throw new Error('the job was not accepted');
  const { job } = accepted;
  const assignment = { job, index: 0, attempt: 1, node: worker, session, reason: 'test' };
  replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
  const token = replica.state().tasks.task(job, 0)?.attempts[0]?.token;
  if (token === undefined) throw new Error('there is no attempt');
  return { ...submitted, key: { job, index: 0, attempt: 1, token }, session };
}

async function collected(parts: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const found: Uint8Array[] = [];
  for await (const part of parts) found.push(part);
  return Buffer.concat(found);
}

it('streamed standard input reaches the worker unchanged, and a later attempt gets it from the first byte', async () => {
  const here = inputsOf(replica.self);
  const there = inputsOf(worker);
  const work = runJob();
  const giving = (async () => {
    for await (const offset of here.wanted(work.key.job, leaving.signal)) {
      const bytes = all.subarray(offset, offset + 700_000);
      await here.feed(work.key.job, { offset, bytes, ended: offset + bytes.length === all.length });
    }
  })();
  expect((await collected(there.of(work, leaving.signal))).equals(all)).toBe(true);
  await giving;
  expect((await collected(there.of(work, leaving.signal))).equals(all)).toBe(true);
});

it('no input is requested before the process runs, and the input ends when the client disconnects', async () => {
  const here = inputsOf(replica.self);
  const there = inputsOf(worker);
  const work = runJob();
  const wanted = here.wanted(work.key.job, leaving.signal);
  let asked = false;
  const first = wanted.next().then(() => (asked = true));
  await settled();
  expect(asked).toBe(false);
  const reading = collected(there.of(work, new AbortController().signal));
  await first;
  await here.feed(work.key.job, { offset: 0, bytes: Buffer.from('half'), ended: false });
  await wanted.return(undefined);
  expect((await reading).toString()).toBe('half');
});

it('reading standard input fails when no client provides it', async () => {
  const clock = new ManualClock();
  const here = inputsOf(replica.self, clock);
  const reading = collected(here.of({ ...runJob(), submitter: replica.self }, leaving.signal));
  await settled();
  await Promise.all([expect(reading).rejects.toMatchObject({ failure: { code: 'not-found' } }), clock.advance(10_000)]);
});

it('only the machine that runs a task is given its input', async () => {
  const here = inputsOf(replica.self);
  const { key } = runJob();
  await here.feed(key.job, { offset: 0, bytes: Buffer.from('secret'), ended: true });
  const answerTo = async (machine: typeof worker): Promise<unknown> => {
    const stream = await network.of(machine).open(replica.self, 'input');
    await writeMessage(stream, { key, offset: 0 });
    return new StreamReader(stream).message(1_000);
  };
  expect(await answerTo(worker)).toMatchObject({ bytes: 6, ended: true });
  await expect(failingInEnglish(answerTo(nodeId('other')))).rejects.toMatchObject({
    failure: { message: 'the request was refused' },
  });
});
