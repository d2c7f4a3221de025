<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';

  interface Props {
    /** The name of the route filter that the field writes, so that a link preserves it. */
    of: string;
    placeholder: string;
    label: string;
  }
  const { of, placeholder, label }: Props = $props();
  const app = useApp();
</script>

<input
  type="search"
  class="field search"
  {placeholder}
  aria-label={label}
  value={app.router.route.filters[of] ?? ''}
  oninput={(event) => app.router.filter(of, event.currentTarget.value)}
/>

<style>
  .search {
    width: 230px;
  }
</style>
