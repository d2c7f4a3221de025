<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { Partner } from '../../state/pairing.svelte.ts';
  import { runSampleJob } from '../peers/sample-job.ts';
  import AutostartSwitch from '../settings/AutostartSwitch.svelte';
  import ManagementSwitch from '../settings/ManagementSwitch.svelte';
  import PairingFrame from './PairingFrame.svelte';
  import PermissionButtons from './PermissionButtons.svelte';
  import PermissionMeaning from './PermissionMeaning.svelte';

  /** The last two steps of pairing. An owner who has already decided who may work here is not asked again. */
  const { partner, swarm }: { partner: Partner; swarm: string } = $props();
  const app = useApp();
  const accepts = $derived(app.peers.view?.peers.find(({ self }) => self)?.accepts);

  function runSample(): void {
    app.pairing.close();
    void app.notices.attempt(() => runSampleJob(app));
  }
</script>

{#snippet unconfirmedWords()}
  {#if partner.name === null}<p class="hint">
      {t('firstRun.joinedHint', { words: partner.words.join(' ') })}
      {partner.caution ?? ''}
    </p>{/if}
{/snippet}

{#if app.overview.view?.self.undecided}
  <PairingFrame at={2} other={partner.name ?? swarm} title={t('machines.permissionQuestion', { swarm })}>
    <PermissionMeaning />
    <p class="hint">{t('machines.permissionChangeHint')}</p>
    {@render unconfirmedWords()}
    {#snippet buttons()}<div class="grow"><PermissionButtons /></div>{/snippet}
  </PairingFrame>
{:else}
  <PairingFrame
    at={3}
    other={partner.name ?? swarm}
    title={partner.swarm === undefined
      ? t('pairing.admitted', { name: partner.name ?? '', swarm })
      : t('common.joined', { name: swarm })}
  >
    <p>{app.isObserver ? t('app.observerHint') : t('pairing.nextStep')}</p>
    {#if !app.isObserver}<details>
        <summary class="disclosure hint min-h-6">{t('pairing.whoSeesWhat')}</summary>
        <p class="hint">{app.overview.view?.jobVisibility}</p>
      </details>{/if}
    <div class="grid gap-1.5" {@attach ignoreEarlyInput}>
      <AutostartSwitch />
      <ManagementSwitch />
    </div>
    {#if accepts !== undefined}<p class="hint">{t('pairing.accepts', { policy: accepts })}</p>{/if}
    {@render unconfirmedWords()}
    {#snippet buttons()}
      {#if !app.isObserver}<button type="button" class="button" onclick={runSample}>
          {t('machines.runSampleJob')}
        </button>{/if}
      <button type="button" class="button button-primary" onclick={() => app.pairing.close()}>
        {t('common.done')}
      </button>
    {/snippet}
  </PairingFrame>
{/if}
