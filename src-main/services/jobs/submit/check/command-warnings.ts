/** Warns of placeholders that are probably mistakes. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { parseDimensions } from '../parse/combinations.ts';
import type { CommandTemplate } from '../parse/command-template.ts';

export const commandWarnings = (submission: CheckedSubmission, template: CommandTemplate): readonly Text[] => [
  ...template.remarks,
  ...unusedListWarnings(submission, template),
  ...gnuParallelWarnings(submission.argv),
];

/** Warns of `--each` lists whose placeholder occurs neither in the command nor in a variable. */
function unusedListWarnings({ env, matrix }: CheckedSubmission, template: CommandTemplate): readonly Text[] {
  const used = placeholdersIn([...template.argv, ...Object.values(env)]);
  return parseDimensions(matrix)
    .filter(({ name }) => !used.includes(name))
    .map(({ name }) => msg('submit.listUnused', { placeholder: `{${name}}` }));
}

/** Warns of GNU Parallel's syntax, which Skein passes to the command as it is. */
function gnuParallelWarnings(argv: readonly string[]): readonly Text[] {
  if (argv.some((word) => /\bparallel(\s|$)/.test(word))) return [];
  const numbers = [...new Set(placeholdersIn(argv))].filter((name) => name === '#' || name === '%');
  const separator = argv.find((word) => /^:{3,4}\+?$/.test(word));
  return [
    ...numbers.map((name) => msg('submit.noSuchCounter', { typed: `{${name}}`, placeholder: '{index}' })),
    ...(separator === undefined ? [] : [msg('submit.noArgumentLists', { separator, placeholder: '{x}' })]),
  ];
}
