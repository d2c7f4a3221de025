import { failureOf } from '../../../shared/contract/client.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { isOwnHold } from '../../../shared/domain/lock-status.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import type { App } from '../../state/app.svelte.ts';
import { formatRoute } from '../../state/router.svelte.ts';

/** Whether the lock was taken by hand on this machine. A wait for it would never end. */
export function holdsLock({ locks, overview }: App, name: string): boolean {
  const holders = locks.view?.locks.find((each) => each.name === name)?.holders ?? [];
  return holders.some((holder) => isOwnHold(holder, overview.view?.self.id));
}

/** Takes a lock, waiting for it if necessary, and tells the user when it is theirs, whatever page they are on by then. */
export async function requestLock(app: App, name: string, label: string): Promise<void> {
  const lock = app.locks.view?.locks.find((each) => each.name === name);
  // The page of a closed window exists only until the attempt ends.
  await app.notices.attempt(async () => {
    const onInterrupted = (): void =>
      app.notices.good(t('locks.waitInterrupted', { name }), t('locks.waitInterruptedHint'));
    const isGranted = await app.lockRequests
      .acquire(app, { name, label, permits: lock?.permits ?? null, onInterrupted })
      .catch((error: unknown) => {
        const { code, message, hint } = failureOf(error);
        throw failureError(code, t('locks.waitEnded', { name, reason: translated(message) }), hint, error);
      });
    if (!isGranted) return;
    const title = t('locks.acquired', { name });
    const hint = t('locks.acquiredHint');
    app.notices.good(title, hint);
    app.news.tell({
      kind: 'locks',
      title,
      body: hint,
      route: formatRoute({ place: 'locks', item: name, filters: {} }),
    });
  });
}
