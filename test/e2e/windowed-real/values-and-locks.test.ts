/** The pages of values, queues, topics and locks lose no text, no data and no news. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { household } from '../../integration/large-work/household.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const flags = hasChromium ? ['--ui', await buildRenderer()] : [];
const soon = { timeout: 60_000 };

describe.skipIf(!hasChromium)('values, messages and locks', { timeout: 120_000 }, () => {
  const { machine } = household(['desk', 'laptop'], { build: (name, home) => new NodeProcess({ name, home, flags }) });
  const desk = () => machine().api;
  const valueOf = async (key: string) => (await desk().kv.get({ key })).entry?.value;
  let browser: Browser;
  let window: RealWindow;

  beforeAll(async () => {
    browser = await openBrowser();
    window = await RealWindow.open(browser, machine('laptop').address);
    await window.sees('2 of 2 online');
  }, 120_000);
  afterAll(() => browser?.close());

  it('keeps an edit through a conflict, a reload and another’s deletion, and asks before deleting', async () => {
    const field = window.page.getByLabel('Value', { exact: true });
    await desk().kv.put({ key: 'colour', value: 'green' });
    await window.go('#/values/colour');
    await field.fill('mine');
    await desk().kv.put({ key: 'colour', value: 'theirs' });
    await window.sees('desk changed it while you typed');
    expect.soft(await window.screenshot('value-conflict')).toEqual([]);
    await window.page.reload();
    await desk().kv.delete({ key: 'colour' });
    await window.sees('deleted while you typed');
    await window.click('Save mine');
    await expect.poll(() => valueOf('colour'), soon).toBe('mine');

    await window.click('Delete…');
    await window.sees('This cannot be undone');
    expect(await valueOf('colour')).toBe('mine');
    await window.click(/^Delete$/);
    await window.sees('No values yet');
  });

  it('refuses a value that is too long instead of cutting it, and lists a key created under a filter', async () => {
    const { page } = window;
    const field = page.getByLabel('Value', { exact: true });
    await window.go('#/values?new=key&prefix=other');
    await page.getByLabel('Key', { exact: true }).fill('essay');
    await field.fill('x'.repeat(20_000));
    await window.click(/^Save$/);
    await page.locator('main').getByRole('alert').waitFor();
    expect(await page.locator('main').getByRole('alert').innerText()).toContain('An entry is too long');
    expect.soft(await window.screenshot('value-too-long')).toEqual([]);
    expect(await field.inputValue()).toHaveLength(20_000);
    await field.fill('x'.repeat(16_000));
    await window.click(/^Save$/);
    await page.getByRole('button', { name: 'essay' }).waitFor();
    await expect.poll(() => field.inputValue(), soon).toHaveLength(16_000);
  });

  it('refuses a post that is too long instead of cutting it', async () => {
    const field = window.page.getByLabel('Message for all who listen');
    await window.go('#/topics/news');
    await field.fill('x'.repeat(13_000));
    await window.click('Publish');
    await window.page.locator('main').getByRole('alert').waitFor();
    expect(await field.inputValue()).toHaveLength(13_000);
    expect((await desk().topics.list()).view.topics).toEqual([]);
  });

  it('says that a new key exists already, and leaves room for values beside a long key', async () => {
    const { page } = window;
    await desk().kv.put({ key: 'k'.repeat(500), value: 'a few short words' });
    await window.go('#/values?new=key');
    await page.getByLabel('Key', { exact: true }).fill('essay');
    await window.click(/^Save$/);
    await window.sees('The key essay already exists.');
    await desk().kv.delete({ key: 'essay' });
    await window.go('#/values');
    await expect.poll(() => page.locator('td.value').count(), soon).toBe(1);
    expect((await page.locator('td.value').boundingBox())?.width).toBeGreaterThan(250);
  });

  it.each([
    ['queues', 'New message', 'Add'],
    ['topics', 'New message', 'Publish'],
    ['table', 'New record', 'Save'],
    ['locks', 'Take a lock', 'Take it'],
  ])('keeps the draft in %s through Escape and a reload, until it is sent or cancelled', async (place, open, send) => {
    const dialog = window.page.getByRole('dialog');
    const fields = dialog.getByRole('textbox');
    const typed = async () => [await fields.first().inputValue(), await fields.last().inputValue()];
    await window.go(`#/${place}`);
    await window.click(open);
    await fields.first().fill('drafted');
    await fields.last().fill('half a thought');
    await window.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await window.page.reload();
    await window.click(open);
    expect(await typed()).toEqual(['drafted', 'half a thought']);
    await window.click(send, dialog);
    await dialog.waitFor({ state: 'detached' });
    if (place === 'locks') await window.click(/^Release$/);

    await window.go(`#/${place}`);
    await window.click(open);
    expect(await typed()).toEqual(['', '']);
    await fields.last().fill('never mind');
    await window.click('Cancel', dialog);
    await window.click(open);
    expect(await typed()).toEqual(['', '']);
    await window.click('Cancel', dialog);
  });

  it('adds a message once if it is sent again because the answer was lost', async () => {
    const { page } = window;
    const dialog = page.getByRole('dialog');
    const waiting = async () => (await desk().queues.list()).view.queues.find(({ name }) => name === 'once')?.ready;
    await window.go('#/queues/once');
    await window.click('New message');
    await dialog.locator('textarea').fill('only once');
    await page.evaluate(() => {
      const { prototype } = WebSocket;
      prototype.send = new Proxy(Reflect.get(prototype, 'send'), {
        apply(send, socket: WebSocket, request): void {
          Reflect.apply(send, socket, request);
          // The answer is dropped before the client reads it.
          Object.defineProperty(MessageEvent.prototype, 'data', { value: '{"i":"none","p":{}}' });
        },
      });
    });
    await window.click('Add', dialog);
    await expect.poll(waiting, soon).toBe(1);
    await page.reload();
    await window.click('New message');
    await window.click('Add', dialog);
    await dialog.waitFor({ state: 'detached' });
    expect(await waiting()).toBe(1);
  });

  it('keeps the text of the Send page through a reload, until it is sent', async () => {
    const field = window.page.getByRole('textbox', { name: 'Text' });
    await window.go('#/send');
    await field.fill('for desk');
    await window.page.reload();
    expect(await field.inputValue()).toBe('for desk');
    await window.click('Send: desk');
    await expect.poll(() => window.page.evaluate(() => JSON.stringify(sessionStorage)), soon).not.toContain('for desk');
    await window.page.reload();
    expect(await field.inputValue()).toBe('');
  });

  it('expands and copies a long message, and asks before deleting failed ones', async () => {
    const { page } = window;
    const queue = 'scans';
    const body = `${'A long message. '.repeat(60)}Its end.`;
    await desk().queues.put({ queue, messages: [{ body, retries: 0 }] });
    for await (const { id, token } of await desk().queues.take({ queue })) {
      await desk().queues.settle({ queue, id, token, outcome: { type: 'failed', reason: 'no paper' } });
      break;
    }
    await window.go('#/queues/scans');
    await window.sees('no paper');
    expect.soft(await window.screenshot('queue-long-message')).toEqual([]);
    await window.click('Copy the message');
    await window.sees('Copied');
    await window.click('New message');
    const field = page.getByRole('dialog').locator('textarea');
    await field.press('Control+v');
    await expect.poll(() => field.inputValue(), soon).toBe(body);
    await window.click('Cancel');
    await window.click('Show all');
    await window.sees('Its end.');
    await window.click('Delete them…');
    await window.sees('1 failed message of “scans” will be deleted');
    await window.click(/^Delete$/);
    await page.getByText('no paper').waitFor({ state: 'detached' });
  });

  it('does not wait for an own lock, and tells of its loss while the page was closed', async () => {
    const { page } = window;
    const dialog = page.getByRole('dialog');
    await window.go('#/locks');
    await window.click('Take a lock');
    await dialog.getByLabel('Lock', { exact: true }).fill('printer');
    await window.click('Take it', dialog);
    await window.sees('“printer” is yours.');
    await page.goBack();
    expect(new URL(page.url()).hash).toBe('#/locks');
    await window.click('Take a lock');
    await dialog.getByLabel('Lock', { exact: true }).fill('printer');
    await window.sees('You hold this lock already.');
    expect(await dialog.getByRole('button', { name: 'Take it' }).isDisabled()).toBe(true);
    await window.click('Cancel', dialog);

    const address = page.url();
    await page.goto('about:blank');
    const token = (await desk().locks.show({ name: 'printer' })).view.holder?.token ?? 0;
    await desk().locks.forceRelease({ name: 'printer', token, reason: 'urgent' });
    await page.goto(address);
    await window.sees('desk took away your lock “printer”. “urgent”');
    await window.inspect('lock-taken-away');
  });

  it('refuses a reason that is too long instead of cutting it', async () => {
    const dialog = window.page.getByRole('dialog');
    const reason = dialog.getByLabel(/^Why/);
    await desk().locks.acquire({ name: 'disk' });
    await window.go('#/locks/disk');
    await window.click('Force release…');
    await reason.fill('x'.repeat(500));
    expect(await reason.evaluate((field: HTMLInputElement) => field.validationMessage)).toContain('400');
    await reason.fill('urgent');
    await dialog.getByLabel(/the lock’s name/).fill('disk');
    await window.click('Force release', dialog);
    await window.sees('“disk” was taken from desk.');
  });

  it('keeps the dialog open for a purpose that is too long, and tells a holder who forced its lock', async () => {
    const dialog = window.page.getByRole('dialog');
    const holding = await desk().locks.hold({ name: 'camera', delayMs: 0 });
    await holding.next();
    const token = (await desk().locks.show({ name: 'camera' })).view.holder?.token ?? 0;
    await window.go('#/locks');
    await window.click('Take a lock');
    await dialog.getByLabel('Lock', { exact: true }).fill('camera');
    const purpose = dialog.getByLabel(/^Purpose/);
    await purpose.fill('x'.repeat(201));
    await window.click('Wait for it', dialog);
    expect(await purpose.evaluate((field: HTMLInputElement) => field.validationMessage)).toContain('200');
    await window.click('Cancel', dialog);

    await desk().locks.forceRelease({
      name: 'camera',
      token,
      reason: 'urgent',
    });
    expect((await holding.next()).value).toEqual({ type: 'lost', reason: 'it was force-released by desk: urgent' });
    await holding.return(undefined);
  });

  it('goes on waiting for a lock after a reload, and releases it once on a double click', async () => {
    const { page } = window;
    const { token } = await desk().locks.acquire({ name: 'scanner' });
    await window.go('#/locks/scanner');
    await window.click('Wait for it');
    await window.sees('You are number 1');
    await page.reload();
    await window.sees('You are waiting for “scanner” again.');
    await desk().locks.release({ names: ['scanner'], token });
    await window.sees('“scanner” is yours.');
    await page.getByRole('button', { name: 'Release', exact: true }).dblclick();
    await window.sees('“scanner” was released.');
    expect(await page.locator('main').getByRole('alert').count()).toBe(0);
    expect(window.consoleErrors).toEqual([]);
  });
});
