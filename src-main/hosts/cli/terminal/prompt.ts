import { createInterface } from 'node:readline/promises';
import { usage, type CliContext } from '../cli-context.ts';
import { sanitizeForTerminal } from './sanitize-output.ts';

/** Whether the session is interactive, so that the user can be prompted. */
export const canPrompt = ({ world }: CliContext): boolean => world.stdin.isTTY === true && world.stderr.isTTY === true;

/** Prompts on standard error, so that standard output contains only data. */
export async function promptUser({ world }: CliContext, question: string): Promise<string> {
  const terminal = createInterface({ input: world.stdin, output: process.stderr });
  try {
    return (await terminal.question(sanitizeForTerminal(question))).trim();
  } finally {
    terminal.close();
  }
}

/** Throws a usage failure if the session is not interactive; `scriptHint` names the flags to use in a script. */
export function requireTerminal(context: CliContext, scriptHint: string): void {
  if (!canPrompt(context)) throw usage('confirmation is required, but there is no terminal to ask on', scriptHint);
}

export const askYesOrNo = async (context: CliContext, question: string): Promise<boolean> =>
  /^y(es)?$/i.test(await promptUser(context, `${question} [y/N] `));

/** Asks for the confirmation that `--yes` skips. */
export async function confirmChange(context: CliContext, question: string): Promise<boolean> {
  requireTerminal(context, 'Use --yes to skip the confirmation.');
  const isConfirmed = await askYesOrNo(context, question);
  if (!isConfirmed) context.note('Nothing was changed.');
  return isConfirmed;
}
