import { spawn, type ChildProcess } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it } from 'vitest';
import * as z from 'zod/mini';
import { submissionSchema } from '../../shared/contract/submission.ts';
import { until } from '../../scripts/swarm/node-process.ts';
import { english } from '../../shared/language/message.ts';
import { createWakeOnLan } from '../../src-main/adapters/system/wake-on-lan.ts';
import type { Call } from '../../src-main/api/service-interfaces.ts';
import { createSkein, type Skein } from '../../src-main/compose/compose.ts';

const waitMs = 40_000;
const call: Call = { signal: new AbortController().signal };
let folder = '';
let ada: Skein | null = null;
let sleeper: ChildProcess | null = null;
let listener: Socket | null = null;

afterEach(async () => {
  sleeper?.kill('SIGKILL');
  listener?.close();
  await ada?.stop();
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
});

it('a job that only a sleeping machine can run triggers a Wake-on-LAN packet to its network', async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-waking-'));
  // The packet goes to this loopback socket instead of a real network, so nothing leaves the machine.
  listener = createSocket('udp4').bind(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address();
  ada = await createSkein({
    home: join(folder, 'ada'),
    name: 'ada',
    listenHost: '127.0.0.1',
    mdns: false,
    slots: 1,
    reserveBytes: 0,
    wakeSignal: createWakeOnLan({
      cards: () => [{ address: '02:00:00:00:00:01', network: '127.0.0.1/8' }],
      destination: () => ({ address: '127.0.0.1', port }),
    }),
  });
  await ada.start();
  const { services } = ada;
  await services.swarm.create({ name: 'room' }, call);
  const { link = '' } = await services.swarm.invite(
    { role: 'worker', ttlMs: 3_600_000, autoApprove: true, machines: 1 },
    call,
  );
  const program = fileURLToPath(new URL('./wakeable-node.ts', import.meta.url));
  sleeper = spawn(process.execPath, [program, join(folder, 'sleeper'), link, '3c:97:0e:11:22:33'], {
    stdio: 'inherit',
  });
  const peer = async () => (await services.peers.list(call)).view.peers.find(({ name }) => name === 'sleeper');
  // Wait for the tag, because it is published in the same log entry as the Wake-on-LAN details.
  const { id } = await until('the sleeper to have told what it can do', waitMs, async () => {
    const here = await peer();
    return here?.facts?.tags.includes('told') === true && english(here.accepts) === 'work of every member'
      ? here
      : null;
  });
  sleeper.kill('SIGKILL');
  await until('it to be away', waitMs, async () => ((await peer())?.wakeable === undefined ? null : true));

  const heard = once(listener, 'message');
  const { job } = await services.tasks.submit(
    z.parse(submissionSchema, { argv: ['true'], cwd: folder, on: 'sleeper', onlyNamed: true }),
    call,
  );
  const [packet] = (await heard) as [Buffer];
  expect(packet.toString('hex')).toContain('3c970e112233'.repeat(16));
  const { machines } = await until('it to be told', waitMs, async () => {
    const explained = await services.tasks.explain({ selector: String(job) }, call);
    return explained.machines.some(({ verdict }) => english(verdict).startsWith('woken up')) ? explained : null;
  });
  expect(english(machines.find(({ node }) => node.id === id)?.verdict)).toMatch(/^woken up .* ago: not online yet$/);
  expect((await peer())?.wakeable).toMatchObject({ times: 1 });
}, 120_000);
