import { asList } from '../../shared/domain/as-list.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import type { JobSchedule } from '../../shared/domain/plan.ts';
import { formatArrayOption } from '../../shared/domain/job-field-values.ts';
import { copiedFieldsOf } from '../../shared/domain/job-fields.ts';
import { quoteShellCommand } from '../../shared/domain/shell-quote.ts';
import { toSizeOption } from '../../shared/domain/byte-sizes.ts';
import { shellOf, wrappingShell } from '../format/shell-line.ts';
import type { DraftFields } from './draft-fields.svelte.ts';
import { nameOfLine } from './draft-text.ts';

/** Fills a cleared form from a job's original submission and its schedule. */
export function fillFields(draft: DraftFields, submission: Submission, schedule?: JobSchedule): void {
  const { name = '', argv, env = {}, cwd, each = { type: 'once' } } = submission;
  const { retries = 0, timeoutMs, slots = 1, lock = '', policy = 'fastest', priority = '' } = submission;
  const shell = wrappingShell(argv);
  draft.command = shell === 'none' ? quoteShellCommand(argv) : (argv.at(-1) ?? '');
  // Unless the job ran in another way than its text suggests, the shell follows the user's edits.
  const isSuggested = [false, true].every((isWindows) => shellOf(draft.command, isWindows) === shell);
  draft.chosenShell = isSuggested ? null : shell;
  // A name that only repeats the command would be wrong once that is edited, and would show its arguments to every member.
  const repeatsArguments = /\s/.test(name) && argv.join(' ').startsWith(name);
  draft.name = repeatsArguments || name === nameOfLine(draft.command) ? '' : name;
  draft.env = envText({ ...submission.surroundings?.env, ...env });
  draft.cwd = cwd;
  draft.inputs = (submission.inputs ?? []).join('\n');
  draft.exclude = (submission.exclude ?? []).join('\n');
  draft.gitignore = submission.gitignore === true;
  draft.project = submission.project;
  draft.outputs = (submission.outputs ?? []).join('\n');
  draft.noOutput = submission.noOutput === true;
  draft.outputFolder = submission.outputFolder ?? '';
  draft.resultsTo = submission.resultsTo ?? '';
  draft.overwrite = submission.overwrite === true;
  draft.newOnly = submission.newOnly === true;
  draft.firstOnly = submission.firstOnly === true;
  draft.on = asList(submission.on);
  draft.timeoutMinutes = timeoutMs === undefined ? '' : String(timeoutMs / 60_000);
  Object.assign(draft, { retries, slots, lock, priority, policy });
  draft.copied = copiedFieldsOf(submission);
  draft.memory = submission.memoryBytes === undefined ? '' : toSizeOption(submission.memoryBytes);
  draft.assign = submission.assign ?? 'coordinator';
  draft.stopAfter = submission.stopAfter ?? '';
  draft.after = (submission.after ?? []).join(', ');
  draft.gather = (submission.gather ?? []).join(', ');
  draft.needs = submission.needs ?? '';
  draft.notOn = asList(submission.notOn).join('\n');
  draft.prefer = asList(submission.prefer).join('\n');
  fillEach(draft, each);
  if (schedule === undefined) return;
  draft.when = schedule.when.type;
  draft.time = schedule.when.text;
  draft.skipMissed = schedule.missed === 'skip';
  draft.overlap = schedule.overlap;
}

function fillEach(draft: DraftFields, each: NonNullable<Submission['each']>): void {
  draft.each = each.type === 'numbers' ? 'range' : each.type;
  if (each.type === 'files') draft.globs = each.globs.join('\n');
  else if (each.type === 'lines') draft.lines = each.lines.join('\n');
  else if (each.type === 'rows') {
    draft.rows = each.text;
    draft.hasHeader = each.header !== false;
  } else if (each.type === 'messages') draft.queue = each.queue;
  else if (each.type === 'numbers' || each.type === 'range') draft.numbers = formatArrayOption(each);
}

const envText = (env: Readonly<Record<string, string>>): string =>
  Object.entries(env)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');
