/** Stands in for `Menu` and `Tray`: see `lib/browser/api/menu.ts` and `shell/browser/ui/tray_icon_cocoa.mm` in Electron. */
import { EventEmitter } from 'node:events';
import { existsSync } from 'node:fs';
import { requirePlatform, requireReady } from './app.ts';
import { record } from './recorded-calls.ts';

interface Entry {
  readonly label?: string;
  readonly role?: string;
  readonly type?: string;
  readonly enabled?: boolean;
  readonly visible?: boolean;
  readonly submenu?: readonly Entry[];
  readonly click?: () => void;
}

const macRoles =
  /^(appMenu|services|hide|hideOthers|unhide|front|zoom|showSubstitutions|toggleSmart.*|toggleTextReplacement|st(art|op)Speaking)$/;

function check({ label, role, type, submenu = [] }: Entry): void {
  // Electron would accept a role alone, and label it in English.
  if (label === undefined && type !== 'separator') throw new TypeError(`the menu item ${role ?? ''} has no label`);
  if (macRoles.test(role ?? '')) requirePlatform(`the role ${role ?? ''}`, 'darwin');
  submenu.forEach(check);
}

const labelsOf = (entries: readonly Entry[]): unknown[] =>
  entries
    .filter(({ visible }) => visible !== false)
    .map((entry) => (entry.submenu === undefined ? (entry.label ?? '—') : [entry.label, labelsOf(entry.submenu)]));

export class Menu {
  static popped: Menu | null = null;
  readonly entries: readonly Entry[];

  private constructor(entries: readonly Entry[]) {
    this.entries = entries;
  }

  static buildFromTemplate(template: readonly Entry[]): Menu {
    template.forEach(check);
    return new Menu(template);
  }

  static setApplicationMenu(): void {}

  popup(): void {
    Menu.popped = this;
    record('popup', labelsOf(this.entries));
  }

  /** Clicks the menu item at the given path of labels, outermost first. */
  pick(labels: readonly string[]): void {
    let found: Entry | undefined = { submenu: this.entries };
    for (const label of labels) found = found?.submenu?.find((one) => one.label === label && one.enabled !== false);
    if (found?.click === undefined) throw new Error(`the menu has no ${labels.join(' → ')}`);
    found.click();
  }
}

export const nativeImage = {
  /** Electron returns an empty image for a missing file, which would be an invisible icon. */
  createFromPath(path: string) {
    if (!existsSync(path)) throw new Error(`there is no image ${path}`);
    return { path };
  },
};

export class Tray extends EventEmitter {
  static current: Tray | null = null;
  #menu: Menu | null = null;
  #isDestroyed = false;

  constructor(image: { path: string }) {
    super();
    requireReady('Tray');
    Tray.current = this;
    this.setImage(image);
  }

  setImage(image: { path: string }): void {
    this.#record('tray-image', image.path);
  }
  setTitle(): void {
    requirePlatform('tray.setTitle', 'darwin');
  }
  setToolTip(text: string): void {
    this.#record('tray-tip', text);
  }
  setContextMenu(menu: Menu): void {
    this.#menu = menu;
    this.#record('tray-menu', labelsOf(menu.entries));
  }
  popUpContextMenu(menu = this.#menu): void {
    requirePlatform('tray.popUpContextMenu', 'darwin', 'win32');
    menu?.popup();
  }
  destroy(): void {
    this.#isDestroyed = true;
  }
  isDestroyed = (): boolean => this.#isDestroyed;

  /** Simulates a user's click. On macOS the context menu opens on a left click, never on a right click. */
  click(button: 'left' | 'right'): void {
    const isMac = process.platform === 'darwin';
    if (button === 'left') this.emit('click', { ctrlKey: false });
    else if (isMac || this.#menu === null) this.emit('right-click', {});
    if ((button === 'left') === isMac) this.#menu?.popup();
  }

  #record(what: string, value: unknown): void {
    if (this.#isDestroyed) throw new Error('Tray is destroyed');
    record(what, value);
  }
}
