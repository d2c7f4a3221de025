<script lang="ts">
  import { typedName } from '../../format/names.ts';
  import { labelCharsMax } from '../../../shared/contract/locks.ts';
  import { limitLength } from '../../components/limit-length.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { StoredValue } from '../../state/stored-value.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import NameField from '../parts/NameField.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { holdsLock, requestLock } from './request-lock.ts';

  const { onclose }: { onclose: () => void } = $props();
  const app = useApp();
  const swarm = app.overview.view?.swarm?.id ?? '';
  const draft = new StoredValue<{ name: string; label: string }>('sessionStorage', 'take-lock', swarm);
  const { name, label } = $derived(draft.value ?? { name: '', label: '' });
  const locks = $derived(app.locks.view?.locks ?? []);
  const known = $derived(locks.map((lock) => lock.name));
  const meant = $derived(typedName(name, known));
  const isOwn = $derived(holdsLock(app, meant));
  const isTaken = $derived(!isOwn && locks.some((lock) => lock.name === meant && lock.status.kind !== 'free'));
  let wanted = '';

  async function take(): Promise<void> {
    wanted = meant;
    if (isTaken) void requestLock(app, wanted, label.trim());
    else {
      await app.client.locks.acquire({ name: wanted, label: label.trim() });
      app.notices.good(t('locks.acquired', { name: wanted }), t('locks.acquiredHint'));
    }
    draft.value = null;
  }
</script>

<ConfirmDialog
  title={t('locks.takeALock')}
  tone="primary"
  ready={meant !== '' && !isOwn}
  words={{
    keep: t('common.cancel'),
    act: isTaken ? t('locks.waitForIt') : t('locks.takeIt'),
    acting: t('common.asking'),
  }}
  failureTitle={({ code }) => (code === 'precondition-failed' ? t('locks.alreadyHeld') : t('locks.acquireFailed'))}
  run={take}
  ondone={() => app.router.go('locks', wanted)}
  oncancel={() => (draft.value = null)}
  {onclose}
>
  <p>{t('locks.acquireHint')}</p>
  <NameField
    label={t('common.lock')}
    example="printer"
    {known}
    bind:value={() => name, (typed) => (draft.value = { name: typed, label })}
  />
  {#if isOwn}<p class="caution" role="status">{t('locks.alreadyYours')}</p>{/if}
  <label>
    <span class="label">{t('locks.forWhatOptional')}</span><input
      class="field"
      bind:value={() => label, (typed) => (draft.value = { name, label: typed })}
      {@attach limitLength(label, labelCharsMax)}
    /><span class="hint">
      {t('locks.noteHint')}
    </span>
  </label>
</ConfirmDialog>
