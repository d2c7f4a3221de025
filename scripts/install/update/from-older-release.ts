/** Swarms whose feature level is still that of Skein 0.8, below the oldest one that this version works at. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { until } from '../../swarm/node-process.ts';
import { installLastRelease, installRelease } from '../last-release.ts';
import { patienceMs, type Client } from './client.ts';
import { commandLineClient, runSkein, thisVersion } from './command-line-client.ts';
import { assertNothingLost, readStoredData } from './stored-data.ts';
import { nodeOf, UpdatingSwarm } from './updating-swarm.ts';
import { Workload } from './workload.ts';

const release8 = '6427e7de';
const levelOf8 = 39;
const levelOf9 = 40;

type Clients = Record<'anna' | 'boris' | 'chloe', Client>;

/** Runs `test` with a swarm of 0.8 in which each machine has a value and a running job. Afterwards, all work must be right. */
async function withBusySwarm(
  test: (swarm: UpdatingSwarm, work: Workload, clients: Clients) => Promise<void>,
  submitters: readonly (keyof Clients)[] = ['anna', 'boris', 'chloe'],
): Promise<void> {
  await UpdatingSwarm.with(installRelease(release8), async (swarm) => {
    const clientOn = (name: string) => commandLineClient(installLastRelease(), swarm.node(name).home);
    const clients = { anna: await clientOn('anna'), boris: await clientOn('boris'), chloe: await clientOn('chloe') };
    const work = new Workload(join(swarm.folder, 'work'));
    for (const client of Object.values(clients)) await work.coordinate(client);
    for (const name of submitters) await work.submit(clients[name], 5);
    await swarm.untilTaskRunsOn('chloe');

    await test(swarm, work, clients);

    await swarm.untilNewestLevel();
    const present = submitters.map((name) => clients[name]);
    for (const client of present) {
      await work.coordinate(client);
      await work.runInProject(client);
    }
    await work.verify(present);
  });
}

/** Waits until one line of `skein status` has all these words. */
async function untilStatusSays(release: string, home: string, ...words: readonly RegExp[]): Promise<void> {
  await until(`status to say ${words.join(' ')}`, patienceMs, async () => {
    // It ends with an error code if the machine does not take part.
    const status = await runSkein(release, home, ['status']).catch((error: { stdout: string }) => error.stdout);
    const line = status.split('\n').find((each) => words.every((word) => word.test(each)));
    assert(line !== undefined, status);
    console.log(`status: ${line}`);
    return line;
  });
}

/** All machines in use run the last release, but one that was forgotten has kept the level low. */
export const updateWithForgottenMember = (): Promise<void> =>
  withBusySwarm(
    async (swarm, work, { anna, boris }) => {
      await swarm.node('chloe').kill();
      for (const name of ['anna', 'boris']) await swarm.restart(name, nodeOf(installLastRelease()));
      const coordinator = await swarm.coordinator();
      await swarm.untilLevel(coordinator, levelOf8);
      for (const client of [anna, boris]) await work.submit(client, 5);

      // The coordinator goes last, because that of the last release does not raise the level.
      const first = coordinator === 'anna' ? 'boris' : 'anna';
      await swarm.untilTaskRunsOn(first);
      await swarm.restart(first);
      await swarm.coordinator();
      await work.submit(coordinator === 'anna' ? anna : boris, 5);
      await swarm.restart(coordinator);

      for (const name of ['anna', 'boris']) await swarm.untilLevel(name, levelOf9);
      await work.verify([anna, boris]);
      await untilStatusSays(thisVersion, swarm.node('anna').home, /chloe/, /update/i);
      await runSkein(thisVersion, swarm.node('anna').home, ['peer', 'revoke', 'chloe', '--reason', 'gone', '--force']);
    },
    ['anna', 'boris'],
  );

/** A machine with 0.8 goes on running among updated ones, which name it and do not lock it out. */
export const updateAroundOlderNode = (): Promise<void> =>
  withBusySwarm(async (swarm, work, { anna, chloe }) => {
    for (const name of ['anna', 'boris']) await swarm.restart(name);
    await swarm.coordinator();
    for (const name of ['anna', 'boris']) await untilStatusSays(thisVersion, swarm.node(name).home, /chloe/, /update/i);

    for (const client of [chloe, anna]) {
      await work.coordinate(client);
      await work.submit(client, 0);
      await work.runInProject(client);
    }
    await swarm.untilLevel('anna', levelOf8);
    await swarm.restart('chloe');
  });

/** A machine with 0.8 was off while the others raised the level. */
export const updateReturningNode = (): Promise<void> =>
  withBusySwarm(async (swarm, work, { anna }) => {
    const { home } = swarm.node('chloe');
    await swarm.node('chloe').stop();
    for (const name of ['anna', 'boris']) await swarm.restart(name);
    await swarm.untilLevel('anna', levelOf9);
    await work.coordinate(anna);

    const before = await readStoredData(home);
    await swarm.restart('chloe', nodeOf(installRelease(release8)));
    await untilStatusSays(installRelease(release8), home, /too old for the swarm/, /Update Skein on this machine/);
    await swarm.node('chloe').stop();
    assertNothingLost(before, await readStoredData(home));
    await swarm.restart('chloe');
  });
