<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import { t } from '../../shared/language/i18n.ts';

  interface Props {
    text: string | (() => Promise<string>);
    label: string;
    /** Shown beside the icon. It should be part of the label, for voice control users. */
    caption?: string;
  }
  const { text, label, caption = '' }: Props = $props();
  let outcome = $state<'none' | 'copied' | 'refused'>('none');

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(typeof text === 'string' ? text : await text());
      outcome = 'copied';
    } catch {
      // The browser may refuse the clipboard; the text stays selectable on the page.
      outcome = 'refused';
    }
    setTimeout(() => (outcome = 'none'), 1_800);
  }
</script>

<button
  type="button"
  class={['button button-small', { 'button-icon': caption === '' }]}
  aria-label={caption === '' || outcome === 'none' ? label : undefined}
  title={label}
  onclick={() => void copy()}
>
  {#if outcome === 'copied'}<Check size={14} />{:else}
    <!-- Lucide’s “copy” icon. Its component would take half the time of drawing a list of messages. -->
    <svg
      class="lucide"
      width="14"
      height="14"
      viewBox="0 0 24 24"
      fill="none"
      stroke="currentColor"
      stroke-width="2"
      stroke-linecap="round"
      stroke-linejoin="round"
      aria-hidden="true"
    >
      <rect width="14" height="14" x="8" y="8" rx="2" />
      <path d="M4 16c-1.1 0-2-.9-2-2V4c0-1.1.9-2 2-2h10c1.1 0 2 .9 2 2" />
    </svg>
  {/if}
  {#if caption !== ''}<span>
      {outcome === 'copied' ? t('app.copied') : outcome === 'refused' ? t('app.copyManually') : caption}
    </span>{/if}
</button>
<span class="visually-hidden" role="status">{outcome === 'copied' ? t('app.copied') : ''}</span>
