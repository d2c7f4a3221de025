/** Questions to a Linux desktop that Electron cannot ask. */
import { execFile } from 'node:child_process';

/** Returns the printed reply: empty after an error, and null where `dbus-send` is not installed. */
function call(service: string, method: string, timeoutMs: number, ...args: string[]): Promise<string | null> {
  const target = [`--dest=${service}`, `/${service.replaceAll('.', '/')}`, `${service}.${method}`];
  return new Promise((resolve) => {
    execFile('dbus-send', ['--print-reply', `--reply-timeout=${timeoutMs}`, ...target, ...args], (error, reply) =>
      resolve(error?.code === 'ENOENT' ? null : reply),
    );
  });
}

/** Waits until the notification service answers. Null if there is none, or if it hangs for minutes. */
export async function notificationService(): Promise<{ readonly readsMarkup: boolean } | null> {
  const reply = await call('org.freedesktop.Notifications', 'GetCapabilities', 300_000);
  return reply === '' ? null : { readsMarkup: reply?.includes('"body-markup"') ?? true };
}

export async function hasStatusNotifier(): Promise<boolean> {
  const reply = await call('org.freedesktop.DBus', 'NameHasOwner', 2_000, 'string:org.kde.StatusNotifierWatcher');
  return reply?.includes('boolean true') === true;
}
