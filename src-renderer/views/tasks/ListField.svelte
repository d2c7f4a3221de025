<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { limitLength } from '../../components/limit-length.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { decodeTableFile } from '../../format/table-file.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import type { ListKind } from './job-options.ts';

  /** The lines, rows, numbers or messages that each become a task. `id` is for the input that the label names. */
  const { draft, kind, id, invalid }: { draft: SubmitDraft; kind: ListKind; id: string; invalid: boolean } = $props();
  const attributes = $derived({ id, class: 'field field-code', 'aria-invalid': invalid, spellcheck: false });
  let isUnread = $state(false);

  async function takeTable(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    const text = await decodeTableFile(file);
    isUnread = text === null;
    if (text !== null) draft.rows = text;
  }
</script>

{#if kind === 'lines'}
  <textarea {...attributes} rows="4" bind:value={draft.lines}></textarea>
  <p class="hint"><code>{'{line}'}</code> {t('newJob.isTheLine')}</p>
{:else if kind === 'rows'}
  <textarea {...attributes} rows="4" bind:value={draft.rows} placeholder="name,size&#10;holiday,1200"></textarea>
  <p class="hint">{t('newJob.rowsFormats')} <code>{'{name}'}</code> {t('newJob.rowsPlaceholderHint')}</p>
  <CheckBox bind:checked={draft.hasHeader} text={t('newJob.headerRow')} />
  <label class="button button-small justify-self-start">
    {t('newJob.rowsFromFile')}<input
      type="file"
      class="visually-hidden"
      accept=".csv,.tsv,.txt,.json,.jsonl"
      onchange={(event) => void takeTable(event.currentTarget.files?.[0])}
    />
  </label>
  {#if isUnread}<p class="text-bad" role="alert">{t('newJob.rowsNotUtf8')}</p>{/if}
{:else if kind === 'range'}
  <input {...attributes} bind:value={draft.numbers} placeholder={t('newJob.numbersPlaceholder')} autocomplete="off" />
  <p class="hint"><code>{'{index}'}</code> {t('newJob.isTheNumber')}</p>
{:else}
  <input
    {...attributes}
    bind:value={draft.queue}
    {@attach limitLength(draft.queue, 200)}
    placeholder={t('common.queue')}
    autocomplete="off"
  />
  <p class="hint">{t('newJob.queueHint')}</p>
{/if}

<style>
  label {
    position: relative;
  }
  label:has(:focus-visible) {
    outline: 2px solid var(--accent-fill);
  }
</style>
