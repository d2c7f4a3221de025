/**
 * The three homes of one swarm, whose machines were killed at work. All are voters and admins.
 *
 * cy went first, with running tasks, so it lags: it has not seen bob's jobs, the latest values or two of the messages. A
 * task for cy then ended on ada, and after ada had gone, one for ada ended on bob. In each assignment mode, ada has a job
 * that was running and bob one that was waiting for slots. bob holds a lock, for which another job of ada waits. The
 * commands block only on the host that they were recorded on.
 */
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { overviewOf, type ClusterNode, type ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import { adaptHome, commandLine, contentsOf, extract, poll, untilNewestLevel } from './released-home.ts';

export type Machine = 'ada' | 'bob' | 'cy';

interface Release {
  readonly version: string;
  readonly commit: string;
  readonly lockToken: number;
  /** The jobs whose results are stored, so that their tasks must not run again. */
  readonly doneJobs: readonly string[];
}

export const swarmOf2: Release = { version: '0.2', commit: '3e81837d', lockToken: 32, doneJobs: ['cy-finished'] };
export const swarmOf7: Release = {
  version: '0.7',
  commit: '51998f1c',
  lockToken: 19,
  doneJobs: ['cy-finished', 'cy-undelivered'],
};

const modes = ['coordinator', 'decentralized', 'balanced'];
const oneResult = { 'a.out': 'ALPHA\n' };
const threeResults = { ...oneResult, 'b.out': 'BETA\n', 'c.out': 'GAMMA\n' };

/** The results of each machine's jobs that wait for no lock, by the job's name, which is also that of its folder. */
const resultsOf: Record<Machine, Record<string, Record<string, string>>> = {
  ada: { 'ada-undelivered': oneResult, ...Object.fromEntries(modes.map((mode) => [`ada-${mode}`, threeResults])) },
  bob: Object.fromEntries(modes.map((mode) => [`bob-${mode}`, threeResults])),
  cy: { 'cy-finished': threeResults, 'cy-undelivered': oneResult },
};

export class ReleasedSwarm {
  readonly #processes: ClusterProcesses;
  readonly #work: string;
  readonly #release: Release;
  readonly #nodes = new Map<Machine, ClusterNode>();

  private constructor(processes: ClusterProcesses, work: string, release: Release) {
    this.#release = release;
    this.#processes = processes;
    this.#work = work;
  }

  static async unpack(release: Release, processes: ClusterProcesses): Promise<ReleasedSwarm> {
    extract(`swarm-${release.commit}`, processes.folder);
    const work = join(await realpath(processes.folder), 'work');
    for (const name of Object.keys(resultsOf)) await adaptHome(join(processes.folder, name), work);
    return new ReleasedSwarm(processes, work, release);
  }

  client(name: Machine): SkeinClient {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} has not been started`);
    return node.connection.client;
  }

  skein(name: Machine, words: string, ...rest: string[]): string {
    return commandLine(join(this.#processes.folder, name), this.#work)(words, ...rest);
  }

  /** Starts the machines one after the other. The first shows its jobs alone, and the first two elect a coordinator. */
  async start(...names: readonly Machine[]): Promise<void> {
    for (const name of names) {
      const node = await this.#processes.start(name);
      const { client } = node.connection;
      for (const other of this.#nodes.values())
        await client.peers.connect({ address: (await overviewOf(other)).self.addresses[0] ?? '' });
      this.#nodes.set(name, node);
      await poll(async () => (await client.tasks.list()).view.jobs.map((job) => job.name)).toContain('cy-finished');
      if (this.#nodes.size > 1) await poll(async () => (await overviewOf(node)).coordinator).not.toBeNull();
    }
  }

  /** Checks that the jobs of these machines succeed with the right results, and that each has all values and messages. */
  async expectWorkDone(...names: readonly Machine[]): Promise<void> {
    for (const name of names) {
      const client = this.client(name);
      for (const [job, results] of Object.entries(resultsOf[name])) await this.#expectResults(name, job, results);
      expect((await client.kv.get({ key: 'colour' })).entry?.value).toBe('green');
      expect((await client.kv.get({ key: 'size' })).entry?.value).toBe('large');
      const { messages } = await client.queues.show({ queue: 'chores' });
      expect(messages.map(({ body }) => body)).toEqual(['dishes', 'laundry', 'windows']);
    }
  }

  /** Checks that bob still holds its lock, and that the waiting job runs once it is released. */
  async expectLockPassedOn(): Promise<void> {
    const { locks } = (await this.client('ada').locks.list()).view;
    expect(locks).toMatchObject([{ name: 'printer', holder: { node: { name: 'bob' } } }]);
    expect(existsSync(join(this.#work, 'ada-locked', 'a.out'))).toBe(false);
    this.skein('bob', `lock release printer --token ${this.#release.lockToken}`);
    await this.#expectResults('ada', 'ada-locked', oneResult);
  }

  async expectNewJobToRun(name: Machine): Promise<void> {
    const job = `${name}-new`;
    const command = ['sh', '-c', 'tr a-z A-Z < {file} > {stem}.out'];
    this.skein(name, `submit --name ${job} --each-file in/*.txt --output {stem}.out --into ${job} --`, ...command);
    await this.#expectResults(name, job, threeResults);
  }

  async untilNewestLevel(): Promise<void> {
    for (const { connection } of this.#nodes.values()) await untilNewestLevel(connection.client);
  }

  async #expectResults(submitter: Machine, name: string, results: Record<string, string>): Promise<void> {
    const job = async () => (await this.client(submitter).tasks.list()).view.jobs.find((each) => each.name === name);
    await poll(job).toMatchObject({ name, state: 'succeeded' });
    await poll(() => contentsOf(join(this.#work, name))).toEqual(results);
    if (!this.#release.doneJobs.includes(name)) return;
    const { tasks } = (await this.client(submitter).tasks.show({ selector: String((await job())?.id) })).view;
    expect(
      tasks.flatMap(({ attempts }) => attempts),
      name,
    ).toHaveLength(tasks.length);
  }
}

export async function finishesInOrder(swarm: ReleasedSwarm, order: readonly Machine[]): Promise<void> {
  await swarm.start(...order);
  await swarm.expectWorkDone(...order);
  await swarm.expectLockPassedOn();
  await swarm.untilNewestLevel();
  await swarm.expectNewJobToRun('cy');
}

/** ada and bob finish their work and take on more, at the level of 0.9. */
async function goesOnWithoutCy(swarm: ReleasedSwarm): Promise<void> {
  await swarm.start('bob', 'ada');
  await swarm.expectWorkDone('ada', 'bob');
  await swarm.expectLockPassedOn();
  await swarm.expectNewJobToRun('bob');
  for (const name of ['ada', 'bob'] as const) {
    const versions = async () => (await swarm.client(name).swarm.overview()).view.versions;
    await poll(versions).toMatchObject({ level: 40, waitsFor: ['cy'] });
    expect(swarm.skein(name, 'status')).toMatch(/\bcy\b.*\bupdate|\bupdate.*\bcy\b/i);
  }
}

export async function finishesWithoutOne(swarm: ReleasedSwarm): Promise<void> {
  await goesOnWithoutCy(swarm);
  swarm.skein('ada', 'peer revoke cy --reason gone --force');
  await swarm.untilNewestLevel();
  await swarm.expectNewJobToRun('ada');
}

export async function finishesWithLateOne(swarm: ReleasedSwarm): Promise<void> {
  await goesOnWithoutCy(swarm);
  await swarm.start('cy');
  await swarm.expectWorkDone('cy');
  await swarm.untilNewestLevel();
  await swarm.expectNewJobToRun('cy');
}
