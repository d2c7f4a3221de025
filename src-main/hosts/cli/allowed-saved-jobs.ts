import type { AllowedSavedJob } from '../../../shared/contract/peers.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';

/**
 * Describes the saved jobs on the owner's allow list: the commands they permit, and whether they have since changed or
 * been deleted.
 */
export const describeAllowedSavedJobs = (
  saved: readonly AllowedSavedJob[],
  only: readonly string[],
): readonly string[] =>
  saved.flatMap(({ name, commands, state }) => [
    ...commands.flatMap(({ command, numbers, words }) => {
      const blanks = [...numbers.map((blank) => `{${blank}} a number`), ...words.map((blank) => `{${blank}} words`)];
      const open = blanks.length === 0 ? [] : [`Others fill in: ${blanks.join(', ')}.`];
      return [`“${name}” is this command: ${command}`, ...open];
    }),
    ...(state === 'changed'
      ? [
          `“${name}” has changed since you allowed it. As it is now (skein saved ${quoteShellArgument(name)}) it does not run here. To allow that: skein accept commands --only ${quoteShellArgument(only.join(','))}`,
        ]
      : []),
    ...(state === 'gone' ? [`“${name}” is saved no more. Its command still runs here.`] : []),
  ]);

/** Warns about allowed saved jobs whose command can launch arbitrary code supplied with a job. */
export const launcherWarnings = (saved: readonly AllowedSavedJob[]): readonly string[] =>
  saved.flatMap(({ name, commands }) => {
    const starters = [...new Set(commands.flatMap(({ starter }) => starter ?? []))];
    if (starters.length === 0) return [];
    return [
      `“${name}” starts ${starters.join(' and ')}, which may run what comes with a job: whoever submits it can then do here whatever you can.`,
    ];
  });
