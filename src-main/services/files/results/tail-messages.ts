import { isRecord } from '../../common/stream-messages.ts';
import { parseLeftoverPaths } from '../task-folders/leftover-files.ts';
import { checkedCodePage } from '../../../windows/code-page.ts';

/**
 * The tail protocol is one message per stream: a tail with the `key` of its attempt, and further tails in `more`. The
 * response is `{ again: true }`, or says how many were `taken`. Older versions take only the first tail and report no
 * count.
 */
export const tailService = 'tail';
/** How much of the end of each output stream the submitter stores, so that it outlives the worker. */
export const tailBytesMax = 64 * 1_024;
export const tailMessageBytesMax = 4 * tailBytesMax;

/** The end of an output stream, as sent and stored. `totalBytes` is the length of the whole stream. */
export interface TailText {
  readonly totalBytes: number;
  readonly base64: string;
  /** The worker's console code page, if it runs Windows. */
  readonly codePage?: number | undefined;
}

/** The part of an attempt's output text that is copied to its submitter. */
export interface Tail {
  readonly stdout: TailText | null;
  readonly stderr: TailText | null;
  /** Leftover files: those that the attempt created but nobody requested. */
  readonly left: readonly string[];
}

/** Validates a tail that may come from another machine. */
export const parseTail = (message: Readonly<Record<string, unknown>>): Tail => ({
  stdout: parseTailText(message['stdout']),
  stderr: parseTailText(message['stderr']),
  left: parseLeftoverPaths(message['left']),
});

function parseTailText(value: unknown): TailText | null {
  if (!isRecord(value) || typeof value['totalBytes'] !== 'number' || typeof value['base64'] !== 'string') return null;
  return {
    totalBytes: value['totalBytes'],
    base64: value['base64'].slice(0, 2 * tailBytesMax),
    codePage: checkedCodePage(value['codePage']),
  };
}
