import { describe, expect, it, onTestFinished } from 'vitest';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { contentHash, nodeId, sessionId, type NodeId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import type { AttemptKey } from '../../../../../src-main/core/tasks/commands.ts';
import { requests } from '../../../../../src-main/formats/requests.ts';
import type { Reply } from '../../../../../shared/contract/questions.ts';
import { hashNames, NameHashes } from '../../../../../src-main/services/files/view/name-hashes.ts';
import {
  newRequestLimiter,
  RemoteSource,
  type RemoteSourceOptions,
} from '../../../../../src-main/services/files/view/remote-source.ts';
import { findUnsentEntries, SentProject } from '../../../../../src-main/services/files/view/sent-project.ts';
import { SourceServer, type SourceServerOptions } from '../../../../../src-main/services/files/view/source-server.ts';
import { failingInEnglish } from '../../../failing-in-english.ts';
import { LocalReplica, plainJob, silentLogger } from '../../fakes.ts';
import { StreamSwitch } from '../../paired-streams.ts';
import { never, submitterDisk, worker, type Tree } from './submitter-disk.ts';

const session = sessionId('worker#aa.1');
const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;

function assignAttempt(replica: LocalReplica, submitter: NodeId): AttemptKey {
  replica.apply({ type: 'session-opened', session, node: worker.node, name: 'w', ttlMs: 1_000, capacity });
  const manifest = contentHash('0'.repeat(64));
  const accepted = replica.apply({ type: 'job-submitted', submitter, spec: plainJob, taskCount: 1, manifest });
  const job = accepted.type === 'job-accepted' ? accepted.job : expect.unreachable();
  const assignment = { job, index: 0, attempt: 1, node: worker.node, session, reason: 'test' };
  replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
  return { job, index: 0, attempt: 1, token: replica.state().tasks.task(job, 0)!.attempts[0]!.token };
}

/** A submitter with one running attempt, and a network to its worker. */
async function swarmOver(tree: Tree, serverOptions: Partial<SourceServerOptions> = {}) {
  const disk = await submitterDisk(tree);
  const job = await disk.submit();
  const replica = new LocalReplica();
  const network = new StreamSwitch();
  const key = assignAttempt(replica, replica.self);
  const rpc = network.rpcOf(replica.self);
  const startServer = (): void => {
    const source = job.attempt();
    const sourceOf = async () => source;
    new SourceServer({ replica, rpc, clock: systemClock, logger: silentLogger, sourceOf, ...serverOptions });
  };
  startServer();

  // The worker tries again at once, until the test has ended.
  let isOver = false;
  onTestFinished(() => void (isOver = true));
  const setTimer = (_: number, fire: () => void) => systemClock.setTimer(1, () => isOver || fire());
  const statuses: (string | null)[] = [];
  const connect = (options: Partial<RemoteSourceOptions> = {}, from = worker.node) =>
    disk.taskOn(
      new RemoteSource({
        work: { key, submitter: replica.self },
        submitterName: 'desk',
        names: null,
        rpc: network.rpcOf(from, { clock: { ...systemClock, setTimer } }),
        limiter: newRequestLimiter(),
        onWaiting: (reason) => statuses.push(reason && english(reason)),
        ...options,
      }),
    );
  return { disk, job, replica, network, rpc, key, statuses, connect, startServer };
}

describe('a worker’s source', () => {
  it('gives what the submitter’s gives', async () => {
    const many = Array.from({ length: 300 }, (_, index) => [`project/many/${index}`, ''] as const);
    const large = 'abcdefg'.repeat(30_000);
    const { disk, job, connect, statuses } = await swarmOver({
      ...Object.fromEntries(many),
      'project/large.txt': large,
      'project/empty.txt': '',
      'project/link': { link: 'large.txt' },
      'Data/a': '',
    });
    const task = connect();
    for (const path of ['project', 'project/many', 'project/none', 'Data'].map(disk.path)) {
      expect(await task.source.lookUp(path, never)).toEqual(await job.attempt().lookUp(path));
      expect(await task.source.listAhead(path, never)).toEqual(await job.attempt().listAhead(path));
    }
    const files = await Promise.all(['project/large.txt', 'Data/a', 'project/empty.txt'].map(task.file));
    expect((await task.source.readAhead(files, never)).map((content) => content?.length)).toEqual([
      210_000,
      undefined,
      0,
    ]);
    expect([await task.cat('project/large.txt'), await task.ls('project/many')]).toMatchObject([
      large,
      { length: 300 },
    ]);
    expect(statuses).toEqual([]);
    expect([await task.cat('Data/a'), await task.ls('Data')]).toEqual([null, 'denied']);
  });

  it('waits for an unreachable submitter, says for which file, and goes on after its restart', async () => {
    const { disk, replica, network, connect, statuses, startServer } = await swarmOver({ 'project/a': 'abc' });
    const task = connect();
    const file = await task.file('project/a');
    await task.source.open(file, 'cat', never);
    network.cut.add(replica.self);
    const reading = task.source.read(file, 1, 2, never);
    await expect.poll(() => statuses).toEqual([`waiting for desk to send /${disk.path('project/a')}`]);
    const missing = task.exists('project/none');
    expect([await task.source.readAhead([file], never), await task.source.listAhead('', never)]).toEqual([
      [null],
      null,
    ]);
    startServer();
    network.cut.clear();
    expect([await reading, await missing, statuses.at(-1)]).toEqual([Buffer.from('bc'), false, null]);
  });

  it('lists the folders of a project without its submitter, and waits only for what was not sent', async () => {
    const { disk, job, replica, network, connect, statuses } = await swarmOver({
      'project/a': '',
      'project/data/b': '',
    });
    const sent = { paths: new Set([disk.path('project/a')]), folders: [disk.path('project')] };
    const unsent = await findUnsentEntries(job.consent, sent, worker);
    const task = connect({ project: new SentProject(disk.path('project'), unsent!) });
    network.cut.add(replica.self);
    const known = [await task.ls('project'), await task.exists('project/data'), await task.exists('project/none')];
    expect(known).toEqual([['data'], true, false]);
    const inside = task.exists('project/data/b');
    await expect.poll(() => statuses).toEqual([`waiting for desk to send /${disk.path('project/data/b')}`]);
    network.cut.clear();
    expect(await inside).toBe(true);
  });

  it('repeats a read whose link breaks halfway', async () => {
    const { rpc, connect, startServer } = await swarmOver({ 'project/a': 'abcdef' });
    const task = connect();
    const file = await task.file('project/a');
    rpc.serve(requests.viewRead, async (_, exchange) => {
      await exchange.send(requests.viewRead.response, { served: {} });
      await exchange.write(Buffer.from('abc'));
      startServer();
    });
    expect(await task.source.read(file, 0, 6, never)).toEqual(Buffer.from('abcdef'));
  });

  it('stops waiting when the view no longer wants the answer', async () => {
    const { replica, network, connect, statuses } = await swarmOver({});
    network.cut.add(replica.self);
    const view = new AbortController();
    const lookingUp = connect().source.lookUp('a', view.signal);
    await expect.poll(() => statuses).toHaveLength(1);
    view.abort(new Error('killed'));
    await expect(lookingUp).rejects.toThrow('killed');
    expect(statuses.at(-1)).toBeNull();
  });

  it('answers for a missing name by the hashes while the submitter is away', async () => {
    const { job, replica, network, connect } = await swarmOver({ 'project/a': '' });
    const task = connect({ names: new NameHashes(await hashNames(job.consent)) });
    network.cut.add(replica.self);
    expect([await task.exists('project/b'), await task.ls('project/b')]).toEqual([false, []]);
    const existing = task.exists('project/a');
    network.cut.clear();
    expect(await existing).toBe(true);
  });

  it('waits for an answer without holding up other files, and raises one question', async () => {
    const { disk, connect, statuses } = await swarmOver({ 'Data/a': 'a', 'project/b': 'b' });
    const answer = Promise.withResolvers<Reply>();
    disk.user.reply = () => answer.promise;
    const task = connect();
    const readings = Array.from({ length: 40 }, () => task.cat('Data/a'));
    await expect.poll(() => statuses).toEqual([`waiting for an answer on desk about /${disk.path('Data/a')}`]);
    expect(await task.cat('project/b')).toBe('b');
    answer.resolve('file');
    expect([new Set(await Promise.all(readings)), disk.questions().length]).toEqual([new Set('a'), 1]);
  });

  it('fails with the submitter’s reason and remedy', async () => {
    const { disk, job, connect } = await swarmOver({ 'project/a': 'old', 'Data/b': '' });
    await job.passTime();
    await disk.save({ 'project/a': 'new' });
    await expect(failingInEnglish(connect().cat('project/a'))).rejects.toMatchObject({
      failure: { message: expect.stringContaining('has changed'), hint: 'Run the job again: skein again 7' },
    });
    disk.user.reply = () => Promise.reject(failureError('needs-answer', 'no terminal'));
    await expect(connect().cat('Data/b')).rejects.toHaveProperty('failure.code', 'needs-answer');
  });

  it('takes neither an error of the submitter’s, nor a response that it cannot read, for a missing file', async () => {
    const { rpc, connect } = await swarmOver({}, { sourceOf: () => Promise.reject(new Error('a bug')) });
    await expect(connect().exists('project/a')).rejects.toHaveProperty('failure.code', 'internal');
    await expect(connect().source.lookUp('a/../b', never)).rejects.toHaveProperty('failure.code', 'bad-input');
    rpc.serve(requests.viewLookUp, () => ({ served: { entry: 5 } }) as never);
    await expect(connect().exists('project/a')).rejects.toHaveProperty('failure.code', 'malformed');
  });
});

describe('the submitter', () => {
  const refused = ['failure.code', 'not-authorised'] as const;

  it('answers only the worker of a live attempt of its own job', async () => {
    const { replica, key, connect } = await swarmOver({ 'project/a': '' });
    const withKey = (other: AttemptKey) => connect({ work: { key: other, submitter: replica.self } });
    expect(await connect().exists('project/a')).toBe(true);
    await expect(connect({}, nodeId('other')).exists('project/a')).rejects.toHaveProperty(...refused);
    await expect(withKey({ ...key, attempt: 2 }).exists('project/a')).rejects.toHaveProperty(...refused);
    const othersKey = assignAttempt(replica, nodeId('other'));
    await expect(withKey(othersKey).exists('project/a')).rejects.toHaveProperty(...refused);
    replica.apply({ type: 'tasks-cancelled', job: key.job, indices: null, by: 'anna', reason: 'test' });
    await expect(connect().exists('project/a')).rejects.toHaveProperty(...refused);
  });

  it('serves nothing to a job that uses no view', async () => {
    const { connect } = await swarmOver({}, { sourceOf: async () => null });
    await expect(connect().exists('project')).rejects.toHaveProperty(...refused);
  });

  it('lets a worker that is ahead in the log ask again', async () => {
    const { replica, connect, statuses } = await swarmOver({});
    replica.hasReached = () => statuses.length > 0;
    expect([await connect().exists('project'), statuses.length]).toEqual([true, 2]);
  });
});
