import { spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const soon = { timeout: 60_000 };
const hasSandbox = spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;

describe.skipIf(!hasChromium || !hasSandbox)('the sharing rules and a job’s page', { timeout: 180_000 }, () => {
  let browser: Browser;
  let swarm: LocalSwarm;
  let window: RealWindow;
  let anna: NodeProcess;
  let boris: NodeProcess;

  beforeAll(async () => {
    const flags = ['--ui', await buildRenderer(), '--slots', '2'];
    const build = (name: string, home: string) => new NodeProcess({ name, home, flags });
    [browser, swarm] = await Promise.all([
      openBrowser(),
      LocalSwarm.found({ name: 'Home', machines: ['anna', 'boris'], build }),
    ]);
    [anna, boris] = swarm.nodes as [NodeProcess, NodeProcess];
    window = await RealWindow.open(browser, anna.address);
    await window.page.getByRole('link', { name: 'Settings' }).waitFor();
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
  });

  const answer = (name: string | RegExp) => window.click(name, window.page.getByRole('dialog'));
  const sandboxBox = () => window.page.getByLabel('Keep the work of others away');

  it('says how a task really runs after the sandbox is turned on, and keeps it away once it is stopped', async () => {
    const { job } = await boris.api.tasks.submit({
      name: 'Long sleep',
      argv: ['sleep', '60{}'],
      cwd: swarm.folder,
      each: { type: 'lines', lines: ['0'] },
      repeatable: true,
      prefer: ['anna'],
    });
    const selector = String(job);
    await window.go('#/settings?section=sandbox');
    await window.sees('1 task outside the sandbox');
    await sandboxBox().check();
    await window.sees('Tasks that started earlier still run with your rights');
    await window.sees('No longer allowed, still running');
    expect(await anna.api.policy.running()).toMatchObject([{ job, sandboxed: false, isAllowed: false }]);
    await window.inspect('settings-earlier-rights');

    await boris.api.policy.pause({ forMs: null });
    await window.click('Stop “Long sleep”');
    await answer(/^Stop$/);
    await expect.poll(() => anna.api.policy.running(), soon).toEqual([]);
    await anna.api.policy.set({ accepts: { from: 'listed', members: ['boris'] } });
    const later = await boris.api.tasks.submit({ argv: ['true'], cwd: swarm.folder, onlyNamed: true, on: 'anna' });
    const show = async (id: string) => (await boris.api.tasks.show({ selector: id })).view;
    await expect.poll(async () => (await show(String(later.job))).job.state, soon).toBe('succeeded');
    expect((await show(selector)).tasks).toMatchObject([{ state: 'waiting', attempts: [{ state: 'rejected' }] }]);

    await window.go('#/settings?section=approval');
    await window.click('Allow after all');
    await window.sees('1 task in the sandbox, without the network');
    await boris.api.tasks.cancel({ selector });
    await boris.api.policy.resume();
  });

  it('asks before it turns the sandbox off', async () => {
    await anna.api.sandbox.set({ on: true, network: false });
    await window.go('#/settings?section=sandbox');
    await expect.poll(() => sandboxBox().isChecked(), soon).toBe(true);
    await sandboxBox().click();
    await window.sees('Run the work of others without the sandbox?');
    await window.inspect('settings-allow-more');
    await answer('Keep it on');
    await expect.poll(() => sandboxBox().isChecked(), soon).toBe(true);
    expect((await anna.api.sandbox.get()).on).toBe(true);
    await sandboxBox().click();
    await answer('Turn sandbox off');
    await expect.poll(async () => (await anna.api.sandbox.get()).on, soon).toBe(false);
  });

  it('shows equal failures inside and outside a sandbox as one group, under what they have in common', async () => {
    await boris.api.sandbox.set({ on: true, network: false });
    const { job } = await anna.api.tasks.submit({
      argv: ['sh', '-c', 'echo "$0: no such customer" >&2; exit 1', '{}'],
      cwd: swarm.folder,
      onlyNamed: true,
      each: { type: 'lines', lines: ['ada', 'ben', 'cleo', 'dora'] },
      policy: 'spread',
    });
    await window.go(`#/tasks/${job}`);
    const failures = window.page.getByRole('region', { name: 'Failed' });
    await failures.getByText(/ada, ben, cleo and dora on (anna and boris|boris and anna)/).waitFor(soon);
    await failures.getByText('4 tasks failed: no such customer', { exact: true }).waitFor();
    await window.inspect('job-failure-group');
  });

  it('steps through photos by button and key, and downloads the one that is open', async () => {
    const { page } = window;
    const cwd = join(swarm.folder, 'photos');
    await mkdir(cwd);
    const picture = await page.screenshot();
    for (const name of ['a', 'b', 'c']) await writeFile(join(cwd, `${name}.png`), picture);
    const { job } = await anna.api.tasks.submit({
      argv: ['cp', '{file}', '{stem}-copy.png'],
      cwd,
      each: { type: 'files', globs: ['*.png'] },
      outputs: ['{stem}-copy.png'],
    });
    await window.go(`#/tasks/${job}`);
    for (const name of ['c', 'b', 'a']) await window.sees(`${name}-copy.png`);
    await window.click(/^a-copy.png$/);
    await answer('Next file');
    await page.getByRole('dialog', { name: 'b-copy.png' }).locator('canvas').waitFor();
    await window.inspect('job-photo');
    await window.press('ArrowLeft', 'ArrowLeft');
    await page.getByRole('dialog', { name: 'c-copy.png' }).getByText('3 of 3').waitFor();
    const download = page.waitForEvent('download');
    await answer('Download c-copy.png');
    expect((await download).suggestedFilename()).toBe('c-copy.png');
    expect(window.consoleErrors).toEqual([]);
  });
});
