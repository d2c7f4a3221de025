import type { ChildProcess } from 'node:child_process';
import { chromium, type Page } from 'playwright-core';
import type { Desktop } from './desktop.ts';
import { until } from '../swarm/node-process.ts';

export const hangMs = 60_000;

/** A process of the desktop app. The fuses block Playwright's own launcher, so it attaches to the debugging port. */
export class RunningApp {
  protected readonly desktop: Desktop;
  readonly #child: ChildProcess;
  #page: Promise<Page> | undefined;
  output = '';

  constructor(desktop: Desktop, argv: readonly string[], variables: Readonly<Record<string, string>> = {}) {
    this.desktop = desktop;
    this.#child = desktop.start([...argv, '--remote-debugging-port=0'], variables);
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.on('data', (chunk) => (this.output += String(chunk)));
  }

  get pid(): number {
    return this.#child.pid ?? NaN;
  }

  /** A window that is opened again has a new page. */
  page(): Promise<Page> {
    return (this.#page ??= this.#attach());
  }

  /** Clicks an entry of the navigation. */
  async visit(name: string): Promise<Page> {
    const page = await this.page();
    await page.getByRole('navigation').getByRole('link', { name }).first().click();
    return page;
  }

  /** Waits for the window, and returns its id. */
  windowId(): Promise<string> {
    const find = async () => (await this.desktop.windows()).find(({ pid }) => pid === this.pid)?.id ?? null;
    return until('the window', hangMs, find);
  }

  async closeWindow(): Promise<void> {
    await this.desktop.run('wmctrl', '-ic', await this.windowId());
    await until('the window to close', hangMs, async () => !(await this.isShown()) || null);
  }

  /** Presses keys as a keyboard does, so that the menu's shortcuts get them. */
  async press(...keys: readonly string[]): Promise<void> {
    await this.desktop.run('xdotool', 'windowactivate', '--sync', await this.windowId(), 'key', ...keys);
  }

  async sees(text: string): Promise<void> {
    await (await this.page()).getByText(text).filter({ visible: true }).first().waitFor();
  }

  async click(button: string | RegExp): Promise<void> {
    await (await this.page()).getByRole('button', { name: button, exact: true }).click();
  }

  /** Whether the window manager has a window of this process. */
  async isShown(): Promise<boolean> {
    return (await this.desktop.windows()).some(({ pid }) => pid === this.pid);
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Waits until the app exits, and returns its exit code or signal. */
  ended(): Promise<number | string> {
    return until('the app to exit', hangMs, async () => this.#child.exitCode ?? this.#child.signalCode);
  }

  /** Waits until the app prints the address of a debugger, and forwards it. */
  protected async addressOf(name: 'DevTools' | 'Debugger'): Promise<string> {
    const pattern = new RegExp(`${name} listening on (\\S+)\n`);
    const printed = async () => pattern.exec(this.output)?.[1] ?? Promise.reject(new Error(this.output));
    return this.desktop.forward(await until(name, hangMs, printed));
  }

  /** Playwright can hang on a page that is still being created, so it is attached only while one has a title. */
  async #attach(): Promise<Page> {
    const address = await this.addressOf('DevTools');
    await until('the page', hangMs, async () => {
      const targets = await fetch(`http://${new URL(address).host}/json/list`);
      return ((await targets.json()) as { title: string }[]).find(({ title }) => title.endsWith('Skein')) ?? null;
    });
    const browser = await chromium.connectOverCDP(address, { noDefaults: true, timeout: hangMs });
    const page = await until('its target', hangMs, async () => browser.contexts()[0]?.pages()[0] ?? null);
    page.setDefaultTimeout(hangMs);
    return page.once('close', () => {
      this.#page = undefined;
      void browser.close();
    });
  }
}
