<script lang="ts">
  import { untrack } from 'svelte';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { isOwnHold } from '../../../shared/domain/lock-status.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { StoredValue } from '../../state/stored-value.svelte.ts';

  /** Renders nothing; says when a lock that was taken by hand is forced away, because only the user can stop that work. */
  const app = useApp();
  /** The holds that the window last saw. They are stored, since a lock can be lost while no page is open. */
  const held = new StoredValue<readonly { name: string; token: number; owner: string }[]>('localStorage', 'heldLocks');

  function describeLoss(name: string, { forced, remark }: Lock['history'][number]): string {
    if (forced === undefined) return t('locks.lost', { name, remark });
    const headline = t('locks.takenAwayBy', { by: forced.by, name });
    return forced.reason === '' ? headline : `${headline}\n${t('locks.quotedReason', { reason: forced.reason })}`;
  }

  function announceLosses(locks: readonly Lock[], self: string): void {
    for (const { name, token, owner } of held.value ?? []) {
      const history = locks.find((lock) => lock.name === name)?.history;
      const ended = history?.find((past) => past.token === token && past.owner === owner);
      if (ended?.cause !== 'forced') continue;
      app.notices.withdraw(t('locks.acquired', { name }));
      const message = describeLoss(name, ended);
      const hint = t('locks.lostHint');
      app.notices.bad({ code: 'precondition-failed', message, hint });
    }
    const now = locks.flatMap(({ name, holders }) =>
      holders.filter((holder) => isOwnHold(holder, self)).map(({ token, owner }) => ({ name, token, owner })),
    );
    if (JSON.stringify(now) !== JSON.stringify(held.value)) held.value = now;
  }

  $effect(() => {
    const locks = app.locks.view?.locks;
    const self = app.overview.view?.self.id;
    if (locks !== undefined && self !== undefined) untrack(() => announceLosses(locks, self));
  });
</script>
