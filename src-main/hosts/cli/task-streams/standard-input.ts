import { isUtf8 } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { createReadStream, createWriteStream, readFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { transferTextCharsMax } from '../../../../shared/domain/user-transfer.ts';
import { usage, type CliContext, type CliEnvironment } from '../cli-context.ts';
import { readingStdin } from '../submit/unfinished-files.ts';
import { windowsStdinOffset } from '../../../windows/stdin-handle.ts';
import { makeTemporaryFolder, removeTree } from '../../../os/own-folders.ts';

/** The most input bytes sent to the node in one message. */
const partBytesMax = 1_048_576;

/** Reads all of standard input. Throws `bad-input`, mentioning `what`, if it exceeds `bytesMax`. */
export const readStdinBytes = (context: CliContext, what: string, bytesMax: number): Promise<Buffer> =>
  readingStdin(context, () => readAll(context, what, bytesMax));

async function readAll(context: CliContext, what: string, bytesMax: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of context.world.stdin as AsyncIterable<Buffer | string>) {
    const buffer = Buffer.from(part);
    bytes += buffer.length;
    if (bytes > bytesMax) throw usage(`${what}: standard input is too long`, `Give at most ${bytesMax} bytes.`);
    parts.push(buffer);
  }
  return Buffer.concat(parts);
}

/** Reads all of standard input as text. Throws `bad-input` if it exceeds `bytesMax` or is not UTF-8. */
export async function readStdin(context: CliContext, what: string, bytesMax: number): Promise<string> {
  const all = await readStdinBytes(context, what, bytesMax);
  if (!isUtf8(all)) throw usage(`${what}: standard input is not UTF-8 text`, 'Encode it first, such as with base64.');
  return all.toString('utf8');
}

/** Standard input as a stream to forward; null if it is a terminal or absent. */
export function forwardableStdin({ stdin, stdinKind }: CliEnvironment): Readable | null {
  if (stdinKind === 'pipe' || stdinKind === 'socket') return stdin as Readable;
  // Use positional reads so that the file offset, which an enclosing shell loop may share, does not move.
  return stdinKind === 'file'
    ? createReadStream('', { fd: 0, autoClose: false, start: stdinFileOffset(), highWaterMark: partBytesMax })
    : null;
}

/** The current file offset of standard input; 0 on systems that do not expose it. */
function stdinFileOffset(): number {
  if (process.platform === 'win32') return windowsStdinOffset();
  try {
    if (process.platform === 'darwin') {
      const args = ['-a', '-p', String(process.pid), '-d', '0', '-o', '-Fo', '-bwnP'];
      const fields = execFileSync('/usr/sbin/lsof', args, { encoding: 'utf8', stdio: 'pipe', timeout: 10_000 });
      // lsof(8) prints a small offset as 0t and decimal digits, and a large one in hexadecimal.
      return Number(/^o(?:0t)?(\w+)$/m.exec(fields)?.[1]) || 0;
    }
    return Number(/^pos:\s*(\d+)/m.exec(readFileSync('/proc/self/fdinfo/0', 'utf8'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/** Merges small chunks: input that arrives while one chunk is being sent goes into the next. */
function coalesceChunks(input: Readable): AsyncIterable<Buffer> {
  const gathered = new PassThrough({ highWaterMark: partBytesMax });
  // An error in the pipeline is thrown to the reader of `gathered`.
  pipeline(input, gathered).catch(() => undefined);
  return gathered;
}

/**
 * Streams standard input to a job as fast as its task consumes it. Stops at the end of the input or when `signal`
 * aborts.
 */
export const feedInput = (context: CliContext, job: number, signal: AbortSignal): Promise<void> =>
  readingStdin(context, () => feedAll(context, job, signal));

async function feedAll(context: CliContext, job: number, signal: AbortSignal): Promise<void> {
  // A short job can end during the wait for the file's writer. A connection opened after that would keep the process alive.
  signal.throwIfAborted();
  const { client } = await context.node();
  let parts: AsyncIterator<Buffer> | null = null;
  const input = forwardableStdin(context.world);
  if (input === null) return;
  // Destroy the input on abort, or a pending read could keep this process alive forever.
  signal.addEventListener('abort', () => input.destroy(), { once: true });
  let rest = Buffer.alloc(0);
  let offset = 0;
  for await (const _wanted of await client.tasks.inputWanted({ job }, { signal })) {
    // Do not read before the task runs, so that a command that fails leaves its input for the next command.
    parts ??= coalesceChunks(input)[Symbol.asyncIterator]();
    if (rest.length === 0) {
      const next = await parts.next();
      if (next.done === true) {
        await client.tasks.feed({ job, offset, base64: '', ended: true }, { signal });
        return;
      }
      rest = Buffer.from(next.value);
    }
    const part = rest.subarray(0, partBytesMax);
    rest = rest.subarray(part.length);
    await client.tasks.feed({ job, offset, base64: part.toString('base64') }, { signal });
    offset += part.length;
  }
}

/** Runs `work` with all of standard input saved to a temporary file, even if the input is a terminal. */
export async function withStdinFile<Value>(
  context: CliContext,
  work: (file: { readonly folder: string; readonly path: string; readonly bytes: number }) => Promise<Value>,
): Promise<Value> {
  const folder = await makeTemporaryFolder('stdin');
  try {
    const path = join(folder, 'stdin');
    const input = forwardableStdin(context.world) ?? context.world.stdin;
    await readingStdin(context, () => pipeline(input, createWriteStream(path, { mode: 0o600 })));
    return await work({ folder, path, bytes: (await stat(path)).size });
  } finally {
    await removeTree(folder);
  }
}

/**
 * Runs `work` with standard input as the content of `skein send`: short text is sent as text; anything else, or input
 * given a `name`, as a file.
 */
export async function withInputToSend<Value>(
  context: CliContext,
  name: string | undefined,
  work: (content: Parameters<SkeinClient['sending']['send']>[0]['content']) => Promise<Value>,
): Promise<Value> {
  return withStdinFile(context, async ({ folder, path, bytes: size }) => {
    if (size === 0) throw usage('standard input is empty', 'There is nothing to send.');
    const bytes = name === undefined && size <= transferTextCharsMax ? await readFile(path) : null;
    if (bytes !== null && isUtf8(bytes) && !bytes.includes(0))
      return work({ type: 'text', text: bytes.toString('utf8').replace(/\n$/, '') });
    return work({ type: 'files', cwd: folder, paths: ['stdin'], name: name ?? 'standard input' });
  });
}
