import type { ChildProcess } from 'node:child_process';
import { chromium, type Page } from 'playwright-core';
import type { Desktop } from '../../scripts/desktop/desktop.ts';
import { until } from '../../scripts/swarm/node-process.ts';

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

  page(): Promise<Page> {
    return (this.#page ??= this.#attach());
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

  async #attach(): Promise<Page> {
    const browser = await chromium.connectOverCDP(await this.addressOf('DevTools'), {
      noDefaults: true,
      timeout: hangMs,
    });
    const loaded = async () =>
      browser
        .contexts()[0]
        ?.pages()
        .find((page) => page.url().startsWith('app:')) ?? null;
    const page = await until('the page', hangMs, loaded);
    page.setDefaultTimeout(hangMs);
    return page;
  }
}
