<script lang="ts">
  import type { Question } from '../../../shared/contract/questions.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import FileQuestion, { questionTitle } from './FileQuestion.svelte';

  /** The button that opens the question for which a schedule, a watch or a workflow step waits. */
  interface Props {
    plan: number;
    name: string;
    question: Question;
    isSmall?: boolean;
  }
  const { plan, name, question, isSmall = false }: Props = $props();
  /** The question as it was when the dialog opened, so that the answer is to what the user has read. */
  let opened = $state.raw<Question | null>(null);
  const close = (): void => void (opened = null);
</script>

<button type="button" class={['button button-primary', isSmall && 'button-small']} onclick={() => (opened = question)}>
  {t('jobs.answerQuestion')}
</button>
{#each opened ? [opened] : [] as asked (asked)}
  <Dialog title={t('jobs.planQuestionTitle', { name, question: questionTitle(asked) })} width="wide" onclose={close}>
    <FileQuestion question={asked} {plan} onanswered={close} oncancel={close} />
  </Dialog>
{/each}
