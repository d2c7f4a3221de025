<script lang="ts">
  import { untrack } from 'svelte';
  import type { Overview, PairingRequest } from '../../../shared/contract/swarm.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import type { PairingStep } from '../../state/pairing.svelte.ts';
  import CompareStep from './CompareStep.svelte';
  import JoinedSteps from './JoinedSteps.svelte';
  import PairingFrame from './PairingFrame.svelte';
  import PairingWords from './PairingWords.svelte';

  /**
   * Pairing in a dialog: found, compare, allow, done. A request that the user did not ask for waits in a corner, and
   * leaves the focus where it is.
   */
  const app = useApp();
  const { pairing } = app;
  const overview = $derived(app.overview.view);
  /** The words of the requests that were answered here, which the overview may still list. */
  let answered = $state.raw<readonly string[]>([]);
  const requests = $derived(overview?.requests.filter(({ words }) => !answered.includes(words.join())) ?? []);
  const next = $derived(requests[0]);
  /** The words of the request whose dialog was closed without an answer. It waits in the corner. */
  let postponed = $state<string | null>(null);
  const isExpected = $derived(pairing.isInviting && next?.words.join() !== postponed);
  const step = $derived<PairingStep | null>(
    pairing.step ?? (isExpected && next !== undefined ? { kind: 'comparing', request: next } : null),
  );
  const hasCompany = $derived((overview?.members.total ?? 0) > 1);
  const isDone = $derived(step?.kind === 'joined' && hasCompany && overview?.self.undecided === false);

  const isShown = $derived(step !== null);

  $effect(() => {
    pairing.isShown = isShown;
    return () => (pairing.isShown = false);
  });
  $effect(() => {
    const current = overview;
    if (!current) return;
    pairing.observe(current);
    untrack(() => reportFailures(current));
  });
  $effect(() => {
    if (pairing.step === null) return;
    if (app.paused) app.togglePaused();
    if (pairing.step.kind === 'waiting') answered = [...untrack(() => answered), pairing.step.partner.words.join()];
  });
  // The end gives way to the next request, and to wherever a drop or a link leads.
  $effect(() => {
    if ((isDone || step?.kind === 'failed') && next !== undefined) pairing.close();
  });
  $effect(() => {
    void app.router.route;
    untrack(() => step?.kind === 'joined' && pairing.close());
  });

  /** The requests in the previous overview. If one of them fails outside the dialog, a notice says why. */
  let pending: readonly PairingRequest[] = [];
  /** Those notices. Each lasts until its machine asks again. */
  let reported: readonly { name: string; text: string }[] = [];

  function reportFailures({ requests: listed, endedRequests = [] }: Overview): void {
    for (const { id, failure } of endedRequests) {
      const request = pending.find((each) => each.id === id);
      if (failure === undefined || request === undefined || pairing.reportsOn(id)) continue;
      app.notices.bad(failure);
      reported = [...reported, { name: request.name, text: translated(failure.message) }];
    }
    const outdated = reported.filter(({ name }) => listed.some((request) => request.name === name));
    for (const { text } of outdated) app.notices.withdraw(text);
    reported = reported.filter((notice) => !outdated.includes(notice));
    pending = listed;
  }

  function decline({ id, words, agreed }: PairingRequest): void {
    answered = [...answered, words.join()];
    pairing.close();
    if (!agreed) void app.notices.attempt(() => app.client.swarm.decide({ id, admit: false }));
  }

  function close(): void {
    if (step?.kind === 'comparing') {
      if (step.request.agreed) return decline(step.request);
      postponed = step.request.words.join();
    }
    // A confirmation has been sent, and cannot be taken back.
    if (step?.kind === 'waiting' && step.partner.name !== null && !step.partner.hasLink)
      app.notices.good(t('pairing.goesOn', { name: step.partner.name }));
    pairing.close();
  }
</script>

{#if step !== null}
  <Dialog title={t('pairing.title')} busy={!isDone} anchored onclose={close}>
    {#if step.kind === 'connecting'}
      <PairingFrame
        at={0}
        other={step.name}
        title={step.name === null ? t('firstRun.findingInviter') : t('pairing.connecting', { name: step.name })}
      >
        <Skeleton rows={2} />
      </PairingFrame>
    {:else if step.kind === 'comparing'}
      {const request = $derived(step.request)}
      {#key request.words.join()}<CompareStep {request} ondecline={() => decline(request)} />{/key}
    {:else if step.kind === 'failed'}
      {const { name, wasFound, retry } = $derived(step)}
      <PairingFrame at={wasFound ? 1 : 0} other={name} title={t('pairing.failed')} hasFailed>
        <p role="alert">{translated(step.failure.message)}</p>
        <p class="hint">{translated(step.failure.hint ?? '')}</p>
        {#if retry === null && name !== null}<p class="hint">{t('pairing.retryThere', { name })}</p>{/if}
        {#snippet buttons()}
          <button type="button" class="button" onclick={close}>{t('desktop.ok')}</button>
          {#if retry !== null}<button
              type="button"
              class="button button-primary"
              onclick={() => void retry(app.client)}
            >
              {t('common.tryAgain')}
            </button>{/if}
        {/snippet}
      </PairingFrame>
    {:else if step.kind === 'joined' && hasCompany && overview?.swarm}
      <JoinedSteps partner={step.partner} swarm={overview.swarm.name} />
    {:else}
      {const { name, words, caution, hasLink } = $derived(step.partner)}
      <PairingFrame
        at={1}
        other={name}
        title={name === null ? t('firstRun.awaitingApproval') : t('pairing.awaitingOtherSide', { name })}
      >
        {#if !hasLink}<p>{name === null ? t('firstRun.compareWords') : t('pairing.confirmThere')}</p>{/if}
        <PairingWords {words} {caution} />
      </PairingFrame>
    {/if}
  </Dialog>
{/if}
<div aria-live="polite">
  {#if step === null && next !== undefined}
    <section class="card" aria-label={t('pairing.title')}>
      <h2>{t('pairing.title')}</h2>
      {#key next.words.join()}<CompareStep request={next} ondecline={() => decline(next)} />{/key}
      {#if requests.length > 1}<p class="hint">{t('common.moreItems', { count: requests.length - 1 })}</p>{/if}
    </section>
  {/if}
</div>

<style>
  /* As high on the screen as the dialog that follows it. */
  section {
    position: fixed;
    inset-block-start: 10vh;
    inset-inline-end: min(28px, 3vw);
    z-index: 30;
    display: grid;
    gap: 14px;
    width: min(440px, calc(100vw - 24px));
    max-height: 85vh;
    overflow-y: auto;
    padding: 18px 20px 20px;
    border-color: var(--accent-fill);
    box-shadow: var(--shadow-large);
  }
</style>
