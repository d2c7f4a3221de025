import { EventEmitter, once } from 'node:events';
import type { Menu, MenuItem, MessageBoxOptions } from 'electron';
import { expect } from 'vitest';
import { WebSocket } from 'ws';
import { until } from '../../scripts/swarm/node-process.ts';
import { installProbe, type Probe } from './main-process-probe.ts';
import { hangMs, RunningApp } from '../../scripts/desktop/running-app.ts';

type MenuName = keyof Probe['menus'];

interface Evaluation {
  readonly result: { readonly value?: unknown };
  readonly exceptionDetails?: unknown;
}

/** An app that was started with `--inspect-brk`, so that a test can read its menus and dialogs. */
export class InspectedApp extends RunningApp {
  /** Emits the inspector's events by their names, and its responses by their ids. */
  readonly #messages = new EventEmitter();
  #socket: WebSocket | undefined;
  #requests = 0;
  #answered = 0;

  /** Installs the probe, and lets the app start. */
  async resume(): Promise<this> {
    const socket = (this.#socket = new WebSocket(await this.addressOf('Debugger')));
    socket.on('message', (data: Buffer) => {
      const { id, method, result, error } = JSON.parse(data.toString()) as Record<string, unknown>;
      this.#messages.emit(String(id ?? method), result, error);
    });
    // A process does not exit while a debugger is attached.
    this.#messages.on('NodeRuntime.waitingForDisconnect', () => socket.close());
    await once(socket, 'open');
    await this.send('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true });
    await this.send('Debugger.enable');
    await Promise.all([once(this.#messages, 'Debugger.paused'), this.send('Runtime.runIfWaitingForDebugger')]);
    const electron = `process.getBuiltinModule('module').createRequire(process.execPath)('electron')`;
    await this.#evaluate(`void (globalThis.probe = (${installProbe.toString()})(${electron}))`, false);
    await this.send('Debugger.disable');
    return this;
  }

  async send(method: string, params: object = {}): Promise<unknown> {
    const id = ++this.#requests;
    this.#socket?.send(JSON.stringify({ id, method, params }));
    const [result, error] = await once(this.#messages, String(id), { signal: AbortSignal.timeout(hangMs) });
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }

  /** Runs a function in the main process. It sees only its arguments. */
  inMain<Args extends unknown[], Value>(
    work: (probe: Probe, ...args: Args) => Value,
    ...args: Args
  ): Promise<Awaited<Value>> {
    // The inspector interrupts whatever is running, so the work waits for a turn of its own.
    const call = `new Promise((resolve) => setTimeout(resolve)).then(() => (${work.toString()})(probe, ...${JSON.stringify(args)}))`;
    return this.#evaluate(call, true) as never;
  }

  /** The first argument of each call of a recorded method, oldest first. */
  recorded(method: string): Promise<unknown[]> {
    return this.inMain(({ calls }, name) => calls[name]?.map(([first]) => first) ?? [], method);
  }

  pageCount(): Promise<number> {
    return this.inMain(({ electron }) => electron.webContents.getAllWebContents().length);
  }

  async traySays(text: string): Promise<void> {
    await expect.poll(async () => (await this.recorded('setToolTip')).at(-1)).toContain(text);
  }

  /** The labels of a menu and its submenus. */
  labels(name: MenuName): Promise<string[]> {
    return this.inMain(({ menus }, which) => {
      const of = (menu?: Menu | null): string[] =>
        menu?.items.flatMap((item) => (item.visible ? [item.label, ...of(item.submenu)] : [])) ?? [];
      return of(menus[which]());
    }, name);
  }

  /** Waits for the enabled item with this path of labels, and activates it. */
  async pick(name: MenuName, ...labels: string[]): Promise<void> {
    const activate = ({ menus }: Probe, which: MenuName, path: string[]): true | null => {
      let menu: Menu | null | undefined = menus[which]();
      let item: MenuItem | undefined;
      for (const step of path) {
        item = menu?.items.find(({ label, enabled }) => label === step && enabled);
        menu = item?.submenu;
      }
      if (item === undefined) return null;
      setTimeout(item.click);
      return true;
    };
    await until(labels.join(' → '), hangMs, () => this.inMain(activate, name, labels));
  }

  async unansweredBoxes(): Promise<MessageBoxOptions[]> {
    return (await this.recorded('showMessageBox')).slice(this.#answered) as MessageBoxOptions[];
  }

  /** Waits for a message box, presses one of its buttons with the keyboard, and returns its text. */
  async answer(button: string): Promise<string> {
    const {
      message,
      detail,
      buttons = [],
    } = await until('a message box', hangMs, async () => (await this.unansweredBoxes())[0] ?? null);
    this.#answered += 1;
    expect(buttons).toContain(button);
    await this.inDialog(['key', ...buttons.slice(0, buttons.indexOf(button)).map(() => 'Tab'), 'Return']);
    return `${message} ${detail}`;
  }

  /** The window ids of the app's open dialogs, oldest first. */
  async #dialogs(): Promise<string[]> {
    const ids: string[] = [];
    for (const { id, pid } of await this.desktop.windows())
      if (pid === this.pid && (await this.desktop.run('xprop', '-id', id, '_NET_WM_WINDOW_TYPE')).includes('DIALOG'))
        ids.push(id);
    return ids;
  }

  /** Waits for a dialog, runs these commands of xdotool in it, and waits until it has closed. */
  async inDialog(...commands: readonly (readonly string[])[]): Promise<void> {
    const dialog = await until('a dialog', hangMs, async () => (await this.#dialogs()).at(-1) ?? null);
    await this.desktop.run('xdotool', 'windowactivate', '--sync', dialog);
    for (const command of commands) await this.desktop.run('xdotool', ...command);
    await expect.poll(() => this.#dialogs()).not.toContain(dialog);
  }

  async #evaluate(expression: string, awaitPromise: boolean): Promise<unknown> {
    const { result, exceptionDetails } = (await this.send('Runtime.evaluate', {
      expression,
      awaitPromise,
      returnByValue: true,
    })) as Evaluation;
    if (exceptionDetails !== undefined) throw new Error(JSON.stringify(exceptionDetails));
    return result.value;
  }
}
