import { isUtf8 } from 'node:buffer';
import { setTimeout as pause } from 'node:timers/promises';
import { anySignal } from '../operations/cancellation.ts';
import type { Contract, Failure, Task } from './contract.ts';
import { retryIdempotent, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { TaskResult } from './skein.ts';
import { observeReads, type FailureCheck } from './unchecked-failures.ts';

const partBytesMax = 1_048_576;
/** The retry interval and timeout for reading a task's output while its machine is unreachable. */
const outputRetryMs = 500;
const outputTimeoutMs = 30_000;

/** The standard output of a task that has not succeeded is only given to a program that has looked at its outcome. */
export function resultOf(
  api: Contract,
  link: NodeLink,
  task: Task,
  check: FailureCheck,
  signal: AbortSignal,
): TaskResult {
  const { job, index, label, state, reason, attempts } = task;
  const selector = `${job}.${index}`;
  const last = attempts.at(-1);
  let isUnchecked = state !== 'succeeded';
  const read = async (stream: Output['stream'], cancelled: AbortSignal | undefined): Promise<WholeOutput> => {
    if (isUnchecked && stream === 'stdout') {
      check.confirm();
      throw new SkeinError(notSucceeded(task));
    }
    // A task that was cancelled before it started has no output.
    if (last === undefined) return { bytes: Buffer.alloc(0), codePage: undefined };
    return readOutput(api, { selector, attempt: last.number, stream }, anySignal(signal, cancelled));
  };
  const result: TaskResult = {
    index,
    label,
    state,
    reason,
    exitCode: last?.exitCode ?? null,
    machine: last?.node.name ?? null,
    bytes: async (stream = 'stdout', options) => (await read(stream, link.signalOf('bytes', options))).bytes,
    async text(stream = 'stdout', options) {
      const output = await read(stream, link.signalOf('text', options));
      // Standard error is for people, who are better served by a replaced character.
      if (stream === 'stdout' && output.codePage === undefined && !isUtf8(output.bytes))
        throw new SkeinError(notText(selector));
      return toText(output);
    },
  };
  if (!isUnchecked) return result;
  return observeReads(result, ['state', 'reason', 'exitCode'], () => {
    isUnchecked = false;
    check.confirm();
  });
}

interface WholeOutput {
  readonly bytes: Buffer;
  readonly codePage: number | undefined;
}

interface Output {
  readonly selector: string;
  readonly attempt: number;
  readonly stream: 'stdout' | 'stderr';
}

/** Reads a task's complete output. Throws if part of it was not retained or is unreachable. */
async function readOutput(api: Contract, output: Output, signal: AbortSignal): Promise<WholeOutput> {
  const giveUpAt = performance.now() + outputTimeoutMs;
  const parts: Buffer[] = [];
  for (let offset = 0; ;) {
    const request = { ...output, offset, bytesMax: partBytesMax, encoding: 'base64' as const };
    const part = await retryIdempotent(() => api.tasks.readLog(request, { signal }));
    if (part.missingBytes > 0 || part.droppedBytes > 0) throw new SkeinError(outputNotRetained(output));
    if (part.source === 'none') {
      if (performance.now() > giveUpAt) throw new SkeinError(outputUnreachable(output));
      await pause(outputRetryMs, undefined, { signal });
      continue;
    }
    parts.push(Buffer.from(part.base64 ?? '', 'base64'));
    if (part.ended && part.nextOffset >= part.totalBytes)
      return { bytes: Buffer.concat(parts), codePage: part.codePage };
    offset = part.nextOffset;
  }
}

async function toText({ bytes, codePage }: WholeOutput): Promise<string> {
  if (codePage === undefined) return bytes.toString('utf8');
  // Only output from Windows has a code page, and loading their tables takes 10 ms.
  const { decodeOutput } = await import('../../windows/code-page.ts');
  return decodeOutput(bytes, codePage);
}

const outputNotRetained = ({ selector, stream }: Output): Failure => ({
  code: 'limit-reached',
  message: `task ${selector} wrote more to ${stream} than is kept`,
  hint: 'Have it write a file and name that in outputs; api.tasks.readLog reads what there is.',
});

const outputUnreachable = ({ selector, stream }: Output): Failure => ({
  code: 'peer-unreachable',
  message: `the ${stream} of task ${selector} is on a machine that cannot be asked`,
  hint: 'Ask again when that machine is back.',
});

const notSucceeded = ({ job, index, label, state, reason }: Task): Failure => ({
  code: 'task-failed',
  message: `task ${job}.${index}${label === null ? '' : ` (${label})`} has not succeeded: ${reason || state}`,
  hint: 'To read what it has printed anyway, check its state first.',
});

const notText = (selector: string): Failure => ({
  code: 'bad-input',
  message: `the output of task ${selector} is not UTF-8 text`,
  hint: 'Use bytes().',
});
