import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { WebSocket } from 'ws';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { controlRequest } from '../../../src-main/hosts/cli/connection/control-request.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';

/** Starts an HTTP server that stands for another user's server on this machine and records every request it receives. */
async function startOtherServer(port = 0): Promise<{ server: Server; port: number; heard: IncomingMessage[] }> {
  const heard: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    heard.push(request);
    response.end(request.url === '/api/session' ? '{"signedIn":true,"run":"mine"}' : 'hello');
  });
  server.on('upgrade', (request, socket) => {
    heard.push(request);
    socket.destroy();
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port, heard };
}

describe.skipIf(!hasChromium)('a browser signs in', () => {
  let folder: string;
  let node: NodeProcess;
  let browser: Browser;
  let person: BrowserContext;
  const origin = (): string => new URL(node.address).origin;
  const isIn = (page: Page): Promise<void> => page.getByText('Create a swarm').first().waitFor({ timeout: 60_000 });
  const open = async (address: string, context = person): Promise<Page> => {
    const page = await context.newPage();
    await page.goto(address);
    return page;
  };

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-sign-in-'));
    const flags = ['--ui', await buildRenderer()];
    node = new NodeProcess({ name: 'studio', home: join(folder, 'home'), flags, environment: { HOME: folder } });
    [browser] = await Promise.all([openBrowser(), node.start()]);
    person = await browser.newContext();
  });
  afterAll(async () => {
    await browser?.close();
    await node.stop();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it('through the private redirect page that it is opened with', async () => {
    const { page: address } = await controlRequest(node.home, 'POST', '/control/ui-page');
    const page = await open(String(address));
    await isIn(page);
    expect(page.url()).toBe(`${origin()}/#/`);
    await page.reload();
    await isIn(page);
  });

  it('once, for every tab, bookmark and second click of the same link', async () => {
    const { address } = await controlRequest(node.home, 'POST', '/control/ui-address');
    for (const place of [origin(), String(address), String(address)]) await isIn(await open(place));
    const stranger = await browser.newContext();
    for (const [place, message] of [
      [String(address), 'was already used'],
      [origin(), 'not signed in'],
    ] as const) {
      const page = await open(place, stranger);
      await expect.poll(() => page.locator('body').innerText(), { timeout: 30_000 }).toContain(message);
    }
    await stranger.close();
  });

  it('without leaking credentials to other servers on this machine', async () => {
    const { server, port, heard } = await startOtherServer();
    await open(`http://127.0.0.1:${port}/`);
    expect(heard[0]?.headers.host).toBe(`127.0.0.1:${port}`);
    expect(heard[0]?.headers.cookie).toBeUndefined();
    expect(await person.cookies()).toEqual([]);
    server.close();
  });

  it('and reconnects after a node restart, while a server that held the port meanwhile cannot replay its credentials', async () => {
    const page = await open(origin());
    await isIn(page);
    const port = Number(new URL(origin()).port);
    await node.stop();
    const { server, heard } = await startOtherServer(port);
    const asked = (): IncomingMessage | undefined => heard.find(({ headers }) => headers.upgrade !== undefined);
    await expect.poll(asked, { timeout: 60_000 }).toBeDefined();
    const told = (asked()?.headers['sec-websocket-protocol'] ?? '').split(/, */);
    expect(told).toHaveLength(2);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));

    await node.start();
    expect(Number(new URL(origin()).port)).toBe(port);
    const status = await new Promise((resolve) => {
      const socket = new WebSocket(`ws://127.0.0.1:${port}/api/ws`, told, { origin: origin() });
      socket.on('open', () => resolve(101));
      socket.on('unexpected-response', (_request, response) => resolve(response.statusCode));
      socket.on('error', () => undefined);
    });
    expect(status).toBe(401);
    await page.getByText('was cut').waitFor({ state: 'detached', timeout: 60_000 });
    await isIn(page);
  });

  it('until the session is deleted', async () => {
    const page = await open(origin());
    await isIn(page);
    await page.evaluate(() => fetch('/api/session', { method: 'DELETE' }));
    await page.reload();
    await expect.poll(() => page.locator('body').innerText(), { timeout: 30_000 }).toContain('not signed in');
  });
});
