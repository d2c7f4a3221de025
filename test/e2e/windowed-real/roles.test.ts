import { dirname } from 'node:path';
import type { Browser, Locator } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { household } from '../../integration/large-work/household.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const running = 'tasks/1';
const failed = 'tasks/2';
const secret = 'tasks/3';
/** Each page, with a button that shows that it has loaded: for every role, or for a worker only. */
const pages: Record<string, { any?: string; worker?: string }> = {
  overview: { worker: 'New job' },
  peers: { any: 'desk' },
  'peers/desk': { any: 'Ping' },
  'peers/desk?tab=manage': {},
  'peers/desk?tab=details': {},
  'peers/guest?tab=manage': { any: 'Technical messages' },
  consensus: {},
  settings: {},
  'settings/app': {},
  'settings/storage': {},
  'settings/swarm': { any: 'Leave…' },
  send: { worker: 'Send: desk' },
  services: {},
  tasks: { any: 'Saved jobs' },
  [running]: { any: 'Output' },
  [failed]: { any: 'Output' },
  [secret]: { any: 'Details' },
  'locks/door': { worker: 'Force release…' },
  'values/colour': { worker: 'New key' },
  'queues/photos': { worker: 'New message' },
  'topics/news': { worker: 'Publish' },
  'table/menu': { any: 'Look up', worker: 'New record' },
  'mail/orders': {},
};
/** These would disconnect the machine, reach beyond the swarm, or open a window of the system. */
const leftAlone = /^(Pull the plug|Connect|Check the network|Find out why|Run a check|Show in folder|Choose|Copy)/;

const flags = hasChromium ? ['--slots', '2', '--ui', await buildRenderer()] : [];

