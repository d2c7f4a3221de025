<script lang="ts">
  import Plug from '@lucide/svelte/icons/plug';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import ServiceCall from './ServiceCall.svelte';
  import ServicePort from './ServicePort.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const services = $derived(app.services.view?.services ?? null);
  let offersEcho = $state(false);

  $effect(() => app.followHere(app.services, (client, signal) => client.services.watch(undefined, { signal })));
  $effect(() => {
    const { client } = app.connection;
    const stop = new AbortController();
    if (offersEcho && client !== null) void offerEcho(client, stop.signal);
    return () => stop.abort();
  });

  async function offerEcho(client: SkeinClient, signal: AbortSignal): Promise<void> {
    try {
      // The offer lasts as long as its events are read.
      for await (const _ of await client.services.offer({ name: 'echo', target: { echo: true } }, { signal }));
    } catch (error) {
      if (signal.aborted) return;
      offersEcho = false;
      app.notices.bad(failureOf(error));
    }
  }
</script>

<div class="page">
  <PageHead title={t('common.services')} about={t('services.about')} source={app.services}>
    <button
      type="button"
      class={['button', services?.length === 0 && 'button-primary']}
      disabled={!app.canDecide}
      onclick={() => (offersEcho = !offersEcho)}>{offersEcho ? t('services.stopEcho') : t('services.offerEcho')}</button
    >
  </PageHead>
  {#if offersEcho}<p class="hint" role="status">{t('services.echoHint')}</p>{/if}
  {#if app.services.failure}<FailureCard title={t('services.loadFailed')} failure={app.services.failure} />{/if}
  {#if services === null}{#if !app.services.failure}<Skeleton rows={4} />{/if}
  {:else if services.length === 0}
    <EmptyState icon={Plug} title={t('services.emptyTitle')} command="skein serve hello -- hostname">
      {t('services.emptyHint')}
    </EmptyState>
  {:else}
    {#each services as service (service.name)}
      <section class="card" aria-labelledby="service-{service.name}">
        <div class="card-head flex-wrap">
          <h2 id="service-{service.name}">{service.name}</h2>
          <ServicePort {service} />
          {#if service.instances.every(({ speaks }) => speaks === 'http')}<ServiceCall name={service.name} />{/if}
        </div>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <div
          class="table-scroll"
          tabindex="0"
          role="region"
          aria-label={t('services.instancesOf', { name: service.name })}
        >
          <table class="table">
            <thead
              ><tr
                ><th scope="col">{t('common.machine')}</th><th scope="col">{t('common.state')}</th><th
                  scope="col"
                  class="spare">{t('common.version')}</th
                ><th scope="col" class="number spare">{t('services.responseTime')}</th><th scope="col" class="number"
                  >{t('queues.inWork')}</th
                ><th scope="col" class="number">{t('common.done')}</th><th scope="col" class="number"
                  >{t('common.failed')}</th
                ></tr
              ></thead
            >
            <tbody>
              {#each service.instances as instance (instance.id)}
                <tr>
                  <td>{instance.node.name}</td>
                  <td
                    >{#if instance.restsMs > 0}<span class="chip" title={t('services.backoffTooltip')}
                        >{t('services.backoff', { duration: formatDuration(instance.restsMs) })}</span
                      >{:else}{t('services.answers')}{/if}</td
                  >
                  <td class="spare"
                    ><span>{instance.version === '' && instance.tags.length === 0 ? '—' : instance.version}</span
                    >{#each instance.tags as tag (tag)}<span class="chip">{tag}</span>{/each}</td
                  >
                  <td class="number spare"
                    >{instance.roundTripMs === null ? '—' : formatDuration(instance.roundTripMs)}</td
                  >
                  <td class="number">{formatNumber(instance.open)}</td>
                  <td class="number">{formatNumber(instance.done)}</td>
                  <td class="number">{formatNumber(instance.failed)}</td>
                </tr>
              {/each}
            </tbody>
          </table>
        </div>
      </section>
    {/each}
    <p class="hint">{t('services.countersHint')}</p>
  {/if}
</div>

<style>
  .chip {
    margin-inline-start: 6px;
  }
  td > .chip:first-child {
    margin-inline-start: 0;
  }
  /* The columns of all services stand under each other. */
  table {
    table-layout: fixed;
    min-width: 620px;
  }
  th:nth-child(2) {
    width: 24%;
  }
  @media (max-width: 960px) {
    table {
      min-width: 440px;
    }
    .spare {
      display: none;
    }
    th:nth-child(2) {
      width: 32%;
    }
  }
</style>
