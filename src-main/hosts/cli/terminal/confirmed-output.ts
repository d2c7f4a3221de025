import { fstatSync, writeFileSync } from 'node:fs';
import { escapeControls } from '../../../../shared/domain/escape-controls.ts';
import type { CliContext, OutputStream } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatJsonDocument } from './json-output.ts';

/** Standard output for commands that must not confirm a message until it has been written. */
export interface ConfirmedOutput {
  /** Aborts at Ctrl+C, and when nothing more can be written. */
  readonly signal: AbortSignal;
  /** True once the operating system has all of `data`; false if that failed, or `signal` aborted first. */
  write(data: string | Uint8Array): Promise<boolean>;
  /** Writes a JSON document if the output format is JSON, otherwise `text` as a line. */
  print(kind: string, fields: object, text: string): Promise<boolean>;
}

/**
 * Runs `work` and returns its exit code. If `signal` stopped it before it produced one, the exit code reflects the
 * cause: Ctrl+C, a closed pipe (not an error, as with `| head`), or output that cannot be written.
 */
export async function withConfirmedOutput(
  context: CliContext,
  work: (output: ConfirmedOutput) => Promise<number | undefined>,
): Promise<number> {
  const { world } = context;
  const stopping = new AbortController();
  const { signal } = stopping;
  const waiting = new Set<(isWritten: boolean) => void>();
  let exitCode: number = exitCodes.interrupted;
  const stop = (code: number): void => {
    if (!signal.aborted) exitCode = code;
    stopping.abort();
    for (const resolve of waiting) resolve(false);
  };
  const file = regularFileDescriptor(world.stdout);
  const write = (data: string | Uint8Array): Promise<boolean> =>
    new Promise((resolve) => {
      if (file !== null) {
        try {
          // Bypass the stream, which reports a short write to a nearly full disk as a success.
          writeFileSync(file, data);
          return resolve(true);
        } catch (error) {
          if (!signal.aborted) context.note(`skein: the output cannot be written: ${(error as Error).message}`);
          stop(exitCodes.runBroken);
          return resolve(false);
        }
      }
      waiting.add(resolve);
      world.stdout.write(data, (error?: Error | null) => {
        // The stream's subsequent error event reports any error other than a closed pipe and sets the exit code.
        if (error) return void setImmediate(stop, exitCodes.done);
        waiting.delete(resolve);
        resolve(true);
      });
      if (signal.aborted) resolve(false);
    });
  const print = (kind: string, fields: object, text: string): Promise<boolean> => {
    if (context.format === 'json') return write(`${formatJsonDocument(kind, fields)}\n`);
    return write(`${world.stdout.isTTY === true ? escapeControls(text, '\n\t') : text}\n`);
  };
  const unhooks = [
    world.onInterrupt(() => stop(exitCodes.interrupted)),
    world.onReaderGone(() => stop(exitCodes.done)),
  ];
  try {
    return (await work({ signal, write, print })) ?? exitCode;
  } catch (error) {
    if (!signal.aborted) throw error;
    return exitCode;
  } finally {
    for (const unhook of unhooks) unhook();
    stopping.abort();
  }
}

/** The stream's file descriptor if it writes to a regular file, otherwise null. */
function regularFileDescriptor(stream: OutputStream): number | null {
  try {
    return 'fd' in stream && typeof stream.fd === 'number' && fstatSync(stream.fd).isFile() ? stream.fd : null;
  } catch {
    // On Windows, fstat fails for some kinds of pipes.
    return null;
  }
}
