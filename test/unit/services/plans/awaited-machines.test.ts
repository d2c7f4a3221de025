import { describe, expect, it } from 'vitest';
import { contentHash, jobId, nodeId, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { workerOf } from '../../../../src-main/core/state-machine/state.ts';
import {
  awaitedMachines,
  type AwaitedMachinesDependencies,
} from '../../../../src-main/services/plans/awaited-machines.ts';
import { LocalReplica, plainJob } from '../fakes.ts';

const desk = nodeId('desk');
const laptop = nodeId('laptop');
const tablet = nodeId('tablet');
const cores = new Map([
  [desk, 4],
  [laptop, 16],
  [tablet, 2],
]);

/** Only the desk is reachable. `assignedTo` got the job's task before that. */
function awaitedBy(spec: Partial<JobSpec>, assignedTo?: NodeId): NodeId[] {
  const replica = new LocalReplica();
  const state = replica.state();
  const system = { os: 'linux', arch: 'x64', memoryBytes: 2 ** 34 } as const;
  for (const [node, count] of cores) {
    const attributes = { ...system, processor: '', cores: count, diskBytes: 2 ** 40, graphics: [], tags: [] };
    state.inventory.record(node, attributes, () => true);
  }
  for (const node of new Set([desk, assignedTo ?? desk])) {
    const capacity = { ...system, slots: 4, accepts: { from: 'everyone' } } as const;
    replica.apply({ type: 'session-opened', session: sessionId(node), node, name: node, ttlMs: 1_000, capacity });
  }
  const manifest = contentHash('a'.repeat(64));
  replica.apply({ type: 'job-submitted', submitter: desk, spec: { ...plainJob, ...spec }, taskCount: 1, manifest });
  if (assignedTo !== undefined) {
    const task = { job: jobId(1), index: 0, attempt: 1, reason: '' };
    replica.apply({
      type: 'tasks-assigned',
      assignments: [{ ...task, node: assignedTo, session: sessionId(assignedTo) }],
    });
  }

  const view = {
    workers: () => state.sessions.list().map((session) => workerOf(session, state.inventory)),
    isConnected: (node: NodeId) => node === desk,
  };
  const dependencies = {
    jobs: { stores: { of: () => ({ state }) }, view },
    delivery: { awaited: () => [] },
    replica,
    workingMembers: [...cores.keys()],
  } as unknown as AwaitedMachinesDependencies;
  return awaitedMachines(dependencies, state.tasks.job(jobId(1)) ?? expect.unreachable('the job'));
}

describe('a job waits for unreachable machines', () => {
  it('that have its task', () => {
    expect(awaitedBy({}, laptop)).toEqual([laptop]);
  });

  it.each<[string, Partial<JobSpec>, NodeId[]]>([
    ['it names them', { on: tablet }, [tablet]],
    ['it excludes the others', { notOn: [desk] }, [laptop, tablet]],
    ['only they have what it needs', { cores: 8 }, [laptop]],
  ])('if %s', (_, spec, machines) => {
    expect(awaitedBy(spec)).toEqual(machines);
  });
});

describe('a job waits for no machine', () => {
  it('if a reachable one has its task, or may run it', () => {
    expect(awaitedBy({}, desk)).toEqual([]);
    expect(awaitedBy({})).toEqual([]);
  });

  it('if no member has what it needs', () => {
    expect(awaitedBy({ cores: 64 })).toEqual([]);
  });
});
