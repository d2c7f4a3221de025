import type { Command } from 'commander';
import { descendantsOf } from './command-tree.ts';
import { examplesOf } from './examples.ts';
import { commonFlagTable } from './short-help.ts';

/** Completes commander's own help: every command gets its examples, between its description and its flags. */
export function useCompleteHelp(program: Command): void {
  for (const command of descendantsOf(program)) {
    const description = command.description();
    const examples = examplesOf(command).map((example) => `  ${example}`);
    // Without a summary, the parent's list of commands would show the examples too.
    command.summary(command.summary() || description);
    command.description([description, '', 'Examples:', ...examples, ...overviewOf(command)].join('\n'));
  }
}

/** A command with so many flags that they are grouped lists the common ones first, so that a newcomer can stop there. */
function overviewOf(command: Command): string[] {
  if (command.options.every(({ helpGroupHeading }) => helpGroupHeading === undefined)) return [];
  return [
    '',
    commonFlagTable('Common options:', command),
    '',
    'These are enough for most jobs. All options follow in full, by topic.',
  ];
}
