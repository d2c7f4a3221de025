<script lang="ts">
  import Trash from '@lucide/svelte/icons/trash';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import { pageView } from '../../state/page-view.svelte.ts';
  import { StoredValue } from '../../state/stored-value.svelte.ts';
  import LongText from '../parts/LongText.svelte';
  import NameField from '../parts/NameField.svelte';
  import DeleteValue from './DeleteValue.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    /** The key, or null to create a new one. */
    name: string | null;
    /** The keys that exist. */
    names: readonly string[];
    /** The filters of the list beside it. */
    filters: Readonly<Record<string, string>>;
  }
  /** What was typed, and the revision that it is based on, which is 0 for a key that did not exist. */
  interface Edit {
    readonly key: string;
    readonly text: string;
    readonly revision: number;
  }
  const { name: opened, names, filters }: Props = $props();
  const app = useApp();
  // svelte-ignore state_referenced_locally
  const isNew = opened === null;
  // svelte-ignore state_referenced_locally
  const name = opened ?? '';
  const edit = new StoredValue<Edit>('sessionStorage', 'value', app.overview.view?.swarm?.id ?? '', name);
  const stored = isNew
    ? null
    : pageView(
        () => name,
        (client, key, signal) => client.kv.watchOne({ key }, { signal }),
      );
  const operation = new Operation();
  const entry = $derived(stored?.view?.entry ?? null);
  const revision = $derived(entry?.revision ?? 0);
  const form = $derived(edit.value ?? { key: name, text: entry?.value ?? '', revision });
  const isOvertaken = $derived(!operation.busy && form.revision !== revision);
  /** A write can bind a key only to the session of the machine that makes it. */
  const withSession = $derived(entry?.endsWith != null && entry.endsWith.id === app.overview.view?.self.id);
  const otherOwner = $derived(withSession ? null : (entry?.endsWith ?? null));
  const saveLabel = $derived.by(() => {
    if (operation.busy) return t('common.saving');
    if (otherOwner !== null) return t('values.savePermanently');
    return isOvertaken ? t('values.saveMine') : t('common.save');
  });
  let deleting = $state<number | null>(null);
  const close = (): void => app.router.go('values', null, filters);

  // An edit is over once the store has it, even if the answer to the write was lost.
  $effect(() => {
    if (entry !== null && entry.value === edit.value?.text && !operation.busy) discard();
  });

  function discard(): void {
    edit.value = null;
    operation.failure = null;
  }

  /** Saves with compare-and-set, so that a change is overwritten only if it was on the screen. */
  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const key = isNew ? form.key.trim() : name;
    const value = form.text;
    await operation.run(async () => {
      const saved = await app.client.kv.compareAndSet({ key, value, revision, withSession });
      // What was typed meanwhile is the next edit.
      const text = edit.value?.text ?? value;
      edit.value = text === value ? null : { key, text, revision: saved.revision };
      const { route } = app.router;
      if (isNew && route.place === 'values' && 'new' in route.filters)
        app.router.go('values', key, key.startsWith(filters['prefix'] ?? '') ? filters : {});
    });
  }
</script>

<DetailPane
  title={isNew ? t('values.newKey') : name}
  label={isNew ? t('values.newKey') : t('common.detailsOf', { name })}
  code={!isNew}
  onclose={close}
>
  {#if stored?.failure}<FailureCard title={t('values.loadFailed')} failure={stored.failure} />{/if}
  {#if stored?.view === null}{#if !stored.failure}<Skeleton rows={3} />{/if}
  {:else if !isNew && entry === null && edit.value === null}<p class="hint">{t('values.keyNotFound')}</p>
  {:else}
    {#if entry}
      <dl class="facts">
        <dt>{t('common.version')}</dt>
        <dd>
          {formatNumber(entry.version)}
          <span class="hint">
            {t('values.revisions', {
              revision: formatNumber(entry.revision),
              created: formatNumber(entry.created),
            })}
          </span>
        </dd>
        <dt>{t('values.changed')}</dt>
        <dd>{t('values.changedBy', { time: formatClock(entry.at, app.clock.wallTime), name: entry.by.name })}</dd>
        <dt>{t('values.stays')}</dt>
        <dd>
          {entry.endsWith === null ? t('values.persistent') : t('values.ephemeral', { name: entry.endsWith.name })}
        </dd>
      </dl>
    {/if}
    <form class="grid grid-cols-1 gap-3" onsubmit={(event) => void save(event)}>
      {#if isNew}<NameField
          label={t('common.key')}
          example="config/colour"
          known={names}
          bind:value={() => form.key, (key) => (edit.value = { ...form, key })}
        />{/if}
      <label>
        <span class="label">{t('values.value')}</span><textarea
          class="field field-code"
          rows="6"
          spellcheck="false"
          readonly={app.isObserver || (isNew && operation.busy)}
          bind:value={() => form.text, (text) => (edit.value = { ...form, text })}></textarea>
      </label>
      {#if isOvertaken}<div class="caution grid grid-cols-1 gap-1" role="status">
          <p class="wrap-anywhere">
            {entry === null ? t('values.deletedMeanwhile') : t('values.changedMeanwhile', { name: entry.by.name })}
          </p>
          {#if entry}<LongText text={entry.value} />{/if}
        </div>{/if}
      {#if otherOwner !== null && edit.value !== null}<p class="caution wrap-anywhere" role="status">
          {t('values.becomesPermanent', { name: otherOwner.name })}
        </p>{/if}
      {#if operation.failure}<FailureCard title={t('values.notSaved')} failure={operation.failure} />{/if}
      {#if !app.isObserver}
        <div class="flex flex-wrap items-center gap-2">
          <button
            type="submit"
            class="button button-primary"
            disabled={!app.canDecide || operation.busy || edit.value === null || (isNew && form.key.trim() === '')}
          >
            {saveLabel}
          </button>
          {#if edit.value !== null}<button type="button" class="button" disabled={operation.busy} onclick={discard}>
              {t('values.discard')}
            </button>{/if}
          {#if entry}<button
              type="button"
              class="button button-danger ms-auto"
              disabled={!app.canDecide || operation.busy}
              onclick={() => (deleting = revision)}
            >
              <Trash size={14} />{t('values.deleteAction')}
            </button>{/if}
        </div>
      {/if}
      {#if !app.canDecide}<p class="hint">{app.isObserver ? t('app.observerHint') : t('values.readOnlyHint')}</p>{/if}
    </form>
  {/if}
</DetailPane>

{#if deleting !== null}
  <DeleteValue
    key={name}
    revision={deleting}
    ondeleted={() => {
      discard();
      close();
    }}
    onclose={() => (deleting = null)}
  />
{/if}
