import { createORPCClient } from '@orpc/client';
import type { SkeinClient } from './client.ts';
import type { managedProcedures } from './management.ts';

/** These show the swarm, which looks the same from every member. */
const swarmViews = ['locks.list', 'peers.list', 'peers.watch', 'tasks.list', 'tasks.watch', 'tasks.show'];

type Procedures = Record<string, Record<string, (input: unknown, options: object) => Promise<unknown>>>;

/** A client whose calls go through the local node to another machine. The node refuses those that are not managed. */
export const managedClient = (local: SkeinClient, machine: string): SkeinClient =>
  createORPCClient({
    async call([area = '', name = ''], input, options) {
      const procedure = `${area}.${name}` as (typeof managedProcedures)[number];
      if (swarmViews.includes(procedure)) return (local as unknown as Procedures)[area]?.[name]?.(input, options);
      return (await local.management.call({ machine, procedure, input }, options)).output;
    },
  });
