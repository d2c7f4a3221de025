<script lang="ts">
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  const { rules }: { rules: SharingRules } = $props();
  const app = useApp();
  const sandbox = $derived(rules.shownSandbox);
  const busy = $derived(rules.isChangingSandbox);
  const { accepts, fullRights } = $derived(rules.shown);
  const accepted = $derived(
    (app.peers.view?.peers ?? []).filter(
      ({ id, self }) =>
        !self && (accepts.from === 'everyone' || (accepts.from === 'listed' && accepts.members.includes(id))),
    ),
  );
  const names = $derived(accepted.flatMap(({ id, name }) => (fullRights.includes(id) ? name : [])).join(', '));
  const whenOn = $derived(names === '' ? t('settings.on') : t('settings.sandboxExcept', { names }));

  function setFullRights(id: string, on: boolean): void {
    void rules.change({ fullRights: on ? [...fullRights, id] : fullRights.filter((member) => member !== id) });
  }
</script>

{#if sandbox !== null}
  {const isBroken = $derived(sandbox.on && sandbox.flaw !== null)}
  {const mode = $derived(sandbox.on ? whenOn : t('settings.off'))}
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
      onchange={(on) => void rules.changeSandbox({ on })}
    />
    {#if sandbox.on}
      <CheckBox
        checked={sandbox.network}
        disabled={busy}
        text={t('settings.sandboxNetwork')}
        onchange={(network) => void rules.changeSandbox({ network })}
      />
      {#if sandbox.networkFlaw !== undefined && sandbox.pastaNeed !== 'missing'}
        <p class="hint">{sandbox.networkFlaw}</p>
      {/if}
      {#if sandbox.pastaNeed !== undefined}
        <p class="hint">{sandbox.pastaNeed === 'missing' ? t('settings.pastaMissing') : t('settings.pastaOutdated')}</p>
        <button
          type="button"
          class="button button-small justify-self-start"
          disabled={busy}
          onclick={() => void rules.changeSandbox({ download: true })}
        >
          {t('settings.downloadPasta')}
        </button>
      {/if}
      {#if sandbox.network}
        <CheckBox
          checked={sandbox.sharesNetwork === true}
          disabled={busy}
          text={t('settings.sandboxSharesNetwork')}
          onchange={(sharesNetwork) => void rules.changeSandbox({ sharesNetwork })}
        />
      {/if}
    {/if}
    {#if sandbox.on && accepted.length > 0}
      <div class="mt-2 grid gap-2" role="group" aria-labelledby="full-rights-title">
        <div>
          <strong id="full-rights-title" class="font-semibold">{t('settings.fullRights')}</strong>
          <p class="hint">{t('settings.fullRightsHint')}</p>
        </div>
        <div class="flex flex-wrap gap-x-6 gap-y-2">
          {#each accepted as { id, name } (id)}
            <CheckBox checked={fullRights.includes(id)} text={name} onchange={(on) => setFullRights(id, on)} />
          {/each}
        </div>
      </div>
    {/if}
    {#if sandbox.flaw !== null}
      <p class="hint">
        {sandbox.flaw}
      </p>
    {/if}
  </SettingRow>
{/if}
