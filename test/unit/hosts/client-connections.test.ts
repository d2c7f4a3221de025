import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { controlRequest } from '../../../src-main/hosts/cli/connection/control-request.ts';
import { connectToNode, type NodeConnection } from '../../../src-main/hosts/cli/connection/node-connection.ts';
import { openMuxClient } from '../../../src-main/hosts/client/mux-client.ts';
import type { ClientLimits } from '../../../src-main/hosts/node/client-connections.ts';
import { readApiToken, startNodeHost, type NodeHost } from '../../../src-main/hosts/node/node-host.ts';
import { detail, fakeServices, framed, stayOpen } from '../api/fake-services.ts';

const silent = () => undefined;
const log = { debug: silent, info: silent, warn: silent, error: silent };
const submit = vi.fn(async () => ({ job: 81, taskCount: 1, inputBytes: 0, warnings: [] }));
const refused = { failure: { code: 'limit-reached' } };

let home: string;
let host: NodeHost;
afterEach(async () => {
  await host.stop();
  await rm(home, { recursive: true, force: true });
});

async function start(limits: Partial<ClientLimits>): Promise<void> {
  home = await mkdtemp(join(tmpdir(), 'skein-clients-'));
  const services = fakeServices({
    tasks: {
      submit,
      watchOne: (_input, call) => stayOpen([framed(detail)], call),
      cancel: async () => ({ cancelled: 1 }),
    },
  });
  const clientLimits = { waitingMax: 2, connectionsMax: 20, idleMsMin: Infinity, ...limits };
  host = await startNodeHost({ home, services, clientLimits, webPort: 0, uiFolder: null, requestStop: silent, log });
}

async function wait(node: NodeConnection): Promise<NodeConnection> {
  await (await node.client.tasks.watchOne({ selector: '81' })).next();
  return node;
}

const waitingClient = async (): Promise<NodeConnection> => wait(await connectToNode(home));
const cancel = ({ client }: NodeConnection) => client.tasks.cancel({ selector: '81', reason: '' });

async function post(path: string): Promise<Response> {
  const headers = { authorization: `Bearer ${await readApiToken(home)}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ selector: '81' });
  return fetch(`${host.web.origin}/api/${path}`, { method: 'POST', headers, body });
}

it('refuses a waiting client over the limit, still lets it cancel, and admits it once another has left', async () => {
  await start({});
  const first = await waitingClient();
  await waitingClient();
  const late = await connectToNode(home);
  expect(late.failureOf(await wait(late).catch((error: unknown) => error))).toMatchObject({
    code: 'limit-reached',
    message: '2 clients are already waiting on this node, which is its limit.',
  });
  await expect(openMuxClient(home)).rejects.toMatchObject(refused);
  expect(await cancel(late)).toEqual({ cancelled: 1 });

  await wait(first);
  first.close();
  await vi.waitFor(() => wait(late), 10_000);
});

it('refuses a job that would be followed before it is submitted, and accepts any other', async () => {
  await start({ waitingMax: 0 });
  const node = await connectToNode(home);
  const submission = { argv: ['true'], cwd: home };
  const error = await node.client.tasks.submit({ ...submission, isFollowed: true }).catch((cause: unknown) => cause);
  expect(node.failureOf(error).code).toBe('limit-reached');
  expect(submit).not.toHaveBeenCalled();
  expect(await node.client.tasks.submit(submission)).toMatchObject({ job: 81 });
});

it('applies the same rule to the web server', async () => {
  await start({ waitingMax: 1 });
  const waiting = await post('v1/tasks/watchOne');
  expect(waiting.status).toBe(200);
  expect(await (await post('v1/tasks/watchOne')).json()).toMatchObject({ data: { code: 'limit-reached' } });
  expect(await (await post('call/db/')).json()).toMatchObject({ error: { code: 'limit-reached' } });
  expect((await post('v1/tasks/cancel')).status).toBe(200);
  await waiting.body?.cancel();
});

it('closes an idle connection to make room for a command, but never a waiting one', async () => {
  await start({ connectionsMax: 2, idleMsMin: 0 });
  const waiting = await waitingClient();
  const idle = await connectToNode(home);
  expect(await cancel(await connectToNode(home))).toEqual({ cancelled: 1 });
  await idle.closed;
  expect(await cancel(waiting)).toEqual({ cancelled: 1 });
});

it('says that it is busy, not that it does not run, when no connection can give way', async () => {
  await start({ connectionsMax: 8 });
  for (let count = 0; count < 8; count++) await connectToNode(home);
  await expect(connectToNode(home)).rejects.toMatchObject({
    failure: { code: 'limit-reached', message: 'The node is busy with 8 connections, which is its limit.' },
  });
  await expect(controlRequest(home, 'GET', '/control/status')).rejects.toMatchObject(refused);
});
