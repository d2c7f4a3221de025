<script lang="ts">
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { localizeKeys, shortcuts } from './shortcuts.ts';
  import { t } from '../../../shared/language/words.ts';

  const app = useApp();
</script>

<Dialog title={t`Keyboard shortcuts`} onclose={() => (app.shortcutsOpen = false)}>
  <p class="hint">{t`Single keys work while no field has the focus.`}</p>
  <dl class="sheet">
    {#each shortcuts as shortcut (shortcut.keys)}
      <dt>
        {#each shortcut.keys.split(' ') as key, at (at)}<kbd class="kbd">{localizeKeys(key)}</kbd>{/each}
      </dt>
      <dd>{shortcut.what}</dd>
    {/each}
  </dl>
</Dialog>

<style>
  .sheet {
    display: grid;
    grid-template-columns: max-content 1fr;
    gap: 8px 20px;
    align-items: center;
  }
  dt {
    display: flex;
    gap: 4px;
  }
</style>
