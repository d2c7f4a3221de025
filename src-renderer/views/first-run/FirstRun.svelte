<script lang="ts">
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import Wordmark from '../parts/Wordmark.svelte';
  import Diagnosis from '../peers/Diagnosis.svelte';
  import NearbyMachines from '../peers/NearbyMachines.svelte';
  import { findInvitation } from './find-invitation.ts';
  import JoinByAddress from './JoinByAddress.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const policy = new PolledValue((client) => client.policy.get());
  const permission = (): string =>
    (policy.value?.accepts.from ?? 'nobody') === 'nobody' ? t('firstRun.runsNothing') : t('firstRun.alreadyAllowed');
  let name = $state('');
  const operation = new Operation();
  const found = $derived(findInvitation(app.pairing.link));

  async function create(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    await operation.run(async () => {
      const made = await app.client.swarm.create({ name: name.trim() });
      app.notices.good(t('firstRun.swarmCreated', { name: made.name }), t('firstRun.swarmCreatedHint'));
    });
  }

  async function join(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (found !== null) await app.pairing.join(app.client, found);
  }

  function revealForLink(button: HTMLElement): void {
    if (found !== null) button.scrollIntoView({ block: 'center' });
  }
</script>

<div class="first">
  <header class="grid gap-3">
    <Wordmark />
    {#if overview.removed}
      <h1>{t('firstRun.removedTitle')}</h1>
      <div class="grid gap-1" role="status">
        <p class="lead">{overview.message}</p>
        <p class="lead">{t('firstRun.removedHint')}</p>
      </div>
    {:else}
      <h1>{t('firstRun.title')}</h1>
      <p class="lead">
        {t('firstRun.about')}
      </p>
    {/if}
  </header>
  <section class="card near" aria-labelledby="near-title">
    <h2 id="near-title">{t('common.machinesNearby')}</h2>
    {#if overview.nearby.length === 0}
      <p class="text-soft">
        {t('firstRun.noNearbyMachines')}
      </p>
    {:else}<NearbyMachines newSwarm={name} />{/if}
    <JoinByAddress />
    <Diagnosis />
  </section>
  <div class="cards">
    <section class="card" aria-labelledby="create-title">
      <form onsubmit={(event) => void create(event)}>
        <h2 id="create-title">{t('firstRun.createASwarm')}</h2>
        <p class="text-soft">
          {t('firstRun.createIntroStart')}
          <strong>{overview.self.name}</strong>{t('firstRun.createIntroEnd')}
          {permission()}
        </p>
        <label
          ><span class="label">{t('firstRun.swarmName')}</span><input
            class="field"
            bind:value={name}
            maxlength="60"
            required
            placeholder={t('common.home')}
            autocomplete="off"
          /></label
        >
        {#if operation.failure}<FailureCard title={t('firstRun.createFailed')} failure={operation.failure} />{/if}
        <button type="submit" class="button button-primary" disabled={operation.busy || name.trim() === ''}
          >{operation.busy ? t('firstRun.creating') : t('firstRun.createASwarm')}</button
        >
      </form>
    </section>
    <section class="card" aria-labelledby="join-title">
      <form onsubmit={(event) => void join(event)}>
        <h2 id="join-title">{t('common.joinWithLink')}</h2>
        <p class="text-soft">
          {t('firstRun.askForInvitation')}
        </p>
        <label
          ><span class="label">{t('firstRun.invitation')}</span><textarea
            class="field"
            rows="3"
            bind:value={app.pairing.link}
            placeholder="skein://join/…"
            spellcheck="false"
            autocomplete="off"
            aria-describedby="join-hint"></textarea></label
        >
        <p class="hint" id="join-hint">
          {app.pairing.link.trim() === ''
            ? t('firstRun.linkHint')
            : found === null
              ? t('firstRun.linkMissing')
              : t('firstRun.linkComplete')}
        </p>
        <button
          type="submit"
          class="button button-primary"
          disabled={operation.busy || found === null}
          {@attach revealForLink}>{t('common.join')}</button
        >
      </form>
    </section>
  </div>
</div>

<style>
  .first {
    display: grid;
    gap: 32px;
    max-width: 880px;
    margin: 0 auto;
    padding: min(11vh, 96px) 24px 40px;
  }
  h1 {
    font-size: clamp(24px, 4vw, 33px);
    letter-spacing: -0.025em;
    max-width: 26ch;
    text-wrap: balance;
    margin-top: 14px;
  }
  .lead {
    max-width: 60ch;
    font-size: 15px;
    color: var(--text-soft);
  }
  .cards {
    display: grid;
    gap: 18px;
    grid-template-columns: repeat(auto-fit, minmax(min(320px, 100%), 1fr));
  }
  .near {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    padding: 18px 22px;
  }
  form {
    display: grid;
    gap: 14px;
    align-content: start;
    padding: 20px 22px 22px;
  }
  form .button {
    justify-self: start;
  }
  h2 {
    font-size: 16px;
  }
</style>
