import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, Locator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const soon = { timeout: 60_000 };

describe.skipIf(!hasChromium)('the window in a household of three machines', () => {
  let browser: Browser;
  let swarm: LocalSwarm;
  let window: RealWindow;
  let [desk, studio, laptop] = [] as unknown as [NodeProcess, NodeProcess, NodeProcess];

  beforeAll(async () => {
    const flags = ['--ui', await buildRenderer(), '--slots', '2'];
    const build = (name: string, home: string) => new NodeProcess({ name, home, flags });
    [browser, swarm] = await Promise.all([
      openBrowser(),
      LocalSwarm.found({ name: 'Home', machines: ['desk', 'studio', 'laptop'], build }),
    ]);
    [desk, studio, laptop] = swarm.nodes as [NodeProcess, NodeProcess, NodeProcess];
    window = await RealWindow.open(browser, desk.address);
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
  });

  const card = (name: string): Locator => window.page.getByRole('listitem', { name, exact: true });
  const figure = (label: string): Promise<string | null> =>
    window.page.locator(`dt:text-is("${label}") + dd`).textContent();

  it('counts only the slots of machines that accept this one’s jobs as free', async () => {
    await window.click(/^Work$/);
    await expect.poll(() => figure('Room for'), soon).toBe('6');
    await laptop.api.policy.set({ accepts: { from: 'nobody' } });
    await card('laptop').getByText('Not available for your jobs: only its own work').waitFor();
    await expect.poll(() => figure('Room for'), soon).toBe('4');
    await laptop.api.policy.set({ accepts: { from: 'everyone' } });
  });

  it('restarts the selected machines in series, its own too, after the task of a paused one', async () => {
    const { page } = window;
    const argv = ['sh', '-c', 'until [ -e "$0" ]; do sleep 0.1; done', `/.${swarm.folder}/finish`];
    await laptop.api.policy.set({ management: true });
    await studio.api.tasks.submit({ name: 'Export', argv, cwd: swarm.folder, onlyNamed: true, on: 'laptop' });
    await window.go('#/peers/laptop');
    await page.getByRole('link', { name: /Export for studio running/i }).waitFor();
    await page.getByRole('tab', { name: 'Manage' }).click();
    await window.click(/^Pause$/);
    await page.getByLabel('Select all').check();
    await window.click(/^Restart$/);
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Paused, 1 task to finish').waitFor();
    await window.click('Restart', dialog);
    await window.sees('Waiting for 1 task on laptop');
    await writeFile(join(swarm.folder, 'finish'), '');
    // Checked in every frame, because it is shown only briefly.
    const body = await page.locator('body').elementHandle();
    await page.waitForFunction((shown) => shown?.textContent?.includes('Skein is restarting'), body, {
      timeout: 90_000,
    });
    await window.sees('2 of 3 done, 1 skipped', 90_000);
    expect(window.consoleErrors.join()).not.toContain('WebSocket is not open');
    await Promise.all([desk.connect(), laptop.connect()]);
    expect([(await desk.api.policy.get()).paused, (await laptop.api.policy.get()).paused]).toEqual([
      null,
      { until: null },
    ]);
    await laptop.api.policy.resume();
    await window.press('Escape');
    await window.go('#/overview?as=work');
  });

  it('waits for a lock by keyboard, shows who is ahead, and shows it on its holder', async () => {
    const first = await studio.api.locks.acquire({ name: 'printer' });
    const second = laptop.api.locks.acquire({ name: 'printer', waitMs: 120_000 });
    await card('studio').getByRole('link', { name: 'printer' }).press('Enter');
    const waiters = async () => (await desk.api.locks.show({ name: 'printer' })).view.waiters.length;
    await expect.poll(waiters, soon).toBe(1);
    await window.page.getByRole('button', { name: 'Wait for it' }).press('Enter');
    await window.sees(/number 2 in the queue.*Ahead of you: studio.*laptop/);
    expect.soft(await window.screenshot('lock-waiting')).toEqual([]);
    expect(await window.focused()).toBe('Stop waiting');
    await window.press('Enter');
    await expect.poll(waiters, soon).toBe(1);
    await window.press('Enter');
    await expect.poll(waiters, soon).toBe(2);
    await window.go('#/overview?as=work');
    await studio.api.locks.release(first);
    await laptop.api.locks.release(await second);
    await card('desk').getByRole('link', { name: 'printer' }).waitFor();
  });

  it('says on any page that its lock was taken away', async () => {
    const { holder } = (await desk.api.locks.show({ name: 'printer' })).view;
    expect(holder?.label).toBe('');
    await desk.api.locks.forceRelease({ name: 'printer', token: holder?.token ?? 0, reason: 'urgent' });
    await window.sees('desk took away your lock “printer”. “urgent”');
    expect(await window.page.getByText('“printer” is yours.').count()).toBe(0);
  });

  it('finds an action in the palette', async () => {
    await window.press('Control+k');
    await window.page.getByRole('combobox', { name: 'Search and commands' }).fill('invite');
    await window.page.getByRole('option', { name: /Invite a machine/, selected: true }).waitFor();
    await window.press('Enter');
    await window.sees('Make an invitation');
    await window.press('Escape');
  });

  it('saves each change to the sharing rules at once, and leaves all else as it was set elsewhere', async () => {
    const { page } = window;
    const { policy } = desk.api;
    const always = { hours: '', onMains: false, nobodyHere: false };
    const typed = { memoryBytes: 1_234_567_890, filesPerSecond: 123_456_789 };
    const stored = () => expect.poll(() => policy.get(), soon);
    const open = (row: string) => page.locator('summary', { hasText: row }).first().press('Enter');
    await page.getByRole('link', { name: 'Settings' }).click();
    await open('Tags');
    await page.getByLabel('Tag', { exact: true }).fill('mine');
    await policy.set({ ...typed, tags: ['theirs'], when: { ...always, hours: 'Sat and Sun 6pm to noon' } });
    await window.sees('6pm to noon');
    await window.press('Enter');
    await expect.poll(async () => (await policy.get()).tags.toSorted(), soon).toEqual(['mine', 'theirs']);

    await open('When');
    await page.getByLabel('Only on mains').check();
    await window.click('Add hours…');
    await window.click(/^Sat$/);
    await window.click(/^Sun$/);
    await page.getByLabel('From', { exact: true }).fill('18:30');
    await window.inspect('settings-hours');
    await page.getByLabel('From', { exact: true }).press('Enter');
    await stored().toMatchObject({ when: { hours: 'Sat and Sun 6pm to noon, mon-fri 18:30-07:00', onMains: true } });

    await open('Limits');
    await page.getByLabel('Cores for others').fill('0');
    await window.press('Tab');
    await window.sees('Not changed. Enter a number from 1 to 1,024.');
    await page.getByLabel('Cores for others').fill('2');
    await window.press('Tab', 'Tab', 'Tab');
    await stored().toMatchObject({ ...typed, cores: 2 });
    await policy.set({ when: always, cores: null, memoryBytes: null, filesPerSecond: null });
  });

  it('asks before it allows everyone or any program, and shows the stored rule after a refusal', async () => {
    const { page } = window;
    const { policy } = desk.api;
    const stored = () => expect.poll(() => policy.get(), soon);
    const answer = (name: string) => window.click(name, page.getByRole('dialog'));
    await page.getByRole('radio', { name: 'Everyone' }).press('ArrowDown');
    await stored().toMatchObject({ accepts: { from: 'nobody' } });
    await window.press('ArrowDown');
    await page.getByRole('checkbox', { name: 'laptop' }).check();
    await window.sees('Run work from laptop?');
    await answer('Allow');
    const listed = { from: 'listed', members: [(await laptop.api.swarm.overview()).view.self.id] };
    await stored().toMatchObject({ accepts: listed });
    await page.getByRole('radio', { name: 'Machines I choose' }).press('ArrowDown');
    await answer('Cancel');
    await page.getByRole('radio', { name: 'Machines I choose', checked: true }).waitFor();
    expect((await policy.get()).accepts).toEqual(listed);
    await page.getByRole('radio', { name: 'Everyone' }).click();
    await answer('Allow');
    await stored().toMatchObject({ accepts: { from: 'everyone' } });

    await page.locator('#programs-title').click();
    await page.getByLabel('Program name').fill('./mine');
    await window.press('Enter');
    await window.sees(/“\.\/mine”/);
    expect(await page.locator('#programs-title').innerText()).toMatch(/Any$/);
    await page.getByLabel('Program name').fill('sleep');
    await window.press('Enter');
    await stored().toMatchObject({ only: ['sleep'] });
    await window.click('Remove sleep');
    await window.sees('Allow any program?');
    expect((await policy.get()).only).toEqual(['sleep']);
    await answer('Allow');
    await stored().toMatchObject({ only: [] });
  });

  it('says whose tasks still run after “Nobody else”, and stops only those on this machine', async () => {
    const { job } = await laptop.api.tasks.submit({
      name: 'Long sleep',
      argv: ['sleep', '100'],
      cwd: swarm.folder,
      each: { type: 'machines' },
    });
    const selector = String(job);
    const states = async () =>
      (await laptop.api.tasks.show({ selector })).view.tasks
        .map(({ state, attempts }) => `${attempts.at(-1)?.node.name} ${state}`)
        .toSorted();
    await expect.poll(states, soon).toEqual(['desk running', 'laptop running', 'studio running']);
    await window.sees('Long sleep');
    await window.page.getByRole('radio', { name: 'Nobody else' }).check();
    await window.sees('Tasks of laptop are still running here');
    await window.sees('No longer allowed, still running');
    await window.inspect('settings-still-running');
    await window.click('Stop “Long sleep”');
    await window.click(/^Stop$/, window.page.getByRole('dialog'));
    await expect.poll(states, soon).toEqual(['desk cancelled', 'laptop running', 'studio running']);
    await window.page.getByRole('heading', { name: 'Running for others' }).waitFor({ state: 'detached' });
    await laptop.api.tasks.cancel({ selector });
    await desk.api.policy.set({ accepts: { from: 'everyone' } });
  });

  it('follows a machine’s role while its name is edited', async () => {
    await laptop.api.policy.set({ management: true });
    await window.go(`#/peers/${(await laptop.api.swarm.overview()).view.self.id}?tab=manage`);
    await window.page.getByRole('button', { name: /Name and role/ }).click();
    const dialog = window.page.getByRole('dialog');
    await dialog.getByRole('textbox').fill('travel');
    await desk.api.management.setRole({ machine: 'laptop', role: 'submitter' });
    await dialog.getByRole('radio', { name: /^submitter/i, checked: true }).waitFor();
    expect(await dialog.getByRole('textbox').inputValue()).toBe('travel');
    await window.press('Escape');
    await desk.api.management.setRole({ machine: 'laptop', role: 'worker' });
  });

  it('asks before a retry would use old files', async () => {
    await writeFile(join(swarm.folder, 'list.txt'), 'broken');
    const argv = ['sh', '-c', 'grep fixed list.txt > found.txt'];
    const { job } = await desk.api.tasks.submit({
      name: 'Check the list',
      argv,
      cwd: swarm.folder,
      inputs: ['list.txt'],
      outputs: ['found.txt'],
    });
    await writeFile(join(swarm.folder, 'list.txt'), 'fixed\n');
    await window.go(`#/tasks/${job}`);
    await window.sees('Run 1 with the current files');
    await window.click(/^Retry/);
    await window.sees('These files have changed since the job was submitted: list.txt');
    await window.click('Use the current files');
    await expect.poll(() => readFile(join(swarm.folder, 'found.txt'), 'utf8'), soon).toBe('fixed\n');
  });

  it('keeps the output that is being read when a sweep ends, and repeats only its failed task', async () => {
    const { page } = window;
    const file = (name: string): string => join(swarm.folder, name);
    await writeFile(file('good.dat'), 'fine\n');
    await writeFile(file('bad.dat'), 'broken\n');
    const script = 'seq 500; until [ -e "$0" ]; do sleep 0.1; done; grep fine "$1"';
    const { job } = await desk.api.tasks.submit({
      name: 'Check the data',
      argv: ['sh', '-c', script, `/.${file('go')}`, '{file}'],
      cwd: swarm.folder,
      onlyNamed: true,
      each: { type: 'files', globs: ['good.dat', 'bad.dat'] },
      on: 'desk',
    });
    await window.go(`#/tasks/${job}?tab=output`);
    const output = page.getByRole('log', { name: 'Output of good.dat' });
    await output.getByText('500').last().waitFor();
    await page.getByRole('searchbox', { name: 'Find in' }).fill('123');
    await output.locator('.here').waitFor();
    await writeFile(file('go'), '');
    await window.sees('Retry 1 task');
    expect(await output.isVisible()).toBe(true);

    await writeFile(file('bad.dat'), 'fine\n');
    await page.evaluate(`dispatchEvent(new Event('focus'))`);
    await window.sees('Run 1 with the current files');
    await window.click('Run 1 with the current files');
    const latest = async () => (await desk.api.tasks.show({ selector: 'last' })).view.tasks;
    await expect.poll(latest, soon).toMatchObject([{ label: 'bad.dat', state: 'succeeded' }]);
  });

  it('names the owner when an admin holds or cancels a colleague’s job', async () => {
    const { job } = await studio.api.tasks.submit({ argv: ['sleep', '600'], cwd: swarm.folder, on: 'studio' });
    await window.go(`#/tasks/${job}`);
    await window.click('Hold');
    await window.sees('This job belongs to studio.');
    await window.click(/^Cancel/);
    const dialog = window.page.getByRole('dialog');
    await dialog.getByText('This job belongs to studio.').waitFor();
    await window.click(/^Cancel 1/, dialog);
    await dialog.waitFor({ state: 'hidden' });
  });

  it('does not show the tasks of a dead machine as running, or their output as empty', async () => {
    const cwd = swarm.folder;
    const ended = await laptop.api.tasks.submit({ name: 'Report', argv: ['echo', 'all is well'], cwd, on: 'laptop' });
    const { job } = await desk.api.tasks.submit({
      name: 'Backup',
      argv: ['sleep', '100'],
      cwd,
      on: 'laptop',
      lock: 'archive',
    });
    await studio.api.tasks.submit({ name: 'Render', argv: ['sleep', '100'], cwd, on: 'studio' });
    await window.go('#/overview?as=work');
    await card('laptop').getByRole('link', { name: 'Backup running' }).waitFor();
    await card('studio').getByRole('link', { name: 'Render running' }).waitFor();
    await expect.poll(() => figure('Running'), soon).toBe('2');

    // Without a majority, the log cannot record that the machines are gone.
    await Promise.all([laptop.kill(), studio.kill()]);
    await card('laptop').getByRole('link', { name: 'Backup unreachable' }).waitFor();
    await expect.poll(() => figure('Running'), soon).toBe('0');
    expect(await figure('Room for')).toBe('2');
    await window.page.getByRole('status').filter({ hasText: 'No majority' }).getByRole('button').waitFor();
    expect.soft(await window.screenshot('machines-lost')).toEqual([]);
    await window.go(`#/tasks/${job}`);
    await window.sees(/^unreachable$/);
    expect.soft(await window.screenshot('job-out-of-contact')).toEqual([]);
    await window.go(`#/tasks/${ended.job}`);
    await window.sees('The output is on laptop, which cannot be reached');
    await laptop.start();
    await window.page.locator('#job-part').getByText('all is well').waitFor(soon);
  });
});
