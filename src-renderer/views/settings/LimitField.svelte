<script lang="ts">
  /** A text field for a limit, marked invalid unless `isRead` says that it parses. */
  let {
    label,
    none,
    isRead,
    value = $bindable(),
  }: { label: string; none: string; isRead: boolean; value: string } = $props();
</script>

<label
  ><span class="label">{label}</span><input
    class="field"
    placeholder={none}
    autocapitalize="off"
    spellcheck="false"
    aria-invalid={!isRead}
    bind:value
  /></label
>
