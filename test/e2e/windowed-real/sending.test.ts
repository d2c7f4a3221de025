import { randomBytes } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRenderer } from '../../../scripts/build/build-renderer.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';
import { hasChromium, openBrowser } from '../windowed-fake/browser.ts';
import { RealWindow } from './real-window.ts';

describe.skipIf(!hasChromium)('sending between the windows of two machines', () => {
  let browser: Browser;
  let swarm: LocalSwarm;
  let ada: RealWindow;
  let ben: RealWindow;
  const downloads = (name: string): string => join(swarm.folder, 'ben', 'person', 'Downloads', name);

  beforeAll(async () => {
    const ui = await buildRenderer();
    const build = (name: string, home: string): NodeProcess => {
      const environment = { HOME: join(home, 'person'), XDG_CONFIG_HOME: '' };
      return new NodeProcess({ name, home, environment, flags: ['--ui', ui] });
    };
    swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'], build });
    for (const { home } of swarm.nodes) await mkdir(join(home, 'person'));
    browser = await openBrowser();
    const [first, second] = swarm.nodes;
    ada = await RealWindow.open(browser, first?.address ?? '');
    ben = await RealWindow.open(browser, second?.address ?? '');
    await ada.sees('Activity');
    await ben.sees('Activity');
  }, 240_000);

  afterAll(async () => {
    await browser?.close();
    await swarm?.dispose();
  }, 60_000);

  it('transfers a file and a text chosen on the page, once the recipient accepts', async () => {
    const bytes = randomBytes(3_500_000);
    await ada.go('#/send');
    await ada.page
      .getByLabel('Files to send')
      .setInputFiles({ name: 'Straße 1.jpg', mimeType: 'image/jpeg', buffer: bytes });
    await ada.page.getByRole('textbox', { name: 'Text' }).fill('the code is 4711');
    await ada.page.getByRole('button', { name: 'Send: ben' }).click();
    await ben.sees('the code is 4711');
    await ada.sees('Waiting for ben to accept');
    await ben.page.getByRole('button', { name: 'Accept', exact: true }).click();
    await ben.sees(`In ${join(swarm.folder, 'ben', 'person', 'Downloads')}`);
    expect((await readFile(downloads('Straße 1.jpg'))).equals(bytes)).toBe(true);
    await ada.sees('Taken');
  }, 120_000);

  it('immediately sends files dropped on a machine', async () => {
    const dropped = await ada.page.evaluateHandle(() => {
      const transfer = new DataTransfer();
      transfer.items.add(new File(['dropped'], 'dropped.txt'));
      return transfer;
    });
    await ada.page
      .getByRole('region', { name: 'To whom' })
      .getByRole('listitem')
      .filter({ hasText: 'ben' })
      .first()
      .dispatchEvent('drop', { dataTransfer: dropped });
    await ben.page.getByRole('button', { name: 'Always accept from ada' }).click();
    await until('the file', 30_000, () => readFile(downloads('dropped.txt'), 'utf8').catch(() => null));
    expect([...ada.consoleErrors, ...ben.consoleErrors]).toEqual([]);
  }, 120_000);
});
