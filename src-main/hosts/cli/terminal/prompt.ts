import { openSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { ReadStream } from 'node:tty';
import { failureError } from '../../../../shared/domain/failure.ts';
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

export interface Terminal {
  /** Throws `cancelled` on Ctrl+C or Ctrl+D. */
  ask(question: string): Promise<string>;
  close(): void;
}

/** For several questions in a row, even if standard input is piped: that belongs to the job. Null if there is no terminal. */
export function openTerminal({ world }: CliContext): Terminal | null {
  if (world.stderr.isTTY !== true) return null;
  const own = world.stdinKind === 'none' ? null : openControllingTerminal();
  const input = world.stdin.isTTY === true ? world.stdin : own;
  if (input === null) return null;
  const terminal = createInterface({ input, output: process.stderr });
  // Unlike `question`, this keeps the lines that are typed ahead.
  const lines = terminal[Symbol.asyncIterator]();
  let isClosed = false;
  terminal.once('close', () => (isClosed = true));
  return {
    async ask(question) {
      terminal.setPrompt(sanitizeForTerminal(question));
      if (!isClosed) terminal.prompt();
      const line = await lines.next();
      if (line.done !== true) return line.value.trim();
      world.stderr.write('\n');
      throw failureError('cancelled', 'nothing was submitted');
    },
    close() {
      terminal.close();
      own?.destroy();
    },
  };
}

export const canAsk = (context: CliContext): boolean => context.format !== 'json' && hasTerminal(context);

/** Whether `openTerminal` would find one. */
function hasTerminal({ world }: CliContext): boolean {
  if (world.stderr.isTTY !== true) return false;
  if (world.stdin.isTTY === true) return true;
  const own = world.stdinKind === 'none' ? null : openControllingTerminal();
  own?.destroy();
  return own !== null;
}

export function openControllingTerminal(): ReadStream | null {
  try {
    return new ReadStream(openSync('/dev/tty', 'r'));
  } catch {
    return null;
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
