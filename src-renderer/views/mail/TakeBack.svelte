<script lang="ts">
  import type { OutgoingMessage } from '../../../shared/contract/mail.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import LongText from '../parts/LongText.svelte';

  /** Asks before a message that has not been delivered is deleted. */
  const { message, onclose }: { message: OutgoingMessage; onclose: () => void } = $props();
  const app = useApp();
</script>

<ConfirmDialog
  title={t('mail.withdrawTitle', { name: message.to.name })}
  words={{ keep: t('common.keepIt'), act: t('common.takeBack'), acting: t('common.working') }}
  failureTitle={t('mail.withdrawFailed')}
  run={async () => void (await app.client.mail.withdraw({ id: message.id }))}
  {onclose}
>
  <div class="code-block whitespace-normal"><LongText text={message.preview ?? ''} /></div>
  <p class="wrap-anywhere">{t('mail.withdrawWarning', { box: message.box })}</p>
</ConfirmDialog>
