<script lang="ts">
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import FileQuestion, { questionTitle } from './FileQuestion.svelte';

  const { questions } = useApp();
</script>

<!-- A list, so that each question gets a dialog of its own, which keeps its question while it closes. -->
{#each questions.open ? [questions.open] : [] as open (open)}
  <Dialog title={questionTitle(open.question)} width="wide" onclose={() => open.close(null)}>
    <FileQuestion question={open.question} onanswered={open.close} oncancel={() => open.close(null)} />
  </Dialog>
{/each}
