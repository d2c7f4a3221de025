<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { looseName } from '../../format/names.ts';
  import type { LiveView } from '../../state/live-view.svelte.ts';
  import StaleChip from './StaleChip.svelte';

  interface Props {
    title: string;
    about?: string;
    source?: LiveView<unknown> | undefined;
    /** The names of the page’s items, to warn of any that look the same. */
    names?: readonly string[];
    children?: Snippet;
  }
  const { title, about = '', source, names = [], children }: Props = $props();
  const [name, similar] = $derived([...Map.groupBy(names, looseName).values()].find(({ length }) => length > 1) ?? []);
</script>

<header class="head">
  <div>
    <div class="flex flex-wrap items-center gap-x-3 gap-y-1">
      <h1 tabindex="-1" {title}><bdi>{title}</bdi></h1>
      {#if source}<StaleChip of={source} />{/if}
    </div>
    {#if about !== ''}<p class="hint">{about}</p>{/if}
  </div>
  <div class="flex flex-wrap items-center gap-2">{@render children?.()}</div>
</header>
{#if name && similar}<p class="caution">{t('app.similarNames', { name, similar })}</p>{/if}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 10px 20px;
    min-height: 36px;
  }
  /* A job without a name is called by its command, which may be a whole script. */
  h1 {
    display: -webkit-box;
    overflow: hidden;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
  }
</style>
