import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import type { Browser, Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { docsScreenshotFolder } from '../screenshot-folders.ts';

const pictures = docsScreenshotFolder('windowed-real');

/** A browser page served by a real node, with the errors and warnings that it reports. */
export class RealWindow {
  /** Total time spent on screenshots in all windows, so that timing tests can subtract it. */
  static screenshotTimeMs = 0;
  readonly page: Page;
  readonly consoleErrors: string[] = [];
  clicks = 0;

  private constructor(page: Page) {
    this.page = page;
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') this.consoleErrors.push(message.text());
    });
    page.on('pageerror', (error) => this.consoleErrors.push(error.message));
  }

  /** Opens the one-time address that a node announced. */
  static async open(browser: Browser, address: string): Promise<RealWindow> {
    const context = await browser.newContext({
      viewport: { width: 1_280, height: 800 },
      colorScheme: 'light',
      reducedMotion: 'reduce',
      locale: 'en-GB',
    });
    const window = new RealWindow(await context.newPage());
    await window.page.goto(address);
    return window;
  }

  async go(route: string): Promise<void> {
    await this.page.evaluate((hash) => (location.hash = hash), route);
  }

  async sees(text: string | RegExp, withinMs = 60_000): Promise<void> {
    await expect(this.page.getByText(text).first().waitFor({ timeout: withinMs })).resolves.toBeUndefined();
  }

  async click(button: string | RegExp, within: Locator | Page = this.page): Promise<void> {
    this.clicks += 1;
    await within.getByRole('button', { name: button }).click({ timeout: 60_000 });
  }

  /** Drags files or folders from the disk onto the navigation rail. */
  async drop(...files: string[]): Promise<void> {
    const session = await this.page.context().newCDPSession(this.page);
    const data = { items: [], files, dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: 100, y: 500, data });
  }

  press(...keys: readonly string[]): Promise<void> {
    return keys.reduce((before, key) => before.then(() => this.page.keyboard.press(key)), Promise.resolve());
  }

  /** Returns the focused element's name, as a screen reader would announce it. */
  focused(): Promise<string> {
    return this.page.evaluate(() => {
      const element = document.activeElement;
      return element?.getAttribute('aria-label') ?? element?.textContent?.trim() ?? '';
    });
  }

  /** Saves a screenshot in both themes, and returns the accessibility violations in the light theme. */
  async screenshot(name: string): Promise<readonly string[]> {
    const from = performance.now();
    for (const theme of ['dark', 'light'] as const) {
      await this.page.emulateMedia({ colorScheme: theme, reducedMotion: 'reduce' });
      // Wait for the theme's transitions to end; until then, parts of the page still have the other theme's colours.
      await this.page.evaluate(async () => {
        await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
        const moving = document.getAnimations().map((animation) => animation.finished.catch(() => null));
        await Promise.race([Promise.all(moving), new Promise((resolve) => setTimeout(resolve, 1_000))]);
      });
      // Passing notices would cover the page.
      const showNotices = (opacity: string) =>
        this.page
          .locator('section.stack')
          .evaluateAll((all, value) => all.forEach(({ style }) => (style.opacity = value)), opacity);
      await showNotices('0');
      await this.page.screenshot({ path: join(pictures, `${name}-${theme}.png`) });
      await showNotices('');
    }
    const violations = await accessibilityViolations(this.page);
    RealWindow.screenshotTimeMs += performance.now() - from;
    return violations;
  }

  /** Like `screenshot`, and with `SKEIN_ALL_SCREENS` also at the width of a phone. */
  async inspect(name: string): Promise<void> {
    expect.soft(await this.screenshot(name), name).toEqual([]);
    if (process.env['SKEIN_ALL_SCREENS'] === undefined) return;
    await this.page.setViewportSize({ width: 420, height: 800 });
    expect.soft(await this.screenshot(`${name}-narrow`), name).toEqual([]);
    await this.page.setViewportSize({ width: 1_280, height: 800 });
  }

  close(): Promise<void> {
    return this.page.context().close();
  }
}

async function accessibilityViolations(page: Page): Promise<string[]> {
  // Legacy mode opens no second page, and suffices without cross-origin frames.
  const { violations } = await new AxeBuilder({ page })
    .setLegacyMode()
    .options({ resultTypes: ['violations'] })
    .withTags(['wcag2a', 'wcag2aa', 'wcag21aa', 'wcag22aa'])
    .analyze();
  return violations.map(
    (violation) => `${violation.id} at ${violation.nodes.map((node) => node.target.join(' ')).join(', ')}`,
  );
}
