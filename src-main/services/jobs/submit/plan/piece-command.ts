/**
 * Recognises commands that behave differently when they get only a piece of a split file, such as `sort` and `grep`.
 */
import { msg } from '../../../../../shared/language/msg.ts';
import { programName } from '../../../common/shell-scripts.ts';
import { tokenizeCommand } from '../guess/command-tokenizer.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** Search programs, which exit with 1 if nothing matches. For a single piece, that is not a failure. */
const searchPrograms = /^((z|bz|xz|pdf|pcre2?|u)?[ef]?grep|rg|ag|ack|findstr)$/;

/** Programs whose output for a line depends on other lines: always, or only if an argument matches `argument`. */
const wholeInputRules: readonly { readonly program: RegExp; readonly argument?: RegExp }[] = [
  { program: /^(sort|uniq|tac|head|tail|wc|nl|shuf|column|datamash|csv(sort|stat)|(md5|sha\d+|b2|ck)sum)$/ },
  {
    program: searchPrograms,
    argument: /^-[a-zA-Z]*[cnbmlLqABC]\d*$|^--(count|line-number|max-count|(after-|before-)?context)/,
  },
  { program: /^[gm]?awk$/, argument: /\b(F?NR|END)\b|\]\+\+/ },
  { program: /^sed$/, argument: /(^|;)\s*[\d$]/ },
  { program: /^cat$/, argument: /^-[nbs]$/ },
];

interface SimpleCommand {
  readonly program: string;
  readonly args: string[];
}

/** Adapts a plan whose tasks each get a piece of one input, and warns if the command is known to need all of it. */
export function forPieces(plan: SubmissionPlan): SubmissionPlan {
  const commands = simpleCommandsOf(plan.spec.argv);
  const program = commands.find(needsWholeInput)?.program;
  const remarks = program === undefined ? plan.remarks : [...plan.remarks, msg('split.seesOnePiece', { program })];

  const endsWithSearch = searchPrograms.test(commands.at(-1)?.program ?? '');
  if (!endsWithSearch) return { ...plan, remarks };
  // In a longer script, exit code 1 may come from another program.
  const isAmbiguous =
    commands.length > 2 && plan.spec.argv.some((word) => /&&|\b(set|exit|pipefail)\b|^-c?ec?$/.test(word));
  if (isAmbiguous) return { ...plan, remarks: [...remarks, msg('split.noMatchFails')] };
  return { ...plan, remarks, spec: { ...plan.spec, isSearch: true } };
}

/** The programs that a command runs, including those in a shell script, each with its arguments. */
function simpleCommandsOf(argv: readonly string[]): readonly SimpleCommand[] {
  const commands: SimpleCommand[] = [];
  for (const { text, role } of tokenizeCommand(argv)) {
    if (role === 'program') commands.push({ program: programName(text), args: [] });
    else commands.at(-1)?.args.push(text);
  }
  return commands;
}

function needsWholeInput(command: SimpleCommand): boolean {
  return wholeInputRules.some(({ program, argument }) => {
    if (!program.test(command.program)) return false;
    return argument === undefined || command.args.some((word) => argument.test(word));
  });
}