describe.skipIf(!hasChromium)('the window of a machine that is no admin', () => {
  const { machine, folder } = household(['desk', 'guest'], {
    build: (name, home) =>
      new NodeProcess({ name, home, flags, environment: { HOME: dirname(home), XDG_CONFIG_HOME: '' } }),
  });
  let browser: Browser;
  let window: RealWindow;
  let lastStep = '';
  const failures: { code: string; after: string }[] = [];

  beforeAll(async () => {
    const { sh } = await folder({ 'a.txt': 'a', 'b.txt': 'b' });
    await sh(`skein kv put colour green; skein queue put photos a.jpg; skein topic pub news hello
      skein submit --name running --on desk -- sleep 600
      skein submit --name failed --on desk --no-output --wait -- sh -c 'touch made; false' || true
      skein submit --name secret --on desk --private --each-file '*.txt' --wait -- sh -c 'grep a {} > {}.out' || true`);
    await machine().api.locks.acquire({ name: 'door' });
    browser = await openBrowser();
    window = await RealWindow.open(browser, machine('guest').address);
    await window.sees('2 of 2 online');
    window.page.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => {
        const code = /not-authorised|not-found/.exec(String(payload))?.[0];
        if (code !== undefined) failures.push({ code, after: lastStep });
      }),
    );
  }, 120_000);

  afterEach(async () => {
    await machine('guest').api.policy.resume();
    await machine('guest').api.policy.set({ accepts: { from: 'everyone' } });
    await setRole('worker');
  });

  afterAll(() => browser?.close());

  /** Gives the guest things of its own, which its buttons may remove. Returns the route of its job. */
  async function createOwnItems(name: string): Promise<string> {
    const { home, api } = machine('guest');
    const { sh } = await folder({ 'a.txt': 'a' });
    await sh(`skein mail send guest orders coffee; skein send guest a.txt >/dev/null 2>&1 &
      export SKEIN_HOME='${home}'
      skein dht put menu soup; skein submit --name nightly-${name} --every 24h -- true
      skein submit --name ${name} --wait -- false || true`);
    const { jobs } = (await api.tasks.list({})).view;
    return `tasks/${jobs.find((job) => job.name === name)!.id}`;
  }

  async function setRole(role: 'observer' | 'worker'): Promise<void> {
    const { api } = machine('guest');
    await machine().api.management.setRole({ machine: 'guest', role });
    await expect.poll(async () => (await api.peers.list()).view.peers.find(({ self }) => self)?.role).toBe(role);
  }

  /** Waits until the page has stopped changing, and fills in its empty fields, which enables their buttons. */
  const fillIn = (part: Locator) =>
    part.evaluateAll(async (roots) => {
      for (let before = -1; before !== document.querySelectorAll('*').length || document.querySelector('.skeleton');) {
        before = document.querySelectorAll('*').length;
        await new Promise((resolve) => setTimeout(resolve, 60));
      }
      for (const field of roots.flatMap((root) => [...root.querySelectorAll<HTMLInputElement>('input, textarea')]))
        if (field.type.startsWith('text') && field.value === '') {
          field.value = 'door';
          field.dispatchEvent(new Event('input', { bubbles: true }));
        }
    });

  /** Clicks the first enabled button that is not in `done`, and returns its name. */
  const clickNext = (buttons: Locator, done: readonly string[] = []) =>
    buttons.evaluateAll(
      (all: HTMLButtonElement[], skip) => {
        const nameOf = (button: HTMLElement) => (button.ariaLabel ?? button.innerText).trim().replaceAll(/\d+/g, 'N');
        const isNew = (name: string) => !skip.done.includes(name) && !skip.leftAlone.test(name);
        const left = all.filter((button) => !button.disabled && button.checkVisibility() && isNew(nameOf(button)));
        // Removing something also removes its other buttons.
        const next = left.find((button) => !nameOf(button).startsWith('Remove')) ?? left[0];
        const name = next && nameOf(next);
        next?.click();
        return name;
      },
      { done, leftAlone },
    );

  async function clickEverything(route: string, expected: string | undefined): Promise<void> {
    const { page } = window;
    const clicked: string[] = [];
    const deadline = Date.now() + 60_000;
    for (;;) {
      expect(Date.now(), `${route}: waiting for ${expected}`).toBeLessThan(deadline);
      await window.go(`#/${route}`);
      // The fields that were filled in on the page before.
      await fillIn(page.locator('dialog[open]'));
      await clickNext(page.getByRole('dialog').getByRole('button', { name: 'Discard' }));
      await fillIn(page.locator('main'));
      const name = await clickNext(
        page.locator('main button:not([aria-pressed], th *, [aria-label=Settings] > [role=tab])'),
        clicked,
      );
      if (name === undefined && (expected === undefined || clicked.includes(expected))) return;
      if (name === undefined) continue;
      lastStep = `${route}: ${name}`;
      clicked.push(name);
      const dialog = page.locator('dialog[open]');
      await fillIn(dialog);
      await clickNext(dialog.locator('[type=submit], .button-primary, .button-danger'));
      if ((await dialog.count()) > 0) await window.press('Escape');
    }
  }

  it('says calmly that a job is private', async () => {
    await window.go(`#/${secret}?tab=output`);
    await window.sees('is private: only desk can see');
    await window.inspect('private-job');
  });

  it('says calmly who can read a job of another machine', async () => {
    await setRole('worker');
    for (const tab of ['progress', 'output']) {
      await window.go(`#/${failed}?tab=${tab}`);
      await window.sees('Only desk and admins can see the results and output of job 2.');
      await window.inspect(`others-job-${tab}`);
    }
  });

  it.each(['observer', 'worker'] as const)('has no button that is refused to the role %s', async (role) => {
    const own = await createOwnItems(role);
    await setRole(role);
    await window.page.reload();
    await window.sees('2 of 2 online');
    await clickEverything(own, 'Remove…');
    for (const [route, { any, worker = any }] of Object.entries(pages))
      await clickEverything(route, role === 'worker' ? worker : any);

    // This failure arrives after all others, and shows that failures are seen.
    lastStep = 'the end';
    await window.go('#/tasks/9999');
    await expect.poll(() => failures).toContainEqual({ code: 'not-found', after: lastStep });
    expect(failures.splice(0).filter(({ code }) => code === 'not-authorised')).toEqual([]);
  });

  it('offers nothing on the page of a job that has been removed', async () => {
    const own = await createOwnItems('removed');
    await window.go(`#/${own}`);
    await window.sees('Run again');
    await machine('guest').api.tasks.remove({ selector: own.replace('tasks/', '') });
    await window.sees('It may have been removed');
    expect(await window.page.locator('main button:enabled').allInnerTexts()).toEqual(['All jobs']);
    await window.inspect('removed-job');
  });

  it('withdraws management when its owner chooses to accept nobody, but not on saving another setting', async () => {
    const { policy } = machine('guest').api;
    const card = window.page.getByRole('region').filter({ has: window.page.locator('#policy-title') });
    await policy.set({ management: true });
    await window.go('#/settings');
    await card.getByRole('radio').first().check();
    await expect.poll(() => policy.get()).toMatchObject({ accepts: { from: 'nobody' }, management: false });
    await policy.set({ management: true });
    await window.page.locator('#limits-title').click();
    await window.page.getByLabel('Tasks at the same time').fill('3');
    await window.press('Enter');
    await expect.poll(() => policy.get()).toMatchObject({ slots: 3, management: true });
  });
});
