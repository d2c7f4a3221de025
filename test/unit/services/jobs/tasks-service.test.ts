import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { submissionSchema } from '../../../../shared/contract/submission.ts';
import { unwrapResult, type FailureCode } from '../../../../shared/domain/failure.ts';
import { swarmId } from '../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import type { ContentStore } from '../../../../src-main/ports/content-store.ts';
import { ChangeNotifier } from '../../../../src-main/services/common/live-view.ts';
import { BrowserUploads } from '../../../../src-main/services/files/inputs/browser-uploads.ts';
import { JobUploads } from '../../../../src-main/services/files/inputs/job-uploads.ts';
import { RememberedAnswers } from '../../../../src-main/services/files/projects/remembered-answers.ts';
import { RecentFolders } from '../../../../src-main/services/files/inputs/recent-folders.ts';
import { openLedger } from '../../../../src-main/services/files/ledger/ledger.ts';
import { ManifestStore } from '../../../../src-main/services/files/manifests/manifest-store.ts';
import { SubmissionRecords } from '../../../../src-main/services/files/results/records/submission-records.ts';
import { signJob } from '../../../../src-main/services/jobs/log/job-signature.ts';
import type { TasksDependencies } from '../../../../src-main/services/jobs/tasks-dependencies.ts';
import { createTasksService } from '../../../../src-main/services/jobs/tasks-service.ts';
import { testPrograms } from '../../../programs-registry.ts';
import { failingInEnglish } from '../../failing-in-english.ts';
import { createSigner } from '../../swarm/signers.ts';
import { jobsOver } from './fake-jobs.ts';
import { holderOf, LocalReplica, ManualClock, nothingRetained, silentLogger } from '../fakes.ts';

const signer = createSigner();
const swarm = swarmId('5'.repeat(64));
const call = { signal: new AbortController().signal };

/** A replica that rejects every job with `refusal`, if that is set. */
class RefusingReplica extends LocalReplica {
  refusal: FailureCode | null = null;

  override propose(...asked: Parameters<LocalReplica['propose']>): ReturnType<LocalReplica['propose']> {
    return this.refusal === null || asked[0].type !== 'job-submitted'
      ? super.propose(...asked)
      : Promise.resolve({ ok: false, failure: { code: this.refusal, message: 'no' } });
  }
}

describe('a submission', () => {
  let root: string;
  let replica: RefusingReplica;
  let store: ContentStore;
  let submissions: SubmissionRecords;
  let tasks: ReturnType<typeof createTasksService>;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-tasks-'));
    await writeFile(join(root, 'input'), 'an input');
    replica = new RefusingReplica();
    replica.state().levels.initialize(supportedLevel);
    replica.state().levels.record(replica.self, 'me', { version: '', supports: supportedLevel }, () => true);
    store = unwrapResult(await openContentStore(join(root, 'content')));
    submissions = new SubmissionRecords(join(root, 'submissions'));
    const membership = { swarm, member: () => ({ name: 'me', role: 'admin' }), members: () => [{ id: 'old' }] };
    const clock = new ManualClock();
    const manifests = new ManifestStore(store);
    const browserUploads = new BrowserUploads(join(root, 'coming'), clock);
    const jobUploads = new JobUploads({
      home: join(root, 'uploads'),
      browserUploads,
      clock,
      logger: silentLogger,
      scheduledFolders: () => [],
    });
    // The parts of a peer that submitting needs.
    const kept = {
      delivery: { forgottenTasks: () => [], jobsWithUndeliveredResults: () => [] },
      store,
      manifests,
      submissions,
      jobUploads,
      programs: testPrograms,
      clock: systemClock,
      programQueries: { ask: async () => new Map() },
    };
    const peer = {
      ledger: openLedger({ clock: systemClock, home: root, store, logger: silentLogger }),
      self: replica.self,
      signer,
      answers: new RememberedAnswers(root, silentLogger, systemClock),
      jobSecrets: { hide: (spec: unknown) => spec },
      jobVariables: { forManifest: () => ({}) },
      inputReader: { sourcesOf: async () => undefined },
      hooks: { add: async () => undefined },
      copyDelays: { whileSubmitting: (submit: () => unknown) => submit() },
      replica,
      jobs: jobsOver(replica),
      ...kept,
      membership,
    } as unknown as TasksDependencies;
    const folders = await RecentFolders.open(root, silentLogger);
    tasks = createTasksService(holderOf(peer), new ChangeNotifier(clock), folders, clock, () => expect.unreachable());
  });

  afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }));

  const submit = () =>
    tasks.submit(
      {
        argv: ['cat', 'input'],
        env: {},
        cwd: root,
        inputs: ['input'],
        each: { type: 'once' },
        outputs: [],
        retries: 0,
        policy: 'least-loaded',
        slots: 1,
      },
      call,
    );

  it.each([
    ['disk-full', 0],
    ['limit-reached', 0],
    ['unknown-outcome', 1],
    ['cancelled', 1],
  ] as const)('that ends with %s leaves %i records behind', async (code, count) => {
    replica.refusal = code;
    await expect(submit()).rejects.toMatchObject({ failure: { code } });
    expect(await submissions.all()).toHaveLength(count);
  });

  it.each([
    [
      { type: 'files' as const, globs: ['input', 'other'] },
      { file: 'input', index: 0 },
    ],
    [
      { type: 'lines' as const, lines: ['one', 'two'] },
      { line: 'one', index: 0 },
    ],
    [{ type: 'range' as const, from: 7, to: 900_000, step: 1 }, { index: 7 }],
  ])('of which only the first element is to run has one task: %j', async (each, item) => {
    await writeFile(join(root, 'other'), 'another');
    const asked = { argv: ['echo', '{}'], cwd: root, each, firstOnly: true };
    expect(await tasks.submit(submissionSchema.parse(asked), call)).toMatchObject({ taskCount: 1 });
    const [job] = replica.state().tasks.jobs();
    const manifest = job === undefined ? null : await new ManifestStore(store).read(job.manifest);
    expect(manifest?.items).toMatchObject([item]);
  });

  it('takes no message out of a queue to try a command', async () => {
    const asked = { argv: ['cat'], cwd: root, each: { type: 'messages', queue: 'photos' }, firstOnly: true };
    const submitted = tasks.submit(submissionSchema.parse(asked), call);
    await expect(submitted).rejects.toThrow('A job over queue messages cannot be tried out');
  });

  it('is signed', async () => {
    const { job } = await submit();
    const signed = replica.state().tasks.job(job as never)!;
    expect(signed.signature).toBe(signJob(signer, swarm, signed));
  });

  it('cannot be retried once its files have been evicted, and the error says to submit it again', async () => {
    const { job } = await submit();
    await tasks.cancel({ selector: String(job), reason: '' }, call);
    expect(await tasks.retry({ selector: String(job) }, call)).toEqual({ retried: 1 });
    await tasks.cancel({ selector: String(job), reason: '' }, call);
    await store.prune(1_000_000, nothingRetained);
    await expect(failingInEnglish(tasks.retry({ selector: String(job) }, call))).rejects.toMatchObject({
      failure: { code: 'not-found', hint: 'Submit it again.' },
    });
  });
});
