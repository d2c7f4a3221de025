<script lang="ts">
  import Trash from '@lucide/svelte/icons/trash';
  import type { DhtRecordView } from '../../../shared/contract/dht.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import MessageForm from '../parts/MessageForm.svelte';
  import LookupPath from './LookupPath.svelte';
  import RecordHolders from './RecordHolders.svelte';

  interface Props {
    name: string;
    own: DhtRecordView | undefined;
    save: (draft: MessageDraft) => Promise<void>;
  }
  /** The records of one name. This machine's comes from its live view; the DHT announces no changes, so the others' are polled. */
  const { name, own, save }: Props = $props();
  const app = useApp();
  const found = new PolledValue((client) => client.table.get({ name }));
  const self = $derived(app.overview.view?.self.id);
  const others = $derived(found.failure ? [] : (found.value?.records ?? []).filter(({ owner }) => owner.id !== self));
  const records = $derived([...(own ? [own] : []), ...others].sort((left, right) => right.at - left.at));
  const newest = $derived(records[0]);
  let isRemoving = $state(false);

  async function remove(): Promise<void> {
    const { published } = await app.client.table.remove({ name });
    if (published === false) app.notices.good(t('dht.removedHereOnly'));
  }
</script>

{#each records as record (record.owner.id)}
  <div class="grid grid-cols-1 gap-1.5">
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <p class="value verbatim" tabindex="0">{record.value === '' ? t('common.empty') : record.value}</p>
    <div class="flex items-center gap-2">
      <p class="hint flex-1 wrap-anywhere">
        {t('dht.savedBy', { name: record.owner.name, when: formatAgo(record.at, app.clock.wallTime) })}
      </p>
      {#if record === own && !app.isObserver}
        <MessageForm
          keptAs="edit-record"
          title={t('dht.editTitle', { name })}
          smallButton={t('dht.edit')}
          action={t('common.save')}
          to={{ initial: name }}
          initialText={record.value}
          mayBeEmpty
          send={save}
        />
        <button
          type="button"
          class="button button-small button-icon button-danger"
          aria-label={t('common.removeNamed', { name })}
          title={t('common.remove')}
          onclick={() => (isRemoving = true)}
        >
          <Trash size={14} />
        </button>{/if}
      <CopyButton text={record.value} label={t('common.copyTheText')} />
    </div>
  </div>
{/each}
{#if newest !== undefined}
  {#key newest.owner.id}
    <RecordHolders {name} owner={newest.owner} />
    <LookupPath key={name} of={newest.owner.id} />
  {/key}
{:else if found.failure}<FailureCard title={t('dht.lookupFailed')} failure={found.failure} />
{:else if found.value === null}<Skeleton rows={2} />
{:else}<p class="hint">{t('dht.noRecord')}</p>{/if}

{#if isRemoving}
  <ConfirmDialog
    title={t('common.removeQuoted', { name })}
    words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
    failureTitle={t('dht.removeFailed')}
    run={remove}
    onclose={() => (isRemoving = false)}
  >
    <p>{t('dht.removeWarning')}</p>
  </ConfirmDialog>
{/if}

<style>
  .value {
    max-height: 260px;
    overflow-y: auto;
    padding: 12px 14px;
    border: 1px solid var(--line);
    border-radius: 8px;
    background: var(--surface-sunken);
    font-size: 16px;
  }
</style>
