<script lang="ts">
  import type { SandboxConfig, SandboxState } from '../../../shared/contract/sandbox.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import type { PolledValue } from '../../state/polled-value.svelte.ts';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  interface Props {
    rules: SharingRules;
    stored: PolledValue<SandboxState>;
    onsaved: () => void;
  }
  const { rules, stored, onsaved }: Props = $props();
  const app = useApp();
  /** The change that is being saved. If that fails, the boxes show the stored setting again. */
  let pending = $state.raw<(Partial<SandboxConfig> & { download?: true }) | null>(null);
  const sandbox = $derived(stored.value && { ...stored.value, ...pending });
  const busy = $derived(pending !== null);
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

  async function choose(change: NonNullable<typeof pending>): Promise<void> {
    pending = change;
    const saved = await app.notices.attempt(() => app.client.sandbox.set(change));
    stored.refresh(saved);
    pending = null;
    if (saved !== null) onsaved();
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
      onchange={(on) => void choose({ on })}
    />
    {#if sandbox.on}
      <CheckBox
        checked={sandbox.network}
        disabled={busy}
        text={t('settings.sandboxNetwork')}
        onchange={(network) => void choose({ network })}
      />
      {#if sandbox.networkFlaw !== undefined}
        <p class="hint">{sandbox.networkFlaw}</p>
      {/if}
      {#if sandbox.pastaNeed !== undefined}
        {#if sandbox.pastaNeed === 'outdated'}
          <p class="hint">{t('settings.pastaOutdated')}</p>
        {/if}
        <button
          type="button"
          class="button button-small justify-self-start"
          disabled={busy}
          onclick={() => void choose({ download: true })}
        >
          {t('settings.downloadPasta')}
        </button>
      {/if}
      {#if sandbox.network}
        <CheckBox
          checked={sandbox.sharesNetwork === true}
          disabled={busy}
          text={t('settings.sandboxSharesNetwork')}
          onchange={(sharesNetwork) => void choose({ sharesNetwork })}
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
