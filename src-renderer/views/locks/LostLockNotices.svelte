<script lang="ts">
  import { untrack } from 'svelte';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';

  /** Renders nothing; says when a lock that was taken by hand is forced away, because only the user can stop that work. */
  const app = useApp();
  let held: readonly { name: string; token: number; owner: string }[] = [];

  function announceLosses(locks: readonly Lock[], self: string): void {
    for (const { name, token, owner } of held) {
      const history = locks.find((lock) => lock.name === name)?.history;
      const ended = history?.find((past) => past.token === token && past.owner === owner);
      if (ended?.cause !== 'forced') continue;
      const message = t('locks.lost', { name, remark: ended.remark });
      const hint = t('locks.lostHint');
      app.notices.bad({ code: 'precondition-failed', message, hint });
    }
    held = locks.flatMap(({ name, holders }) =>
      holders.flatMap(({ node, keeps, token, owner }) => (keeps && node.id === self ? { name, token, owner } : [])),
    );
  }

  $effect(() => {
    const locks = app.locks.view?.locks;
    const self = app.overview.view?.self.id;
    if (locks !== undefined && self !== undefined) untrack(() => announceLosses(locks, self));
  });
</script>
