import { expect, it } from 'vitest';
import { noLimits } from '../../../../../shared/domain/accept-limits.ts';
import { jobId, nodeId, sessionId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import type { Worker } from '../../../../../src-main/core/tasks/placement.ts';
import type { MachineState } from '../../../../../src-main/services/common/machine-status.ts';
import type { Candidate } from '../../../../../src-main/services/jobs/views/machine-obstacles.ts';
import { unschedulableReason } from '../../../../../src-main/services/jobs/views/unschedulable-reason.ts';
import { plainJob } from '../../fakes.ts';

const ada = nodeId('ada');
const ben = nodeId('ben');
const carla = nodeId('carla');
type Changes = Partial<Worker & MachineState & Candidate>;
const machine = (node: typeof ada, changes: Changes = {}): Candidate => ({
  worker: { node, name: node, session: sessionId('s'), slots: 2, accepts: { from: 'everyone' }, ...changes },
  state: { presence: 'online', paused: null, problem: undefined, unavailable: null, slots: 2, ...changes },
  role: 'worker',
  refusal: null,
  hasReported: true,
  isManaged: false,
  isWakeable: false,
  ...changes,
});
const closed = { accepts: { from: 'nobody' } } as const;
const paused = { paused: { until: null } };
const notOnAda = { on: null, notOn: [ada] };

/** ada, an admin, has submitted a job for carla. ben has refused it. */
function why(changes: Changes, spec: Partial<JobSpec> = {}, self = ada) {
  const job = {
    id: jobId(7),
    submitter: ada,
    spec: { ...plainJob, argv: ['sort'], on: carla, ...spec },
    rejectedBy: new Map([[ben, 'refused: no GPU']]),
    lacking: new Set<never>(),
  };
  const members = [machine(ada, { role: 'admin' }), machine(ben), machine(carla, changes)];
  return english(unschedulableReason(job, { self, members }, 0));
}
const steps = (...given: Parameters<typeof why>) =>
  why(...given)?.advice?.map(({ runOn, command, action }) => `${runOn.id}: ${command ?? action}`);

it('reports why the requested machine cannot run a job, and whose owner can change that', () => {
  expect(why({ ...closed, ...paused })).toMatchObject({
    reason: 'carla may not run it: is paused, its owner does not accept work from the submitting machine',
    owner: { id: carla },
  });
  expect(why({ slots: 0 }, notOnAda)?.reason).toBe(
    'no machine may run it (carla: takes no tasks; ben: refused: no GPU)',
  );
  expect(why({ presence: 'off' })).toMatchObject({ reason: 'it requires carla, currently offline', owner: undefined });
  expect(why({ unavailable: { why: 'battery' } })).toMatchObject({
    reason: 'carla may not run it: runs on battery',
    owner: undefined,
  });
  expect(why({})).toBeNull();
});

it('reports a pending approval in preference to the rejections of other machines', () => {
  const limits = { ...noLimits, asks: true };
  expect(why({ limits }, notOnAda)).toMatchObject({
    reason: 'it waits for approval from the owner of carla',
    owner: undefined,
  });
  const answers = [{ about: 'machine', value: ada, yes: false }] as const;
  expect(why({ limits: { ...limits, answers } })?.reason).toBe('carla may not run it: its owner declined');
});

it('advises every step that is needed, where it may be taken, and keeps what others are allowed', () => {
  const all: Changes = {
    ...paused,
    slots: 0,
    role: 'submitter',
    isManaged: true,
    accepts: { from: 'listed', members: [ben, nodeId('removed')] },
    limits: { ...noLimits, only: ['lame'], cores: 1, asks: true },
  };
  expect(steps(all, { slots: 2 })).toEqual([
    'ada: skein resume --machine carla',
    'ada: skein accept commands --slots 2 --machine carla',
    'ada: skein peer role carla worker',
    'ada: skein accept commands --from ben ada --machine carla',
    'carla: skein accept commands --only lame,sort',
    'ada: skein accept commands --cores 2 --machine carla',
    'carla: skein accept 7',
  ]);
  expect(steps({ ...paused, isManaged: true }, {}, ben)).toEqual(['carla: skein resume']);
  expect(steps({ ...paused, presence: 'off' })).toEqual(['carla: turn-on', 'carla: skein resume']);
});

it.each([
  ['a b; c', `'a b; c'`],
  ['ben', 'carla'],
  ['all', 'carla'],
  ['--help', 'carla'],
])('refers to a machine called “%s” as %s', (name, argument) => {
  expect(steps({ ...paused, isManaged: true, name })).toEqual([`ada: skein resume --machine ${argument}`]);
});

it('gives no command that might not help, or that does more than it says', () => {
  expect(steps(paused, { memoryBytes: 2 ** 50 })).toBeUndefined();
  expect(steps({ problem: 'disk-full' })).toEqual(['carla: free-disk']);
  expect(steps({ presence: 'too-old' })).toEqual(['carla: update']);
  expect(steps({ slots: 0, hasReported: false })).toEqual(['carla: repair']);
  expect(steps({ limits: { ...noLimits, only: ['saved:thumbs'] } })).toEqual(['carla: allow-program']);
  expect(steps({ ...closed, hasReported: false, unavailable: { why: 'person' } })).toEqual([
    'carla: skein accept commands --when always',
  ]);
});

it('advises an admin to resume their own machine before somebody else’s', () => {
  const job = { id: jobId(7), submitter: carla, spec: plainJob, rejectedBy: new Map(), lacking: new Set<never>() };
  const members = [ada, carla].map((node) => machine(node, { ...paused, role: 'admin', isManaged: true }));
  expect(unschedulableReason(job, { self: carla, members }, 0)?.advice).toMatchObject([{ command: 'skein resume' }]);
});
