<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { naturalOrder, systemName } from '../../format/names.ts';
  import { shellNames, startsBackground } from '../../format/shell-line.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';

  interface Props {
    draft: SubmitDraft;
    invalid: boolean;
    placeholder: string;
    /** Shown beside the field. */
    children?: Snippet;
    /** Shown below the field. */
    hint?: Snippet;
  }
  interface Chip {
    readonly on: readonly string[];
    /** Whether the command runs once on each machine. */
    readonly isEach?: boolean;
    readonly label: string;
    readonly title?: string;
    readonly checked: boolean;
  }
  /** A command, and the machines that run it. */
  const { draft, invalid, placeholder, children, hint }: Props = $props();
  const app = useApp();
  const id = $props.id();
  let field = $state<HTMLTextAreaElement>();
  const peers = $derived(
    (app.peers.view?.peers ?? [])
      .filter(({ role }) => role !== 'observer')
      .sort((one, other) => naturalOrder(one.name, other.name)),
  );
  const named = $derived(draft.on.length === 1 ? peers.find(({ name }) => name === draft.on[0]) : undefined);
  const isForAll = $derived(draft.on.length === 0 && draft.each === 'machines');
  const chips = $derived<readonly Chip[]>([
    { on: [], label: t('newJob.anyMachine'), title: t('newJob.onceHint'), checked: draft.on.length === 0 && !isForAll },
    ...(['once', 'machines'].includes(draft.each)
      ? [{ on: [], isEach: true, label: t('common.all'), title: t('newJob.eachMachineHint'), checked: isForAll }]
      : []),
    ...peers.map(({ id, name, state, os }) => ({
      on: [name],
      label: state === 'online' ? name : `${name} ${t('newJob.notOnline')}`,
      title: systemName(os),
      checked: id === named?.id,
    })),
    ...(draft.on.length === 0 || named ? [] : [{ on: draft.on, label: draft.on.join(', '), checked: true }]),
  ]);

  function choose({ on, isEach = false }: Chip): void {
    draft.on = on;
    if (isEach || draft.each === 'machines') draft.each = isEach ? 'machines' : 'once';
  }

  function press(event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }): void {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    const at = draft.command === '' ? draft.history.length : draft.history.lastIndexOf(draft.command);
    if (step !== undefined && at >= 0 && at + step >= 0) draft.command = draft.history[at + step] ?? '';
    else if (event.key === 'Enter' && !event.shiftKey && !event.isComposing) event.currentTarget.form?.requestSubmit();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  // As with ssh, a line is written for the machine that it names, and otherwise for the user's own.
  $effect(() => {
    const machine = named ?? peers.find(({ self }) => self);
    draft.isForWindows = systemName(machine?.os ?? '') === 'Windows';
  });

  /** The palette and the shortcut may lead to the command line while it is already open. */
  const visit = $derived(app.router.route.item === 'start' ? app.router.route : null);
  $effect(() => {
    void visit;
    // A closing dialog first gives the focus back to where it was.
    queueMicrotask(() => field?.focus());
  });
</script>

<div>
  <label class="label" for="{id}-command">{t('common.command')}</label>
  <div class="flex items-start gap-2">
    <!-- An input would join pasted lines into one command. -->
    <textarea
      id="{id}-command"
      class="field resize-none font-mono"
      rows={Math.min(8, draft.command.split('\n').length)}
      onkeydown={press}
      bind:this={field}
      bind:value={draft.command}
      aria-invalid={invalid}
      {placeholder}
      spellcheck="false"
      autocomplete="off"
      autocapitalize="off"></textarea>{@render children?.()}
  </div>
  {#if hint}<div class="mt-1.5">{@render hint()}</div>{/if}
</div>
<div class="choice-chips" role="radiogroup" aria-labelledby="{id}-on">
  <span class="hint" id="{id}-on">{t('newJob.runOn')}</span>
  {#each chips as chip, at (at)}
    <!-- After a click the user types on. The arrow keys keep the focus in the group. -->
    <label class="chip" title={chip.title}>
      <input
        type="radio"
        name="{id}-on"
        checked={chip.checked}
        onchange={() => choose(chip)}
        onclick={({ detail }) => detail > 0 && field?.focus()}
      /><bdi>{chip.label}</bdi>
    </label>
  {/each}
</div>
{#if draft.command !== '' || draft.chosenShell !== null}<p class="hint flex flex-wrap items-center gap-x-2">
    <label for="{id}-shell">{t('newJob.runsInShell')}</label>
    <select id="{id}-shell" class="field shell" bind:value={() => draft.shell, (shell) => (draft.chosenShell = shell)}>
      <option value="none">{t('newJob.noShell')}</option>
      {#each shellNames as name (name)}<option>{name}</option>{/each}
    </select>
    {draft.shell === 'none' ? t('newJob.noShellHint') : t('newJob.shellHint')}
  </p>{/if}
{#if startsBackground(draft.command, draft.shell)}<p class="caution">{t('newJob.backgroundEnds')}</p>{/if}

<style>
  .shell {
    width: auto;
    min-height: 26px;
    padding-block: 0;
  }
</style>
