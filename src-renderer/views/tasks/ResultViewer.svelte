<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { ResultFile } from '../../../shared/contract/results.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { isViewable, resultKey, resultVersion } from '../../state/job-result-list.svelte.ts';
  import IconButton from './IconButton.svelte';
  import ResultActions from './ResultActions.svelte';
  import ResultPreview from './ResultPreview.svelte';

  interface Props {
    selector: string;
    /** In the order of the gallery. */
    files: readonly ResultFile[];
    /** The key of the file to show; empty for none. */
    opened: string;
  }
  /** Shows one file of a gallery in full, and steps through the others. */
  let { selector, files, opened = $bindable() }: Props = $props();
  const viewable = $derived(files.filter(isViewable));
  const position = $derived(viewable.findIndex((each) => resultKey(each) === opened));
  const file = $derived(viewable[position]);

  /** The first file follows the last, because a disabled button would lose the focus. */
  function step(by: 1 | -1): void {
    const next = viewable.at((position + by) % viewable.length);
    if (next !== undefined) opened = resultKey(next);
  }

  function press(event: KeyboardEvent): void {
    if (file === undefined || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return;
    event.preventDefault();
    step(event.key === 'ArrowLeft' ? -1 : 1);
  }
</script>

<svelte:window onkeydown={press} />

{#if file !== undefined}
  <Dialog title={file.name} width="wide" anchored onclose={() => (opened = '')}>
    <div class="flex items-center gap-1.5">
      {#if viewable.length > 1}
        <IconButton icon={ChevronLeft} label={t('jobs.previousFile')} data-repeats onclick={() => step(-1)} />
        <span class="hint tabular-nums" role="status">
          {t('jobs.filePosition', { number: position + 1, count: viewable.length })}
        </span>
        <IconButton icon={ChevronRight} label={t('jobs.nextFile')} data-repeats onclick={() => step(1)} />
      {/if}
      <div class="ms-auto flex gap-1.5"><ResultActions {selector} {file} /></div>
    </div>
    {#key `${opened} ${resultVersion(file)}`}<ResultPreview {selector} {file} large />{/key}
  </Dialog>
{/if}
