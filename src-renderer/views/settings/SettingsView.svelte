<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import AnswersCard from './AnswersCard.svelte';
  import AppearanceCard from './AppearanceCard.svelte';
  import CommandLineCard from './CommandLineCard.svelte';
  import InviteDialog from './InviteDialog.svelte';
  import StorageCard from './StorageCard.svelte';
  import LeaveCard from './LeaveCard.svelte';
  import NotificationsCard from './NotificationsCard.svelte';
  import SharingGroup from './SharingGroup.svelte';
  import AutostartSwitch from './AutostartSwitch.svelte';
  import SwarmCard from './SwarmCard.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  const app = useApp();
  const policy = new PolledValue((client) => client.policy.get());
  /** A link may name a group, or one of its cards as a `section`. */
  const groups = [
    { id: 'sharing', label: t('settings.groupSharing'), sections: ['policy', 'pause', 'sandbox', 'management'] },
    { id: 'files', label: t('settings.groupAnswers'), sections: ['answers'] },
    { id: 'app', label: t('settings.groupApp'), sections: ['start', 'news', 'appearance', 'command-line'] },
    { id: 'storage', label: t('settings.groupStorage'), sections: ['kept'] },
    { id: 'swarm', label: t('settings.swarm'), sections: ['swarm', 'invite', 'leave'] },
  ];
  const group = $derived.by(() => {
    const { item, filters } = app.router.route;
    return (
      groups.find(({ id, sections }) => id === item || sections.includes(item ?? filters['section'] ?? ''))?.id ??
      'sharing'
    );
  });

  /** Moves to the card that a link names. Cards appear and grow as their settings load, until the user takes over. */
  function showSection(page: HTMLElement): (() => void) | undefined {
    const section = app.router.route.filters['section'];
    if (section === undefined) return undefined;
    const sizes = new ResizeObserver(() => {
      const heading = document.getElementById(`${section}-title`);
      if (heading?.tabIndex === -1) heading.setAttribute('tabindex', '-1');
      heading?.focus();
      heading?.scrollIntoView();
    });
    sizes.observe(page);
    for (const type of ['pointerdown', 'keydown', 'wheel'])
      page.addEventListener(type, () => sizes.disconnect(), { once: true, passive: true });
    return () => sizes.disconnect();
  }
</script>

<div class="page narrow" {@attach showSection}>
  <PageHead title={t('common.settings')} />
  <div class="segments justify-self-start" role="tablist" aria-label={t('common.settings')}>
    {#each groups as { id, label } (id)}
      <button
        type="button"
        role="tab"
        id="tab-{id}"
        aria-selected={group === id}
        aria-controls="settings-group"
        onclick={() => group !== id && app.router.go('settings', id)}
      >
        {label}
      </button>
    {/each}
  </div>
  <div id="settings-group" class="grid grid-cols-1 gap-(--gap)" role="tabpanel" aria-labelledby="tab-{group}">
    {#if group === 'sharing'}
      <SharingGroup {policy} />
    {:else if group === 'files'}
      <AnswersCard />
    {:else if group === 'app'}
      <AutostartSwitch asCard />
      <NotificationsCard />
      <AppearanceCard />
      <CommandLineCard />
    {:else if group === 'storage'}
      <StorageCard {policy} />
    {:else}
      <SwarmCard oninvite={() => app.router.go('settings', 'invite')} />
      <LeaveCard />
    {/if}
  </div>
</div>
{#if app.router.route.item === 'invite' && app.isAdmin}<InviteDialog
    onclose={() => app.router.route.item === 'invite' && app.router.go('settings', 'swarm')}
  />{/if}

<style>
  .narrow {
    max-width: 860px;
  }
</style>
