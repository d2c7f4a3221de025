<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Policy } from '../../../shared/contract/peers.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { filesPerSecondMin } from '../../../shared/domain/accept-limits.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import RadioCards from '../parts/RadioCards.svelte';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';
  import { allowedRowsFrom, type AllowedSavedJobRow } from './allowed-saved-jobs.ts';
  import SharingFields from './SharingFields.svelte';
  import { parseCoresInput, parseMemoryInput, parseSizeInput } from './limit-inputs.ts';
  import LimitField from './LimitField.svelte';
  import LimitFields from './LimitFields.svelte';
  import RememberedApprovals from './RememberedApprovals.svelte';
  import UnsavedChanges from './UnsavedChanges.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { FormDraft } from '../../state/form-draft.svelte.ts';
  import type { PolledValue } from '../../state/polled-value.svelte.ts';
  import { toPolicyChange, toPolicyFields, toRestriction } from './policy-fields.ts';

  const { policy }: { policy: PolledValue<Policy> } = $props();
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
  const stored = $derived(toPolicyFields(policy.value ?? {}));
  const draft = new FormDraft(() => stored);
  const { fields } = $derived(draft);
  let reviewed = $state.raw<readonly AllowedSavedJobRow[]>([]);
  let lastMembers: typeof fields.members | undefined;
  let busy = $state(false);
  let failure = $state.raw<Failure | null>(null);
  const others = $derived((app.peers.view?.peers ?? []).filter((peer) => !peer.self));
  const saved = $derived.by(() => {
    const rows = [...reviewed, ...allowedRowsFrom(policy.value?.saved ?? [])];
    return fields.savedJobs.flatMap((name) => rows.find((row) => row.name === name) ?? []);
  });
  const approvals = $derived(saved.filter(({ mark }) => mark !== null));
  const changed = $derived(draft.isChanged || approvals.length > 0);
  const slotsFit = $derived(Number.isInteger(fields.slots) && fields.slots >= 0 && fields.slots <= 1_024);
  const perSecond = $derived(parseSizeInput(fields.network, filesPerSecondMin));
  const isFit = $derived(
    slotsFit && ![perSecond, parseCoresInput(fields), parseMemoryInput(fields)].includes(undefined),
  );

  async function save(event?: SubmitEvent): Promise<boolean> {
    event?.preventDefault();
    if (!isFit) return false;
    busy = true;
    try {
      await draft.save(async () => {
        const now = await app.client.policy.set(toPolicyChange(draft, approvals));
        policy.refresh(now);
        app.notices.good(`${describeAcceptPolicy(now.accepts)}.`, t('settings.policySavedHint', { slots: now.slots }));
      });
      [reviewed, failure] = [[], null];
    } catch (error) {
      failure = failureOf(error);
    }
    busy = false;
    return failure === null;
  }

  /** A restriction that looks chosen must be in force, so it does not wait for “Save”. */
  async function restrict(): Promise<void> {
    const change = toRestriction(stored, fields);
    if (change === null) return;
    const now = await app.notices.attempt(() => app.client.policy.set(change));
    policy.refresh(now);
    if (now !== null) app.notices.good(t('settings.restricted'));
  }

  /** The arrow keys pass through the other choices, which must neither lose the list nor shut everybody out. */
  function chooseFrom(from: From): void {
    if (fields.from === 'listed') lastMembers = fields.members;
    if (from === 'listed')
      fields.members = lastMembers ?? (stored.from === 'everyone' ? others.map(({ id }) => id) : []);
    fields.from = from;
  }

  function discard(): void {
    draft.discard();
    [reviewed, failure] = [[], null];
  }

  function chooseSaved(rows: readonly AllowedSavedJobRow[]): void {
    reviewed = rows.filter(({ mark }) => mark !== null);
    fields.savedJobs = rows.map(({ name }) => name);
  }

  function toggle(id: string, on: boolean): void {
    fields.members = on ? [...fields.members, id] : fields.members.filter((member) => member !== id);
  }
</script>

<section class="card" aria-labelledby="policy-title">
  <div class="card-head"><h2 id="policy-title">{t('settings.policyTitle')}</h2></div>
  <div class="card-body">
    {#if failure}<FailureCard title={t('settings.policySaveFailed')} {failure} scrollsIntoView />{/if}
    {#if policy.value === null}
      {#if policy.failure}<FailureCard
          title={t('settings.policyLoadFailed')}
          failure={policy.failure}
          onretry={() => policy.refresh()}
        />
      {:else}<Skeleton rows={3} />{/if}
    {:else}
      <form
        class="flex flex-col gap-4"
        data-guarded
        onchange={() => void restrict()}
        onsubmit={(event) => void save(event)}
      >
        <RadioCards
          legend={t('settings.runWorkFrom')}
          name="from"
          {choices}
          bind:chosen={() => fields.from, chooseFrom}
        />
        {#if fields.from === 'listed'}
          <fieldset class="members">
            <legend class="label">{t('common.machines')}</legend>
            {#each others as peer (peer.id)}
              <label
                ><input
                  type="checkbox"
                  checked={fields.members.includes(peer.id)}
                  onchange={(event) => toggle(peer.id, event.currentTarget.checked)}
                />{peer.name}</label
              >
            {:else}<p class="hint">{t('settings.noOtherMachines')}</p>{/each}
          </fieldset>
        {/if}
        {#if fields.from !== 'nobody'}
          <LimitFields
            bind:only={fields.programs}
            bind:saved={() => saved, chooseSaved}
            bind:asks={fields.asks}
            bind:cores={fields.cores}
            bind:memory={fields.memory}
          />
          {#if fields.asks}<RememberedApprovals {policy} />{/if}
          <SharingFields
            bind:nobodyHere={fields.nobodyHere}
            bind:onMains={fields.onMains}
            bind:hours={fields.hours}
            bind:wakes={fields.wakes}
          />
        {/if}
        <fieldset class="grid gap-1">
          <legend class="label">{t('settings.power')}</legend>
          <CheckBox bind:checked={fields.staysAwake} text={t('settings.stayAwake')} />
          <p class="hint">{t('settings.stayAwakeHint')}</p>
        </fieldset>
        <div class="short-fields">
          <label
            ><span class="label">{t('settings.slotsLabel')}</span><input
              type="number"
              class="field"
              min="0"
              max="1024"
              bind:value={fields.slots}
              aria-invalid={!slotsFit}
            /></label
          >
          <LimitField
            label={t('settings.bandwidthLabel')}
            none={t('settings.any')}
            isRead={perSecond !== undefined}
            bind:value={fields.network}
          />
          <p class="hint">{t('settings.bandwidthHint')}</p>
        </div>
        <label
          ><span class="label">{t('common.tags')}</span><input
            class="field"
            placeholder="studio, fast"
            autocapitalize="off"
            spellcheck="false"
            bind:value={fields.tags}
          /><span class="hint">{t('settings.tagsHint')}</span></label
        >
        <p class="hint">
          {policy.value.management === true ? t('settings.policyManagedHint') : t('settings.policyOwnerHint')}
        </p>
        {#if changed}<UnsavedChanges canSave={isFit && !busy} {save} {discard} />{/if}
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
