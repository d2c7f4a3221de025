import { createReadStream } from 'node:fs';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageOutcome, TakenMessage } from '../../../../shared/contract/queues.ts';
import { setLongTimeout } from '../../../../shared/domain/long-timer.ts';
import type { CliContext } from '../cli-context.ts';
import type { ConfirmedOutput } from '../terminal/confirmed-output.ts';
import { startGroup, type ProcessGroup } from './process-group.ts';
import { formatTimeSpan } from '../terminal/format.ts';
import { asStandardInput } from '../../../../shared/domain/message-text.ts';
import { reportsMissingProgram } from '../../../../shared/domain/missing-program.ts';
import { exitCodes } from '../exit-codes.ts';

const graceMs = 2_000;
/** How long to wait for the rest of the output of a failed command: a process that left its group may hold the pipe open. */
const outputDrainMs = 1_000;
const reasonCharsMax = 400;

/** The command, or a program that it calls, cannot be started here. */
interface MissingProgram {
  readonly type: 'missing-program';
  readonly reason: string;
  /** If so, the message may have named the program. If not, no other message would fare better. */
  readonly hasStarted: boolean;
  /** For the consumer to exit with. */
  readonly exitCode: number;
}

export type HandlerOutcome = MessageOutcome | MissingProgram;

interface MessageRun {
  /** The command's standard input: the file if there is one, else the body. */
  readonly message: Pick<TakenMessage, 'body' | 'file' | 'isLine'>;
  readonly variables: Readonly<Record<string, string>>;
  readonly output: ConfirmedOutput;
  /** Stops the command without counting the message as failed. */
  readonly signal: AbortSignal;
  readonly timeoutMs?: number | undefined;
  /** Makes the node kill the command before it redelivers the message. `watch` resolves with false if the command must not continue. */
  readonly guard?: { readonly mark: string; watch(pid: number): Promise<boolean> } | undefined;
}

/**
 * Runs the command after `--` for one message. The message is done once the command has exited with 0 and its output
 * has been written.
 */
export async function runForMessage({ world, command }: CliContext, run: MessageRun): Promise<HandlerOutcome> {
  const { message, output, signal, timeoutMs, guard } = run;
  if (signal.aborted) return { type: 'back' };
  const env = { ...world.env, ...run.variables };
  const group = startGroup({ argv: command ?? [], cwd: world.cwd, env, isPiped: true, mark: guard?.mark });

  // The first reason to stop decides the outcome, whatever exit code the command then gives.
  let stop: (outcome: HandlerOutcome) => void = () => undefined;
  const stopped = new Promise<HandlerOutcome>((resolve) => (stop = resolve));
  const requeue = (): void => stop({ type: 'back' });
  signal.addEventListener('abort', requeue, { once: true });
  const cleanUps = [() => signal.removeEventListener('abort', requeue)];
  if (timeoutMs !== undefined)
    cleanUps.push(setLongTimeout(() => stop(failed(`took over ${formatTimeSpan(timeoutMs)}`)), timeoutMs));
  if (group.pid !== undefined) void guard?.watch(group.pid).then((isGuarded) => isGuarded || requeue(), requeue);
  cleanUps.push(feedInput(group, message, (error) => stop(failed(`the message cannot be read: ${error.message}`))));
  const copied = copyOutput(group, output);
  void group.exit.then(async ({ code, problem }) => {
    if (reportsMissingProgram(code)) stop(missingProgram(code, problem));
    else if (code !== 0) stop(failed(`exit code ${code}`));
    else stop({ type: (await copied) ? 'done' : 'back' });
  });

  const outcome = await stopped;
  if (outcome.type !== 'done') {
    // The command's children must not keep processing a message that will be retried.
    group.stop(graceMs);
    await group.exit;
    await Promise.race([copied, sleep(outputDrainMs, null, { ref: false })]);
    if (group.output instanceof Socket) group.output.unref();
  }
  for (const cleanUp of cleanUps) cleanUp();
  return outcome;
}

const failed = (reason: string): MessageOutcome => ({ type: 'failed', reason: reason.slice(0, reasonCharsMax) });

const missingProgram = (code: number, problem: string): MissingProgram => ({
  type: 'missing-program',
  reason: problem === '' ? `the command lacks a program, or cannot execute it (exit code ${code})` : problem,
  hasStarted: problem === '',
  exitCode: code === exitCodes.runCannotExecute ? code : exitCodes.runNotFound,
});

/** Pipes the message to the command's standard input. Returns a function that closes the message's file. */
function feedInput({ input }: ProcessGroup, message: MessageRun['message'], onError: (error: Error) => void) {
  const { file } = message;
  // A command need not read its input.
  input?.on('error', () => undefined);
  if (file === undefined) input?.end(asStandardInput(message));
  const source = file === undefined ? null : createReadStream(file).on('error', onError);
  if (input) source?.pipe(input);
  return (): void => void source?.destroy();
}

/**
 * Copies the command's output and returns whether all of it was written. Keeps reading after a failed write, so that
 * the command is stopped by a signal rather than a broken pipe.
 */
async function copyOutput(group: ProcessGroup, output: ConfirmedOutput): Promise<boolean> {
  let isWritten = true;
  try {
    for await (const part of (group.output ?? []) as AsyncIterable<Buffer>) isWritten &&= await output.write(part);
  } catch {
    return false;
  }
  return isWritten;
}
