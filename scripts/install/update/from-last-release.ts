import { join } from 'node:path';
import { installLastRelease } from '../last-release.ts';
import type { Client } from './client.ts';
import { commandLineClient, thisVersion } from './command-line-client.ts';
import { Counters } from './counters.ts';
import { Listener } from './listener.ts';
import { pythonClient } from './python-client.ts';
import { typeScriptClient } from './typescript-client.ts';
import { UpdatingSwarm } from './updating-swarm.ts';
import { Workload } from './workload.ts';

const clientKinds = [commandLineClient, typeScriptClient, pythonClient];

/**
 * Updates a busy swarm of the last release, one machine at a time. That release's command line and both its libraries
 * remain the clients on every machine, as users' programs would. An updated machine also uses its new command line.
 */
export async function updateBusySwarm(): Promise<void> {
  const release = installLastRelease();
  await UpdatingSwarm.with(release, async (swarm) => {
    const work = new Workload(join(swarm.folder, 'work'));
    const counters = await Counters.create(join(swarm.folder, 'counters'));
    const updated = new Set<string>();
    const clients: { readonly machine: string; readonly client: Client }[] = [];
    const listeners: Listener[] = [];
    const clientsOn = (name: string) => clients.filter(({ machine }) => machine === name).map(({ client }) => client);

    /** Each client of each running machine does one of everything. */
    async function useAll(): Promise<void> {
      for (const { name, home } of swarm.running()) {
        await counters.advance(updated.has(name) ? thisVersion : release, home);
        for (const client of clientsOn(name)) {
          await work.coordinate(client);
          await work.runInProject(client);
          await work.submit(client, 0);
          for (const listener of listeners) {
            await listener.sendFrom(client);
            if (swarm.node(listener.machine).running) await listener.callFrom(client);
          }
        }
      }
    }

    async function update(name: string): Promise<void> {
      // The machine is both a submitter and a worker when it stops.
      for (const client of clientsOn(name)) await work.submit(client, 5);
      await swarm.untilTaskRunsOn(name);
      await swarm.node(name).stop();
      await swarm.coordinator();
      await useAll();
      await swarm.restart(name);
      updated.add(name);
      await swarm.coordinator();
      await useAll();
      console.log(`updated ${name}`);
    }

    try {
      // Each kind of client listens on one machine.
      for (const [index, { name, home }] of swarm.running().entries())
        for (const kind of clientKinds) {
          const client = await kind(release, home);
          clients.push({ machine: name, client });
          if (kind === clientKinds[index]) listeners.push(await Listener.start(client, name));
        }
      await useAll();

      const coordinator = await swarm.coordinator();
      for (const name of new Set([coordinator, ...swarm.running().map((node) => node.name)])) await update(name);
      await swarm.untilNewestLevel();
      await useAll();

      await work.verify(clientsOn(coordinator));
      await counters.verify(release, swarm.node(coordinator).home);
      for (const listener of listeners) await listener.verify();
    } finally {
      await Promise.all(clients.map(({ client }) => client.close()));
    }
  });
}
