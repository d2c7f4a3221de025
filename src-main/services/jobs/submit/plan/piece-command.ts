import { msg } from '../../../../../shared/language/msg.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import { programName } from '../../../common/shell-scripts.ts';
import { tokenizeCommand } from '../guess/command-tokenizer.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** These exit with 1 if nothing matches. */
const searches = /^((z|bz|xz|pdf|pcre2?|u)?[ef]?grep|rg|ag|ack|findstr)$/;
/** Programs whose output for a line depends on other lines, and the arguments with which it does. */
const acrossLines: readonly (readonly [program: RegExp, argument?: RegExp])[] = [
  [/^(sort|uniq|tac|head|tail|wc|nl|shuf|column|datamash|csv(sort|stat)|(md5|sha\d+|b2|ck)sum)$/],
  [searches, /^-[a-zA-Z]*[cnbmlLqABC]\d*$|^--(count|line-number|max-count|(after-|before-)?context)/],
  [/^[gm]?awk$/, /\b(F?NR|END)\b|\]\+\+/],
  [/^sed$/, /(^|;)\s*[\d$]/],
  [/^cat$/, /^-[nbs]$/],
];

/** Adapts a plan whose tasks each get a piece of one input, and warns if the command is known to need all of it. */
export function forPieces(plan: SubmissionPlan, level: number): SubmissionPlan {
  const commands: string[][] = [];
  for (const { text, role } of tokenizeCommand(plan.spec.argv))
    if (role === 'program') commands.push([programName(text)]);
    else commands.at(-1)?.push(text);
  const [program] =
    commands.find(([name = '', ...words]) =>
      acrossLines.some(
        ([names, argument]) =>
          names.test(name) && (argument === undefined || words.some((word) => argument.test(word))),
      ),
    ) ?? [];
  const remarks = program === undefined ? plan.remarks : [...plan.remarks, msg('split.seesOnePiece', { program })];
  if (!searches.test(commands.at(-1)?.[0] ?? '')) return { ...plan, remarks };
  // In a longer script, exit code 1 may come from another program.
  const isAmbiguous =
    commands.length > 2 && plan.spec.argv.some((word) => /&&|\b(set|exit|pipefail)\b|^-c?ec?$/.test(word));
  if (isAmbiguous || !canAt(level).searchPieces) return { ...plan, remarks: [...remarks, msg('split.noMatchFails')] };
  return { ...plan, remarks, spec: { ...plan.spec, isSearch: true } };
}
