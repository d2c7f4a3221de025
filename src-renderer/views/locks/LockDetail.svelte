<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatAgo, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { formatLockUsage, formatLockMode, formatLockWait, type LockHolderView } from './format-lock.ts';
  import LeaseLeft from './LeaseLeft.svelte';
  import LockState from './LockState.svelte';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import WaitForLock from './WaitForLock.svelte';

  const { lock, onrelease }: { lock: Lock; onrelease: (holder: LockHolderView) => void } = $props();
  const app = useApp();
  const now = $derived(app.clock.wallTime);
  const close = (): void => app.router.go('locks', null, app.router.route.filters);
  const why = $derived(app.canDecide ? '' : app.isObserver ? t('app.observerHint') : t('locks.forceReleaseNoMajority'));
  const waits = $derived(formatLockWait(lock));
  async function giveBack({ token }: LockHolderView): Promise<void> {
    const { name } = lock;
    try {
      await app.client.locks.release({ names: [name], token });
      app.notices.good(t('locks.released', { name }));
    } catch (error) {
      app.notices.bad(failureOf(error));
    }
  }
  const causes: Readonly<Record<string, string>> = {
    released: t('locks.gaveItBack'),
    forced: t('locks.takenAway'),
    'session-ended': t('locks.endedMachineGone'),
    'attempt-ended': t('locks.endedTaskOver'),
  };
  /**
   * The time left of a lock delay: as the coordinator counts it, or else estimated from the wall clock and marked with
   * ≈.
   */
  const delayWords = (delay: Lock['delays'][number]): string =>
    delay.leftMs === null
      ? `≈ ${formatAge(Math.max(0, delay.at + delay.delayMs - now))}`
      : formatAge(Math.max(0, delay.leftMs - (app.clock.elapsedMs - app.locks.receivedAtMs)));
</script>

