import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../swarm/node-process.ts';
import type { ChaosWorkloads } from './workloads.ts';
import { probeLock } from './lock-workload.ts';
import type { ChaosMachine, ChaosCluster } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { readBackKeys, recoverIfVotesAreLost } from './recover-as-admin.ts';

const settleMs = 90_000;
const probeMs = 30_000;
const jobsMs = 180_000;
const mailMs = 60_000;
const agreeMs = 30_000;

/**
 * Undoes every fault, then checks that everything works again within its time limit. Each failed check is recorded as a
 * violation.
 */
export async function healAndVerify(
  { swarm, all: machines, wires: network }: ChaosCluster,
  workloads: ChaosWorkloads,
  recorder: ChaosRecorder,
): Promise<void> {
  const { tasks, calls, mail, queue, topic, posts } = workloads;
  network?.heal();
  for (const machine of machines) {
    machine.freeze(false);
    machine.freeDisk();
    machine.setClock(0);
    // Injected disk errors last as long as the process, so restart it.
    if (machine.diskFailed) await machine.kill();
    machine.revive();
  }
  const healedAt = recorder.now;
  const after = (): string => `${((recorder.now - healedAt) / 1_000).toFixed(1)} s after the storm`;
  const must = async (what: string, act: () => Promise<unknown>): Promise<void> => {
    try {
      await act();
      recorder.logAndPrint(`${what}: ${after()}`);
    } catch (error) {
      recorder.violation(`not ${what}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
  await must('all processes run', () =>
    until('every process', settleMs, () => Promise.resolve(machines.every(({ node }) => node.callable) ? true : null)),
  );
  await must('there is a majority', () => recoverIfVotesAreLost(machines, recorder, settleMs));
  await must('the swarm is settled', () => swarm.settled(settleMs));
  for (const machine of machines)
    await must(`${machine.name} takes a lock`, () => until('a probe', probeMs, () => probeLock(machine, probeMs)));
  await must('every machine answers calls of all', () => until('answers', probeMs, () => calls.probe()));
  // Let the clients run a little longer, so that the histories contain operations after the last fault.
  await sleep(2_000);
  await must('all that was asked for is promised or refused', () => workloads.stopProducing());
  for (const machine of machines) await must(`${machine.name} reads every key`, () => readBackKeys(machine, recorder));
  await must('every job has ended', () =>
    until(`${tasks.openCount} open jobs`, jobsMs, () => Promise.resolve(tasks.openCount === 0 ? true : null)),
  );
  await must('every message is read', () =>
    until(`${mail.open.length} messages`, mailMs, () => Promise.resolve(mail.open.length === 0 ? true : null)),
  );
  await must('every message of the queue is done', () =>
    until(`${queue.open.length} messages`, mailMs, () => Promise.all(machines.map((machine) => queue.audit(machine)))),
  );
  await must('every machine has heard the latest post', () =>
    until(`${topic.behind(machines).join(', ')} to hear it`, mailMs, () =>
      Promise.resolve(topic.behind(machines).length === 0 ? true : null),
    ),
  );
  await must('every accepted post has arrived or is reported', () =>
    until('the posts', mailMs, () => Promise.resolve(posts.silentlyLost('outside the window') === 0 ? true : null)),
  );
  await must('all machines tell the same', () =>
    until('the same views everywhere', agreeMs, () => sameViews(machines)),
  );
}

/** Replicas that applied the same log show the same locks and the same jobs. */
async function sameViews(machines: readonly ChaosMachine[]): Promise<true | null> {
  const views = await Promise.all(
    machines.map(async ({ node }) => {
      const { view: locks } = await node.api.locks.list();
      const { view: jobs } = await node.api.tasks.list();
      return JSON.stringify([
        locks.locks.map(({ name, history }) => [name, history.map(({ token, endedAt }) => [token, endedAt])]),
        jobs.jobs.map(({ id, state, counts }) => [id, state, counts]),
      ]);
    }),
  );
  if (new Set(views).size === 1) return true;
  throw new Error(`the views differ: ${views.map((view) => view.slice(0, 300)).join(' | ')}`);
}
