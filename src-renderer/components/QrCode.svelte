<script lang="ts">
  import { encode } from 'uqr';

  interface Props {
    text: string;
    label: string;
  }
  const { text, label }: Props = $props();
  const pixelsPerDot = 5;
  const code = $derived(encode(text, { border: 4, boostEcc: true }));
  const path = $derived(
    code.data.flatMap((row, y) => row.flatMap((dark, x) => (dark ? [`M${x} ${y}h1v1h-1z`] : []))).join(''),
  );
</script>

<!-- Always dark on white, in both themes: many scanners cannot read an inverted code. -->
<svg
  class="qr"
  width={code.size * pixelsPerDot}
  viewBox="0 0 {code.size} {code.size}"
  role="img"
  aria-label={label}
  shape-rendering="crispEdges"
>
  <rect width={code.size} height={code.size} fill="#fff" />
  <path d={path} fill="#0b1626" />
</svg>

<style>
  .qr {
    max-width: 100%;
    border-radius: 8px;
    /* No border: it would take its pixels from the dots. */
    box-shadow: 0 0 0 1px var(--line);
  }
</style>
