import { createSkeinClient, failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
import { contractVersion } from '../../../shared/contract/version.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import type { OutputPlace } from './bulk-output.ts';
import { controlPath, notRunning } from './control-path.ts';
import { openTextLine, type Line } from './text-line.ts';

/** An open line to the node of a home. Everything open on it ends when it closes. */
export interface NodeConnection {
  readonly client: SkeinClient;
  /** Resolves when the line is gone, whoever closed it. */
  readonly closed: Promise<void>;
  /** Aborts at the same moment. */
  readonly lost: AbortSignal;
  /** The output that lies ready at a place, named as `tasks.readLog` takes it, without a word about it. */
  output(place: OutputPlace, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** What went wrong with a call, also when the line broke under it. */
  failureOf(error: unknown): Failure;
  close(): void;
}

/** Opens a line to the node that runs on `home`. Throws `not-running` when none answers, `unsupported-version` when it is too different. */
export async function connectToNode(home: string): Promise<NodeConnection> {
  const line = await openLine(home);
  const lost = new AbortController();
  void line.closed.then(() => lost.abort());
  if (line.contract !== contractVersion) {
    line.close();
    throw new FailureError({
      code: 'unsupported-version',
      message: `the node speaks version ${line.contract} of the contract, this command line version ${contractVersion}`,
      hint: 'Bring both to the same release, then restart the node: skein daemon stop, skein daemon start',
    });
  }
  return {
    client: createSkeinClient(line.link),
    closed: line.closed,
    lost: lost.signal,
    output: async function* (place, signal) {
      yield* (await import('./bulk-output.ts')).readOutput(home, place, signal);
    },
    failureOf(error) {
      const failure = failureOf(error);
      if (failure.code !== 'not-running' || !lost.signal.aborted) return failure;
      return {
        code: 'not-running',
        message: 'the node stopped while it was asked',
        hint: 'See what happened: skein daemon status; start it again: skein daemon start',
      };
    },
    close: line.close,
  };
}

async function openLine(home: string): Promise<Line> {
  const path = await controlPath(home);
  try {
    return (await openTextLine(path)) ?? (await (await import('./web-socket-line.ts')).openWebSocketLine(path));
  } catch (error) {
    throw notRunning(home, error);
  }
}
