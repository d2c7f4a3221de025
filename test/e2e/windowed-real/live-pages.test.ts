/** Every page stays open while the majority goes and returns, and must say at each stage what a fresh load says. */
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

const flags = hasChromium ? ['--ui', await buildRenderer()] : [];
const soon = { timeout: 60_000, interval: 500 };

/** The route of each page, and a text that shows that it has loaded. */
const pages: Readonly<Record<string, string>> = {
  overview: 'ben',
  peers: 'ben',
  tasks: 'New job',
  send: 'ben',
  settings: 'Sharing',
  consensus: 'ben',
  services: 'wiki',
  'locks/printer': 'Latest holders',
  'queues/scans': 'page one',
  'topics/door': 'somebody rings',
  'mail/orders': 'two coffees',
  'table/lunch': 'noodles',
  'values/colour': 'green',
};

/** What a page says, without the ages and measurements, which change from one moment to the next. */
async function textOf(page: Page): Promise<string> {
  const text = await page.locator('main').innerText();
  return text.replaceAll(/(?:(?:< ?)?[\d.,]+\s?(?:(?:µs|ms|s|min|[KMG]i?B|B)\b|%)\s?)+(?:ago)?|just now/g, '#');
}

it.skipIf(!hasChromium)(
  'an open page says what a fresh one says, before, during and after an outage',
  async () => {
    const swarm = await LocalSwarm.found({ name: 'home', machines: ['anna', 'ben', 'cleo'], flags });
    onTestFinished(() => swarm.dispose());
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const [anna, ben, cleo] = swarm.nodes as [NodeProcess, NodeProcess, NodeProcess];
    const offerService = () => ben.api.services.offer({ name: 'wiki', target: { echo: true } });
    await offerService();
    await ben.api.locks.acquire({ name: 'printer' });
    await ben.api.queues.put({ queue: 'scans', messages: [{ body: 'page one' }] });
    await ben.api.topics.publish({ topic: 'door', body: 'somebody rings' });
    await ben.api.mail.send({ to: 'anna', box: 'orders', body: 'two coffees' });
    await anna.api.table.put({ name: 'lunch', value: 'noodles' });
    await ben.api.kv.put({ key: 'colour', value: 'green' });

    const window = await RealWindow.open(browser, anna.address);
    await window.sees('3 of 3 online');
    async function load(route: string): Promise<Page> {
      const page = await window.page.context().newPage();
      page.on('pageerror', (error) => window.consoleErrors.push(`${route}: ${error.message}`));
      await page.goto(new URL(`/#/${route}`, anna.address).href);
      return page;
    }
    const opened: { route: string; since: string; page: Page }[] = [];

    /** Compares each page that is open with a fresh one, which then stays open too if `keepsOpen`. */
    async function compare(stage: string, keepsOpen: (route: string) => boolean): Promise<void> {
      for (const [route, ready] of Object.entries(pages)) {
        const fresh = await load(route);
        await expect.poll(() => textOf(fresh), { ...soon, message: `${route}, ${stage}` }).toContain(ready);
        for (const { since, page } of opened.filter((each) => each.route === route)) {
          let texts: readonly string[] = [];
          const isSame = async (): Promise<boolean> => {
            texts = await Promise.all([textOf(page), textOf(fresh)]);
            return texts[0] === texts[1];
          };
          // The comparison below shows the difference.
          await vi.waitUntil(isSame, { timeout: 30_000, interval: 500 }).catch(() => undefined);
          expect.soft(texts[0], `${route}, opened ${since}, ${stage}`).toBe(texts[1]);
        }
        if (keepsOpen(route)) opened.push({ route, since: stage, page: fresh });
        else await fresh.close();
      }
    }
    const textsOf = (route: string): Promise<string[]> =>
      Promise.all(opened.filter((each) => each.route === route).map(({ page }) => textOf(page)));
    const allSay = (route: string, text: string): Promise<void> =>
      expect.poll(async () => (await textsOf(route)).filter((each) => !each.includes(text)), soon).toEqual([]);

    for (const route of Object.keys(pages)) opened.push({ route, since: 'at the start', page: await load(route) });
    await compare('before the outage', () => false);

    await Promise.all([ben.kill(), cleo.kill()]);
    await expect.poll(async () => (await anna.api.swarm.overview()).view.state, soon).toBe('no-quorum');
    for (const route of ['values/colour', 'queues/scans', 'locks/printer']) await allSay(route, 'Last known');
    await allSay('services', 'Not available');
    // A page that was opened in the outage must recover too.
    await compare('in the outage', (route) => /^(values|queues|table|services)/.test(route));

    await Promise.all([ben.start(), cleo.start()]);
    await swarm.settled();
    await offerService();
    await ben.api.queues.put({ queue: 'scans', messages: [{ body: 'page two' }] });
    await allSay('queues/scans', 'page two');
    await allSay('services', 'Available');
    await compare('after the outage', () => false);
    for (const { route, page } of opened) expect.soft(await textOf(page), route).not.toContain('Last known');
    expect(window.consoleErrors).toEqual([]);
  },
  900_000,
);

it.skipIf(!hasChromium)(
  'a long topic opens at its latest post, follows new ones, and scrolls to its first',
  async () => {
    const swarm = await LocalSwarm.found({ name: 'home', machines: ['anna'], flags });
    onTestFinished(() => swarm.dispose());
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const [anna] = swarm.nodes as [NodeProcess];
    const publish = (number: number) =>
      anna.api.topics.publish({ topic: 'door', body: `ring ${number}.${'\nagain'.repeat(number % 5)}` });
    for (let number = 1; number <= 100; number++) await publish(number);

    const window = await RealWindow.open(browser, anna.address);
    await window.page.waitForSelector('nav a');
    await window.go('topics/door');
    const list = window.page.getByRole('list', { name: 'Messages of door' });
    const postsInSight = () =>
      list.evaluate((element) => {
        const { top, bottom } = element.getBoundingClientRect();
        const isInSight = (post: DOMRect) => post.top > top - 2 && post.bottom < bottom + 2;
        const posts = [...element.querySelectorAll('li')].filter((post) => isInSight(post.getBoundingClientRect()));
        return posts.map((post) => post.innerText).join();
      });
    await expect.poll(postsInSight, soon).toContain('ring 100.');
    await publish(101);
    await expect.poll(postsInSight, soon).toContain('ring 101.');
    await list.evaluate((element) => element.scrollTo({ top: 0 }));
    await expect.poll(postsInSight, soon).toContain('ring 1.');
  },
);
