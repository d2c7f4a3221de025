<script lang="ts">
  import type { Submission } from '../../../shared/contract/submission.ts';
  import CornerDownLeft from '@lucide/svelte/icons/corner-down-left';
  import { t } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { withLiteralBraces } from '../../format/shell-line.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import { nameOfLine } from '../../state/draft-text.ts';
  import CommandField from './CommandField.svelte';
  import FolderField from './FolderField.svelte';
  import { submitJobs, withoutShellLess } from './submit-jobs.ts';
  import SubmitPreview from './SubmitPreview.svelte';

  /** Runs one command. As in a terminal, the folder and the machine stay for the next. */
  const app = useApp();
  const { line } = app;
  let folder = $state(line.project ? line.cwd : '');
  const operation = new Operation();

  $effect(() => {
    line.cwd = folder || (app.places?.home ?? '');
    line.project = folder === '' ? undefined : { workdir: '.' };
  });
  $effect(() => {
    void line.submission;
    operation.failure = null;
  });

  async function run(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const [problem] = line.problems;
    operation.failure = problem === undefined ? null : { code: 'bad-input', message: problem.message };
    if (operation.failure !== null || operation.busy) return;
    await operation.run(() =>
      app.questions.around(app.client, [{ submission: line.submission }], ([{ submission }]) => submitLine(submission)),
    );
  }

  async function submitLine(submission: Submission): Promise<void> {
    const named = await withoutShellLess(app, line, { ...submission, name: nameOfLine(line.command) });
    await submitJobs(app, { name: '', steps: [{ name: '', submission: named }] });
    line.history = [...line.history.filter((earlier) => earlier !== line.command), line.command];
    line.command = '';
    line.chosenShell = null;
  }

  /** A typed line opens in a fresh form and keeps its meaning. Without one, the form is as it was left. */
  function openForm(): void {
    const { draft } = app;
    if (line.command !== '' || draft.isEmpty) {
      draft.fill(line.submission);
      draft.command = withLiteralBraces(line.command, line.each === 'machines');
      draft.chosenShell = line.chosenShell;
    }
    line.command = '';
    line.chosenShell = null;
    app.router.go('tasks', 'new');
  }
</script>

<form class="card grid grid-cols-1 gap-2.5 px-4.5 py-3.5" aria-label={t('newJob.runCommand')} onsubmit={run}>
  <CommandField draft={line} invalid={operation.failure !== null} placeholder={t('newJob.linePlaceholder')}>
    <button type="submit" class="button button-primary" disabled={operation.busy}>
      <CornerDownLeft size={15} />{t('newJob.run')}
    </button>
    <button type="button" class="button" title={t('newJob.moreHint')} onclick={openForm}>{t('newJob.more')}</button>
  </CommandField>
  <FolderField bind:value={folder} label={t('newJob.projectFolder')} otherwise={t('newJob.noProjectFolder')} />
  {#if operation.failure}<FailureCard title={t('newJob.submitFailed')} failure={operation.failure} />
  {:else if line.problems.length === 0}<SubmitPreview draft={line} isBrief />{/if}
</form>
