import { app, nativeImage, Notification } from 'electron';
import { escapeControls } from '../../../shared/domain/escape-controls.ts';
import { bodyCharsMax, titleCharsMax, type SystemNotification } from '../../../shared/domain/notification.ts';
import type { Preferences } from './preferences.ts';
import { notificationService } from './session-bus.ts';

const referencesMax = 50;

interface NotifierOptions {
  readonly preferences: Preferences;
  readonly icon: string;
  readonly isWindowFocused: () => boolean;
  readonly open: (route: string) => void;
  readonly onBadge: (text: string) => void;
}

/** Shows system notifications while the user does not look at the window. */
export class Notifier {
  readonly #options: NotifierOptions;
  /** One that is garbage-collected no longer reports clicks. */
  readonly #references: Notification[] = [];
  #service: ReturnType<typeof notificationService> | null = null;
  #unseen = 0;

  constructor(options: NotifierOptions) {
    this.#options = options;
    app.on('browser-window-focus', () => this.#setBadge(0));
    // Electron asks macOS for permission at this first call. A notification that is shown before the user has answered is lost.
    if (process.platform === 'darwin') Notification.isSupported();
  }

  /** Returns whether it was passed to the system. It is removed again when `settled` resolves. */
  async show({ kind, title, body, route }: SystemNotification, settled?: Promise<void>): Promise<boolean> {
    const { preferences, icon, isWindowFocused, open } = this.#options;
    if (preferences.values.muted.includes(kind ?? '') || isWindowFocused() || !Notification.isSupported()) return false;
    const service = await this.#awaitService();
    if (service === null) return false;
    const text = escapeControls(body.slice(0, bodyCharsMax), '\n');
    const notification = new Notification({
      title: escapeControls(title.slice(0, titleCharsMax)),
      body: service.readsMarkup ? escapeMarkup(text) : text,
      // The other systems add the app's icon themselves.
      ...(process.platform === 'linux' && { icon: nativeImage.createFromPath(icon).resize({ width: 64 }) }),
    });
    notification.on('click', () => open(route));
    // Since Electron 42, macOS may refuse the notifications of an app without a certificate.
    notification.on('failed', () => {
      this.#setBadge(this.#unseen + 1);
      app.dock?.bounce();
    });
    if (this.#references.push(notification) > referencesMax) this.#references.shift();
    notification.show();
    void settled?.then(async () => {
      if ((await this.#awaitService()) !== null) notification.close();
    });
    return true;
  }

  /** On Linux, Electron calls the service synchronously, and would freeze the app for as long as that hangs. */
  async #awaitService(): ReturnType<typeof notificationService> {
    if (process.platform !== 'linux') return { readsMarkup: false };
    return (this.#service ??= notificationService().finally(() => (this.#service = null)));
  }

  #setBadge(unseen: number): void {
    this.#unseen = unseen;
    const text = unseen === 0 ? '' : String(unseen);
    app.dock?.setBadge(text);
    this.#options.onBadge(text);
  }
}

const escapeMarkup = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
