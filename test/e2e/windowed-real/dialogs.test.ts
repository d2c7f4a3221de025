/** Cancel cancels or says that it is too late, drafts keep their recipient, and nothing is replaced without a question. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { submitJob } from '../../../shared/contract/submit-job.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const flags = hasChromium ? ['--ui', await buildRenderer()] : [];
const soon = { timeout: 60_000 };

describe.skipIf(!hasChromium)('dialogs and drafts', { timeout: 180_000 }, () => {
  let swarm: LocalSwarm;
  let browser: Browser;
  let window: RealWindow;
  let anna: NodeProcess;
  let ben: NodeProcess;
  let cleo: NodeProcess;
  const dialog = () => window.page.getByRole('dialog');
  const closed = () => dialog().waitFor({ state: 'detached' });

  beforeAll(async () => {
    swarm = await LocalSwarm.found({ name: 'home', machines: ['anna', 'ben', 'cleo'], flags });
    [anna, ben, cleo] = swarm.nodes as [NodeProcess, NodeProcess, NodeProcess];
    browser = await openBrowser();
    window = await RealWindow.open(browser, anna.address);
    await window.sees('3 of 3 online');
  }, 240_000);
  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
  }, 60_000);

  /** The window's requests wait until the returned function is called. */
  function freezeNode(): () => void {
    anna.freeze(true);
    onTestFinished(() => anna.freeze(false));
    return () => anna.freeze(false);
  }

  it('keeps a draft with its recipient, and apart from the drafts for other queues', async () => {
    const machine = dialog().getByRole('combobox');
    const fields = dialog().getByRole('textbox');
    const typed = async () => [await fields.first().inputValue(), await fields.last().inputValue()];
    await window.go('#/mail/orders');
    await window.click('New message');
    await fields.last().fill('two coffees');
    const [chosen] = await machine.selectOption({ label: 'ben' });
    await window.press('Escape');
    await window.go('#/queues/scans');
    await window.sees('No queues yet');
    await window.click('New message');
    await fields.last().fill('page one');
    await window.press('Escape');

    await window.go('#/queues/photos');
    await window.page.reload();
    await window.click('New message');
    expect(await typed()).toEqual(['photos', '']);
    await window.click('Cancel', dialog());
    await window.go('#/queues/scans');
    await window.page.getByRole('heading', { name: 'scans' }).waitFor();
    await window.click('New message');
    expect(await typed()).toEqual(['scans', 'page one']);
    await window.click('Cancel', dialog());
    await window.go('#/mail');
    await window.sees('Nothing waits here');
    await window.click('New message');
    expect([...(await typed()), await machine.inputValue()]).toEqual(['orders', 'two coffees', chosen]);
    await window.click('Cancel', dialog());
  });

  it('edits a record, and shows what a new record of its name would replace', async () => {
    const stored = async () => (await anna.api.table.own()).records.map(({ value }) => value);
    await anna.api.table.put({ name: 'lunch', value: 'noodles' });
    await window.go('#/table/lunch');
    await window.click(/^Edit$/);
    expect(await dialog().getByRole('textbox').inputValue()).toBe('noodles');
    await dialog().getByRole('textbox').fill('soup');
    await window.click('Save', dialog());
    await closed();
    expect(await stored()).toEqual(['soup']);

    await window.click('New record');
    await dialog().getByRole('textbox').first().fill('lunch');
    await dialog().getByRole('textbox').last().fill('rice');
    expect(await dialog().getByRole('alert').innerText()).toMatch(/exists already[^]*soup/);
    await window.inspect('record-replace');
    await window.click('Replace', dialog());
    await expect.poll(stored, soon).toEqual(['rice']);
    await closed();
  });

  it('keeps an own temporary value temporary, and says that another machine’s becomes permanent', async () => {
    const field = window.page.getByLabel('Value', { exact: true });
    await anna.api.kv.put({ key: 'mine', value: 'here', withSession: true });
    await ben.api.kv.put({ key: 'theirs', value: 'there', withSession: true });
    await window.go('#/values/mine');
    await field.fill('still here');
    await window.click(/^Save$/);
    await expect
      .poll(async () => (await anna.api.kv.get({ key: 'mine' })).entry, soon)
      .toMatchObject({ value: 'still here', endsWith: { name: 'anna' } });
    await window.go('#/values/theirs');
    await window.sees('while ben is online');
    await field.fill('elsewhere');
    await window.sees('it stays when ben goes offline');
    await window.inspect('value-permanent');
  });

  it.each([
    ['the button', () => window.click('Keep them', dialog())],
    ['Escape', () => window.press('Escape')],
    ['the cross', () => dialog().getByLabel('Close').click()],
  ])('says that it is too late to cancel with %s, and then what happened', async (queue, cancel) => {
    await anna.api.queues.put({ queue, messages: [{ body: `for ${queue}` }] });
    await window.go(`#/queues/${queue}`);
    await window.sees(`for ${queue}`);
    await window.click('Clear…');
    const wake = freezeNode();
    await window.click(/^Clear$/, dialog());
    await cancel();
    expect(await dialog().getByRole('alert').innerText()).toContain('too late to cancel');
    wake();
    await window.sees(`“Clear ${queue}” was carried out.`);
    await closed();
  });

  it('neither navigates nor closes the next dialog when an action ends late', async () => {
    await window.go('#/topics');
    await window.sees('No recent messages');
    await window.click('New message');
    await dialog().getByRole('textbox').first().fill('door');
    await dialog().getByRole('textbox').last().fill('somebody rings');
    const wake = freezeNode();
    await window.click('Publish', dialog());
    await window.click('Cancel', dialog());
    await window.inspect('too-late');
    await dialog().getByText('Close', { exact: true }).click();
    await closed();
    await window.click('New message');
    wake();
    await window.sees('“New message (door)” was carried out.');
    expect([await dialog().count(), new URL(window.page.url()).hash]).toEqual([1, '#/topics']);
    await window.click('Cancel', dialog());
  });

  it('reports the outcome of an action on several rows whose dialog was closed', async () => {
    await submitJob(anna.api.tasks, { name: 'nap', argv: ['sleep', '600'], cwd: swarm.folder, onlyNamed: true });
    await window.go('#/tasks');
    await window.page.getByRole('row', { name: /nap/ }).getByRole('checkbox').check();
    await window.click('Cancel jobs…');
    const wake = freezeNode();
    await window.click('Cancel jobs', dialog());
    await window.press('Escape');
    await window.sees('What has begun cannot be stopped');
    await window.inspect('too-late-for-rows');
    await window.press('Escape');
    await closed();
    wake();
    await window.sees('“Cancel jobs”: 1 of 1 done');
  });

  it('takes back that a service cannot be reached when it is offered again', async () => {
    const offer = (signal: AbortSignal) => ben.api.services.offer({ name: 'wiki', target: { echo: true } }, { signal });
    const first = new AbortController();
    await offer(first.signal);
    await window.go('#/services/wiki');
    await window.sees('Where it runs');
    await window.click('Get a local address');
    const address = await window.page.getByRole('link', { name: /^127\.0\.0\.1:/ }).innerText();
    first.abort();
    await window.page.getByText('Where it runs').waitFor({ state: 'detached' });
    await expect(fetch(`http://${address}/`)).rejects.toThrow('fetch failed');
    const complaint = window.page.locator('main .text-bad[role=status]');
    await complaint.waitFor();
    const second = new AbortController();
    onTestFinished(() => second.abort());
    await offer(second.signal);
    await expect.poll(() => complaint.count(), soon).toBe(0);
  });

  it('says what waits for machines that are off, and asks before mail is taken back', async () => {
    const { page } = window;
    await swarm.settled();
    const paths = ['README.md', 'LICENSE', 'SECURITY.md'];
    await ben.api.sending.send({ to: 'anna', content: { type: 'files', cwd: process.cwd(), paths } });
    await window.go('#/topics/door');
    for (const path of paths) await window.sees(path);
    await page.getByLabel('Message for all who listen').fill('who is it?');
    await page.getByLabel('Order of delivery').selectOption('total');
    for (const node of [ben, cleo]) node.freeze(true);
    await window.click('Publish');
    await window.sees('Waiting for most of the machines');
    await Promise.all([ben.kill(), cleo.kill()]);
    await window.sees('Too many machines are offline. Choose “in each sender’s order”, or wait.');
    await page.locator('main').getByRole('alert').waitFor();
    expect(await page.getByRole('button', { name: 'Publish' }).isDisabled()).toBe(true);
    await window.inspect('topic-without-majority');
    await window.click(/^Accept$/);
    await window.sees('ben is offline: the transfer goes on when it is back');
    await window.click(/^Cancel .* from ben/);
    await cleo.start();
    await expect.poll(() => page.locator('main').getByRole('alert').count(), soon).toBe(0);

    await anna.api.mail.send({ to: 'ben', box: 'orders', body: 'two coffees' });
    await window.go('#/mail');
    await page.getByRole('cell', { name: 'two coffees' }).waitFor();
    await window.click(/^Take back message/);
    expect(await dialog().innerText()).toContain('two coffees');
    await window.inspect('mail-take-back');
    await window.click('Take back', dialog());
    await closed();
    expect((await anna.api.mail.list()).view.outbox).toEqual([]);
    await ben.start();
    await swarm.settled();
  });

  it('marks unread texts as read, and keeps them when the machine leaves', async () => {
    for (const text of ['one', 'two', 'three', 'the code is 4711'])
      for (const to of ['anna', 'cleo']) await ben.api.sending.send({ to, content: { type: 'text', text } });
    const textsOf = async ({ api }: NodeProcess) =>
      (await api.sending.list()).view.parcels.filter(({ text }) => text !== null);
    for (const node of [anna, cleo]) await expect.poll(() => textsOf(node), soon).toHaveLength(4);
    await window.go('#/send');
    await window.click('Mark all texts as read');
    await expect.poll(async () => (await textsOf(anna)).every(({ seen }) => seen), soon).toBe(true);
    await window.click('Remove a text from ben', window.page.getByRole('listitem').filter({ hasText: '4711' }));
    await window.inspect('text-delete');
    await window.click('Delete', dialog());
    await expect.poll(() => textsOf(anna), soon).toHaveLength(3);

    const before = await textsOf(cleo);
    for (const name of ['alone', 'alone again']) {
      await cleo.api.swarm.leave({ force: true });
      await cleo.api.swarm.create({ name });
      expect(await textsOf(cleo)).toEqual(before);
    }
    expect(window.consoleErrors).toEqual([]);
  });
});
