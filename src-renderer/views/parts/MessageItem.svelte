<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    body: string;
    /** A longer body is cut off. */
    charsMax?: number;
    /** Who sent it, and when. */
    children: Snippet;
    action?: Snippet;
  }
  /** One message in the list of a mailbox, a queue or a topic. */
  const { body, charsMax = Infinity, children, action }: Props = $props();
  const text = $derived(body.length > charsMax ? `${body.slice(0, charsMax)}…` : body);
</script>

<li>
  <div class="min-w-0 grow">
    <pre class="verbatim">{text === '' ? t('common.empty') : text}</pre>
    <p class="hint">{@render children()}</p>
  </div>
  {@render action?.()}
</li>

<style>
  li {
    display: flex;
    align-items: center;
    gap: 8px;
    padding-block: 8px;
    border-block-start: 1px solid var(--line);
  }
</style>
