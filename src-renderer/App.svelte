<script lang="ts">
  import { onMount, type Component } from 'svelte';
  import type { Connect } from './api/connect.ts';
  import Notices from './components/Notices.svelte';
  import Skeleton from './components/Skeleton.svelte';
  import { App, provideApp } from './state/app.svelte.ts';
  import type { PageId } from './state/router.svelte.ts';
  import { dropRepeatedPresses } from './state/single-press.ts';
  import ConsensusView from './views/consensus/ConsensusView.svelte';
  import FirstRun from './views/first-run/FirstRun.svelte';
  import LocksView from './views/locks/LocksView.svelte';
  import MailView from './views/mail/MailView.svelte';
  import OverviewView from './views/overview/OverviewView.svelte';
  import Banner from './views/parts/Banner.svelte';
  import CommandPalette from './views/parts/CommandPalette.svelte';
  import DisconnectedBanner from './views/parts/DisconnectedBanner.svelte';
  import DownloadBanner from './views/parts/DownloadBanner.svelte';
  import NavigationRail from './views/parts/NavigationRail.svelte';
  import ShortcutSheet from './views/parts/ShortcutSheet.svelte';
  import StatusBar from './views/parts/StatusBar.svelte';
  import { shortcutListener } from './views/parts/shortcuts.ts';
  import ArrivalBanner from './views/send/ArrivalBanner.svelte';
  import SendView from './views/send/SendView.svelte';
  import WorkPermissionPrompt from './views/pairing/WorkPermissionPrompt.svelte';
  import ClickedInvitation from './views/pairing/ClickedInvitation.svelte';
  import PairingSequence from './views/pairing/PairingSequence.svelte';
  import ApprovalRequests from './views/peers/ApprovalRequests.svelte';
  import LocalDrill from './views/peers/LocalDrill.svelte';
  import PeersView from './views/peers/PeersView.svelte';
  import QueuesView from './views/queues/QueuesView.svelte';
  import ServicesView from './views/services/ServicesView.svelte';
  import SettingsView from './views/settings/SettingsView.svelte';
  import ObserverBanner from './views/parts/ObserverBanner.svelte';
  import PageKeeper from './views/parts/PageKeeper.svelte';
  import LostLockNotices from './views/locks/LostLockNotices.svelte';
  import ReloadedWaits from './views/locks/ReloadedWaits.svelte';
  import FileQuestionDialog from './views/tasks/FileQuestionDialog.svelte';
  import PlanQuestions from './views/tasks/PlanQuestions.svelte';
  import TaskQuestions from './views/tasks/TaskQuestions.svelte';
  import TasksView from './views/tasks/TasksView.svelte';
  import TableView from './views/table/TableView.svelte';
  import TopicsView from './views/topics/TopicsView.svelte';
  import ValuesView from './views/values/ValuesView.svelte';
  import { t } from '../shared/language/i18n.ts';
  import FileDrop from './views/recipes/FileDrop.svelte';
  import Diagnosis from './views/peers/Diagnosis.svelte';
  import Dialog from './components/Dialog.svelte';

  const { connect }: { connect: Connect } = $props();
  // The connection method is chosen once, when the page opens.
  // svelte-ignore state_referenced_locally
  const app = provideApp(new App({ connect, page: window }));
  const press = shortcutListener(app);

  onMount(() => dropRepeatedPresses(window));
  onMount(() => {
    app.start();
    return () => app.stop();
  });

  const overview = $derived(app.overview.view);
  const lost = $derived(app.connection.state === 'lost');
  const views: Readonly<Record<PageId, Component>> = {
    overview: OverviewView,
    tasks: TasksView,
    send: SendView,
    peers: PeersView,
    services: ServicesView,
    queues: QueuesView,
    topics: TopicsView,
    mail: MailView,
    table: TableView,
    locks: LocksView,
    values: ValuesView,
    consensus: ConsensusView,
    settings: SettingsView,
  };
  const View = $derived(views[app.router.route.place]);
  const isPairing = $derived(app.pairing.step !== null);

  /** On the other pages, an item opens beside the list, which stays where it is. */
  const shownPage = $derived.by(() => {
    const { place, item } = app.router.route;
    return place === 'tasks' || place === 'settings' ? `${place}/${item}` : place;
  });
  function scrollToTop(content: HTMLElement): void {
    void shownPage;
    content.scrollTop = 0;
  }

  $effect(() => {
    const { client } = app.connection;
    const abort = new AbortController();
    // It fails with the connection, and the next one starts it again.
    if (client !== null) app.news.follow(client, abort.signal).catch(() => undefined);
    return () => abort.abort();
  });
