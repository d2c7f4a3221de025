import type { JobDetail } from '../../../shared/contract/job-views.ts';
import type { Submission, JobTemplate } from '../../../shared/contract/submission.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import { formatNameSummary } from '../../format/names.ts';
import type { App } from '../../state/app.svelte.ts';
import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';

/** Opens a copy of a job for editing. For the job of another machine, the page asks for what stays there. */
export async function duplicateJob(app: App, detail: JobDetail): Promise<void> {
  const asked = await app.client.tasks.asked({ selector: String(detail.job.id) });
  if (await reopenRecipe(app, asked, detail.job.submitter.name)) return;
  if (asked.submission === null) {
    await app.findPlaces();
    fillFromDetail(app, detail, asked.template);
  } else await fillWithCurrentTasks(app, asked.submission);
  app.router.go('tasks', 'new');
}

function fillFromDetail({ draft }: App, detail: JobDetail, template: JobTemplate | undefined): void {
  const { name } = detail.job.submitter;
  const { each = { type: 'files', globs: [] }, inputs } = template ?? { each: guessEach(detail), inputs: [] };
  const names = (nodes: JobDetail['on']) => nodes?.map((node) => node.name);
  // This restores the folder that dropped files had replaced.
  draft.clear();
  draft.fill({
    ...detail.job,
    // A job's `state` is its status, but that of a submission is a folder of checkpoints.
    state: undefined,
    ...detail,
    ...template,
    each,
    // The log has a single command with its braces escaped for the worker.
    argv:
      each.type === 'once' && template?.matrix === undefined
        ? detail.argv.map((word) => word.replaceAll('{{index}}', '{index}'))
        : detail.argv,
    inputs,
    after: undefined,
    delivery: undefined,
    cwd: inputs.length === 0 ? draft.cwd : '',
    noOutput: detail.outputs.length === 0 && detail.createdFiles !== true,
    lock: detail.job.lock ?? undefined,
    timeoutMs: detail.timeoutMs ?? undefined,
    on: each.type === 'machines' ? undefined : names(detail.on),
    notOn: names(detail.notOn),
  });
  draft.note = [
    each.type === 'files' && t('newJob.copyNeedsFiles', { name }),
    draft.problems.some(({ field }) => field === 'lines' || field === 'rows') && t('newJob.copyNeedsList', { name }),
    inputs.length > 0 && t('newJob.copyNeedsInputs', { name, names: formatNameSummary(inputs) }),
    detail.hiddenVariables && t('newJob.copyNeedsVariables', { name, names: detail.hiddenVariables.join(', ') }),
    template === undefined && t('newJob.copyIsPartial', { name }),
  ]
    .filter(Boolean)
    .join(' ');
}

/** Without the submitter, only the placeholders tell what the tasks were made from. Undefined stands for files. */
function guessEach({ job, argv, eachMachine }: JobDetail): JobTemplate['each'] {
  if (eachMachine === true) return { type: 'machines' };
  const command = argv.join(' ');
  if (job.source !== undefined || /\{(file|name|stem|ext|noext|dir|unique)\}/.test(command)) return undefined;
  if (/\{(line)?\}/.test(command)) return { type: 'lines', lines: [] };
  if (job.taskCount === 1 && !command.includes('{index}')) return { type: 'once' };
  return /(?<!\$)\{(?!index\})\w+\}/.test(command)
    ? { type: 'rows', text: '' }
    : { type: 'range', from: 1, to: job.taskCount, step: 1 };
}

/** Fills the form with an earlier submission. If its list cannot be read now, the old one can be edited there. */
export async function fillWithCurrentTasks({ client, draft }: App, earlier: Submission): Promise<void> {
  if (earlier.origin === undefined) return draft.fill(earlier);
  const { submission, warnings } = await client.jobFiles.reread({ submission: earlier }).catch((error: unknown) => ({
    submission: earlier,
    warnings: [failureOf(error).message],
  }));
  draft.fill(submission);
  draft.note = warnings.map(translated).join(' ');
}

/** Opens the card that a job was started from, with its files and settings. Returns false if there is no such card. */
async function reopenRecipe(
  app: App,
  { submission, isUpload, template }: Awaited<ReturnType<SkeinClient['tasks']['asked']>>,
  submitter: string,
): Promise<boolean> {
  const { recipe, each } = submission ?? template ?? {};
  if (recipe === undefined || (each !== undefined && each.type !== 'files')) return false;
  if (!(await app.client.jobFiles.saved()).jobs.some(({ name }) => name === recipe.name)) return false;
  // If the files are gone, a notice says so and the page asks for others.
  const plan =
    submission && (await app.notices.attempt(() => app.client.tasks.dryRun({ ...submission, skipOwnResults: true })));
  app.savedJobFiles.leave(app.client);
  if (submission !== null && plan !== null)
    app.savedJobFiles.reuse({
      folder: submission.cwd,
      files: plan.tasks.map(({ label }) => label),
      results: isUpload === true ? plan.resultsFolder : null,
    });
  app.duplicated = { ...recipe, ...(submission === null && { filesOn: submitter }) };
  app.router.go('tasks', 'start');
  return true;
}
