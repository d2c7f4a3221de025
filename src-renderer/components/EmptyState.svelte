<script lang="ts">
  import type { Snippet } from 'svelte';
  import CopyButton from './CopyButton.svelte';
  import type { Icon } from './Icon.ts';
  import { t } from '../../shared/language/i18n.ts';

  interface Props {
    icon: Icon;
    title: string;
    children: Snippet;
    action?: Snippet;
    command?: string;
  }
  const { icon: Picture, title, children, action, command }: Props = $props();
</script>

<div class="empty">
  <span class="picture" aria-hidden="true"><Picture size={24} strokeWidth={1.6} /></span>
  <h2>{title}</h2>
  <p>{@render children()}</p>
  {#if action}<div class="flex flex-wrap justify-center gap-2">{@render action()}</div>{/if}
  {#if command}<p class="hint example">
      {t('app.onCommandLine')} <code>{command}</code>
      <CopyButton text={command} label={t('common.copyTheCommand')} />
    </p>
    {#if window.skein}<p class="hint">{t('app.installCommandHint')}</p>{/if}{/if}
</div>

<style>
  .empty {
    display: grid;
    justify-items: center;
    text-align: center;
    gap: 10px;
    padding: 48px 20px;
  }
  .empty p:not(.example) {
    max-width: 46ch;
    color: var(--text-soft);
  }
  .picture {
    display: grid;
    place-items: center;
    width: 52px;
    height: 52px;
    border-radius: 16px;
    background: var(--accent-wash);
    color: var(--accent-ink);
  }
</style>
