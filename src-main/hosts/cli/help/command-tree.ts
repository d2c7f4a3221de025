import type { Command } from 'commander';

/** The words that name a command after `skein`, such as `peer list`. Empty for the program itself. */
export const commandPath = (command: Command): string =>
  command.parent === null ? '' : `${commandPath(command.parent)} ${command.name()}`.trimStart();

/** All commands below `parent`, each followed by its subcommands. */
export const descendantsOf = (parent: Command): Command[] =>
  parent.commands.flatMap((child) => [child, ...descendantsOf(child)]);
