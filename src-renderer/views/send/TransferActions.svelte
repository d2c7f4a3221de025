<script lang="ts">
  import ExternalLink from '@lucide/svelte/icons/external-link';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import X from '@lucide/svelte/icons/x';
  import type { UserTransfer } from '../../../shared/contract/sending.ts';
  import { safeMediaType } from '../../../shared/domain/media-types.ts';
  import { isTransferFinished } from '../../../shared/domain/user-transfer.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import LongText from '../parts/LongText.svelte';
  import { showFile } from '../parts/show-file.ts';
  import { formatTransferContent } from './format-transfer.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /**
   * The buttons for a transfer, on the Send page and in the banner. With `closes`, the close button only dismisses the
   * banner.
   */
  const { parcel, closes = false }: { parcel: UserTransfer; closes?: boolean } = $props();
  const app = useApp();
  const { id } = $derived(parcel);
  const named = $derived(formatTransferContent(parcel));
  const what = $derived(
    parcel.incoming
      ? t('send.receivedFrom', { content: named, name: parcel.machine.name })
      : t('send.contentTo', { content: named, name: parcel.machine.name }),
  );
  const received = $derived(window.skein !== undefined && parcel.incoming ? parcel.paths.slice(0, 5) : []);
  let busy = $state(false);
  let isDeletingText = $state(false);

  async function act(work: () => Promise<unknown>): Promise<void> {
    busy = true;
    await app.notices.attempt(work);
    busy = false;
  }

  function dismiss(): void {
    if (closes) void act(() => app.client.sending.see({ id }));
    else if (parcel.incoming && parcel.text !== null) isDeletingText = true;
    else void act(() => app.client.sending.forget({ id }));
  }
</script>

<div class="actions">
  {#if parcel.incoming && parcel.state === 'asked'}
    <button
      type="button"
      class="button button-small"
      disabled={busy}
      onclick={() => void act(() => app.client.sending.decline({ id }))}
    >
      {t('send.decline')}
    </button>
    <button
      type="button"
      class="button button-small"
      disabled={busy}
      title={t('send.alwaysAcceptTooltip', { name: parcel.machine.name })}
      onclick={() => void act(() => app.client.sending.accept({ id, always: true }))}
    >
      {t('send.alwaysAccept', { name: parcel.machine.name })}
    </button>
    <button
      type="button"
      class="button button-primary button-small"
      disabled={busy}
      onclick={() => void act(() => app.client.sending.accept({ id }))}
    >
      {t('send.accept')}
    </button>
  {:else if !isTransferFinished(parcel.state)}
    <button
      type="button"
      class="button button-small"
      disabled={busy}
      aria-label={t('send.cancelTransfer', { what })}
      onclick={() =>
        void act(() => (parcel.incoming ? app.client.sending.decline({ id }) : app.client.sending.cancel({ id })))}
    >
      {t('common.cancel')}
    </button>
  {:else}
    {#if received.length === 1 && safeMediaType(received[0] ?? '') !== null}
      <button
        type="button"
        class="button button-small"
        aria-label={t('jobs.openFile', { name: named })}
        onclick={() => void showFile(app, received, true)}
      >
        <ExternalLink size={14} />{t('common.open')}
      </button>
    {/if}
    {#if received.length > 0}
      <button type="button" class="button button-small" onclick={() => void showFile(app, received, false)}>
        <FolderOpen size={14} />{t('jobs.openFolder')}
      </button>
    {/if}
    {#if parcel.text !== null}<CopyButton
        text={parcel.text}
        label={t('common.copyTheText')}
        caption={t('common.copy')}
      />{/if}
    <button
      type="button"
      class={['button button-quiet button-icon button-small', closes && 'banner-close']}
      disabled={busy}
      aria-label={closes ? t('send.dismissTransfer', { what }) : t('send.removeTransfer', { what })}
      onclick={dismiss}
    >
      <X size={14} />
    </button>
  {/if}
</div>

{#if isDeletingText}
  <ConfirmDialog
    title={t('send.removeTextTitle', { name: parcel.machine.name })}
    words={{ keep: t('common.keepIt'), act: t('common.delete'), acting: t('common.working') }}
    failureTitle={t('common.actionFailed')}
    run={async () => void (await app.client.sending.forget({ id }))}
    onclose={() => (isDeletingText = false)}
  >
    <div class="code-block whitespace-normal"><LongText text={parcel.text ?? ''} /></div>
    <p>{t('send.removeTextWarning')}</p>
  </ConfirmDialog>
{/if}

<style>
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    margin-inline-start: auto;
  }
</style>
