import { join } from 'node:path';
import { Menu, nativeImage, nativeTheme, Tray } from 'electron';
import { trayMenu, type TrayActions } from './tray-menu.ts';
import { trayShape, trayStatus, type TrayModel, type TrayShape } from './tray-model.ts';

/**
 * The app's tray icon and its menu. On macOS and Windows the menu is built when it opens. A Linux panel needs it in
 * advance and closes it with each change, so there it has no counts.
 */
export class AppTray {
  readonly #tray: Tray;
  readonly #images: string;
  readonly #actions: TrayActions;
  #model: TrayModel = { node: { kind: 'starting' }, summary: null };
  #shown = { image: '', toolTip: '', menu: '' };
  /** Keeps an open menu from being garbage-collected. */
  #popup: Menu | undefined;
  readonly #repaint = (): void => this.show(this.#model);

  /** `images` is the folder of tray icons. */
  constructor(images: string, actions: TrayActions) {
    this.#images = images;
    this.#actions = actions;
    this.#tray = new Tray(nativeImage.createFromPath(join(images, imageName('offline'))));
    this.#tray.on('click', ({ ctrlKey }) =>
      process.platform === 'darwin' && ctrlKey === true ? this.#popUp() : actions.open(''),
    );
    this.#tray.on('right-click', () => this.#popUp());
    nativeTheme.on('updated', this.#repaint);
    this.#repaint();
  }

  show(model: TrayModel): void {
    if (this.#tray.isDestroyed()) return;
    const entries = process.platform === 'linux' ? trayMenu(model, this.#actions, { hasCounts: false }) : null;
    const image = join(this.#images, imageName(trayShape(model)));
    const toolTip = trayStatus(model, { hasCounts: true });
    const menu = JSON.stringify(entries);
    if (image !== this.#shown.image) this.#tray.setImage(nativeImage.createFromPath(image));
    if (toolTip !== this.#shown.toolTip) this.#tray.setToolTip(toolTip);
    if (menu !== this.#shown.menu && entries !== null) this.#tray.setContextMenu(Menu.buildFromTemplate(entries));
    this.#model = model;
    this.#shown = { image, toolTip, menu };
  }

  /** Unlike the Dock's badge, a text in the menu bar needs no permission. */
  setBadge(text: string): void {
    if (process.platform === 'darwin' && !this.#tray.isDestroyed()) this.#tray.setTitle(text);
  }

  remove(): void {
    nativeTheme.removeListener('updated', this.#repaint);
    this.#tray.destroy();
  }

  #popUp(): void {
    this.#popup = Menu.buildFromTemplate(trayMenu(this.#model, this.#actions, { hasCounts: true }));
    this.#tray.popUpContextMenu(this.#popup);
  }
}

/**
 * macOS tints an image whose name ends in “Template”, and Windows reports its taskbar's theme. Nothing tells the colour
 * of a Linux panel, so that image has a background of its own.
 */
function imageName(shape: TrayShape): string {
  if (process.platform === 'darwin') return `${shape}Template.png`;
  if (process.platform !== 'win32') return `${shape}-tile.png`;
  return `${shape}-${nativeTheme.shouldUseDarkColorsForSystemIntegratedUI ? 'on-dark' : 'on-light'}.ico`;
}
