import { flagName, jobFields, type JobField, type JobFieldName } from '../../shared/domain/job-fields.ts';
import { planFlags, type JobSchedule } from '../../shared/domain/plan.ts';
import { quoteShellArgument, quoteShellCommand } from '../../shared/domain/shell-quote.ts';
import { formatArrayOption, formatFieldValue } from '../../shared/domain/job-field-values.ts';

/** A submission in the shape of the API contract. Declared structurally, so that this folder has no dependencies. */
export interface CommandLineSubmission extends Readonly<Partial<Record<JobFieldName, unknown>>> {
  readonly argv: readonly string[];
  readonly each?:
    | { readonly type: 'once' }
    | { readonly type: 'files'; readonly globs: readonly string[] }
    | { readonly type: 'lines'; readonly lines: readonly string[] }
    | { readonly type: 'numbers'; readonly numbers: readonly number[] }
    | { readonly type: 'rows'; readonly text: string; readonly header?: boolean | undefined }
    | { readonly type: 'messages'; readonly queue: string }
    | { readonly type: 'machines' }
    | { readonly type: 'range'; readonly from: number; readonly to: number; readonly step?: number | undefined }
    | undefined;
}

/** A list with more lines than this is shown as a file name instead of inline. */
const previewLinesMax = 12;

/**
 * The POSIX shell command that submits exactly this job. Input lines are piped in through standard input, unless
 * `listFileName` names a file for them.
 */
export function submitCommandLine(submission: CommandLineSubmission, plan: JobSchedule | null = null): string {
  const flags = [...timeFlags(plan), ...eachFlags(submission), ...plainFlags(submission)];
  const command = ['skein submit', ...flags, '--', quoteShellCommand(submission.argv)].join(' ');
  const each = submission.each;
  if (each?.type !== 'lines' || listFileName(submission) !== null) return command;
  return `printf '%s\\n' ${quoteShellCommand(each.lines)} | ${command}`;
}

/** The file that the shell command reads its elements from; null if they are inline. */
export function listFileName({ each }: Pick<CommandLineSubmission, 'each'>): string | null {
  if (each?.type === 'rows') return 'table.csv';
  return each?.type === 'lines' && each.lines.length > previewLinesMax ? 'lines.txt' : null;
}

function timeFlags(plan: JobSchedule | null): readonly string[] {
  if (plan === null) return [];
  const { when, missed, overlap } = plan;
  return [
    flag(flagName(planFlags[when.type]), when.text),
    ...(missed === 'run' ? [] : [flag(flagName(planFlags.missed), missed)]),
    ...(overlap ? [flagName(planFlags.overlap)] : []),
  ];
}

function eachFlags(submission: CommandLineSubmission): readonly string[] {
  const each = submission.each ?? { type: 'once' as const };
  switch (each.type) {
    case 'once':
      return [];
    case 'files':
      // Quoted, so that Skein expands the pattern: the shell's own expansion would be cut at its argument limit.
      return each.globs.map((glob) => flag('--each-file', glob));
    case 'lines':
      return [flag('--each-line', listFileName(submission) ?? '-')];
    case 'messages':
      return [flag('--each-message', each.queue)];
    case 'machines':
      return ['--each-machine'];
    case 'rows':
      return [flag('--each-row', listFileName(submission) ?? '-'), ...(each.header === false ? ['--no-header'] : [])];
    case 'numbers':
    case 'range':
      return [flag('--array', formatArrayOption(each))];
  }
}

const plainFlags = (submission: CommandLineSubmission): readonly string[] =>
  Object.entries<JobField>(jobFields).flatMap(([name, field]) => {
    const value = submission[name as JobFieldName];
    if (value === undefined || value === '') return [];
    if (value === false && field.off !== undefined) return [field.off.flag];
    if (field.kind.type === 'switch') return value ? [flagName(field)] : [];
    return formatFieldValue(field.kind, value).map((text) => flag(flagName(field), text));
  });

/** A value that begins with a dash would read as a flag of its own, so it is joined with `=`. */
function flag(name: string, value: string): string {
  return value.startsWith('-') && value !== '-'
    ? `${name}=${quoteShellArgument(value)}`
    : `${name} ${quoteShellArgument(value)}`;
}
