<script lang="ts">
  import Trash from '@lucide/svelte/icons/trash';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { KvEntry } from '../../../shared/contract/kv.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/words.ts';

  interface Props {
    /** The key, or `+` to create a new one. */
    name: string;
    entry: KvEntry | null;
    disabled: boolean;
  }
  const { name, entry, disabled }: Props = $props();
  const app = useApp();
  // svelte-ignore state_referenced_locally
  const isNew = name === '+';
  let key = $state('');
  /** The edited text and the revision that it is based on; null while nothing is edited. */
  let edited = $state.raw<{ text: string; revision: number } | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let busy = $state(false);
  const text = $derived(edited?.text ?? entry?.value ?? '');
  const overtaken = $derived(edited !== null && entry !== null && edited.revision !== entry.revision);
  const close = (): void => app.router.go('values', null, app.router.route.filters);

  async function run(action: () => Promise<unknown>): Promise<boolean> {
    busy = true;
    failure = null;
    try {
      await action();
      return true;
    } catch (error) {
      failure = failureOf(error);
      return false;
    } finally {
      busy = false;
    }
  }

  /**
   * Saves with compare-and-set against the revision that was shown, so that a concurrent change is never overwritten
   * unseen.
   */
  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const target = isNew ? key.trim() : name;
    const revision = isNew ? 0 : (edited?.revision ?? entry?.revision ?? 0);
    const value = text;
    if (await run(() => app.client.kv.compareAndSet({ key: target, value, revision }))) {
      edited = null;
      if (isNew) app.router.go('values', target, app.router.route.filters);
    }
  }

  async function remove(): Promise<void> {
    const revision = entry?.revision;
    if (revision === undefined) return;
    if (await run(() => app.client.kv.delete({ key: name, revision }))) close();
  }
</script>

<DetailPane title={isNew ? t`New key` : name} label={isNew ? t`New key` : t`Details of ${name}`} code onclose={close}>
  {#if entry}
    <dl class="facts">
      <dt>{t`Revision`}</dt>
      <dd class="tabular-nums">
        {formatNumber(entry.revision)} <span class="hint">{t`version ${entry.version}`}</span>
      </dd>
      <dt>{t`Made`}</dt>
      <dd class="tabular-nums">{t`at slot ${formatNumber(entry.created)}`}</dd>
      <dt>{t`Changed`}</dt>
      <dd>{t`${formatClock(entry.at, app.clock.wallTime)} by ${entry.by.name}`}</dd>
      <dt>{t`Stays`}</dt>
      <dd>{entry.endsWith === null ? t`until somebody removes it` : t`while ${entry.endsWith.name} is here`}</dd>
    </dl>
  {:else if !isNew}<p class="hint">{t`There is no key of this name, or it is not among those listed.`}</p>{/if}
  {#if entry !== null || isNew}
    <form class="grid gap-3" onsubmit={(event) => void save(event)}>
      {#if isNew}<label
          ><span class="label">{t`Key`}</span><input
            class="field mono"
            bind:value={key}
            maxlength="512"
            required
            placeholder="config/colour"
            autocomplete="off"
            spellcheck="false"
          /></label
        >{/if}
      <label
        ><span class="label">{t`Value`}</span><textarea
          class="field mono"
          rows="6"
          maxlength="16384"
          spellcheck="false"
          value={text}
          oninput={(event) =>
            (edited = { text: event.currentTarget.value, revision: edited?.revision ?? entry?.revision ?? 0 })}
        ></textarea></label
      >
      {#if overtaken}<p class="caution" role="status">
          {t`It was changed to “${entry?.value.slice(0, 80) ?? ''}” while you typed. Saving is refused until you`}
          <button type="button" class="link" onclick={() => (edited = null)}>{t`take that over`}</button>.
        </p>{/if}
      {#if failure}<FailureCard
          title={failure.code === 'precondition-failed' ? t`Somebody was faster` : t`Nothing was changed`}
          {failure}
        />{/if}
      <div class="flex flex-wrap items-center gap-2">
        <button
          type="submit"
          class="button button-primary"
          disabled={disabled || busy || (isNew ? key.trim() === '' : edited === null)}
          >{busy ? t`Saving…` : t`Save`}</button
        >
        {#if entry}<button
            type="button"
            class="button button-danger"
            disabled={disabled || busy}
            onclick={() => void remove()}><Trash size={14} />{t`Delete`}</button
          >{/if}
      </div>
      {#if disabled}<p class="hint">{t`No majority is heard, so nothing can be changed now.`}</p>{/if}
    </form>
  {/if}
</DetailPane>

<style>
  .mono {
    font-family: var(--font-mono);
    font-size: 12.5px;
  }
</style>
