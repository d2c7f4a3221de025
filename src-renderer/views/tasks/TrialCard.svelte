<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Plus from '@lucide/svelte/icons/plus';
  import X from '@lucide/svelte/icons/x';
  import { kindOfState } from '../../../shared/contract/task-status.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { withoutAnsi } from '../../format/ansi.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    draft: SubmitDraft;
    /** Whether the user is still waiting for the trial rather than editing the form. The card is then kept in view. */
    isAwaited: () => boolean;
    /** Whether the real run would delete the originals that its tasks delete; undefined until the node has said so. */
    changesOriginals: boolean | undefined;
    onclose: () => void;
  }
  const { draft, isAwaited, changesOriginals, onclose }: Props = $props();
  const app = useApp();
  const { trial } = app;
  /** Only the last lines are shown, since errors are at the end. The job's page has the whole output. */
  const linesMax = 12;
  const job = $derived(trial.detail.view?.job);
  const task = $derived(trial.detail.view?.tasks[0]);
  const lines = $derived(trial.output.lines.slice(-linesMax));
  const patterns = $derived(trial.made?.patterns ?? []);
  const deleted = $derived(trial.made?.deleted ?? []);
  const isAsked = $derived(patterns.some((pattern) => draft.bringsBack(pattern)));
  const bringsAll = $derived(draft.outputs.trim() === '' && !draft.noOutput);
  const mayKeepOriginals = $derived(changesOriginals !== false || draft.copied.apply === false);
  let card = $state.raw<HTMLElement | null>(null);

  $effect(() => {
    void [trial.isOver, trial.made];
    if (isAwaited()) card?.scrollIntoView({ block: 'nearest' });
  });
</script>

<section class="card" aria-labelledby="trial-title" bind:this={card}>
  <div class="card-head">
    <h2 id="trial-title">{t('newJob.trialRun')}</h2>
    {#if trial.failure === null}<TaskStateBadge kind={job?.status.kind ?? kindOfState(trial.state)} />{/if}
    {#if trial.job?.id != null}<a class="link" href="#/tasks/{trial.job.id}?tab=output">
        {t('common.jobId', { id: trial.job.id })}
      </a>{/if}
    <button type="button" class="button button-small button-quiet close" onclick={onclose}>
      <X size={14} />{trial.isOver ? t('common.close') : t('newJob.stop')}
    </button>
  </div>
  <div class="card-body grid gap-3">
    {#if trial.failure}<FailureCard title={t('newJob.trialFailed')} failure={trial.failure} />
    {:else}
      {#if trial.state === 'succeeded' && deleted.length > 0}
        {const names = $derived(formatNameSummary(deleted, 6))}
        <div class="caution grid gap-2">
          <p class="wrap-anywhere" role="status">
            {#if changesOriginals === true}<strong>{t('newJob.runDeletesOriginals', { names })}</strong>
            {:else}{t('newJob.trialDeleted', { names })}
              {#if changesOriginals === false}{t('newJob.runKeepsOriginals')}{/if}{/if}
          </p>
          {#if mayKeepOriginals}<CheckBox
              checked={draft.copied.apply === false}
              text={t('newJob.keepOriginals')}
              onchange={(keeps) => (draft.copied.apply = keeps ? false : undefined)}
            />{/if}
        </div>
      {/if}
      <p role="status">
        {#if task?.label && draft.each !== 'once'}<strong class="about">{task.label}:</strong>{/if}{job === undefined
          ? t('newJob.trialStarting')
          : job.reason}
      </p>
      {#if lines.length > 0}
        <pre class="code-block" aria-label={t('common.whatItWrote')}>{#each lines as line, at (at)}<span
              class={{ 'text-bad': line.stream === 'stderr' }}>{withoutAnsi(line.text)}</span
            >{/each}</pre>
      {/if}
      {#if trial.output.lines.length > linesMax}<p class="hint">
          {t('newJob.trialLastLines', { count: formatNumber(trial.output.lines.length) })}
        </p>{/if}
      {#if trial.state === 'succeeded'}
        {#if !trial.seesFiles}<p>{t('newJob.trialSeesNoFiles')}</p>
        {:else if trial.made === undefined}<p class="hint">{t('newJob.trialFindingFiles')}</p>
        {:else if trial.made === null}<p>
            {trial.output.lines.length === 0 ? t('newJob.trialNoOutput') : t('newJob.trialNoFiles')}
          </p>
        {:else if trial.made.files.length > 0}
          <p>
            {t('newJob.trialFiles')} <strong>{formatNameSummary(trial.made.files, 6)}</strong>.
            {isAsked ? '' : bringsAll ? t('newJob.trialOutputsAutomatic') : t('newJob.trialOutputsExplicit')}
          </p>
          <div class="flex flex-wrap gap-2">
            {#each patterns as pattern (pattern)}
              {const isOn = $derived(draft.bringsBack(pattern))}
              <button
                type="button"
                class={['button pattern', { 'button-primary': !isAsked && !bringsAll }]}
                aria-pressed={isOn}
                onclick={() => draft.bringBack(pattern, !isOn)}
              >
                {#if isOn}<Check size={15} />{:else}<Plus size={15} />{/if}{t('newJob.bringBack')}
                <code>{pattern}</code>
              </button>
            {/each}
          </div>
        {/if}
      {/if}
      {#if trial.isOver}<p class="hint">
          {!trial.isOf(draft.submission)
            ? t('newJob.trialOutdated')
            : trial.state === 'succeeded'
              ? t('newJob.trialSucceededHint')
              : t('newJob.trialFailedHint')}
        </p>{/if}
    {/if}
  </div>
</section>

<style>
  .close {
    margin-inline-start: auto;
  }
  pre {
    max-height: 260px;
    overflow: auto;
    overflow-wrap: anywhere;
  }
  pre span {
    display: block;
    min-block-size: 1lh;
  }
  .about {
    margin-inline-end: 5px;
  }
  .pattern {
    max-width: 100%;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .pattern code {
    color: inherit;
  }
</style>
