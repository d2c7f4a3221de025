<script lang="ts">
  import Waypoints from '@lucide/svelte/icons/waypoints';
  import DetailPane from '../../components/DetailPane.svelte';
  import { typedName } from '../../format/names.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import ListPage from '../parts/ListPage.svelte';
  import MessageForm from '../parts/MessageForm.svelte';
  import FileProviders from './FileProviders.svelte';
  import RecordDetails from './RecordDetails.svelte';
  import { saveRecord } from './save-record.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const item = $derived(app.router.route.item);
  const records = $derived(app.records.view?.records ?? null);
  const names = $derived(records?.map(({ name }) => name) ?? []);
  const isChecksum = (text: string): boolean => /^[0-9a-f]{64}$/.test(text) && !names.includes(text);
  const ownRecord = (name: string) => records?.find((record) => record.name === name);
  const unusedName = $derived(item === null || isChecksum(item) || names.includes(item) ? null : item);
  let typed = $state('');

  $effect(() => app.followHere(app.records, (client, signal) => client.table.watch(undefined, { signal })));

  function search(event: SubmitEvent): void {
    event.preventDefault();
    app.router.go('table', typedName(typed, names) || null);
  }

  async function save({ name, text }: MessageDraft): Promise<void> {
    const { isPublished } = await saveRecord(app.client.table, name, text);
    if (!isPublished) app.notices.good(t('dht.storedHereOnly'));
  }
</script>

<ListPage
  title={t('common.hashTable')}
  about={t('dht.about')}
  source={app.records}
  failureTitle={t('dht.loadFailed')}
  items={records}
  empty={{
    icon: Waypoints,
    title: t('dht.noLocalRecords'),
    hint: t('dht.emptyHint'),
    command: 'skein dht put menu soup',
  }}
  tableLabel={t('dht.localRecords')}
  columns={[{ title: t('common.name') }, { title: t('send.text') }, { title: t('dht.saved') }]}
  opened={item}
>
  {#snippet actions()}
    <form class="flex min-w-0 gap-2" onsubmit={search}>
      <input
        class="field w-60 min-w-0"
        type="search"
        bind:value={typed}
        aria-label={t('dht.searchPlaceholder')}
        placeholder={t('dht.searchPlaceholder')}
        required
      />
      <button type="submit" class="button">{t('dht.lookUp')}</button>
    </form>
    <MessageForm
      keptAs="record"
      title={t('dht.newRecord')}
      action={t('common.save')}
      to={{ label: t('common.name'), example: 'menu', known: names, initial: unusedName }}
      disabled={app.isObserver}
      replacedText={(name) => ownRecord(name)?.value}
      send={save}
      onsent={({ name }) => app.router.go('table', name)}
    />
  {/snippet}
  {#snippet cells({ value, at })}
    <td class="w-1/2 max-w-0 truncate">{value === '' ? t('common.empty') : value}</td>
    <td class="hint whitespace-nowrap">{formatAgo(at, app.clock.wallTime)}</td>
  {/snippet}
  {#snippet pane(name)}
    <DetailPane title={name} label={t('dht.detailsOf', { name })} code onclose={() => app.router.go('table')}>
      {#if isChecksum(name)}<FileProviders hash={name} />
      {:else}<RecordDetails {name} own={ownRecord(name)} {save} />{/if}
    </DetailPane>
  {/snippet}
  {#if records?.length && item === null}<p class="hint">{t('dht.ownRecordsHint')}</p>{/if}
</ListPage>
