<script lang="ts">
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import CopyButton from '../../components/CopyButton.svelte';
  import { shortId } from '../../format/names.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { oninvite }: { oninvite: () => void } = $props();
  const app = useApp();
  const overview = $derived(app.overview.view);
</script>

{#if overview?.swarm}
  <section class="card" aria-labelledby="swarm-title">
    <div class="card-head justify-between">
      <h2 id="swarm-title">{t('settings.swarm')}</h2>
      {#if app.isAdmin}<button type="button" class="button" onclick={oninvite}>
          <UserPlus size={15} />{t('common.inviteAMachine')}
        </button>{/if}
    </div>
    <div class="card-body">
      <dl class="facts">
        <dt>{t('common.name')}</dt>
        <dd><bdi>{overview.swarm.name}</bdi></dd>
        <dt>{t('common.identity')}</dt>
        <dd class="flex items-center gap-2">
          <code title={overview.swarm.id}>{shortId(overview.swarm.id)}</code><CopyButton
            text={overview.swarm.id}
            label={t('settings.copySwarmId')}
          />
        </dd>
        <dt>{t('common.thisMachine')}</dt>
        <dd>
          <bdi>{overview.self.name}</bdi> <code class="hint" title={overview.self.id}>{shortId(overview.self.id)}</code>
        </dd>
        <dt>{t('settings.reachedAt')}</dt>
        <dd>
          {#each overview.self.addresses as address (address)}<code class="block">{address}</code>{:else}{t(
              'settings.noAddressYet',
            )}{/each}
        </dd>
        <dt>{t('settings.stateKeptIn')}</dt>
        <dd><code>{overview.self.home}</code></dd>
        <dt>{t('settings.runningSince')}</dt>
        <dd>
          {t('settings.startedAndVersion', {
            time: formatClock(overview.self.startedAt, app.clock.wallTime),
            version: overview.version,
          })}
        </dd>
      </dl>
    </div>
  </section>
{/if}
