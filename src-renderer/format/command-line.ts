import { flagOf, jobFields, type JobField, type JobFieldName } from '../../shared/domain/job-fields.ts';
import { planFlags } from '../../shared/domain/plan.ts';
import { shellWord, shellWords } from '../../shared/domain/shell-words.ts';
import { arrayText, typedOf } from '../../shared/domain/typed-fields.ts';

/** What a submission says, in the shape of the contract; kept structural so that this folder depends on nothing. */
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

/** When it is to run, as the contract has it. */
export interface CommandLinePlan {
  readonly when: { readonly type: 'every' | 'at'; readonly text: string };
  readonly missed: string;
  readonly overlap: boolean;
}

/** Lines shown before a long list is named by a file instead: a preview of a hundred thousand lines helps nobody. */
const previewLinesMax = 12;

/**
 * The POSIX shell line that submits exactly this. Lines of input come through standard input, unless `listFile` names a
 * file for them.
 */
export function submitCommandLine(submission: CommandLineSubmission, plan: CommandLinePlan | null = null): string {
  const flags = [...timeFlags(plan), ...eachFlags(submission), ...plainFlags(submission)];
  const command = ['skein submit', ...flags, '--', shellWords(submission.argv)].join(' ');
  const each = submission.each;
  if (each?.type !== 'lines' || listFile(submission) !== null) return command;
  return `printf '%s\\n' ${shellWords(each.lines)} | ${command}`;
}

/** The file that the shell line reads its elements from; null where it holds them itself. */
export function listFile({ each }: Pick<CommandLineSubmission, 'each'>): string | null {
  if (each?.type === 'rows') return 'table.csv';
  return each?.type === 'lines' && each.lines.length > previewLinesMax ? 'lines.txt' : null;
}

function timeFlags(plan: CommandLinePlan | null): readonly string[] {
  if (plan === null) return [];
  const { when, missed, overlap } = plan;
  return [
    flag(flagOf(planFlags[when.type]), when.text),
    ...(missed === 'run' ? [] : [flag(flagOf(planFlags.missed), missed)]),
    ...(overlap ? [flagOf(planFlags.overlap)] : []),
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
      return [flag('--each-line', listFile(submission) ?? '-')];
    case 'messages':
      return [flag('--each-message', each.queue)];
    case 'machines':
      return ['--each-machine'];
    case 'rows':
      return [flag('--each-row', listFile(submission) ?? '-'), ...(each.header === false ? ['--no-header'] : [])];
    case 'numbers':
    case 'range':
      return [flag('--array', arrayText(each))];
  }
}

const plainFlags = (submission: CommandLineSubmission): readonly string[] =>
  Object.entries<JobField>(jobFields).flatMap(([name, field]) => {
    const value = submission[name as JobFieldName];
    if (value === undefined || value === '') return [];
    if (field.kind.type === 'switch') return value === true ? [flagOf(field)] : [];
    return typedOf(field.kind, value).map((typed) => flag(flagOf(field), typed));
  });

/** A value that begins with a dash would read as a flag of its own, so it is joined with `=`. */
function flag(name: string, value: string): string {
  return value.startsWith('-') && value !== '-' ? `${name}=${shellWord(value)}` : `${name} ${shellWord(value)}`;
}
