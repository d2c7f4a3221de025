import { openBrowser } from '../../../test/e2e/windowed-fake/browser.ts';
import { findChromium } from '../../tools/chromium.ts';
import { logProgress } from '../measure.ts';
import { InstrumentedPage } from '../window/instrumented-page.ts';
import { baselines } from './baselines.ts';
import { timed, type Bench, type Driver, type Timing, type Trial } from './trial.ts';
import { connectClients, type Clients } from './typescript.ts';
import { views, type View } from './window-views.ts';

/** Times how long a page takes from a click until it has painted the items, or an action on that page. */
export async function openWindow(bench: Bench): Promise<Driver> {
  const chromium = findChromium(logProgress);
  if (chromium === null) throw new Error('there is no Chromium');
  const clients = await connectClients(bench);
  const browser = await openBrowser(chromium);
  const pages = {
    writer: await InstrumentedPage.open(browser, bench.writer.address),
    reader: await InstrumentedPage.open(browser, bench.reader.address),
  };
  return {
    // A machine may offer only 256 services.
    sizes: { services: 2 },
    async run(feature, trial) {
      const timings = [];
      for (const view of views[feature]) timings.push(await timeView(view, pages[view.machine], clients, trial));
      return timings;
    },
    async close() {
      await browser.close();
      await clients.close();
    },
  };
}

async function timeView(view: View, page: InstrumentedPage, clients: Clients, trial: Trial): Promise<Timing> {
  const { step, action } = view;
  const [route, text = ''] = await view.fill(clients, trial);
  const openingSeconds = await page.profiled(trial.profiles, `${trial.name}-${step}`, () =>
    timeOpening(page, route, text, view.within),
  );
  if (action === undefined) {
    await leavePage(page);
    return { step, seconds: openingSeconds, baseline: 'a plain list', baselineSeconds: await timeList(page, trial) };
  }
  const { seconds } = await timed(() => action.perform(page.page, clients, trial));
  await leavePage(page);
  return { step, seconds, baseline: action.baseline, baselineSeconds: await baselines[action.baseline](trial) };
}

async function timeOpening(page: InstrumentedPage, route: string, text: string, within = 'main'): Promise<number> {
  await addLink(page, route, []);
  return (await page.time({ at: '#bench-link', shows: [within, text] })) / 1_000;
}

async function leavePage(page: InstrumentedPage): Promise<void> {
  await timeOpening(page, 'settings', 'Settings');
}

async function timeList(page: InstrumentedPage, { items }: Trial): Promise<number> {
  await addLink(page, 'settings', items);
  const ms = await page.time({ at: '#bench-link', shows: ['#bench-list', items[0] ?? ''] });
  await addLink(page, 'settings', []);
  return ms / 1_000;
}

/** Adds a link that opens `route` and draws `items` as a plain list. It replaces the previous link and list. */
async function addLink({ page }: InstrumentedPage, route: string, items: readonly string[]): Promise<void> {
  await page.evaluate(
    ({ route, items }) => {
      for (const old of document.querySelectorAll('#bench-link, #bench-list')) old.remove();
      const create = (tag: string, fields: object): HTMLElement => Object.assign(document.createElement(tag), fields);
      const link = create('a', { id: 'bench-link', href: `#/${route}`, textContent: route });
      const list = create('ul', { id: 'bench-list' });
      link.addEventListener('click', () => list.append(...items.map((textContent) => create('li', { textContent }))));
      document.body.prepend(link, list);
    },
    { route, items },
  );
}
