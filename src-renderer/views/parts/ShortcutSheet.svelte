<script lang="ts">
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { localizeKeys, shortcuts } from './shortcuts.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
</script>

<Dialog title={t('app.keyboardShortcuts')} onclose={() => (app.shortcutsOpen = false)}>
  <p class="hint">{t('app.shortcutsHint')}</p>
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
