<script lang="ts">
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import type { PairingRequest } from '../../../shared/contract/swarm.ts';
  import { systemName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PairingWords from '../parts/PairingWords.svelte';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';

  /** Shows pending pairing requests, in either direction, on every page until they are decided. */
  const app = useApp();
  const requests = $derived(app.overview.view?.requests ?? []);
  const asAdmin = $state<Record<string, boolean>>({});
  let deciding = $state('');
  const told = new Set<string>();

  $effect(() => {
    for (const request of requests) {
      if (told.has(request.id)) continue;
      told.add(request.id);
      app.news.tell(
        'requests',
        `${request.name} ${wish(request)}`,
        t('machines.expectedWords', { words: request.words.join(' ') }),
      );
    }
  });

  const wish = ({ swarm }: PairingRequest): string =>
    swarm === undefined ? t('machines.asksToJoin') : t('machines.offersToAdmit', { swarm });

  async function decide({ id, name, swarm }: PairingRequest, admit: boolean): Promise<void> {
    deciding = id;
    const answer = await app.notices.attempt(() => app.client.swarm.decide({ id, admit, asAdmin: asAdmin[id] }));
    deciding = '';
    if (answer === null) return;
    if (!admit)
      app.notices.good(swarm === undefined ? t('machines.joinRejected', { name }) : t('machines.joinDeclined'));
    else
      app.notices.good(
        swarm === undefined ? t('machines.joinApproved', { name }) : t('common.joined', { name: swarm }),
      );
  }
</script>

<div class="asks" aria-live="polite">
  {#each requests as request (request.id)}
    <section class="ask" aria-label="{request.name} {wish(request)}">
      <UserPlus size={17} />
      <div class="ask-about">
        <p>
          <strong>{request.name} {wish(request)}</strong>{t('machines.joinRequestDetail', {
            system: systemName(request.os),
            role: translatedTerm(asAdmin[request.id] ? 'admin' : request.role),
          })}
        </p>
        <PairingWords words={request.words} caution={request.caution} />
        {#if request.swarm === undefined && request.role === 'worker' && !request.agreed}<div class="mt-2">
            <CheckBox
              checked={asAdmin[request.id] === true}
              text={t('machines.admitAsAdmin')}
              onchange={(on) => (asAdmin[request.id] = on)}
            />
          </div>{/if}
      </div>
      {#if request.agreed}
        <p>{t('machines.awaitingOtherSide', { name: request.name })}</p>
      {:else}
        <div class="flex gap-2">
          <button
            type="button"
            class="button"
            disabled={deciding === request.id}
            onclick={() => void decide(request, false)}
            >{request.swarm === undefined ? t('machines.turnAway') : t('machines.doNotJoin')}</button
          >
          <button
            type="button"
            class="button button-primary"
            disabled={deciding === request.id}
            onclick={() => void decide(request, true)}
            >{request.swarm === undefined ? t('machines.approveJoin') : t('machines.sameWordsJoin')}</button
          >
        </div>
      {/if}
    </section>
  {/each}
</div>
