<script lang="ts">
  import type { Policy } from '../../../shared/contract/peers.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Meter from '../../components/Meter.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { formatPackageNames } from '../../../shared/domain/environment.ts';
  import UnsavedChanges from './UnsavedChanges.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { FormDraft } from '../../state/form-draft.svelte.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  const { policy }: { policy: PolledValue<Policy> } = $props();
  const app = useApp();
  const gibibyte = 1_024 ** 3;
  const usage = new PolledValue((client) => client.disk.kept(), 30_000);
  const kept = $derived(usage.value);
  /** Null if the limit is automatic. */
  const stored = $derived(policy.value?.keepBytes ?? null);
  // The current automatic limit is the best initial value.
  const suggested = $derived(Math.max(1, Math.round((kept?.limitBytes ?? 0) / gibibyte)));
  const draft = new FormDraft<{ own: boolean; gibibytes: number | null }>(() => ({
    own: stored !== null,
    gibibytes: stored === null ? suggested : stored / gibibyte,
  }));
  const { fields } = $derived(draft);
  const { own, gibibytes } = $derived(fields);
  let busy = $state(false);
  const fits = $derived(!own || (gibibytes !== null && gibibytes >= 0 && gibibytes <= 1_000_000));
  const keepBytes = $derived(own ? Math.round((gibibytes ?? 0) * gibibyte) : null);
  const changed = $derived(keepBytes !== stored);

  async function save(event?: SubmitEvent): Promise<boolean> {
    event?.preventDefault();
    if (!fits || !changed) return false;
    busy = true;
    const saved = await app.notices.attempt(() =>
      draft.save(async () => policy.refresh(await app.client.policy.set({ keepBytes }))),
    );
    usage.refresh();
    busy = false;
    return saved !== null;
  }

  async function free(): Promise<void> {
    busy = true;
    const left = await app.notices.attempt(() => app.client.disk.free());
    if (left !== null) {
      usage.refresh(left);
      app.notices.good(t('settings.storageFreed', { size: formatBytes(left.freedBytes) }));
    }
    busy = false;
  }
</script>

<section class="card" aria-labelledby="kept-title">
  <div class="card-head"><h2 id="kept-title">{t('settings.storageTitle')}</h2></div>
  <div class="card-body grid gap-4">
    {#if kept === null && usage.failure}<FailureCard
        title={t('settings.storageLoadFailed')}
        failure={usage.failure}
        onretry={() => usage.refresh()}
      />
    {:else if kept === null || policy.value === null}<Skeleton rows={2} />
    {:else}
      <p class="hint">
        {t('settings.storageHint')}
      </p>
      <div class="grid gap-2">
        <div class="flex flex-wrap items-center gap-3">
          <span>
            <strong>{formatBytes(kept.bytes)}</strong>
            {t('settings.storageOfLimit', { size: formatBytes(kept.limitBytes) })}
          </span>
          <Meter
            share={kept.bytes / Math.max(1, kept.limitBytes)}
            tone={kept.bytes > kept.limitBytes ? 'warn' : 'accent'}
            widthPx={160}
          />
          <button
            type="button"
            class="button free"
            disabled={busy || kept.freeableBytes === 0}
            onclick={() => void free()}
          >
            {kept.freeableBytes === 0
              ? t('settings.nothingToFree')
              : t('settings.freeStorage', { size: formatBytes(kept.freeableBytes) })}
          </button>
        </div>
        {#if kept.stays.length > 0}
          <ul class="text-soft">
            {#each kept.stays as sentence (sentence)}<li>{sentence}</li>{/each}
          </ul>
        {/if}
        {#each kept.lostCopies ?? [] as sentence (sentence)}<p class="text-warn">{sentence}</p>{/each}
        <p class="hint path">{t('settings.in')} <code>{kept.folder}</code></p>
      </div>
      {#each Map.groupBy(kept.workspaces ?? [], ({ packages }) => packages !== undefined) as [arePrograms, workspaces] (arePrograms)}
        <div>
          <h3 class="label">{arePrograms ? t('settings.environments') : t('settings.workspaces')}</h3>
          <ul>
            {#each workspaces as { name, packages, submitter, bytes, usedAt, inUse }, at (at)}
              <li class="flex flex-wrap items-baseline gap-x-3">
                <strong class="path">{packages ? formatPackageNames(packages) : name}</strong><span class="hint grow">
                  {[
                    app.peers.view?.peers.find(({ id }) => id === submitter)?.name,
                    inUse ? t('settings.workspaceInUse') : formatAgo(usedAt, app.clock.wallTime),
                  ]
                    .filter(Boolean)
                    .join(' · ')}
                </span>{formatBytes(bytes)}
              </li>
            {/each}
          </ul>
        </div>{/each}
      <form data-guarded onsubmit={(event) => void save(event)}>
        <span class="label" id="limit-label">{t('settings.limit')}</span>
        <div class="flex flex-wrap items-center gap-3">
          <div class="segments" role="group" aria-labelledby="limit-label">
            <button type="button" aria-pressed={!own} onclick={() => (fields.own = false)}>
              {t('settings.automatic')}
            </button>
            <button type="button" aria-pressed={own} onclick={() => (fields.own = true)}>{t('settings.myOwn')}</button>
          </div>
          {#if own}
            <label class="flex items-center gap-2">
              <input
                type="number"
                class="field size"
                min="0"
                max="1000000"
                step="any"
                aria-label={t('settings.limitInGib')}
                bind:value={fields.gibibytes}
                aria-invalid={!fits}
              />GiB
            </label>
          {:else}<span class="hint">{t('settings.automaticLimitHint')}</span>{/if}
        </div>
        {#if changed}<UnsavedChanges canSave={fits && !busy} {save} discard={() => draft.discard()} />{/if}
      </form>
    {/if}
  </div>
</section>

<style>
  .free {
    margin-inline-start: auto;
  }
  .path {
    overflow-wrap: anywhere;
  }
  .size {
    width: 96px;
  }
</style>
