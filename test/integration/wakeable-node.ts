/** Runs a node that supports wake-on-LAN in its own process, so that killing the process makes it vanish without notice. */
import { createSkein } from '../../src-main/compose/compose.ts';
import type { Call } from '../../src-main/api/service-interfaces.ts';
import { createWakeOnLan } from '../../src-main/adapters/system/wake-on-lan.ts';

const [home = '', link = '', address = ''] = process.argv.slice(2);
const call: Call = { signal: new AbortController().signal };
const { services, start } = await createSkein({
  home,
  name: 'sleeper',
  listenHost: '127.0.0.1',
  mdns: false,
  slots: 1,
  reserveBytes: 0,
  sessionTtlMs: 2_000,
  wakeSignal: createWakeOnLan({ cards: () => [{ address, network: '127.0.0.2/8' }] }),
});
await start();
for await (const event of services.swarm.join({ link }, call)) void event;
await services.policy.set({ accepts: { from: 'everyone' }, wakes: true, tags: ['told'] }, call);
