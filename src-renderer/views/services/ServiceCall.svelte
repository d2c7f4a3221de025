<script lang="ts">
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import MessageForm from '../parts/MessageForm.svelte';

  const { name }: { name: string } = $props();
  const app = useApp();
  let answer = $state.raw<Awaited<ReturnType<SkeinClient['services']['call']>> | null>(null);

  async function send(path: string, body: string): Promise<void> {
    answer = null;
    answer = await app.client.services.call({ name, path, body });
  }
</script>

<MessageForm
  title={t('services.callNamed', { name })}
  action={t('services.call')}
  to={{ label: t('services.path'), example: '/', known: [], initial: '/' }}
  disabled={app.isObserver}
  mayBeEmpty
  {send}><p class="hint">{t('services.callHint')}</p></MessageForm
>
{#if answer !== null}
  {@const { machine, status, exitCode, text, isCut } = answer}
  <div class="order-1 grid w-full gap-1" role="status">
    {#if exitCode !== 0}<p class="caution">{t('services.commandFailed', { name: machine.name, exitCode })}</p>
    {:else if status >= 300}<p class="caution">{t('services.answeredWithStatus', { name: machine.name, status })}</p>
    {:else}<p class="hint">{t('services.answered', { name: machine.name })}</p>{/if}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="max-h-60 overflow-auto wrap-anywhere whitespace-pre-wrap" tabindex="0">{text || t('common.empty')}</pre>
    {#if isCut}<p class="hint">{t('services.answerCut')}</p>{/if}
  </div>
{/if}
