<script lang="ts">
  import Trash from '@lucide/svelte/icons/trash';
  import type { KvEntry } from '../../../shared/contract/kv.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import NameField from '../parts/NameField.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    /** The key, or `+` to create a new one. */
    name: string;
    /** The keys that exist. */
    names: readonly string[];
    entry: KvEntry | null;
    disabled: boolean;
  }
  const { name, names, entry, disabled }: Props = $props();
  const app = useApp();
  // svelte-ignore state_referenced_locally
  const isNew = name === '+';
  let key = $state('');
  /** The edited text and the revision that it is based on; null while nothing is edited. */
  let edited = $state.raw<{ text: string; revision: number } | null>(null);
  const operation = new Operation();
  const text = $derived(edited?.text ?? entry?.value ?? '');
  const overtaken = $derived(edited !== null && entry !== null && edited.revision !== entry.revision);
  const close = (): void => app.router.go('values', null, app.router.route.filters);

  /**
   * Saves with compare-and-set against the revision that was shown, so that a concurrent change is never overwritten
   * unseen.
   */
  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const target = isNew ? key.trim() : name;
    const revision = isNew ? 0 : (edited?.revision ?? entry?.revision ?? 0);
    const value = text;
    if (await operation.run(() => app.client.kv.compareAndSet({ key: target, value, revision }))) {
      edited = null;
      if (isNew) app.router.go('values', target, app.router.route.filters);
    }
  }

  async function remove(): Promise<void> {
    const revision = entry?.revision;
    if (revision === undefined) return;
    if (await operation.run(() => app.client.kv.delete({ key: name, revision }))) close();
  }
</script>

<DetailPane
  title={isNew ? t('values.newKey') : name}
  label={isNew ? t('values.newKey') : t('common.detailsOf', { name })}
  code
  onclose={close}
>
  {#if entry}
    <dl class="facts">
      <dt>{t('common.version')}</dt>
      <dd>
        {formatNumber(entry.version)}
        <span class="hint"
          >{t('values.revisions', {
            revision: formatNumber(entry.revision),
            created: formatNumber(entry.created),
          })}</span
        >
      </dd>
      <dt>{t('values.changed')}</dt>
      <dd>{t('values.changedBy', { time: formatClock(entry.at, app.clock.wallTime), name: entry.by.name })}</dd>
      <dt>{t('values.stays')}</dt>
      <dd>{entry.endsWith === null ? t('values.persistent') : t('values.ephemeral', { name: entry.endsWith.name })}</dd>
    </dl>
  {:else if !isNew}<p class="hint">{t('values.keyNotFound')}</p>{/if}
  {#if entry !== null || isNew}
    <form class="grid gap-3" onsubmit={(event) => void save(event)}>
      {#if isNew}<NameField label={t('common.key')} example="config/colour" known={names} bind:value={key} />{/if}
      <label
        ><span class="label">{t('values.value')}</span><textarea
          class="field field-code"
          rows="6"
          maxlength="16384"
          spellcheck="false"
          value={text}
          oninput={(event) =>
            (edited = { text: event.currentTarget.value, revision: edited?.revision ?? entry?.revision ?? 0 })}
        ></textarea></label
      >
      {#if overtaken}<p class="caution" role="status">
          {t('values.editConflict', { value: entry?.value.slice(0, 80) ?? '' })}
          <button type="button" class="link" onclick={() => (edited = operation.failure = null)}
            >{t('values.takeThatOver')}</button
          >.
        </p>{/if}
      {#if operation.failure}<FailureCard
          title={operation.failure.code === 'precondition-failed'
            ? t('values.somebodyWasFaster')
            : t('values.nothingWasChanged')}
          failure={operation.failure}
        />{/if}
      <div class="flex flex-wrap items-center gap-2">
        {#if !app.isObserver}<button
            type="submit"
            class="button button-primary"
            disabled={disabled || operation.busy || (isNew ? key.trim() === '' : edited === null)}
            >{operation.busy ? t('common.saving') : t('common.save')}</button
          >{/if}
        {#if entry}{#if !app.isObserver}<button
              type="button"
              class="button button-danger"
              disabled={disabled || operation.busy}
              onclick={() => void remove()}><Trash size={14} />{t('common.delete')}</button
            >{/if}{/if}
      </div>
      {#if disabled}<p class="hint">{t('values.readOnlyHint')}</p>{/if}
    </form>
  {/if}
</DetailPane>
