<script lang="ts">
  import type { SandboxState } from '../../../shared/contract/sandbox.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const app = useApp();
  let sandbox = $state.raw<SandboxState | null>(null);
  let busy = $state(false);

  $effect(() => {
    // Errors are ignored, because older nodes do not have this procedure.
    if (app.connection.state === 'open' && sandbox === null)
      void app.client.sandbox.get().then(
        (found) => (sandbox = found),
        () => undefined,
      );
  });

  async function choose(wish: { on?: boolean; network?: boolean }): Promise<void> {
    busy = true;
    sandbox = (await app.notices.attempt(() => app.client.sandbox.set(wish))) ?? sandbox;
    busy = false;
  }
</script>

{#if sandbox !== null}
  <section class="card" aria-labelledby="sandbox-title">
    <div class="card-head"><h2 id="sandbox-title">{t('settings.sandbox')}</h2></div>
    <div class="card-body grid gap-3">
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
          {sandbox.on ? t('settings.sandboxBroken') : ''}
          {translated(sandbox.flaw)}
        </p>
      {/if}
    </div>
  </section>
{/if}
