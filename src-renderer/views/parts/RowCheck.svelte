<script lang="ts" generics="Row extends { readonly id: string | number }">
  import { t } from '../../../shared/language/i18n.ts';
  import type { RowSelection } from '../../state/row-selection.svelte.ts';

  /** The first cell of a selectable row. Without `row` it is the header cell, which selects all. */
  const { selection, row, name = '' }: { selection: RowSelection<Row>; row?: Row; name?: string } = $props();
</script>

{#if row === undefined}
  <th scope="col" class="check">
    <label>
      <input
        type="checkbox"
        checked={selection.isAll}
        indeterminate={!selection.isAll && selection.rows.length > 0}
        onchange={() => (selection.isAll ? selection.clear() : selection.selectAll())}
      /><span class="visually-hidden">{t('common.selectAll')}</span>
    </label>
  </th>
{:else}
  <td class="check">
    <label>
      <input
        type="checkbox"
        data-row-check
        aria-label={t('common.selectNamed', { name })}
        checked={selection.has(row)}
        onclick={(event) => selection.toggle(row, event.shiftKey)}
      />
    </label>
  </td>
{/if}

<style>
  .check {
    width: 36px;
    padding: 0;
  }
  /* Above the row's link, so that a near miss does not open the row. */
  label {
    position: relative;
    z-index: 1;
    display: grid;
    place-items: center end;
    height: 32px;
    padding-inline-end: 6px;
    user-select: none;
  }
  @container (max-width: 780px) {
    :global(.table-stacks) .check {
      width: 22px;
    }
  }
</style>
