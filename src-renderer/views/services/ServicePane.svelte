<script lang="ts">
  import { untrack } from 'svelte';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import type { Service } from '../../../shared/contract/services.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import CallAnswer from './CallAnswer.svelte';
  import ServicePort from './ServicePort.svelte';

  /** `service` is null while no machine offers it. */
  const { name, service }: { name: string; service: Service | null } = $props();
  const app = useApp();
  const instances = $derived(service?.instances ?? []);
  const machines = $derived(new Map(instances.map(({ node }) => [node.id, node.name])));
  const needsChoice = $derived(service?.needsChoice === true);
  let chosen = $state('');
  const on = $derived(needsChoice && machines.has(chosen) ? chosen : undefined);
  const lacksChoice = $derived(needsChoice && on === undefined);
  const tones = { available: 'good', skipped: 'warn', offline: 'bad' } as const;
  let answer = $state.raw<Awaited<ReturnType<SkeinClient['services']['call']>> | null>(null);
  let callCount = 0;
  const isAvailable = $derived(instances.some(({ status }) => status.kind === 'available'));

  $effect(() => {
    if (isAvailable) untrack(() => app.ports.forgetUnavailability(name));
  });

  async function send({ name: path, text: body }: MessageDraft): Promise<void> {
    const call = ++callCount;
    answer = null;
    const answered = await app.client.services.call({ name, path, body, on });
    // The answer to an earlier call would pass for that to the latest.
    if (call === callCount) answer = answered;
  }
</script>

<DetailPane title={name} label={t('services.detailsOf', { name })} code onclose={() => app.router.go('services')}>
  {#if needsChoice}
    <div class="grid gap-2">
      <p class="hint">{t('services.differentPrograms')}</p>
      <label>
        <span class="label">{t('services.whichMachine')}</span>
        <select class="field" bind:value={chosen} onchange={() => app.ports.close(name)}>
          <option value="" disabled>{t('services.chooseMachine')}</option>
          {#each machines as [id, machine] (id)}<option value={id}>{machine}</option>{/each}
        </select>
      </label>
    </div>
  {/if}
  <div class="flex flex-wrap items-center gap-2">
    {#if instances.every(({ speaks }) => speaks === 'http')}
      <MessageForm
        keptAs="call.{name}"
        title={t('services.newCall')}
        action={t('services.call')}
        to={{ label: t('services.path'), example: '/', known: [], initial: '/' }}
        disabled={app.isObserver || service === null || lacksChoice}
        mayBeEmpty
        {send}
      >
        <p class="hint">{t('services.callHint')}</p>
      </MessageForm>
    {/if}
    <ServicePort {name} {on} disabled={lacksChoice} isPage={instances.some(({ speaks }) => speaks === 'http')} />
  </div>
  {#if answer !== null}<CallAnswer {answer} />{/if}
  {#if service === null}<p class="hint">{t('services.notOffered')}</p>
  {:else}
    <section>
      <h3 class="label">{t('services.whereItRuns')}</h3>
      <ul class="divided">
        {#each instances as { id, node, status, version, tags, open, done, failed } (id)}
          <li class="grid gap-0.5 py-2">
            <div class="flex flex-wrap items-center justify-between gap-x-3 gap-y-1">
              <span class="font-medium wrap-anywhere">{node.name}</span>
              <span class="chip tone-{tones[status.kind]}">{status.text}</span>
            </div>
            <p class="hint wrap-anywhere empty:hidden">
              {[...(version === '' ? [] : [t('services.versionIs', { version })]), ...tags].join(' · ')}
            </p>
            <p class="hint">
              {t('services.counts', {
                open: formatNumber(open),
                done: formatNumber(done),
                failed: formatNumber(failed),
              })}
            </p>
          </li>
        {/each}
      </ul>
      <p class="hint">{t('services.countersHint')}</p>
    </section>
  {/if}
</DetailPane>
