import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const soon = { timeout: 60_000 };

describe.skipIf(!hasChromium)('pairing that fails, and restarts, on real nodes', { timeout: 180_000 }, () => {
  let folder: string;
  let browser: Browser;
  let anna: NodeProcess;
  let boris: NodeProcess;
  let chloe: NodeProcess;
  let inviter: RealWindow;
  let joiner: RealWindow;

  const members = async (): Promise<number> => (await anna.api.swarm.overview()).view.members.total;

  const edgesOf = (name: RegExp) =>
    inviter.page.getByRole('button', { name }).evaluate((button) => button.getBoundingClientRect().toJSON() as DOMRect);

  async function askToJoin(window: RealWindow): Promise<void> {
    const { link } = await anna.api.swarm.invite({});
    await window.page.getByLabel('Invitation', { exact: true }).fill(link);
    await window.click(/^Join$/);
    await inviter.sees('asks to join');
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-pairing-'));
    const flags = ['--ui', await buildRenderer()];
    const node = (name: string): NodeProcess => new NodeProcess({ name, home: join(folder, name), flags });
    anna = node('anna');
    boris = node('boris');
    chloe = node('chloe');
    [browser] = await Promise.all([openBrowser(), anna.start(), boris.start(), chloe.start()]);
    await anna.api.swarm.create({ name: 'Home' });
    inviter = await RealWindow.open(browser, anna.address);
    joiner = await RealWindow.open(browser, boris.address);
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await Promise.all([anna, boris, chloe].map((node) => node.stop()));
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it('keeps a name from the first page across a restart', async () => {
    await chloe.api.swarm.nameSelf({ name: 'kitchen' });
    await chloe.stop();
    await chloe.start();
    expect((await chloe.api.swarm.overview()).view.self.name).toBe('kitchen');
  });

  it('admits no machine that sleeps at the four words, and says so on both sides', async () => {
    await askToJoin(joiner);
    boris.freeze(true);
    try {
      await inviter.click(/^Same words/);
      await inviter.sees('boris has not joined');
    } finally {
      boris.freeze(false);
    }
    await joiner.sees('The machines were not connected');
    expect(await joiner.page.getByRole('dialog').innerText()).toMatch(
      /The other machine (and this one lost contact|reports)/,
    );
    expect(await members()).toBe(1);
    await inviter.inspect('joiner-asleep-inviter');
    await joiner.inspect('joiner-asleep-joiner');
    const dialog = inviter.page.getByRole('dialog');
    expect(await dialog.locator('.failed').innerText()).toBe('Compare');
    await dialog.getByText('boris', { exact: true }).waitFor();
    await inviter.sees('A new attempt starts on boris.');
    await inviter.click('OK');
    await expect.poll(async () => (await anna.api.swarm.requests()).length, soon).toBe(0);
    expect(await inviter.page.getByText('boris has not joined').count()).toBe(0);
  });

  it('says who has full rights, and who sees a job', async () => {
    const { on: hasSandbox } = await anna.api.sandbox.get();
    await joiner.click('Try again');
    await inviter.sees('asks to join');
    await inviter.page.getByRole('checkbox').first().check();
    if (hasSandbox) await inviter.page.getByLabel(/^Give it full rights/).check();
    const confirmed = await edgesOf(/^Same words/);
    await inviter.click(/^Same words/);
    await inviter.sees(hasSandbox ? 'Tasks from boris have full rights' : 'with your rights');
    await inviter.inspect('allow-with-full-rights');
    expect((await edgesOf(/^Yes, for all/)).right).toBeLessThan(confirmed.left);
    await inviter.click('Yes, for all');
    await inviter.sees('Who sees what?');
    await inviter.inspect('done-with-visibility');
    await inviter.page.getByText('Who sees what?').click();
    await inviter.sees('All members see which programs you run');
    await inviter.click('Done');
  });

  it('says on both sides that the inviter is no longer an admin', async () => {
    const window = await RealWindow.open(browser, chloe.address);
    await askToJoin(window);
    await boris.api.management.setRole({ machine: 'anna', role: 'worker' });
    const role = async () => (await anna.api.peers.list()).view.peers.find(({ self }) => self)?.role;
    await expect.poll(role, soon).toBe('worker');
    await inviter.click(/^Same words/);
    await inviter.sees('This machine may not admit members');
    await window.sees('The other machine cannot admit members');
    expect(await members()).toBe(2);
    await inviter.click('OK');
  });

  it('goes on waiting for a lock after a restart of the node', async () => {
    const { token } = await boris.api.locks.acquire({ name: 'printer' });
    await inviter.go('#/locks/printer');
    await inviter.click('Wait for it');
    await inviter.sees('You are number 1');
    await anna.stop();
    await inviter.sees('The wait for “printer” was interrupted.');
    await anna.start();
    await inviter.sees('You are number 1');
    await boris.api.locks.release({ names: ['printer'], token });
    await inviter.sees('“printer” is yours.');
  });

  it('counts the time that a node was off in the age of its data', async () => {
    const { coordinator } = (await boris.api.swarm.overview()).view;
    const [voter, learner] = coordinator?.node.name === 'anna' ? [anna, boris] : [boris, anna];
    await voter.kill();
    await expect.poll(async () => (await learner.api.swarm.overview()).provenance.consistency, soon).toBe('stale');
    const lostAt = Date.now();
    await learner.stop();
    await learner.start();
    const offMs = Date.now() - lostAt;
    expect((await learner.api.swarm.overview()).provenance.ageMs).toBeGreaterThanOrEqual(offMs);
  });
});
