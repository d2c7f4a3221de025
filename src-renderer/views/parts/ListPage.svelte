<script lang="ts" generics="Item extends { readonly name: string }">
  import type { Snippet } from 'svelte';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import type { Icon } from '../../components/Icon.ts';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import type { LiveView } from '../../state/live-view.svelte.ts';
  import PageHead from './PageHead.svelte';

  interface Props {
    title: string;
    about: string;
    source: LiveView<unknown>;
    failureTitle: string;
    /** Null until they have been read. */
    items: readonly Item[] | null;
    /** The items that pass the page's filter. */
    shown?: readonly Item[];
    empty: { icon: Icon; title: string; hint: string; command: string };
    tableLabel: string;
    /** The first column has the names, and `cells` renders the others. */
    columns: readonly { title: string; class?: string }[];
    /** The name of the item whose details are open. */
    opened: string | null;
    actions: Snippet;
    cells: Snippet<[Item]>;
    pane: Snippet<[name: string]>;
    /** Shown if the filter hides all items. */
    noMatch?: Snippet;
    /** Shown below the list. */
    children?: Snippet;
  }
  /** A page that lists named items in a table, and opens the details of one beside it. */
  const {
    title,
    about,
    source,
    failureTitle,
    items,
    shown = items ?? [],
    empty,
    tableLabel,
    columns,
    opened,
    actions,
    cells,
    pane,
    noMatch,
    children,
  }: Props = $props();
  const { router } = useApp();
</script>

<div class="page">
  <PageHead {title} {about} {source} names={items?.map(({ name }) => name) ?? []}>{@render actions()}</PageHead>
  {#if source.failure}<FailureCard title={failureTitle} failure={source.failure} />{/if}
  <ListWithDetail label={title} split={opened !== null} detailPx={420}>
    {#if items === null}
      {#if !source.failure}<Skeleton rows={4} />{/if}
    {:else if items.length === 0}
      <EmptyState icon={empty.icon} title={empty.title} command={empty.command}>{empty.hint}</EmptyState>
    {:else if shown.length === 0}
      {@render noMatch?.()}
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll" tabindex="0" role="region" aria-label={tableLabel}>
        <table class="table table-rows">
          <thead>
            <tr>
              {#each columns as column (column.title)}<th scope="col" class={column.class}>{column.title}</th>{/each}
            </tr>
          </thead>
          <tbody>
            {#each shown as item (item.name)}
              <tr data-row data-current={item.name === opened}>
                <td>
                  <button
                    type="button"
                    class="row-link"
                    onclick={() => router.go(router.route.place, item.name, router.route.filters)}
                  >
                    <bdi>{item.name}</bdi>
                  </button>
                </td>
                {@render cells(item)}
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#snippet detail()}
      {#if opened !== null}{#key opened}{@render pane(opened)}{/key}{/if}
    {/snippet}
  </ListWithDetail>
  {@render children?.()}
</div>
