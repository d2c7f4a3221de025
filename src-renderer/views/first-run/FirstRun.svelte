<script lang="ts">
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { failureOf, joinSwarm } from '../../../shared/contract/client.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import PairingWords from '../parts/PairingWords.svelte';
  import Wordmark from '../parts/Wordmark.svelte';
  import JoinRequests from '../peers/JoinRequests.svelte';
  import Diagnosis from '../peers/Diagnosis.svelte';
  import NearbyMachines from '../peers/NearbyMachines.svelte';
  import { findInvitation } from './find-invitation.ts';
  import JoinByAddress from './JoinByAddress.svelte';
  import { t, translated } from '../../../shared/language/words.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  let name = $state('');
  let link = $state('');
  let busy = $state<'none' | 'create' | 'join'>('none');
  /** The verification words that both screens show once the machines are connected; empty before. */
  let words = $state.raw<readonly string[]>([]);
  let caution = $state.raw<string | undefined>();
  let failure = $state.raw<{ of: 'create' | 'join'; what: Failure } | null>(null);
  const found = $derived(findInvitation(link));
  // Clicking an invitation only fills in the link: joining remains the user's decision.
  $effect(() => {
    const invitation = app.router.route.filters['invitation'];
    if (invitation !== undefined) link = invitation;
  });

  async function create(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    await run('create', async () => {
      const made = await app.client.swarm.create({ name: name.trim() });
      app.notices.good(t`“${made.name}” is founded.`, t`Invite the next machine when you like.`);
    });
  }

  async function join(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (found === null) return;
    await run('join', async () => {
      words = [];
      const joined = await joinSwarm(app.client, found, (known, why) => {
        words = known;
        caution = why;
      });
      app.notices.good(
        t`This machine belongs to “${joined.name}” now.`,
        t`It runs nothing for others until you say so in Settings. Did the inviting screen show other words than “${joined.words.join(' ')}”? Then leave the swarm.` +
          (caution === undefined ? '' : ` ${translated(caution)}`),
      );
    });
  }

  async function run(what: 'create' | 'join', action: () => Promise<void>): Promise<void> {
    busy = what;
    failure = null;
    try {
      await action();
    } catch (error) {
      failure = { of: what, what: failureOf(error) };
    }
    busy = 'none';
  }
</script>

<JoinRequests />
<div class="first">
  <header class="grid gap-3">
    <Wordmark />
    {#if overview.removed}
      <h1>{t`This machine is no longer in its swarm`}</h1>
      <div class="grid gap-1" role="status">
        <p class="lead">{translated(overview.message)}</p>
        <p class="lead">{t`To join again, ask for a new invitation. You can also create a swarm of your own.`}</p>
      </div>
    {:else}
      <h1>{t`Share work across the machines you already own`}</h1>
      <p class="lead">
        {t`No server, no account. Machines that belong together form a swarm; one of them coordinates, and when it goes away
      another takes its turn.`}
      </p>
    {/if}
  </header>
  <section class="card near" aria-labelledby="near-title">
    <h2 id="near-title">{t`Machines nearby`}</h2>
    {#if overview.nearby.length === 0}
      <p class="soft">
        {t`None yet. Start Skein on another machine in this network: each then shows the other here, and a click begins.`}
      </p>
    {:else}<NearbyMachines newSwarm={name} />{/if}
    <JoinByAddress />
    <Diagnosis />
  </section>
  <div class="cards">
    <section class="card" aria-labelledby="create-title">
      <form onsubmit={(event) => void create(event)}>
        <h2 id="create-title">{t`Create a swarm`}</h2>
        <p class="soft">
          {t`This machine,`}
          <strong>{overview.self.name}</strong>{t`, becomes its first member. It runs nothing for others
          until you say so.`}
        </p>
        <label
          ><span class="label">{t`Name of the swarm`}</span><input
            class="field"
            bind:value={name}
            maxlength="60"
            required
            placeholder={t`Home`}
            autocomplete="off"
          /></label
        >
        {#if failure?.of === 'create'}<FailureCard title={t`The swarm was not created`} failure={failure.what} />{/if}
        <button type="submit" class="button button-primary" disabled={busy !== 'none' || name.trim() === ''}
          >{busy === 'create' ? t`Creating…` : t`Create a swarm`}</button
        >
      </form>
    </section>
    <section class="card" aria-labelledby="join-title">
      <form onsubmit={(event) => void join(event)}>
        <h2 id="join-title">{t`Join with a link`}</h2>
        <p class="soft">
          {t`Ask a machine of the swarm for an invitation:`} <code>skein invite</code>{t`, or Settings, Invite.`}
        </p>
        <label
          ><span class="label">{t`Invitation`}</span><textarea
            class="field"
            rows="3"
            bind:value={link}
            placeholder="skein://join/…"
            spellcheck="false"
            autocomplete="off"
            aria-describedby="join-hint"></textarea></label
        >
        <p class="hint" id="join-hint">
          {link.trim() === ''
            ? t`Words around the link do not matter.`
            : found === null
              ? t`There is no skein://join/ link in this text yet.`
              : t`The link is complete. Whoever invited you will be asked.`}
        </p>
        {#if busy === 'join'}<div class="waiting" role="status">
            {#if words.length === 0}{t`Looking for the machine that made the invitation…`}{:else}
              <p>
                {t`Found it. Its screen shows these words too; if they differ, somebody sits in between: let the other side
                turn this machine away.`}
              </p>
              <PairingWords {words} {caution} />
              <p class="hint">{t`Waiting until the other side lets this machine in.`}</p>{/if}
          </div>{/if}
        {#if failure?.of === 'join'}<FailureCard title={t`This machine did not join`} failure={failure.what} />{/if}
        <button type="submit" class="button button-primary" disabled={busy !== 'none' || found === null}
          >{busy === 'join' ? t`Asking…` : t`Join`}</button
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
  .soft {
    color: var(--text-soft);
  }
  .waiting {
    display: grid;
    gap: 8px;
    padding: 9px 12px;
    border-radius: 8px;
    background: var(--accent-wash);
    color: var(--accent-ink);
  }
</style>
