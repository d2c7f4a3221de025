import type { SkeinClient } from '../../shared/contract/client.ts';
import {
  bodyCharsMax,
  notificationKinds,
  titleCharsMax,
  type NotificationKind,
  type SystemNotification,
} from '../../shared/domain/notification.ts';
import { NotificationDetector } from '../../shared/notifications/notification-detector.ts';

interface Store {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

const storeKey = 'skein.silent';

/** Shows operating system notifications while the window is in the background, through the desktop app or the browser. */
export class SystemNotifications {
  /** The notification permission. `open`: not requested yet. `none`: the browser does not support notifications. */
  leave = $state<'given' | 'open' | 'refused' | 'none'>('none');
  /** The kinds that the user has switched off. */
  silent = $state.raw<ReadonlySet<NotificationKind>>(new Set());
  readonly #page: Window;
  readonly #store: Store | null;
  #detector: NotificationDetector | undefined;

  constructor(page: Window, store: Store | null) {
    this.#page = page;
    this.#store = store;
    this.reload();
    this.#readPermission();
  }

  async ask(): Promise<void> {
    await Notification.requestPermission();
    this.#readPermission();
  }

  /** Reads the stored choices, which another window may have changed. */
  reload(): void {
    const stored = this.#store?.getItem(storeKey)?.split(' ') ?? [...this.silent];
    this.silent = new Set(notificationKinds.filter((kind) => stored.includes(kind)));
    this.#page.skein?.mute([...this.silent]);
  }

  set(kind: NotificationKind, on: boolean): void {
    this.silent = new Set(notificationKinds.filter((each) => (each === kind ? !on : this.silent.has(each))));
    this.#store?.setItem(storeKey, [...this.silent].join(' '));
    this.#page.skein?.mute([...this.silent]);
  }

  /** In a browser, notifies of what happens in the swarm until the signal aborts. The desktop app does that by itself. */
  async follow(client: SkeinClient, signal: AbortSignal): Promise<void> {
    if (this.#page.skein !== undefined || this.leave !== 'given') return;
    const detector = (this.#detector ??= new NotificationDetector(Date.now(), (each, settled) =>
      this.tell(each, settled),
    ));
    for await (const summary of await client.host.watch(undefined, { signal })) void detector.update(summary, client);
  }

  /** A browser's notification is removed when `settled` resolves. */
  tell({ kind, title, body, route }: SystemNotification, settled?: Promise<void>): void {
    if (kind !== undefined && this.silent.has(kind)) return;
    const head = title.slice(0, titleCharsMax);
    const text = body.slice(0, bodyCharsMax);
    const { skein, document } = this.#page;
    // The desktop app checks for itself whether its window has focus.
    if (skein !== undefined) return void skein.notify(head, text, route);
    if (this.leave !== 'given' || document.hasFocus()) return;
    const notification = new Notification(head, { body: text });
    notification.onclick = () => {
      this.#page.focus();
      if (route !== '') this.#page.location.hash = route;
      notification.close();
    };
    void settled?.then(() => notification.close());
  }

  #readPermission(): void {
    const has = 'Notification' in this.#page && this.#page.isSecureContext;
    this.leave =
      this.#page.skein !== undefined
        ? 'given'
        : !has
          ? 'none'
          : ({ granted: 'given', denied: 'refused', default: 'open' } as const)[Notification.permission];
  }
}
