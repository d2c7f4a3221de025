<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';

  type Refusal = NonNullable<JobDetail['refusals']>[number];

  const { detail }: { detail: JobDetail } = $props();
  const app = useApp();
  /** An ended job gets no new view when an answer is taken back. */
  const takenBack = new SvelteSet<string>();
  const keyOf = ({ notice }: Refusal): string => `${detail.job.id} ${notice}`;

  async function takeBack(refusal: Refusal): Promise<void> {
    const { folder, answer } = refusal;
    const key = keyOf(refusal);
    if ((await app.notices.attempt(() => app.client.files.forgetAnswers({ folder, ...answer }))) === null) return;
    takenBack.add(key);
    app.questions.revision += 1;
    app.notices.good(t('jobs.answerTakenBack'), t('jobs.answerTakenBackHint'));
  }
</script>

{#each detail.notices ?? [] as notice (notice)}
  {const refusal = $derived(detail.refusals?.find((each) => each.notice === notice))}
  <div class="caution flex flex-wrap items-center gap-x-4 gap-y-2 py-1.5">
    <p class="flex grow basis-80 items-start gap-2 wrap-anywhere">
      <TriangleAlert size={16} class="mt-0.5 shrink-0" />{notice}
    </p>
    {#if refusal !== undefined && !takenBack.has(keyOf(refusal))}
      <button type="button" class="button button-small" onclick={() => void takeBack(refusal)}>
        {t('jobs.takeAnswerBack')}
      </button>
    {/if}
  </div>
{/each}
