<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import type { AccessQuestion } from './wider-access.ts';

  /** Changes apply at once, so those that allow others more must not follow from a stray click or key. */
  const { question, answer }: { question: AccessQuestion; answer: (isAllowed: boolean) => void } = $props();
</script>

<Dialog title={question.title} onclose={() => answer(false)}>
  <p>{question.warning}</p>
  <div class="flex flex-wrap justify-end gap-2">
    <button type="button" class="button" onclick={() => answer(false)}>
      {question.danger?.keep ?? t('common.cancel')}
    </button>
    <button
      type="button"
      class="button {question.danger ? 'button-danger' : 'button-primary'}"
      onclick={() => answer(true)}
    >
      {question.danger?.act ?? t('pairing.stepAllow')}
    </button>
  </div>
</Dialog>
