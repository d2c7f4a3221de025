<script lang="ts">
  import { jobFields } from '../../../shared/domain/job-fields.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import type { DraftProblem, SubmitDraft } from '../../state/submit-draft.svelte.ts';

  /** The settings for work that is cut into pieces, runs for days, or reports its end. */
  const { draft, problems }: { draft: SubmitDraft; problems: readonly DraftProblem[] } = $props();
  const { copied } = $derived(draft);
</script>

{#snippet text(
  name: 'setup' | 'split' | 'stdoutTo' | 'state' | 'onEnd' | 'webhook',
  label: string,
  placeholder: string,
)}
  <label
    ><span class="label">{label}</span><input
      class="field"
      bind:value={copied[name]}
      {placeholder}
      autocapitalize="off"
      spellcheck="false"
    /></label
  >
{/snippet}
{#snippet count(name: 'batch' | 'gpus' | 'replicas' | 'port', label: string)}
  <label
    ><span class="label">{label}</span><input
      type="number"
      class="field"
      min={jobFields[name].kind.least}
      max={jobFields[name].kind.most}
      bind:value={copied[name]}
      aria-invalid={problems.some(({ field }) => field === name)}
    /></label
  >
{/snippet}

<section class="card form-section">
  <h2>{t('newJob.piecesTitle')}</h2>
  <div class="field-pair">
    {@render text('split', t('newJob.splitBy'), '30s, 20pages, 100M')}{@render count('batch', t('newJob.batch'))}
  </div>
  <div class="field-pair">
    <label
      ><span class="label">{t('newJob.matrix')}</span><textarea
        class="field"
        rows="2"
        value={copied.matrix?.join('\n') ?? ''}
        onchange={({ currentTarget }) =>
          (copied.matrix = currentTarget.value.split('\n').filter((line) => line.trim() !== ''))}
        placeholder="lr=0.1,0.01&#10;seed=1-5"
        spellcheck="false"></textarea></label
    >
    {@render text('stdoutTo', t('newJob.stdoutTo'), '{stem}.txt')}
  </div>
</section>

<section class="card form-section">
  <h2>{t('newJob.longRunningTitle')}</h2>
  <div class="field-pair">
    {@render text('state', t('newJob.stateFolder'), 'checkpoints')}{@render count('gpus', t('newJob.gpus'))}
  </div>
  <label
    ><span class="label">{t('newJob.packages')}</span><input
      class="field"
      value={copied.with?.join(' ') ?? ''}
      onchange={({ currentTarget }) => (copied.with = currentTarget.value.split(' ').filter((word) => word !== ''))}
      placeholder="ffmpeg python=3.12 numpy"
      spellcheck="false"
    /></label
  >
  {#if copied.with?.length || copied.download}<CheckBox
      bind:checked={copied.solveAgain}
      text={t('newJob.solveAgain')}
    />{/if}
  {@render text('setup', t('newJob.setup'), 'npm ci')}
  <CheckBox bind:checked={copied.keepRunning} text={t('newJob.keepRunning')} />
  <div class="field-pair">
    {@render count('replicas', t('newJob.replicas'))}{@render count('port', t('newJob.port'))}
  </div>
</section>

<section class="card form-section">
  <h2>{t('newJob.whenItEnds')}</h2>
  <div class="field-pair">
    {@render text('onEnd', t('newJob.onEnd'), '')}{@render text('webhook', t('newJob.webhook'), 'https://')}
  </div>
</section>
