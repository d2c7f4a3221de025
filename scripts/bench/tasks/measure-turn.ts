/** Takes the figure of one turn of a scenario. */
import { readdir } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { LocalSwarm } from '../../swarm/local-swarm.ts';
import type { NodeProcess } from '../../swarm/node-process.ts';
import { peakRssMegabytes, resetPeakRss } from '../files/node-probes.ts';
import { cpuSecondsOf, machineBusySeconds } from '../resource-usage.ts';
import type { TaskScenario } from './task-scenario.ts';

const nearlyDone = 0.97;
const pollMs = 50;

/** `turn` runs the scenario's command in `folder`, and returns its seconds. */
export async function measureTurn(
  { measure }: TaskScenario,
  swarm: LocalSwarm,
  folder: string,
  turn: () => Promise<number>,
): Promise<number> {
  const [submitter, worker = submitter] = swarm.nodes;
  if (submitter === undefined || worker === undefined) throw new Error('the swarm has no machine');
  switch (measure) {
    case 'processor':
      return increaseOf(async () => (await machineBusySeconds()) ?? NaN, turn);
    case 'node':
      return increaseOf(() => cpuSecondsOf([submitter.pid]), turn);
    case 'memory':
      await resetPeakRss(worker);
      await turn();
      return peakRssMegabytes(worker);
    case 'arrived':
      return percentArrived(submitter, folder, turn);
    default:
      return turn();
  }
}

async function increaseOf(read: () => Promise<number>, turn: () => Promise<number>): Promise<number> {
  const before = await read();
  await turn();
  return (await read()) - before;
}

/** The files in `folder` per hundred succeeded tasks, when the turn's job is nearly done. */
async function percentArrived({ api }: NodeProcess, folder: string, turn: () => Promise<number>): Promise<number> {
  const newestJob = async () => (await api.tasks.list()).view.jobs[0];
  const earlier = await newestJob();
  const command = { hasEnded: false };
  const sample = async (): Promise<number> => {
    for (;;) {
      const isLast = command.hasEnded;
      const job = await newestJob();
      if (job !== undefined && job.id !== earlier?.id && job.counts.succeeded >= nearlyDone * job.taskCount) {
        const results = (await readdir(folder)).filter((name) => name.endsWith('.out'));
        return Math.min(100, (100 * results.length) / job.counts.succeeded);
      }
      if (isLast) throw new Error('too few tasks have succeeded');
      await pause(pollMs);
    }
  };
  const [percent] = await Promise.all([sample(), turn().finally(() => (command.hasEnded = true))]);
  return percent;
}
