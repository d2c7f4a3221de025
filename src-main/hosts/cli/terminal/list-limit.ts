import type { CliContext } from '../cli-context.ts';

/** How many entries a list shows without `--limit`. Only a table on a terminal is cut short, because a program would take the part for the whole. */
export const defaultLimit = ({ world, format }: CliContext, onTerminal: number, all = Infinity): number =>
  world.stdout.isTTY === true && format === 'table' ? onTerminal : all;
