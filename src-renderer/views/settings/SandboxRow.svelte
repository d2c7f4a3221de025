<script lang="ts">
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import SettingRow from './SettingRow.svelte';

  const { onsaved }: { onsaved: () => void } = $props();
  const app = useApp();
  const stored = new PolledValue((client) => client.sandbox.get(), 3_000);
  /** The change that is being saved. If that fails, the boxes show the stored setting again. */
  let pending = $state.raw<{ on?: boolean; network?: boolean } | null>(null);
  const sandbox = $derived(stored.value && { ...stored.value, ...pending });
  const busy = $derived(pending !== null);

  async function choose(change: NonNullable<typeof pending>): Promise<void> {
    pending = change;
    const saved = await app.notices.attempt(() => app.client.sandbox.set(change));
    stored.refresh(saved);
    pending = null;
    if (saved !== null) onsaved();
  }
</script>

{#if sandbox !== null}
  {@const isBroken = sandbox.on && sandbox.flaw !== null}
  {@const mode = sandbox.on ? t('settings.on') : t('settings.off')}
  <SettingRow
    section="sandbox"
    title={t('settings.sandbox')}
    value={isBroken ? t('settings.sandboxBroken') : mode}
    isWrong={isBroken}
  >
    <CheckBox
      checked={sandbox.on}
      disabled={busy || (!sandbox.on && sandbox.flaw !== null)}
      text={t('settings.sandboxEnable')}
      onchange={(on) => void choose({ on })}
    />
    {#if sandbox.on}
      <CheckBox
        checked={sandbox.network}
        disabled={busy}
        text={t('settings.sandboxNetwork')}
        onchange={(network) => void choose({ network })}
      />
    {/if}
    {#if sandbox.flaw !== null}
      <p class="hint">
        {sandbox.flaw}
      </p>
    {/if}
  </SettingRow>
{/if}
