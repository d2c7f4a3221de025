import type { Server } from 'node:http';
import { AxeBuilder } from '@axe-core/playwright';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { debugScreenshotFolder, docsScreenshotFolder } from '../screenshot-folders.ts';
import { buildPages, builtPages, hasChromium, openBrowser } from './browser.ts';
import { findTermsOfArt } from './everyday-words.ts';
import { findUntranslatedText } from './untranslated-text.ts';
import { PageCache, type OpenedPage } from './page-cache.ts';
import { servePages } from './page-server.ts';
import { screens, type Screen } from './screens.ts';

const wide = { width: 1_280, height: 800 };
/** The screens, ordered so that those with the same fake data variant are adjacent. */
const byVariant = Object.values(Object.groupBy(screens, ({ variant = '' }) => variant)).flatMap((same) => same ?? []);
const screenshotFolder = debugScreenshotFolder('windowed-fake');
const pictures = docsScreenshotFolder('windowed-fake');

describe.skipIf(!hasChromium)('the window on a fake backend, in Chromium', () => {
  let browser: Browser;
  let server: Server;
  let address: string;

  beforeAll(async () => {
    await buildPages();
    ({ server, address } = await servePages(builtPages));
    browser = await openBrowser();
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    server?.close();
  });

  async function load(screen: Screen, locale: string): Promise<OpenedPage> {
    const context = await browser.newContext({
      viewport: wide,
      colorScheme: 'light',
      reducedMotion: 'reduce',
      deviceScaleFactor: 1,
      locale,
    });
    const page = await context.newPage();
    const complaints: string[] = [];
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') complaints.push(message.text());
    });
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(`${address}?variant=${screen.variant ?? 'full'}${screen.route}`);
    return { page, complaints };
  }

  async function open(screen: Screen): Promise<OpenedPage> {
    const opened = await load(screen, 'en-GB');
    await opened.page.getByText(screen.ready).first().waitFor({ timeout: 30_000 });
    return opened;
  }

  const english = new PageCache(open);
  for (const screen of byVariant) {
    test.concurrent(
      `${screen.name} has no accessibility violation or term of art, breaks no content policy and fits 320 to 2,560 pixels`,
      ({ expect }) =>
        english.show(screen, async ({ page, complaints }) => {
          await page.setViewportSize(wide);
          await page.getByText(screen.ready).first().waitFor({ timeout: 30_000 });
          const found: unknown[] = [];
          for (const theme of ['light', 'dark'] as const) {
            await page.emulateMedia({ colorScheme: theme, reducedMotion: 'reduce' });
            // Wait for a frame to be painted: until then, some elements still report the colours of the previous theme.
            await page.evaluate(
              () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
            );
            if (screen.pictured === true) await page.screenshot({ path: `${pictures}/${screen.name}-${theme}.png` });
            if (process.env['SKEIN_ALL_SCREENS'] === '1')
              for (const size of [{ ...wide, width: 420 }, wide]) {
                await page.setViewportSize(size);
                await page.screenshot({ path: `${screenshotFolder}/${screen.name}-${theme}-${size.width}.png` });
              }
            // Only colours depend on the theme, so the dark theme is checked for contrast only.
            found.push(...(await violationsOf(page, theme === 'light' ? null : 'color-contrast')));
          }
          found.push(...(await findTermsOfArt(page, screen, 'en')));
          const cutOffAt: number[] = [];
          for (const width of [2_560, 800, 320]) {
            await page.setViewportSize({ width, height: 640 });
            const needed = await page.evaluate(() => document.scrollingElement?.scrollWidth ?? 0);
            if (needed > width) cutOffAt.push(width);
          }
          expect({ found, complaints, cutOffAt }).toEqual({ found: [], complaints: [], cutOffAt: [] });
        }),
      180_000,
    );
  }

  const german = new PageCache((screen) => load(screen, 'de-AT'));
  for (const screen of byVariant) {
    test.concurrent(
      `${screen.name} is German for a German reader, and fits 360 pixels`,
      ({ expect }) =>
        german.show(screen, async ({ page }) => {
          await page.setViewportSize({ width: 360, height: 780 });
          await page.locator('h1').first().waitFor({ timeout: 30_000 });
          if (screen.variant !== 'error' && screen.variant !== 'down')
            await page.locator('.skeleton').first().waitFor({ state: 'detached' });
          const [lang, width] = await page.evaluate(() => [
            document.documentElement.lang,
            document.scrollingElement?.scrollWidth,
          ]);
          expect({ english: await findUntranslatedText(page), lang, width }).toEqual({
            english: [],
            lang: 'de',
            width: 360,
          });
          await page.setViewportSize(wide);
          expect(await findTermsOfArt(page, screen, 'de')).toEqual([]);
        }),
      180_000,
    );
  }

  test('fits the whole side bar into a laptop’s window', async () => {
    const { page } = await open({ name: 'queues', route: '#/queues', ready: 'For programs' });
    await page.setViewportSize({ width: 1_366, height: 640 });
    await page.getByRole('link', { name: 'Consensus' }).waitFor();
    expect(await page.locator('nav.rail').evaluate((rail) => rail.scrollHeight - rail.clientHeight)).toBe(0);
    await page.context().close();
  });

  for (const variant of ['full', 'room-20', 'room-50'])
    test(`shows peers, tasks and locks on a laptop’s first screen (${variant})`, async () => {
      const { page } = await open({ name: 'overview', route: '#/overview', ready: 'Held by', variant });
      await page.setViewportSize({ width: 1_366, height: 768 });
      await expect.poll(() => page.getByRole('main').evaluate((main) => main.scrollHeight - main.clientHeight)).toBe(0);
      await page.context().close();
    });

  test('pulls the plug of a machine in the picture, and runs a command on it, by keyboard', async () => {
    const { page, complaints } = await open({ name: 'overview', route: '#/overview', ready: 'Held by' });
    const machines = page.getByRole('list', { name: 'Machines of the swarm' });
    await machines.getByRole('button', { name: /^ada-desk/ }).focus();
    for (const key of ['ArrowRight', 'Enter']) await page.keyboard.press(key);
    const menu = page.getByRole('dialog', { name: 'render-box', exact: true });
    await menu.waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await menu.getByRole('button', { name: 'Pull the plug…' }).press('Enter');
    const confirmation = page.getByText('another machine takes over within seconds');
    await confirmation.waitFor();
    await page.keyboard.press('Enter');
    await confirmation.waitFor({ state: 'detached' });
    await page.keyboard.press('Enter');
    await menu.getByRole('button', { name: 'Run a command' }).press('Enter');
    await expect.poll(() => page.evaluate(() => location.hash)).toMatch(/^#\/tasks\//);
    expect(complaints).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('keeps explanations one click away, in the status bar and in Activity', async () => {
    const { page } = await open({ name: 'overview', route: '#/overview', ready: 'Held by' });
    const items = page.getByRole('contentinfo').getByRole('button');
    expect(await items.count()).toBe(3);
    for (const [item, text] of [
      [items.first(), 'work of every member'],
      [page.getByRole('button', { name: '4 of 5 online' }), 'How it is chosen'],
    ] as const) {
      expect(await page.getByText(text).count()).toBe(0);
      await item.click();
      await page.getByText(text).waitFor();
      expect(await violationsOf(page)).toEqual([]);
      await page.keyboard.press('Escape');
    }
    await page.getByRole('button', { name: 'More activity' }).click();
    const election = page.locator('summary', { hasText: 'is the coordinator' });
    expect(await election.innerText()).not.toContain('Bully');
    await election.click();
    expect(await election.innerText()).toContain('Bully');
    await page.context().close();
  }, 120_000);

  test('pauses live updates with the full stop, and leaves Space to scrolling', async () => {
    const { page } = await open({ name: 'overview', route: '#/overview', ready: 'Held by' });
    const pause = page.getByRole('button', { name: /live view/ });
    await page.keyboard.press('Space');
    expect(await pause.getAttribute('aria-pressed')).toBe('false');
    await page.keyboard.press('.');
    expect(await pause.getAttribute('aria-pressed')).toBe('true');
    await page.context().close();
  });

  test('says that the changes of a job cannot be read, and offers Undo once they can', async () => {
    const ready = 'The changes to your files could not be read';
    const { page, complaints } = await open({
      name: 'changes',
      route: '#/tasks/211',
      ready,
      variant: 'unreadable-changes',
    });
    const card = page.getByRole('alert').filter({ hasText: ready });
    const undo = page.getByRole('button', { name: 'Undo' });
    expect(await card.innerText()).toContain('could not be read (EIO)');
    expect(await undo.count()).toBe(0);
    await card.getByRole('button', { name: 'Try again' }).click();
    await page.getByText('index.csv').waitFor();
    expect(await undo.isEnabled()).toBe(true);
    expect(await card.count()).toBe(0);
    expect(complaints).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('marks the work of others that runs on after a restriction, and asks before it stops it', async () => {
    const ready = 'Running for others';
    const { page, complaints } = await open({ name: 'hosting', route: '#/settings', ready, variant: 'hosting' });
    const row = page.getByRole('region', { name: ready }).getByRole('listitem');
    await row.getByText('1 task in the sandbox, without the network').waitFor();
    expect(await row.innerText()).toMatch(/^Reel 4, proxies\s+studio-mac\s+1 task.*\s+Stop$/);
    await page.getByLabel('Nobody else').check();
    await page.getByText('Tasks of studio-mac are still running here').waitFor();
    await row.getByText('No longer allowed, still running').waitFor();
    await row.getByRole('button', { name: 'Stop “Reel 4, proxies”' }).click();
    await page.getByRole('dialog').getByText('studio-mac can retry it').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    expect(complaints).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('finds an option of the job form by keyboard, in an accessible list that fits 320 pixels', async () => {
    const { page, complaints } = await open({ name: 'options', route: '#/tasks/new', ready: 'Add option' });
    await page.getByRole('button', { name: 'Add option' }).press('Enter');
    const picker = page.getByRole('dialog', { name: 'Add option' });
    await picker.getByRole('option', { name: 'Retries' }).waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: 'dark' });
    await expect.poll(() => violationsOf(page, 'color-contrast')).toEqual([]);
    await page.setViewportSize({ width: 320, height: 640 });
    expect(await picker.evaluate((dialog) => dialog.scrollWidth - dialog.clientWidth)).toBe(0);
    await page.keyboard.type('nothing like this');
    await picker.getByText('No option matches.').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await picker.getByRole('combobox').fill('retries');
    await page.keyboard.press('Enter');
    await page.getByRole('spinbutton', { name: 'Retries' }).and(page.locator(':focus')).waitFor();
    expect(complaints).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('offers the options of the job form in German', async () => {
    const { page } = await load({ name: 'options', route: '#/tasks/new', ready: '' }, 'de-AT');
    await page.getByRole('button', { name: 'Option hinzufügen' }).click();
    await page.getByRole('dialog').getByRole('option').first().waitFor();
    expect(await findUntranslatedText(page)).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('uses the language chosen in its settings', async () => {
    const { page } = await open({ name: 'language', route: '#/settings/app', ready: 'Appearance' });
    await page.getByLabel('Language / Sprache').selectOption('Deutsch');
    await page.getByRole('heading', { name: 'Einstellungen' }).waitFor();
    expect(await page.locator('html').getAttribute('lang')).toMatch(/^de/);
    await page.getByLabel('Language / Sprache').selectOption('Wie das System');
    await page.getByRole('heading', { name: 'Settings' }).waitFor();
    await page.context().close();
  }, 120_000);

  test('forces a new quorum only after the names of the abandoned voters are typed', async () => {
    const { page, complaints } = await open({
      name: 'force-quorum',
      route: '#/consensus',
      ready: 'The swarm is waiting for',
      variant: 'no-quorum',
    });
    await page.getByRole('button', { name: 'Continue without them…' }).click();
    await page.getByText('have votes and cannot be reached').waitFor();
    const force = page.getByRole('button', { name: 'Ask for a new quorum' });
    expect(await force.isDisabled()).toBe(true);
    const expected = (await page.locator('dialog label code').textContent()) ?? '';
    await page.getByLabel(/Type the machines to give up/).fill(expected);
    const found = await violationsOf(page);
    await page.screenshot({ path: `${screenshotFolder}/force-quorum-light.png` });
    await force.click();
    await page.getByText('This machine has signed. Nothing has changed yet.').waitFor();
    await page.context().close();
    expect({ found, complaints }).toEqual({ found: [], complaints: [] });
  }, 120_000);

  test('confirms the recovery request of another admin in two clicks', async () => {
    const { page, complaints } = await open({
      name: 'confirm-quorum',
      route: '#/consensus',
      ready: 'attic asks to continue without studio-mac and render-box',
      variant: 'asked',
    });
    await page.getByRole('button', { name: 'Confirm…' }).click();
    const confirm = page.getByRole('button', { name: 'Confirm it' });
    await page.getByText('have votes and cannot be reached').waitFor();
    const found = await violationsOf(page);
    await page.screenshot({ path: `${screenshotFolder}/confirm-quorum-light.png` });
    await confirm.click();
    await page.getByText('The swarm continues in epoch 1, from entry 48,212.').waitFor();
    await page.context().close();
    expect({ found, complaints }).toEqual({ found: [], complaints: [] });
  }, 120_000);

  test('shows an invitation as a link, and as a QR code that fits its dialog', async () => {
    const { page, complaints } = await open({ name: 'invitation', route: '#/settings/invite', ready: 'How many' });
    await page.getByRole('button', { name: 'Make an invitation' }).click();
    const code = page.getByRole('img', { name: 'Invitation link as a code to scan' });
    await code.waitFor();
    const found = await violationsOf(page);
    await page.screenshot({ path: `${screenshotFolder}/invitation-light.png` });
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.screenshot({ path: `${screenshotFolder}/invitation-dark.png` });
    await page.setViewportSize({ width: 320, height: 640 });
    const dialog = await page.getByRole('dialog').boundingBox();
    const narrow = await code.boundingBox();
    await page.screenshot({ path: `${screenshotFolder}/invitation-narrow.png` });
    await page.context().close();
    expect(narrow?.width).toBeLessThan(dialog?.width ?? 0);
    expect({ found, complaints }).toEqual({ found: [], complaints: [] });
  }, 120_000);

  test('sets the storage quota, and frees reclaimable space', async () => {
    const { page, complaints } = await open({ name: 'kept', route: '#/settings/storage', ready: '13.4 GiB' });
    const card = page.getByRole('region', { name: 'Files kept on this machine' });
    expect(await card.getByRole('button', { name: 'Save' }).count()).toBe(0);
    await card.getByRole('button', { name: 'My own' }).click();
    expect(await card.getByLabel('Limit in GiB').inputValue()).toBe('20');
    await card.getByLabel('Limit in GiB').fill('7.5');
    await card.screenshot({ path: `${screenshotFolder}/kept-light.png` });
    await card.getByRole('button', { name: 'Save' }).click();
    await card.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
    await card.getByRole('button', { name: 'Free 8.1 GiB' }).click();
    await page.getByText('8.1 GiB freed.').waitFor();
    expect(await card.getByRole('button', { name: 'Nothing to free' }).isDisabled()).toBe(true);
    await page.context().close();
    expect(complaints).toEqual([]);
  }, 120_000);

  test('diagnoses a missing machine, both on the machines page and before there is a swarm', async () => {
    for (const [name, where] of [
      ['peers', { route: '#/peers', ready: 'render-box' }],
      ['first-run', { route: '#/', ready: 'Create a swarm', variant: 'founding' }],
    ] as const) {
      const { page, complaints } = await open({ name: `diagnosis-${name}`, ...where });
      await page.getByRole('button', { name: 'Find out why' }).click();
      await page.getByText('/opt/skein/lib/node').first().waitFor();
      const found = await violationsOf(page);
      await page.screenshot({ path: `${screenshotFolder}/diagnosis-${name}-light.png`, fullPage: true });
      await page.context().close();
      expect({ found, complaints }).toEqual({ found: [], complaints: [] });
    }
  }, 120_000);

  test('acts on the selected machines that the filter shows, with an outcome for each', async () => {
    const { page, complaints } = await open({ name: 'room', route: '#/peers', ready: 'lab-17', variant: 'room-20' });
    const box = (name: string) => page.getByLabel(`Select ${name}`, { exact: true });
    await box('ada-desk').click();
    await box('lab-5').click({ modifiers: ['Shift'] });
    for (const key of ['j', 'x']) await page.keyboard.press(key);
    await page.getByText('7 selected').waitFor();
    await page.getByLabel('Filter machines').fill('north');
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    const dialog = page.getByRole('dialog', { name: 'Pause: 6 machines' });
    await dialog.getByRole('button', { name: 'Pause' }).click();
    await dialog.getByText('3 of 6 done, 1 failed, 2 skipped').waitFor();
    expect(await dialog.locator('li span').allTextContents()).toEqual([
      'Paused until you resume it.',
      'Paused until you resume it.',
      'Its owner has not allowed management.',
      'Asleep',
      'Paused until you resume it.',
      'lab-6 cannot be reached.',
    ]);
    expect([await violationsOf(page), complaints]).toEqual([[], []]);
    await page.context().close();
  }, 120_000);

  test('names the tasks of a paused machine before a restart, even while the view is frozen', async () => {
    const { page } = await open({
      name: 'restart',
      route: '#/peers/render-box?tab=manage',
      ready: 'Manage',
      variant: 'room-3',
    });
    for (const name of ['Pause live view', 'Pause', 'Restart…'])
      await page.getByRole('button', { name, exact: true }).click();
    await page.getByRole('dialog').getByText('Paused, 24 tasks to finish').waitFor();
    await page.getByRole('dialog').getByText('programs on render-box hold locks: graphics-cards').waitFor();
    await page.getByLabel('Let running tasks finish first').uncheck();
    await page.getByText('24 tasks are interrupted.').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('connects to a member at a typed address', async () => {
    const { page, complaints } = await open({ name: 'connect', route: '#/peers', ready: 'render-box' });
    const field = page.getByLabel('Connect to a member');
    await field.fill('render-box.local');
    await field.press('Enter');
    await page.getByText('Connected to render-box').waitFor();
    const left = await field.inputValue();
    await page.context().close();
    expect({ left, complaints }).toEqual({ left: '', complaints: [] });
  });

  test('asks for notification permission once, and remembers which notifications are disabled', async () => {
    const { page, complaints } = await open({ name: 'news', route: '#/settings/app', ready: 'Notify me while' });
    const card = page.getByRole('region', { name: 'Notify me while the window is in the background' });
    await page.context().grantPermissions(['notifications']);
    await card.getByRole('button', { name: 'Turn on notifications' }).click();
    await card.getByLabel('A machine asks to join').uncheck();
    await card.screenshot({ path: `${screenshotFolder}/news-light.png` });
    await page.reload();
    await card.getByLabel('Somebody sends').waitFor();
    expect(await card.getByLabel('A machine asks to join').isChecked()).toBe(false);
    expect([await violationsOf(page), complaints]).toEqual([[], []]);
    await page.context().close();
  }, 120_000);

  test('navigates the timeline of a job by keyboard, and opens the selected task', async () => {
    const { page } = await open({ name: 'timeline', route: '#/tasks/214?tab=timeline', ready: 'moved elsewhere' });
    await page.getByRole('application').focus();
    await page.keyboard.press('ArrowRight');
    await page.getByText(/ on attic: succeeded after .+ Why there: /).waitFor();
    for (const key of ['ArrowDown', 'ArrowDown', '+', '+', '+']) await page.keyboard.press(key);
    await page.getByText(/. on studio-mac: /).waitFor();
    const all = page.getByRole('button', { name: 'All', exact: true });
    expect(await all.isEnabled()).toBe(true);
    await page.keyboard.press('0');
    await expect.poll(() => all.isDisabled()).toBe(true);
    await page.keyboard.press('Enter');
    await expect.poll(() => page.evaluate(() => location.hash)).toMatch(/tab=output&task=\d+|task=\d+&tab=output/);
    await page.context().close();
  }, 120_000);

  test('navigates the timeline of the swarm by keyboard, and opens the output of a task of any job', async () => {
    const { page } = await open({ name: 'timeline', route: '#/peers', ready: 'ben-laptop' });
    await page.getByRole('button', { name: 'Timeline' }).press('Enter');
    await page.getByText('nothing ran').waitFor();
    await page.getByRole('application').focus();
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown']) await page.keyboard.press(key);
    await page.getByText(/^OCR, archive box 17 Task \d+ on studio-mac: /).waitFor();
    await page.getByRole('button', { name: 'Day' }).press('Enter');
    await expect.poll(() => page.getByText('nothing ran').count()).toBe(0);
    await page.getByRole('application').press('Enter');
    await expect.poll(() => page.evaluate(() => location.hash)).toMatch(/^#\/tasks\/212\?tab=output&task=\d+$/);
    await page.goBack();
    await page.getByRole('button', { name: 'Day', pressed: true }).waitFor();
    await page.context().close();
  }, 120_000);

  test('steps through the load chart of a machine by keyboard, with the values and time of each step', async () => {
    const { page } = await open({ name: 'load', route: '#/peers/studio-mac', ready: 'How busy it was' });
    const time = page.getByRole('slider', { name: 'Time' });
    await time.focus();
    await page.keyboard.press('ArrowLeft');
    expect(await time.getAttribute('aria-valuetext')).toMatch(
      /^\d\d:\d\d: processors \d+ %, memory [\d.]+ GiB, \d+ tasks?$/,
    );
    await page.getByRole('button', { name: 'Day' }).click();
    await time.focus();
    await page.keyboard.press('Home');
    for (let step = 0; step < 30; step += 1) await page.keyboard.press('ArrowRight');
    await page.getByText(/^\d\d:\d\d–\d\d:\d\d: asleep, off, or without Skein$/).waitFor();
    await page.context().close();
  }, 120_000);

  test('starts an outage drill by keyboard, after previewing its effects', async () => {
    const { page, complaints } = await open({ name: 'plug', route: '#/peers/render-box', ready: 'Pull the plug' });
    await page.getByRole('button', { name: 'Pull the plug…' }).press('Enter');
    const dialog = page.getByRole('dialog');
    await dialog.getByText('another machine takes over within seconds').waitFor();
    await page.keyboard.press('ArrowLeft');
    expect(await dialog.getByLabel('30 s').isChecked()).toBe(true);
    expect(await violationsOf(page)).toEqual([]);
    await page.keyboard.press('Enter');
    await dialog.waitFor({ state: 'detached' });
    expect(complaints).toEqual([]);
    await page.context().close();
  }, 120_000);

  test('loses no character typed right after the palette opens, even on a slow machine', async () => {
    const { page } = await open({ name: 'palette', route: '#/tasks', ready: 'Tasks' });
    const line = await page.context().newCDPSession(page);
    await line.send('Emulation.setCPUThrottlingRate', { rate: 20 });
    await page.keyboard.press('Control+k');
    await page.keyboard.type('attic');
    expect(await page.getByPlaceholder(/^A machine, a job/).inputValue()).toBe('attic');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.evaluate(() => location.hash), { timeout: 30_000 }).toMatch(/^#\/peers\/./);
    await page.context().close();
  }, 120_000);
});

/** Returns the page's accessibility violations of one axe rule, or of all rules if `rule` is null. */
async function violationsOf(page: Page, rule: string | null = null): Promise<unknown[]> {
  // Legacy mode avoids opening a second page and suffices without cross-origin frames. Only violations are collected,
  // because describing the passes takes a third of the time.
  const axe = new AxeBuilder({ page }).setLegacyMode().options({ resultTypes: ['violations'] });
  const { violations } = await (rule === null ? axe : axe.withRules(rule)).analyze();
  return violations.map((violation) => ({
    rule: violation.id,
    where: violation.nodes.slice(0, 5).map((node) => `${node.target.join(' ')}: ${node.failureSummary ?? ''}`),
  }));
}
