import { getCallSites } from 'node:util';
import { createORPCClient } from '@orpc/client';
import { homeFolder } from '../home-folder.ts';
import type { Contract } from './contract.ts';
import { createJobs } from './jobs.ts';
import { createLocks } from './locks.ts';
import { createMail } from './mail.ts';
import { NodeLink } from './node-link.ts';
import { programGroup } from './program-group.ts';
import { offerService } from './service-host.ts';
import { createQueues } from './queues.ts';
import { ServiceCaller } from './service-caller.ts';
import type { ConnectOptions, Skein } from './skein.ts';
import { createTopics } from './topics.ts';
import { createKvMethods } from './kv.ts';

export type * from './contract.ts';
export type * from './skein.ts';
export { NeedsAnswerError, SkeinError } from './skein-error.ts';

/** Connects to the node running on this machine. Throws a `SkeinError` with code `not-running` if there is none. */
export async function connect({
  home,
  signal,
  waitMs,
  onStatus,
  onWarning,
  ...unused
}: ConnectOptions = {}): Promise<Skein> {
  const link = new NodeLink(homeFolder(home, process.env), { waitMs, onStatus, onWarning });
  link.warnOfUnused('connect', unused);
  await link.open(signal, 0).catch(async (error: unknown) => {
    await link.close();
    throw error;
  });
  const api: Contract = createORPCClient<Contract>(link);
  const caller = new ServiceCaller(link);
  return {
    api,
    ...createKvMethods(api, link),
    ...createLocks(link),
    ...createTopics(api),
    ...createJobs(api, link),
    ...createQueues(api, link),
    ...createMail(api, link),
    call: (...call) => caller.call(...call),
    offer: async (name, handler, options = {}) => {
      const [, caller] = getCallSites(2);
      const group = options.group ?? programGroup(caller?.scriptName);
      return offerService(api, link, name, handler, { ...options, group });
    },
    close: () => link.close(),
  };
}
