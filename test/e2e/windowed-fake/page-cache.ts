import type { Page } from 'playwright-core';
import type { Screen } from './screens.ts';

export interface OpenedPage {
  readonly page: Page;
  /** All errors that the page has reported since it started loading, including Content Security Policy violations. */
  readonly complaints: string[];
}

/**
 * Reuses a page for the next screen with the same data, because loading a new one takes ten times as long. Only one
 * page is cached, because idle pages still use CPU.
 */
export class PageCache {
  readonly #open: (screen: Screen) => Promise<OpenedPage>;
  #cached: (OpenedPage & { readonly variant: string | undefined }) | null = null;

  constructor(open: (screen: Screen) => Promise<OpenedPage>) {
    this.#open = open;
  }

  async show(screen: Screen, inspect: (opened: OpenedPage) => Promise<void>): Promise<void> {
    const { page, complaints } = this.#take(screen) ?? (await this.#open(screen));
    await page.evaluate(async (route) => {
      location.hash = route;
      // After two frames, the previous screen is gone.
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    }, screen.route);
    await inspect({ page, complaints });
    const before = this.#cached;
    this.#cached = { page, complaints, variant: screen.variant };
    await before?.page.context().close();
  }

  #take({ variant }: Screen): OpenedPage | null {
    const cached = this.#cached;
    if (cached === null || cached.variant !== variant) return null;
    this.#cached = null;
    return cached;
  }
}
