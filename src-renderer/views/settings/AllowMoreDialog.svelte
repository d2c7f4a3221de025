<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import type { AccessQuestion } from './wider-access.ts';

  /** Changes apply at once, so those that allow others more must not follow from a stray click or key. */
  const { question, answer }: { question: AccessQuestion; answer: (isAllowed: boolean) => void } = $props();
</script>

<Dialog title={question.title} onclose={() => answer(false)}>
  <p>{question.warning}</p>
  <div class="flex justify-end gap-2">
    <button type="button" class="button" onclick={() => answer(false)}>{t('common.cancel')}</button>
    <button type="button" class="button button-primary" onclick={() => answer(true)}>{t('pairing.stepAllow')}</button>
  </div>
</Dialog>
