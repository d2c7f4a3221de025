<script lang="ts">
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import type { PairingRequest } from '../../../shared/contract/swarm.ts';
  import { systemName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PairingWords from '../parts/PairingWords.svelte';
  import { t, translated } from '../../../shared/language/words.ts';

  /** Shows pending pairing requests, in either direction, on every page until they are decided. */
  const app = useApp();
  const requests = $derived(app.overview.view?.requests ?? []);
  let deciding = $state('');
  const told = new Set<string>();

  $effect(() => {
    for (const request of requests) {
      if (told.has(request.id)) continue;
      told.add(request.id);
      app.news.tell(
        'requests',
        `${request.name} ${wish(request)}`,
        t`Its screen should show: ${request.words.join(' ')}`,
      );
    }
  });

  const wish = ({ swarm }: PairingRequest): string =>
    swarm === undefined ? t`asks to join` : t`lets this machine into “${swarm}”`;

  async function decide({ id, name, swarm }: PairingRequest, admit: boolean): Promise<void> {
    deciding = id;
    const answer = await app.notices.attempt(() => app.client.swarm.decide({ id, admit }));
    deciding = '';
    if (answer === null) return;
    if (!admit) app.notices.good(swarm === undefined ? t`${name} was turned away.` : t`This machine did not join.`);
    else app.notices.good(swarm === undefined ? t`${name} may join.` : t`This machine belongs to “${swarm}” now.`);
  }
</script>

<div class="asks" aria-live="polite">
  {#each requests as request (request.id)}
    <section class="ask" aria-label="{request.name} {wish(request)}">
      <UserPlus size={17} />
      <div class="ask-about">
        <p>
          <strong>{request.name} {wish(request)}</strong
          >{t`, ${systemName(request.os)}, as ${translated(request.role)}. Does its screen show this?`}
        </p>
        <PairingWords words={request.words} caution={request.caution} />
      </div>
      {#if request.agreed}
        <p>{t`Waiting for a yes at ${request.name}, too.`}</p>
      {:else}
        <div class="flex gap-2">
          <button
            type="button"
            class="button"
            disabled={deciding === request.id}
            onclick={() => void decide(request, false)}
            >{request.swarm === undefined ? t`Turn away` : t`Do not join`}</button
          >
          <button
            type="button"
            class="button button-primary"
            disabled={deciding === request.id}
            onclick={() => void decide(request, true)}
            >{request.swarm === undefined ? t`Same words: let it in` : t`Same words: join`}</button
          >
        </div>
      {/if}
    </section>
  {/each}
</div>
