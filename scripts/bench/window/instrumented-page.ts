import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, CDPSession, Page } from 'playwright-core';
import { quantile, round } from '../measure.ts';

export interface FrameStats {
  readonly p50Ms: number;
  readonly p95Ms: number;
  readonly longestMs: number;
  /** WebSocket traffic received from the node process. */
  readonly kilobytesPerSecond: number;
  readonly heapMegabytes: number;
}

/** A user action on the page, and the condition that shows its result. */
export interface PageInteraction {
  /** Selector of the element to click, type into or choose from. */
  readonly at: string;
  readonly types?: string;
  /** A selector, and the text that its element contains once the action has taken effect. */
  readonly shows: readonly [string, string];
}

const interactionTimeoutMs = 30_000;

/** A browser page with measurements of latency, frame times, traffic and memory. */
export class InstrumentedPage {
  readonly page: Page;
  readonly #session: CDPSession;
  #receivedBytes = 0;

  private constructor(page: Page, session: CDPSession) {
    this.page = page;
    this.#session = session;
    page.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => (this.#receivedBytes += Buffer.byteLength(payload))),
    );
  }

  /** Opens the one-time address that a node announced. */
  static async open(browser: Browser, address: string): Promise<InstrumentedPage> {
    const page = await browser.newPage({ viewport: { width: 1_280, height: 800 } });
    const watched = new InstrumentedPage(page, await page.context().newCDPSession(page));
    await page.goto(address);
    await page.waitForSelector('nav a');
    return watched;
  }

  /** Reloads the app on the overview page. */
  async reset(): Promise<void> {
    await this.page.evaluate(() => (location.hash = '#/overview'));
    await this.page.reload();
    await this.page.waitForSelector('nav a');
  }

  /** Performs an interaction and returns the milliseconds until its result is painted. */
  async time({ at, types = '', shows }: PageInteraction): Promise<number> {
    await this.page.waitForSelector(at);
    const took = await this.page.evaluate(
      async ({ at, types, shows: [where, text], withinMs }) => {
        const frame = (): Promise<number> => new Promise((resolve) => requestAnimationFrame(resolve));
        const element = document.querySelector<HTMLInputElement>(at);
        const from = performance.now();
        if (types === '') element?.click();
        else if (element !== null) {
          element.value = types;
          for (const type of ['input', 'change']) element.dispatchEvent(new Event(type, { bubbles: true }));
        }
        while (document.querySelector(where)?.textContent.includes(text) !== true) {
          if (performance.now() - from > withinMs) return null;
          await frame();
        }
        await frame();
        return performance.now() - from;
      },
      { at, types, shows, withinMs: interactionTimeoutMs },
    );
    if (took === null) throw new Error(`${shows[0]} did not show “${shows[1]}” within ${interactionTimeoutMs} ms`);
    return round(took, 0);
  }

  /** Records frame times for `forMs`, scrolling with the mouse wheel if `scrolls` is set. */
  async frames(forMs: number, scrolls = false): Promise<FrameStats> {
    const before = this.#receivedBytes;
    const gaps = this.page.evaluate(
      (forMs) =>
        new Promise<number[]>((resolve) => {
          const gaps: number[] = [];
          const begun = performance.now();
          let last = begun;
          const next = (now: number): void => {
            gaps.push(now - last);
            last = now;
            if (now - begun < forMs) requestAnimationFrame(next);
            else resolve(gaps.slice(1));
          };
          requestAnimationFrame(next);
        }),
      forMs,
    );
    let over = false;
    const measured = gaps.finally(() => (over = true));
    await this.page.mouse.move(640, 500);
    for (let turn = 0; scrolls && !over; turn++) {
      await this.page.mouse.wheel(0, turn % 40 < 20 ? 120 : -120);
      await this.page.waitForTimeout(50);
    }
    const found = await measured;
    const bytes = this.#receivedBytes - before;
    return {
      p50Ms: round(quantile(found, 0.5), 1),
      p95Ms: round(quantile(found, 0.95), 1),
      longestMs: round(Math.max(...found), 0),
      kilobytesPerSecond: round(bytes / forMs, 0),
      heapMegabytes: await this.#heapMegabytes(),
    };
  }

  /** Runs `work` while recording a CPU profile of the page for the browser's developer tools, unless `folder` is null. */
  async profiled<Value>(folder: string | null, name: string, work: () => Promise<Value>): Promise<Value> {
    if (folder === null) return work();
    await this.#session.send('Profiler.enable');
    await this.#session.send('Profiler.start');
    const value = await work();
    const { profile } = await this.#session.send('Profiler.stop');
    await writeFile(join(folder, `page-${name}.cpuprofile`), JSON.stringify(profile));
    return value;
  }

  async #heapMegabytes(): Promise<number> {
    await this.#session.send('HeapProfiler.collectGarbage');
    const { usedSize } = await this.#session.send('Runtime.getHeapUsage');
    return round(usedSize / 1e6, 0);
  }
}
