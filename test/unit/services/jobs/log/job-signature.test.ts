import { expect, it } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { contentHash, jobId, slot, swarmId, wallTime } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { apply } from '../../../../../src-main/core/state-machine/apply.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../../src-main/core/state-machine/snapshot.ts';
import { createState } from '../../../../../src-main/core/state-machine/state.ts';
import { JobSignatures, signJob } from '../../../../../src-main/services/jobs/log/job-signature.ts';
import { normaliseRequest } from '../../../../../src-main/wire/command-codecs.ts';
import { createSigner } from '../../../swarm/signers.ts';
import { plainJob } from '../../fakes.ts';

const alice = createSigner();
const mallory = createSigner();
const swarm = swarmId('5'.repeat(64));
const job = { submitter: alice.id, spec: plainJob, taskCount: 3, manifest: contentHash('ab'.repeat(32)) };
const signature = signJob(alice, swarm, job);
const refusalOf = (given: Parameters<JobSignatures['refusalOf']>[0], of = swarm): string | null =>
  english(new JobSignatures(of, () => []).refusalOf(given, jobId(1)));

it('the signature of the submitter covers everything that determines what runs, and is valid in one swarm only', () => {
  expect(refusalOf({ ...job, signature })).toBeNull();
  const others = [
    { spec: { ...plainJob, argv: ['false'] } },
    { spec: { ...plainJob, env: { PATH: '/tmp' } } },
    { spec: { ...plainJob, priority: 'high' as const } },
    { taskCount: 4 },
    { manifest: contentHash('cd'.repeat(32)) },
    { submitter: mallory.id },
    { signature: signJob(mallory, swarm, job) },
    { signature: '' },
  ];
  for (const change of others) expect(refusalOf({ ...job, signature, ...change })).toContain('signature');
  expect(refusalOf({ ...job, signature }, swarmId('6'.repeat(64)))).toContain('signature');
});

it('a signature stays valid through the log and a snapshot, whatever text the job contains', () => {
  const odd = ['\ud800', 'a\\ud800\udfff', '😀', '\\\\', '"\n\u2028', '\\u0000'];
  const env = Object.fromEntries([...odd, 'b', 'a', '1', '__proto__'].map((name) => [name, name]));
  const spec = { ...plainJob, argv: odd, env, among: undefined };
  const command = { type: 'job-submitted', ...job, spec, signature: signJob(alice, swarm, { ...job, spec }) } as const;
  const request = unwrapResult(normaliseRequest({ client: 'c', sequence: 1, answeredBelow: 1, command }));
  const state = createState();
  apply(state, slot(1), { request, at: wallTime(0) });
  for (const each of [state, unwrapResult(restoreSnapshot(takeSnapshot(state)))]) {
    const [found] = each.tasks.jobs();
    if (found?.signature === undefined) throw new Error('there is no signed job');
    expect(refusalOf(found)).toBeNull();
  }
});
