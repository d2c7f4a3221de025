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
  import { t, translated } from '../../../shared/language/words.ts';

  const { lock, onrelease }: { lock: Lock; onrelease: (holder: LockHolderView) => void } = $props();
  const app = useApp();
  const now = $derived(app.clock.wallTime);
  const close = (): void => app.router.go('locks', null, app.router.route.filters);
  const why = $derived(app.canDecide ? '' : t`No majority is heard, so nobody can take the lock away now.`);
  const waits = $derived(formatLockWait(lock));
  async function giveBack({ token }: LockHolderView): Promise<void> {
    const { name } = lock;
    try {
      await app.client.locks.release({ names: [name], token });
      app.notices.good(t`“${name}” was given back.`);
    } catch (error) {
      app.notices.bad(failureOf(error));
    }
  }
  const causes: Readonly<Record<string, string>> = {
    released: t`gave it back`,
    forced: t`taken away`,
    'session-ended': t`its machine was gone`,
    'attempt-ended': t`its task was over`,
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

<DetailPane title={lock.name} label={t`Details of lock ${lock.name}`} onclose={close}>
  <div class="flex flex-wrap items-center gap-2">
    <LockState {lock} />
    {#if lock.state !== 'free'}<span class="hint">{formatLockUsage(lock)}</span>{/if}
  </div>

  <div class="grid gap-2">
    <h3>{lock.holders.length === 1 ? t`Holder` : t`Holders`}</h3>
    {#each lock.holders as holder (`${holder.token} ${holder.node.id} ${holder.owner}`)}
      <section class="holder" aria-label={t`Held by ${holder.node.name}`}>
        <div class="flex flex-wrap items-center gap-2">
          <strong>{holder.node.name}</strong>
          {#if formatLockMode(holder.mode, lock) !== ''}<span class="chip tone-accent"
              >{formatLockMode(holder.mode, lock)}</span
            >{/if}
          {#if !holder.reachable}<span class="chip tone-warn">{t`not reachable`}</span>{/if}
          <span class="hint">{holder.label}</span>
        </div>
        <dl class="facts">
          <dt>{t`Token`}</dt>
          <dd class="tabular-nums">{formatNumber(holder.token)}</dd>
          <dt>{t`Held since`}</dt>
          <dd>{formatClock(holder.since, now)} <span class="hint">({formatAge(now - holder.since)})</span></dd>
          <dt>{t`Lease left`}</dt>
          <dd><LeaseLeft {lock} {holder} /></dd>
          {#if holder.delayMs > 0}<dt>{t`If it is lost`}</dt>
            <dd>{t`nobody takes its place for ${formatAge(holder.delayMs)}`}</dd>{/if}
        </dl>
        <div class="flex flex-wrap gap-2">
          {#if holder.keeps && holder.node.id === app.overview.view?.self.id}<button
              type="button"
              class="button button-primary button-small"
              disabled={!app.canDecide}
              onclick={() => void giveBack(holder)}>{t`Give it back`}</button
            >{:else}
            <button
              type="button"
              class="button button-danger button-small"
              disabled={!app.canDecide}
              onclick={() => onrelease(holder)}
              aria-describedby={why === '' ? undefined : 'why-not'}>{t`Take it away…`}</button
            >{/if}
        </div>
      </section>
    {:else}
      <p class="hint">
        {lock.delays.length > 0
          ? t`Nobody holds it: its last holder lost it, and its place stays taken for a while.`
          : t`Nobody holds it. The next one to ask gets it at once.`}
      </p>
    {/each}
    {#if why !== '' && lock.holders.length > 0}<p class="hint" id="why-not">{why}</p>{/if}
  </div>

  {#if lock.delays.length > 0}
    <div class="grid gap-1">
      <h3>{t`Places kept after a loss`}</h3>
      <ul class="list">
        {#each lock.delays as delay (`${delay.token} ${delay.at}`)}
          <li>
            <span class="place" title={t`Token`}>{delay.token}</span><span class="grow"
              >{delay.node.name} <span class="hint">{t`lost it ${formatAgo(delay.at, now)}`}</span></span
            ><span class="when">{t`${delayWords(delay)} left`}</span>
          </li>
        {/each}
      </ul>
    </div>
  {/if}

  <div class="grid gap-1">
    <h3>{t`Waiting, in order`}</h3>
    {#if waits !== ''}<p class="hint">{waits}</p>{/if}
    <ol class="list">
      {#each lock.waiters as waiter, at (`${waiter.node.id} ${waiter.owner}`)}
        <li>
          <span class="place">{at + 1}</span><span class="grow"
            >{waiter.node.name}
            {#if formatLockMode(waiter.mode, lock) !== ''}<span class="chip">{formatLockMode(waiter.mode, lock)}</span
              >{/if}
            <span class="hint">{waiter.label}</span>
            {#if waiter.names.length > 1}<span class="hint"
                >· {t`together with ${waiter.names.filter((name) => name !== lock.name).join(', ')}`}</span
              >{/if}</span
          ><span class="hint when">{formatAge(now - waiter.since)}</span>
        </li>
      {:else}<li class="hint">{t`Nobody waits.`}</li>{/each}
    </ol>
    {#each lock.ready as { node, places } (node.id)}
      <p class="hint">
        {places === 1
          ? t`Programs of ${node.name} come and go: a place is kept ready for them until another machine wants the lock.`
          : t`Programs of ${node.name} come and go: ${places} places are kept ready for them until another machine wants the lock.`}
      </p>
    {/each}
  </div>
  <div class="grid gap-1">
    <h3>{t`Latest holders`}</h3>
    <ol class="list">
      {#each lock.history as past (`${past.token} ${past.node.id} ${past.owner}`)}
        <li>
          <span class="place" title={t`Token`}>{past.token}</span><span class="grow"
            >{past.node.name}
            <span class="hint"
              >{past.endedAt === null
                ? t`holds it now`
                : (causes[past.cause] ?? translated(past.cause))}{past.remark === ''
                ? ''
                : `: ${translated(past.remark)}`}</span
            ></span
          ><span class="hint when">{formatAgo(past.endedAt ?? past.grantedAt, now)}</span>
        </li>
      {:else}<li class="hint">{t`None yet.`}</li>{/each}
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
