<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { droppedFiles } from '../../state/chosen-files.ts';

  /** Takes files that are dropped anywhere in the window: into the open job form, or else to the recipes that fit them. */
  const app = useApp();
  let dragging = $state(false);
  const { place, item, filters } = $derived(app.router.route);
  const isCommandForm = $derived(place === 'tasks' && item === 'new');
  const isInForm = $derived(isCommandForm || (place === 'tasks' && item === 'saved' && 'job' in filters));

  function drag(event: DragEvent): void {
    if (event.dataTransfer?.types.includes('Files') !== true) return;
    event.preventDefault();
    dragging = event.type !== 'dragleave' || event.relatedTarget !== null;
  }

  function drop(event: DragEvent): void {
    dragging = false;
    if (event.dataTransfer === null || event.dataTransfer.files.length === 0) return;
    event.preventDefault();
    const dropped = droppedFiles(event.dataTransfer, window.skein);
    if (!isInForm) app.router.go('tasks', 'start');
    void app.notices.attempt(async () => {
      if (isCommandForm) await app.draft.takeFiles(app.node, await dropped);
      else await app.savedJobFiles.take(app.node, await dropped);
    });
  }
</script>

<svelte:window ondragover={drag} ondragleave={drag} ondrop={drop} />
{#if dragging}
  <div class="drop" aria-hidden="true"><p>{isInForm ? t('newJob.dropOverlay') : t('recipes.dropOverlay')}</p></div>
{/if}

<style>
  .drop {
    position: fixed;
    inset: 12px;
    z-index: 40;
    display: grid;
    place-items: center;
    border: 2px dashed var(--accent-fill);
    border-radius: 14px;
    background: color-mix(in oklab, var(--accent-wash), transparent 18%);
    color: var(--accent-ink);
    font-size: 18px;
    font-weight: 600;
    pointer-events: none;
  }
</style>
