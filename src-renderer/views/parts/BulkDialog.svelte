<script lang="ts" generics="Row extends { readonly id: string | number }">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import CircleDashed from '@lucide/svelte/icons/circle-dashed';
  import CircleMinus from '@lucide/svelte/icons/circle-minus';
  import CircleX from '@lucide/svelte/icons/circle-x';
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import { SvelteMap } from 'svelte/reactivity';
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { failedOutcome, type BulkAction, type Outcome } from './bulk-action.ts';

  /** Confirms an action on several rows, then lists the outcome for each. */
  interface Props {
    /** Read once, like `rows`. */
    title: string;
    /** Read once: what is confirmed must not change when the action moves rows out of the list's filter. */
    rows: readonly Row[];
    nameOf: (row: Row) => string;
    /** The row's status, shown until it has an outcome. */
    describe: (row: Row) => string;
    /** Why the action does not apply to a row, or null if it does. */
    whyNot?: (row: Row) => string | null;
    /** The label of the confirm button. */
    act: string;
    tone?: 'danger' | 'primary';
    run: BulkAction<Row>;
    onclose: () => void;
    /** What the action does. */
    children?: Snippet;
  }
  const { title, rows, nameOf, describe, whyNot, act, tone = 'primary', run, onclose, children }: Props = $props();
  const opened = untrack(() => ({ title, rows }));
  const icons = { working: Hourglass, done: CircleCheck, skipped: CircleMinus, failed: CircleX };
  const outcomes = new SvelteMap<Row['id'], Outcome>();
  const stopping = new AbortController();
  const { notices } = useApp();
  let isShown = true;
  onDestroy(() => {
    isShown = false;
    stopping.abort();
  });
  let phase = $state<'asking' | 'acting' | 'stopping' | 'ended'>('asking');
  let closeButton = $state<HTMLButtonElement>();

  function outcomeOf(row: Row): Outcome | undefined {
    const text = phase === 'asking' ? whyNot?.(row) : null;
    return text ? { kind: 'skipped', text } : outcomes.get(row.id);
  }
  const withKind = (kind?: Outcome['kind']): Row[] => opened.rows.filter((row) => outcomeOf(row)?.kind === kind);

  async function start(): Promise<void> {
    for (const row of opened.rows) {
      const skipped = outcomeOf(row);
      if (skipped) outcomes.set(row.id, skipped);
    }
    phase = 'acting';
    closeButton?.focus();
    const rest = await run(withKind(), ({ id }, outcome) => outcomes.set(id, outcome), stopping.signal).then(
      (): Outcome => ({ kind: 'skipped', text: t('common.notTried') }),
      failedOutcome,
    );
    for (const { id } of [...withKind(), ...withKind('working')]) outcomes.set(id, rest);
    phase = 'ended';
    if (!isShown) reportInNotice();
  }

  const describeCounts = (): string =>
    t('common.outcomeCounts', {
      done: withKind('done').length,
      total: opened.rows.length,
      failed: withKind('failed').length,
      skipped: withKind('skipped').length,
    });

  function reportInNotice(): void {
    const message = t('app.outcomeOf', { title: opened.title, outcome: describeCounts() });
    const [failed] = withKind('failed');
    if (failed === undefined) notices.good(message);
    else notices.bad({ code: 'task-failed', message, hint: `${nameOf(failed)}: ${outcomeOf(failed)?.text}` });
  }

  /** The first attempt to close stops the action. The dialog stays open, to show what was done until then. */
  function mayClose(): boolean {
    if (phase !== 'acting') return true;
    phase = 'stopping';
    stopping.abort();
    return false;
  }
</script>

<Dialog
  title={opened.title}
  width={opened.rows.length > 1 ? 'wide' : 'narrow'}
  busy={phase === 'acting'}
  {mayClose}
  {onclose}
>
  {#if phase === 'asking'}{@render children?.()}{:else if phase === 'acting'}<p>{t('machines.keepOpen')}</p>
  {:else if phase === 'stopping'}<p class="caution" role="alert">{t('app.tooLateForBegun')}</p>{/if}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ul tabindex="0" aria-label={t('common.selection')}>
    {#each opened.rows as row (row.id)}
      {const outcome = $derived(outcomeOf(row))}
      {const Icon = $derived(outcome ? icons[outcome.kind] : CircleDashed)}
      <li data-outcome={outcome?.kind}>
        <Icon size={16} /><strong>{nameOf(row)}</strong>
        <span>{outcome ? outcome.text || t('common.working') : describe(row)}</span>
      </li>
    {/each}
  </ul>
  <div class="flex flex-wrap items-center justify-end gap-2">
    <p role="status" class="me-auto">
      {#if phase !== 'asking'}{describeCounts()}{:else if withKind('skipped').length > 0}{t('machines.willBeSkipped', {
          count: withKind('skipped').length,
        })}{/if}
    </p>
    <button type="button" class="button" bind:this={closeButton} onclick={() => mayClose() && onclose()}>
      {phase === 'asking' ? t('machines.notNow') : phase === 'acting' ? t('common.stopHere') : t('common.close')}
    </button>
    {#if phase === 'asking'}<button
        type="button"
        class="button button-{tone}"
        disabled={withKind().length === 0}
        onclick={() => void start()}
      >
        {act}
      </button>{/if}
  </div>
</Dialog>

<style>
  ul {
    display: grid;
    grid-template-columns: auto fit-content(40%) minmax(0, 1fr);
    column-gap: 10px;
    max-height: 52vh;
    overflow-y: auto;
    border: 1px solid var(--line);
    border-radius: 10px;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    padding: 7px 12px;
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid color-mix(in oklab, var(--line), transparent 35%);
  }
  li > :global(svg) {
    margin-top: 2px;
    color: var(--icon, var(--text-faint));
  }
  strong {
    font-weight: 570;
  }
  span {
    color: var(--text-soft);
  }
  [data-outcome='working'] {
    --icon: var(--busy-ink);
  }
  [data-outcome='skipped'] {
    background: var(--surface-sunken);
    color: var(--text-soft);
  }
  [data-outcome='done'] {
    --icon: var(--good-ink);
  }
  [data-outcome='failed'] {
    --icon: var(--bad-ink);
    background: var(--bad-wash);
  }
</style>
