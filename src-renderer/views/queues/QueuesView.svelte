<script lang="ts">
  import Mails from '@lucide/svelte/icons/mails';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import QueueDrawer from './QueueDrawer.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const queues = $derived(app.queues.view?.queues ?? null);
  const names = $derived(queues?.map(({ name }) => name) ?? []);
  const item = $derived(app.router.route.item);
  const opened = $derived(queues?.find(({ name }) => name === item) ?? null);

  $effect(() => app.followHere(app.queues, (client, signal) => client.queues.watch(undefined, { signal })));

  async function send(queue: string, body: string): Promise<void> {
    await app.client.queues.put({ queue, messages: [{ body }] });
    app.router.go('queues', queue);
  }
</script>

<div class="page">
  <PageHead title={t('common.queues')} about={t('queues.about')} source={app.queues} {names}>
    <MessageForm
      title={t('queues.newMessage')}
      action={t('common.add')}
      to={{ label: t('common.queue'), example: 'photos', known: names, initial: item }}
      disabled={!app.canDecide}
      {send}
    />
  </PageHead>
  {#if app.queues.failure}<FailureCard title={t('queues.loadFailed')} failure={app.queues.failure} />{/if}
  <ListWithDetail label={t('common.queues')} split={item !== null} detailPx={440}>
    {#if queues === null}{#if !app.queues.failure}<Skeleton rows={4} />{/if}
    {:else if queues.length === 0}
      <EmptyState icon={Mails} title={t('queues.noQueuesYet')} command="skein queue put photos holiday.jpg">
        {t('queues.emptyHint')}
      </EmptyState>
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll" tabindex="0" role="region" aria-label={t('queues.tableOfQueues')}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t('common.queue')}</th><th scope="col" class="number">{t('common.waiting')}</th><th
                scope="col"
                class="number">{t('queues.inWork')}</th
              ><th scope="col" class="number">{t('common.failed')}</th><th scope="col" class="number spare"
                >{t('common.done')}</th
              ><th scope="col" class="number spare">{t('queues.programsThatWait')}</th></tr
            ></thead
          >
          <tbody>
            {#each queues as queue (queue.name)}
              <tr data-row data-current={queue.name === item}>
                <td
                  ><button type="button" class="row-link" onclick={() => app.router.go('queues', queue.name)}
                    >{queue.name}</button
                  ></td
                >
                <td class="number"
                  >{formatNumber(queue.ready + queue.resting)}{#if queue.resting > 0}<span class="hint"
                      >{` ${t('queues.delayedCount', { count: formatNumber(queue.resting) })}`}</span
                    >{/if}</td
                >
                <td class="number">{formatNumber(queue.taken)}</td>
                <td class="number" class:bad={queue.failed > 0}>{formatNumber(queue.failed)}</td>
                <td class="number spare">{formatNumber(queue.done)}</td>
                <td class="number spare">{formatNumber(queue.waiting)}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#snippet detail()}
      {#if item !== null}{#key item}<QueueDrawer name={item} queue={opened} />{/key}{/if}
    {/snippet}
  </ListWithDetail>
</div>

<style>
  .bad {
    color: var(--bad-ink);
    font-weight: 600;
  }
</style>
