import { spawn } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageOutcome } from '../../../shared/contract/queues.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { CliContext } from './cli-context.ts';
import type { ConfirmedOutput } from './confirmed-output.ts';
import { startGroup, type ProcessGroup } from './process-group.ts';
import { spanWords } from './words.ts';

const graceMs = 2_000;
/** How long to wait for the rest of the output of a failed command: a process that left its group may hold the pipe open. */
const lastOutputMs = 1_000;
const reasonCharsMax = 400;

interface MessageRun {
  /** The command's standard input: the file if there is one, else the body. */
  readonly message: { readonly body: string; readonly file?: string | undefined };
  readonly variables: Readonly<Record<string, string>>;
  readonly output: ConfirmedOutput;
  /** Stops the command, through no fault of the message. */
  readonly signal: AbortSignal;
  readonly timeoutMs?: number | undefined;
  /** Has the node end the command if this process dies. `watch` resolves with false if the command must not go on. */
  readonly guard?: { readonly mark: string; watch(pid: number): Promise<boolean> } | undefined;
}

/** Runs the command after `--` for one message. It is done when the command exits with 0 and its output has been written. */
export async function runForMessage({ world, command }: CliContext, run: MessageRun): Promise<MessageOutcome> {
  const { message, output, signal, timeoutMs, guard } = run;
  if (signal.aborted) return { type: 'back' };
  const env = { ...world.env, ...run.variables };
  if (guard !== undefined) env['SKEIN_TREE'] = [env['SKEIN_TREE'], guard.mark].filter(Boolean).join(',');
  const group = startGroup({ argv: command ?? [], cwd: world.cwd, env, isPiped: true, mark: guard?.mark });

  // The first reason to stop decides the outcome, whatever exit code the command then gives.
  let stop: (outcome: MessageOutcome) => void = () => undefined;
  const stopped = new Promise<MessageOutcome>((resolve) => (stop = resolve));
  const giveBack = (): void => stop({ type: 'back' });
  signal.addEventListener('abort', giveBack, { once: true });
  const cleanUps = [() => signal.removeEventListener('abort', giveBack)];
  if (timeoutMs !== undefined)
    cleanUps.push(setLongTimeout(() => stop(failed(`took over ${spanWords(timeoutMs)}`)), timeoutMs));
  if (group.pid !== undefined) {
    if (guard === undefined) cleanUps.push(killWithThisProcess(group.pid));
    else void guard.watch(group.pid).then((isGuarded) => isGuarded || giveBack(), giveBack);
  }
  cleanUps.push(feed(group, message, (error) => stop(failed(`the message cannot be read: ${error.message}`))));
  const copied = copyOutput(group, output);
  void group.exit.then(async ({ code, problem }) => {
    if (code !== 0) stop(failed(problem === '' ? `exit code ${code}` : problem));
    else stop({ type: (await copied) ? 'done' : 'back' });
  });

  const outcome = await stopped;
  if (outcome.type !== 'done') {
    // Children of the command must not go on with a message that will be tried again.
    group.stop(graceMs);
    await group.exit;
    await Promise.race([copied, sleep(lastOutputMs, null, { ref: false })]);
    if (group.output instanceof Socket) group.output.unref();
  }
  for (const cleanUp of cleanUps) cleanUp();
  return outcome;
}

const failed = (reason: string): MessageOutcome => ({ type: 'failed', reason: reason.slice(0, reasonCharsMax) });

/** Returns the function that closes the message's file. */
function feed({ input }: ProcessGroup, { body, file }: MessageRun['message'], onError: (error: Error) => void) {
  // A command need not read its input.
  input?.on('error', () => undefined);
  if (file === undefined) input?.end(body);
  const source = file === undefined ? null : createReadStream(file).on('error', onError);
  if (input) source?.pipe(input);
  return (): void => void source?.destroy();
}

/** Whether all of it was written. Reads on after a failed write, so that the command is stopped by a signal, not a broken pipe. */
async function copyOutput(group: ProcessGroup, output: ConfirmedOutput): Promise<boolean> {
  let isWritten = true;
  try {
    for await (const part of (group.output ?? []) as AsyncIterable<Buffer>) isWritten &&= await output.write(part);
  } catch {
    return false;
  }
  return isWritten;
}

/**
 * Kills a process group if this process dies before calling the returned function. For commands that hold no lease, and so cannot
 * use the node's guard: mail is read without a majority. On Windows the job object does this.
 */
function killWithThisProcess(pid: number): () => void {
  if (process.platform === 'win32') return () => undefined;
  const watcher = spawn('/bin/sh', ['-c', `read -r _ || kill -9 -${pid}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  watcher.on('error', () => undefined).unref();
  watcher.stdin.on('error', () => undefined);
  return () => void watcher.stdin.end('\n');
}
