import { join } from 'node:path';
import { Menu, nativeImage, nativeTheme, Tray, type NativeImage } from 'electron';
import { trayMenu, type TrayActions } from './tray-menu.ts';
import { trayShape, trayStatus, type TrayModel, type TrayShape } from './tray-model.ts';

const isMac = process.platform === 'darwin';

/** The app's tray icon and its menu. */
export class AppTray {
  readonly #tray: Tray;
  readonly #images: string;
  readonly #actions: TrayActions;
  #model: TrayModel = { node: { kind: 'starting' }, glance: null };
  #shown = '';
  #menu: Menu | null = null;
  readonly #repaint = (): void => this.#tray.setImage(this.#image(trayShape(this.#model)));

  /** `images` is the folder of tray icons. */
  constructor(images: string, actions: TrayActions) {
    this.#images = images;
    this.#actions = actions;
    this.#tray = new Tray(this.#image('offline'));
    const showMenu = (): void => this.#tray.popUpContextMenu(this.#menu ?? undefined);
    this.#tray.on('click', ({ ctrlKey }) => (isMac && ctrlKey === true ? showMenu() : this.#actions.open('')));
    if (isMac) this.#tray.on('right-click', showMenu);
    nativeTheme.on('updated', this.#repaint);
    this.show(this.#model);
  }

  /** Updates the icon and menu, but only if they would change, because rebuilding closes an open menu. */
  show(model: TrayModel): void {
    this.#model = model;
    const nowMs = Date.now();
    const entries = trayMenu(model, this.#actions, nowMs);
    const appearance = JSON.stringify([trayShape(model), entries]);
    if (appearance === this.#shown || this.#tray.isDestroyed()) return;
    this.#shown = appearance;
    this.#repaint();
    this.#tray.setToolTip(trayStatus(model, nowMs));
    this.#menu = Menu.buildFromTemplate(entries);
    // On macOS a context menu also opens on a left click, over the window that the click has just shown.
    if (!isMac) this.#tray.setContextMenu(this.#menu);
  }

  remove(): void {
    nativeTheme.removeListener('updated', this.#repaint);
    this.#tray.destroy();
  }

  #image(shape: TrayShape): NativeImage {
    // Electron makes a template image of a file whose name ends in “Template”.
    return nativeImage.createFromPath(join(this.#images, trayImageName(shape, process.platform, isPanelDark())));
  }
}

/** The Windows taskbar has a theme of its own, and GNOME's top bar is dark in every theme. */
const isPanelDark = (): boolean =>
  process.platform === 'win32'
    ? nativeTheme.shouldUseDarkColorsForSystemIntegratedUI
    : nativeTheme.shouldUseDarkColors || /GNOME/i.test(process.env['XDG_CURRENT_DESKTOP'] ?? '');

/** macOS tints a template image itself; other platforms get separate images for dark and light panels. */
export function trayImageName(shape: TrayShape, platform: NodeJS.Platform, onDark: boolean): string {
  if (platform === 'darwin') return `${shape}Template.png`;
  return `${shape}-${onDark ? 'on-dark' : 'on-light'}.${platform === 'win32' ? 'ico' : 'png'}`;
}