<DetailPane title={lock.name} label={t('locks.details', { name: lock.name })} onclose={close}>
  <div class="flex flex-wrap items-center gap-2">
    <LockState {lock} />
    {#if lock.state !== 'free'}<span class="hint">{formatLockUsage(lock)}</span>{/if}
  </div>
  <WaitForLock {lock} />

  <div class="grid gap-2">
    <h3>{lock.holders.length === 1 ? t('locks.holder') : t('locks.holders')}</h3>
    {#each lock.holders as holder (`${holder.token} ${holder.node.id} ${holder.owner}`)}
      <section class="holder" aria-label={t('locks.heldBy', { name: holder.node.name })}>
        <div class="flex flex-wrap items-center gap-2">
          <strong>{holder.node.name}</strong>
          {#if formatLockMode(holder.mode, lock) !== ''}<span class="chip tone-accent"
              >{formatLockMode(holder.mode, lock)}</span
            >{/if}
          {#if !holder.reachable}<span class="chip tone-warn">{t('locks.notReachable')}</span>{/if}
          <span class="hint">{holder.label}</span>
        </div>
        <dl class="facts">
          <dt>{t('common.token')}</dt>
          <dd class="tabular-nums">{formatNumber(holder.token)}</dd>
          <dt>{t('locks.heldSince')}</dt>
          <dd>{formatClock(holder.since, now)} <span class="hint">({formatAge(now - holder.since)})</span></dd>
          <dt>{t('locks.leaseLeft')}</dt>
          <dd><LeaseLeft {lock} {holder} /></dd>
          {#if holder.delayMs > 0}<dt>{t('locks.ifLost')}</dt>
            <dd>{t('locks.lockDelay', { age: formatAge(holder.delayMs) })}</dd>{/if}
        </dl>
        <div class="flex flex-wrap gap-2">
          {#if holder.keeps && holder.node.id === app.overview.view?.self.id}<button
              type="button"
              class="button button-primary button-small"
              disabled={!app.canDecide}
              onclick={() => void giveBack(holder)}>{t('locks.giveItBack')}</button
            >{:else}
            <button
              type="button"
              class="button button-danger button-small"
              disabled={!app.canDecide}
              onclick={() => onrelease(holder)}
              aria-describedby={why === '' ? undefined : 'why-not'}>{t('locks.takeItAwayAction')}</button
            >{/if}
        </div>
      </section>
    {:else}
      <p class="hint">
        {lock.delays.length > 0 ? t('locks.delayedHint') : t('locks.freeHint')}
      </p>
    {/each}
    {#if why !== '' && lock.holders.length > 0}<p class="hint" id="why-not">{why}</p>{/if}
  </div>

  {#if lock.delays.length > 0}
    <div class="grid gap-1">
      <h3>{t('locks.delayedPermits')}</h3>
      <ul class="list">
        {#each lock.delays as delay (`${delay.token} ${delay.at}`)}
          <li>
            <span class="place" title={t('common.token')}>{delay.token}</span><span class="grow"
              >{delay.node.name} <span class="hint">{t('locks.lostAgo', { ago: formatAgo(delay.at, now) })}</span></span
            ><span class="when">{t('common.timeLeft', { duration: delayWords(delay) })}</span>
          </li>
        {/each}
      </ul>
    </div>
  {/if}

  <div class="grid gap-1">
    <h3>{t('locks.waitingInOrder')}</h3>
    {#if waits !== ''}<p class="hint">{waits}</p>{/if}
    <ol class="list">
      {#each lock.waiters as waiter, at (`${waiter.node.id} ${waiter.owner}`)}
        <li>
          <span class="place">{at + 1}</span><span class="grow"
            >{waiter.node.name}
            {#if waiter.job !== undefined}<span class="chip">{t('common.jobTitle', { id: String(waiter.job) })}</span
              >{/if}
            {#if formatLockMode(waiter.mode, lock) !== ''}<span class="chip">{formatLockMode(waiter.mode, lock)}</span
              >{/if}
            <span class="hint">{waiter.label}</span>
            {#if waiter.names.length > 1}<span class="hint"
                >· {t('locks.togetherWith', {
                  names: waiter.names.filter((name) => name !== lock.name).join(', '),
                })}</span
              >{/if}</span
          ><span class="hint when">{formatAge(now - waiter.since)}</span>
        </li>
      {:else}<li class="hint">{t('locks.nobodyWaits')}</li>{/each}
    </ol>
    {#each lock.ready as { node, places } (node.id)}
      <p class="hint">
        {t('locks.cachedPermits', { name: node.name, places })}
      </p>
    {/each}
  </div>
  <div class="grid gap-1">
    <h3>{t('locks.latestHolders')}</h3>
    <ol class="list">
      {#each lock.history as past (`${past.token} ${past.node.id} ${past.owner}`)}
        <li>
          <span class="place" title={t('common.token')}>{past.token}</span><span class="grow"
            >{past.node.name}
            <span class="hint"
              >{past.endedAt === null
                ? t('locks.holdsItNow')
                : (causes[past.cause] ?? translatedTerm(past.cause))}{past.remark === ''
                ? ''
                : `: ${past.remark}`}</span
            ></span
          ><span class="hint when">{formatAgo(past.endedAt ?? past.grantedAt, now)}</span>
        </li>
      {:else}<li class="hint">{t('locks.noneYet')}</li>{/each}
    </ol>
  </div>
</DetailPane>

<style>
  .holder {
    display: grid;
    gap: 10px;
    padding: 11px 13px;
    border: 1px solid var(--line);
    border-radius: 10px;
    background: var(--surface-sunken);
  }
  .list {
    display: grid;
  }
  .list li {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 32px;
    padding: 3px 0;
    border-bottom: 1px solid color-mix(in oklab, var(--line), transparent 45%);
  }
  .list li:last-child {
    border: 0;
  }
  .when {
    white-space: nowrap;
    font-variant-numeric: tabular-nums;
  }
  .place {
    min-width: 30px;
    padding: 0 6px;
    border-radius: 6px;
    background: var(--quiet-wash);
    color: var(--text-soft);
    text-align: center;
    white-space: nowrap;
    font-size: 12px;
    font-variant-numeric: tabular-nums;
  }
</style>
