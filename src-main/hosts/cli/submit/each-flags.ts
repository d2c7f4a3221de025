import type { Command } from 'commander';

/** Adds the `--each-*` and `--array` flags, which expand one command into many tasks. */
export function addEachFlags(command: Command): Command {
  return command
    .option(
      '--each-file <glob...>',
      'one task per file (“-” reads their names from standard input). Placeholders: {file} is its path in the task’s folder (so is {} if the command has no {file}, {name}, {stem} or {ext}); {noext} or {.} drops the extension; {unique} does too, but gives a-jpg and a-png if names would collide; {dir} is its folder. Without a placeholder, the file is the last argument',
    )
    .option(
      '--each-line <file>',
      'one task per line of a file (“-” for standard input). {} or {line} is the whole line; without a placeholder it is the last argument. As in GNU Parallel, empty lines count, except at the end',
    )
    .option(
      '--each-row <file>',
      'one task per row of a CSV, TSV or JSON Lines file (“-” for standard input); {column} is a cell, by column name or number (from 1)',
    )
    .option('-0, --null', 'with --each-file - or --each-line: items end with a null byte, as from find -print0')
    .option('--no-header', 'with --each-row: treat the first row as data; the columns are {1}, {2} and so on')
    .option(
      '--each-message <queue>',
      'one task per message in a queue, passed on standard input; {} is its first line. If the command does not succeed, the message returns to the queue',
    )
    .option(
      '--each-machine',
      'one task on every eligible machine, or on each one given with --on; {machine} is its name. Offline machines run it when they return',
    )
    .option(
      '--array <numbers>',
      'one task per number, such as 1-100, 001-100, 1-100:2 or 1,3,5; {} or {index} is the number',
    )
    .option(
      '--encoding <name>',
      'encoding of a list that is not UTF-8 and has no byte order mark, such as windows-1252',
    );
}
