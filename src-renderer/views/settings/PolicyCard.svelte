<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { AllowedSavedJob, StandingConsent } from '../../../shared/contract/peers.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { filesPerSecondMin } from '../../../shared/domain/accept-limits.ts';
  import { toSizeOption } from '../../../shared/domain/byte-sizes.ts';
  import { noSharingConditions, type SharingConditions } from '../../../shared/domain/sharing-conditions.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import RadioCards from '../parts/RadioCards.svelte';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';
  import {
    toAllowListUpdate,
    allowedRowsFrom,
    formatAllowedPrograms,
    type AllowedSavedJobRow,
  } from './allowed-saved-jobs.ts';
  import SharingFields from './SharingFields.svelte';
  import {
    parseCoresInput,
    parseMemoryInput,
    toSharingLimitInputs,
    parseSizeInput,
    type SharingLimitInputs,
  } from './limit-inputs.ts';
  import LimitField from './LimitField.svelte';
  import LimitFields from './LimitFields.svelte';
  import RememberedApprovals from './RememberedApprovals.svelte';
  import { t, toEnglishTime } from '../../../shared/language/i18n.ts';

  const app = useApp();
  type From = 'nobody' | 'listed' | 'everyone';
  const choices: readonly { value: From; word: string; about: string }[] = [
    { value: 'nobody', word: t('settings.nobodyElse'), about: t('settings.policyNobodyHint') },
    { value: 'listed', word: t('settings.machinesIChoose'), about: t('settings.policyChosenHint') },
    {
      value: 'everyone',
      word: t('settings.policyEveryone'),
      about: t('settings.policyEveryoneHint'),
    },
  ];
  let loaded = $state(false);
  let from = $state<From>('nobody');
  let members = $state.raw<readonly string[]>([]);
  let only = $state('');
  let saved = $state.raw<readonly AllowedSavedJobRow[]>([]);
  let asks = $state(false);
  let part = $state<SharingLimitInputs>({ cores: '', memory: '' });
  let answers = $state.raw<readonly StandingConsent[]>([]);
  let slots = $state(1);
  let network = $state('');
  let when = $state.raw<SharingConditions>(noSharingConditions);
  let wakes = $state(false);
  let staysAwake = $state(false);
  let tags = $state('');
  let stored = $state('');
  let storedFrom: From = 'nobody';
  let busy = $state(false);
  let failure = $state.raw<Failure | null>(null);
  const others = $derived((app.peers.view?.peers ?? []).filter((peer) => !peer.self));
  const present = $derived(
    JSON.stringify([
      from,
      from === 'listed' ? members : [],
      toAllowListUpdate(only, saved),
      asks,
      part,
      slots,
      network,
      when,
      wakes,
      staysAwake,
      tags,
    ]),
  );
  const changed = $derived(loaded && present !== stored);
  const slotsFit = $derived(Number.isInteger(slots) && slots >= 0 && slots <= 1_024);
  const perSecond = $derived(parseSizeInput(network, filesPerSecondMin));
  const isFit = $derived(
    slotsFit && perSecond !== undefined && parseCoresInput(part) !== undefined && parseMemoryInput(part) !== undefined,
  );

  $effect(() => {
    if (app.connection.state === 'open' && !loaded) void load();
  });

  async function load(): Promise<void> {
    try {
      take(await app.client.policy.get());
    } catch (error) {
      failure = failureOf(error);
    }
  }

  function take(policy: {
    accepts: { from: From; members?: readonly string[] };
    only?: readonly string[];
    saved?: readonly AllowedSavedJob[];
    asks?: boolean;
    answers?: readonly StandingConsent[];
    cores?: number | null;
    memoryBytes?: number | null;
    slots: number;
    filesPerSecond?: number | null;
    when?: SharingConditions;
    wakes?: boolean;
    staysAwake?: boolean | undefined;
    tags?: readonly string[];
  }): void {
    from = storedFrom = policy.accepts.from;
    members = policy.accepts.members ?? [];
    only = formatAllowedPrograms(policy.only ?? []);
    saved = allowedRowsFrom(policy.saved ?? []);
    asks = policy.asks ?? false;
    answers = policy.answers ?? [];
    part = toSharingLimitInputs(policy.cores ?? null, policy.memoryBytes ?? null);
    slots = policy.slots;
    network = policy.filesPerSecond ? toSizeOption(policy.filesPerSecond) : '';
    when = policy.when ?? noSharingConditions;
    wakes = policy.wakes ?? false;
    staysAwake = policy.staysAwake ?? false;
    tags = (policy.tags ?? []).join(', ');
    stored = present;
    failure = null;
    loaded = true;
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!isFit) return;
    busy = true;
    try {
      const accepts = from === 'listed' ? { from, members: [...members] } : { from };
      const hours = toEnglishTime(when.hours);
      // Choosing “nobody” withdraws management. Saving another field must not.
      const keepsManagement = from === 'nobody' && storedFrom === from;
      const change = {
        accepts: keepsManagement ? undefined : accepts,
        ...toAllowListUpdate(only, saved),
        asks,
        cores: parseCoresInput(part),
        memoryBytes: parseMemoryInput(part),
        slots,
        filesPerSecond: perSecond,
        when: { ...when, hours },
        wakes,
        staysAwake,
        tags: tags.split(/[\s,]+/).filter(Boolean),
      };
      take(await app.client.policy.set(change));
      app.notices.good(`${describeAcceptPolicy(accepts)}.`, t('settings.policySavedHint', { slots }));
    } catch (error) {
      failure = failureOf(error);
    }
    busy = false;
  }

  function toggle(id: string, on: boolean): void {
    members = on ? [...members, id] : members.filter((member) => member !== id);
  }