</script>

<svelte:window onkeydown={press} onstorage={() => app.news.reload()} />
<svelte:head>
  <title>{overview?.swarm ? `${overview.swarm.name} · Skein` : 'Skein'}</title>
</svelte:head>

<!-- The page stays mounted while the connection is lost, so that a half-filled form survives. -->
<div class="shell" inert={lost}>
  {#if overview === null}
    <main class="whole"><div class="wait"><Skeleton rows={6} /></div></main>
  {:else if overview.swarm === null}
    <main class="whole"><FirstRun {overview} /></main>
  {:else}
    <a
      class="skip"
      href="#content"
      onclick={(event) => {
        event.preventDefault();
        document.getElementById('content')?.focus();
      }}
    >
      {t('app.skipToContent')}
    </a>
    <NavigationRail />
    <div class="middle">
      <div>
        {#if !isPairing}
          {#if overview.self.undecided}<WorkPermissionPrompt swarm={overview.swarm.name} />{/if}
          <Banner {overview} />
        {/if}
        <ObserverBanner />
        <LocalDrill />
        <DownloadBanner downloads={overview.downloads ?? []} />
        <ApprovalRequests />
        <TaskQuestions />
        <PlanQuestions />
        <ArrivalBanner />
        <LostLockNotices />
        <ReloadedWaits />
      </div>
      <!-- Positioned, so that hidden labels far down a page do not make the whole window scroll. -->
      <main id="content" class="relative" tabindex="-1" {@attach scrollToTop}>
        <!-- Unsaved edits were meant for the swarm in which they were made. -->
        {#key overview.swarm.id}<View />{/key}
      </main>
    </div>
    <StatusBar {overview} />
  {/if}
</div>

<FileDrop />
<PageKeeper />
<ClickedInvitation />
<FileQuestionDialog />
{#if !lost}<PairingSequence />{/if}
{#if lost}<DisconnectedBanner />{/if}
{#if app.paletteOpen}<CommandPalette />{/if}
{#if app.diagnosisOpen}<Dialog
    title={t('machines.checkNetwork')}
    width="wide"
    onclose={() => (app.diagnosisOpen = false)}
  >
    <Diagnosis startsAtOnce />
  </Dialog>{/if}
{#if app.shortcutsOpen}<ShortcutSheet />{/if}
<Notices notices={app.notices.list} ondismiss={(id) => app.notices.dismiss(id)} />

<style>
  .shell {
    height: 100%;
    display: grid;
    grid-template: 'rail middle' minmax(0, 1fr) 'status status' auto / auto minmax(0, 1fr);
  }
  .middle {
    grid-area: middle;
    min-height: 0;
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  .middle > main {
    grid-row: 2;
    overflow-y: auto;
    overflow-x: hidden;
    outline: none;
    scroll-padding-block: 60px;
  }
  .whole {
    grid-area: 1 / 1 / -1 / -1;
    overflow-y: auto;
  }
  .wait {
    max-width: 640px;
    margin: 15vh auto 0;
  }
  .skip {
    position: fixed;
    inset-block-start: -60px;
    inset-inline-start: 12px;
    z-index: 50;
    padding: 8px 14px;
    border-radius: 8px;
    background: var(--accent-fill);
    color: var(--on-accent);
  }
  .skip:focus {
    inset-block-start: 8px;
  }
  @media (max-width: 720px) {
    .shell {
      grid-template: 'rail' auto 'middle' minmax(0, 1fr) 'status' auto / minmax(0, 1fr);
    }
  }
</style>
