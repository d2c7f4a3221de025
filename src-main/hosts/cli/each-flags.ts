import type { Command } from 'commander';

/** Adds the `--each-*` and `--array` flags, which expand one command into many tasks. */
export function addEachFlags(command: Command): Command {
  return command
    .option(
      '--each-file <glob...>',
      'one task per file; {file} stands for it, as it is called in the task’s folder, or {} in a command without {file} {name} {stem} {ext}; {noext} or {.} is the file without its extension, {unique} the same but a-jpg and a-png where two files would share it, {dir} its folder. A command without any of them gets the file as its last argument',
    )
    .option(
      '--each-line <file>',
      'one task per line of a file, “-” for standard input; {} or {line} stands for it, with its spaces, else it is the last argument. As in GNU Parallel an empty line counts, but not at the end',
    )
    .option(
      '--each-row <file>',
      'one task per row of a table, “-” for standard input: CSV, TSV or JSON Lines; {column} stands for a cell, by the name of its column or its number from 1',
    )
    .option('--no-header', 'the first row of that table is data too; its columns are {1}, {2} and so on')
    .option(
      '--each-message <queue>',
      'one task per message that waits in a queue, which is its standard input; {} stands for its first line. It is done when the task has succeeded, and goes back if not',
    )
    .option(
      '--each-machine',
      'once on every machine that may run it, or on each that --on names; {machine} stands for its name. Who is away has its turn when it is back',
    )
    .option(
      '--array <numbers>',
      'one task per number, such as 1-100, 001-100, 1-100:2 or 1,3,5; {} or {index} stands for it',
    )
    .option('--encoding <name>', 'how the list is written where it is neither UTF-8 nor marked, such as windows-1252');
}