</script>

<section class="card" aria-labelledby="policy-title">
  <div class="card-head"><h2 id="policy-title">{t('settings.policyTitle')}</h2></div>
  <div class="card-body">
    {#if failure}<FailureCard
        title={loaded ? t('settings.policySaveFailed') : t('settings.policyLoadFailed')}
        {failure}
        onretry={() => void load()}
      />{/if}
    {#if !loaded}{#if !failure}<Skeleton rows={3} />{/if}
    {:else}
      <form class="grid gap-4" onsubmit={(event) => void save(event)}>
        <RadioCards legend={t('settings.runWorkFrom')} name="from" {choices} bind:chosen={from} />
        {#if from === 'listed'}
          <fieldset class="members">
            <legend class="label">{t('common.machines')}</legend>
            {#each others as peer (peer.id)}
              <label
                ><input
                  type="checkbox"
                  checked={members.includes(peer.id)}
                  onchange={(event) => toggle(peer.id, event.currentTarget.checked)}
                />{peer.name}</label
              >
            {:else}<p class="hint">{t('settings.noOtherMachines')}</p>{/each}
          </fieldset>
        {/if}
        {#if from !== 'nobody'}
          <LimitFields bind:only bind:saved bind:asks bind:part />
          {#if asks}<RememberedApprovals bind:answers />{/if}
          <SharingFields bind:terms={when} bind:wakes />
        {/if}
        <fieldset class="grid gap-1">
          <legend class="label">{t('settings.power')}</legend>
          <CheckBox checked={staysAwake} text={t('settings.stayAwake')} onchange={(on) => (staysAwake = on)} />
          <p class="hint">{t('settings.stayAwakeHint')}</p>
        </fieldset>
        <div class="short-fields">
          <label
            ><span class="label">{t('settings.slotsLabel')}</span><input
              type="number"
              class="field"
              min="0"
              max="1024"
              bind:value={slots}
              aria-invalid={!slotsFit}
            /></label
          >
          <LimitField
            label={t('settings.bandwidthLabel')}
            none={t('settings.any')}
            isRead={perSecond !== undefined}
            bind:value={network}
          />
          <p class="hint">{t('settings.bandwidthHint')}</p>
        </div>
        <label
          ><span class="label">{t('common.tags')}</span><input
            class="field"
            placeholder="studio, fast"
            autocapitalize="off"
            spellcheck="false"
            bind:value={tags}
          /><span class="hint">{t('settings.tagsHint')}</span></label
        >
        <div class="flex items-center gap-3">
          <button type="submit" class="button button-primary" disabled={!changed || busy || !isFit}
            >{busy ? t('common.saving') : t('common.save')}</button
          >
          <span class="hint">{changed ? t('settings.notSavedYet') : t('settings.policyOwnerHint')}</span>
        </div>
      </form>
    {/if}
  </div>
</section>

<style>
  input[type='checkbox'] {
    width: 16px;
    height: 16px;
    margin-top: 2px;
    accent-color: var(--accent-fill);
  }
  .members {
    display: flex;
    flex-wrap: wrap;
    gap: 6px 22px;
  }
  .members label {
    display: flex;
    gap: 8px;
    align-items: center;
    min-height: 26px;
  }
</style>
