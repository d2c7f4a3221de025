<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { limitLength } from '../../components/limit-length.ts';

  /** A field for the reason for an irreversible action. `note` says who will read it. */
  let {
    value = $bindable(),
    note = '',
    required = false,
    lengthMax,
  }: { value: string; note?: string; required?: boolean; lengthMax: number } = $props();
</script>

<label>
  <span class="label">
    {t('common.why')}{#if !required}&nbsp;<span class="hint">{t('app.optionalWithNote', { note })}</span>{/if}
  </span><input
    class="field"
    bind:value
    {@attach limitLength(value, lengthMax)}
    {required}
    placeholder={required ? note : undefined}
  />
</label>
