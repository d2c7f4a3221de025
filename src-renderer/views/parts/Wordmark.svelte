<script lang="ts">
  // The logo: five birds flying in formation, followed by the name.
</script>

<span class="mark">
  <svg width="24" height="18" viewBox="0 0 28 20" aria-hidden="true">
    <g fill="none" stroke="currentColor" stroke-width="2.4" stroke-linecap="round" stroke-linejoin="round">
      <path d="M10.5 6.5 14 2.5l3.5 4" />
      <path d="M5.5 12.5 9 8.5l3.5 4" opacity="0.75" />
      <path d="M15.5 12.5 19 8.5l3.5 4" opacity="0.75" />
      <path d="M1.5 18.5 5 14.5l3.5 4" opacity="0.5" />
      <path d="M19.5 18.5 23 14.5l3.5 4" opacity="0.5" />
    </g>
  </svg>
  Skein
</span>

<style>
  .mark {
    display: inline-flex;
    align-items: center;
    gap: 9px;
    font-size: 17px;
    font-weight: 680;
    letter-spacing: -0.02em;
  }
  svg {
    color: var(--accent-ink);
  }
</style>
