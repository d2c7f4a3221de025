import type { Command } from 'commander';
import { descendantsOf } from './command-tree.ts';
import { examplesOf } from './examples.ts';

/** Completes commander's own help: every command gets its examples, between its description and its flags. */
export function useCompleteHelp(program: Command): void {
  for (const command of descendantsOf(program)) {
    const description = command.description();
    const examples = examplesOf(command).map((example) => `  ${example}`);
    // Without a summary, the parent's list of commands would show the examples too.
    command.summary(command.summary() || description);
    command.description([description, '', 'Examples:', ...examples].join('\n'));
  }
}
