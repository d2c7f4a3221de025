import { isUtf8 } from 'node:buffer';
import { createReadStream, createWriteStream, readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Submission } from '../../../shared/contract/tasks.ts';
import { textCharsMax } from '../../../shared/domain/parcel.ts';
import { usage, type CliContext, type Surroundings } from './cli-context.ts';
import { readingStdin } from './unfinished-files.ts';
import { isStdinFromNode } from '../../windows/stdin-pipe.ts';

/** Bytes of input in one message to the node. */
const partBytesMax = 1_048_576;
/** A person who forgot that the command waits for its input is told after this long. */
const silentMs = 1_000;
/** Windows reads a pipe on another thread, which may take a while to be scheduled. */
const beginMs = process.platform === 'win32' ? 1_000 : 100;

/** All of standard input. Throws `bad-input`, naming what it was for, beyond `bytesMax`. */
export const readBytes = (context: CliContext, what: string, bytesMax: number): Promise<Buffer> =>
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

/** All of standard input as text. Throws `bad-input` as `readBytes`, and when it is no text. */
export async function readStdin(context: CliContext, what: string, bytesMax: number): Promise<string> {
  const all = await readBytes(context, what, bytesMax);
  if (!isUtf8(all)) throw usage(`${what}: standard input is not UTF-8 text`, 'Encode it first, such as with base64.');
  return all.toString('utf8');
}

/** Standard input as programs are to get it; null for a terminal and for nothing. */
export function givenInput({ stdin, stdinKind }: Surroundings): Readable | null {
  if (stdinKind === 'pipe' || stdinKind === 'socket') return stdin as Readable;
  // Read by position: the place in the file, which a loop around us may share, stays where it is.
  return stdinKind === 'file' ? createReadStream('', { fd: 0, autoClose: false, start: placeInFile() }) : null;
}

/** Where standard input stands in its file. Systems that do not tell count as its beginning. */
function placeInFile(): number {
  try {
    return Number(/^pos:\s*(\d+)/m.exec(readFileSync('/proc/self/fdinfo/0', 'utf8'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/** The same bytes in larger parts: what comes while one of them travels is in the next. */
function gather(input: Readable): AsyncIterable<Buffer> {
  const gathered = new PassThrough({ highWaterMark: partBytesMax });
  // A failure of one is thrown to whoever reads the other.
  pipeline(input, gathered).catch(() => undefined);
  return gathered;
}

/** Gives the job what comes in, part by part, as its program takes it. Ends with the input, or when `signal` aborts. */
export const feedInput = (context: CliContext, job: number, signal: AbortSignal): Promise<void> =>
  readingStdin(context, () => feedAll(context, job, signal));

async function feedAll(context: CliContext, job: number, signal: AbortSignal): Promise<void> {
  // A short job can end during the wait for the file's writer. A connection opened after that would keep the process alive.
  signal.throwIfAborted();
  const { client } = await context.node();
  let parts: AsyncIterator<Buffer> | null = null;
  const input = givenInput(context.world);
  if (input === null) return;
  // Whoever waits for more of an input that nobody needs any more would never end.
  signal.addEventListener('abort', () => input.destroy(), { once: true });
  let rest = Buffer.alloc(0);
  let offset = 0;
  for await (const _wanted of await client.tasks.inputWanted({ job }, { signal })) {
    // Not touched before the program runs: a command that fails leaves its input to the next one.
    parts ??= gather(input)[Symbol.asyncIterator]();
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

/**
 * Node programs give each command an input that nobody ends unless it is used; one that is used has its first bytes there
 * before the command looks.
 */
async function hasBegun(input: Readable): Promise<boolean> {
  const begun = await Promise.race([
    once(input, 'readable').then(() => true),
    new Promise<false>((resolve) => setTimeout(() => resolve(false), beginMs)),
  ]);
  if (!begun) input.destroy();
  return begun;
}

/** Runs `work` with all of standard input in a file that the node can read; without one where there is none. */
export async function withInputFile<Value>(
  context: CliContext,
  work: (stdin: Submission['stdin']) => Promise<Value>,
): Promise<Value> {
  const input = givenInput(context.world);
  const isFromNode = context.world.stdinKind === 'socket' || (input !== null && isStdinFromNode());
  if (input === null || (isFromNode && !(await hasBegun(input)))) return work(undefined);
  const folder = await mkdtemp(join(tmpdir(), 'skein-stdin-'));
  const timer = setTimeout(
    () => context.note('Reading standard input, which every task will get. To leave it alone: skein submit -n'),
    silentMs,
  );
  try {
    const path = join(folder, 'stdin');
    await readingStdin(context, () => pipeline(input, createWriteStream(path, { mode: 0o600 })));
    clearTimeout(timer);
    return await work((await stat(path)).size === 0 ? undefined : { type: 'file', path });
  } finally {
    clearTimeout(timer);
    await rm(folder, { recursive: true, force: true });
  }
}

/** Runs `work` with all of standard input in a file, also when it is typed. */
export async function withStdinFile<Value>(
  context: CliContext,
  work: (file: { readonly folder: string; readonly path: string; readonly bytes: number }) => Promise<Value>,
): Promise<Value> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-stdin-'));
  try {
    const path = join(folder, 'stdin');
    const input = givenInput(context.world) ?? context.world.stdin;
    await readingStdin(context, () => pipeline(input, createWriteStream(path, { mode: 0o600 })));
    return await work({ folder, path, bytes: (await stat(path)).size });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Runs `work` with standard input as it is sent: a text where it is a short one, otherwise a file, which always is one when
 * it has a name.
 */
export async function withInputToSend<Value>(
  context: CliContext,
  name: string | undefined,
  work: (content: Parameters<SkeinClient['sending']['send']>[0]['content']) => Promise<Value>,
): Promise<Value> {
  return withStdinFile(context, async ({ folder, path, bytes: size }) => {
    if (size === 0) throw usage('standard input is empty', 'There is nothing to send.');
    const bytes = name === undefined && size <= textCharsMax ? await readFile(path) : null;
    if (bytes !== null && isUtf8(bytes) && !bytes.includes(0))
      return work({ type: 'text', text: bytes.toString('utf8').replace(/\n$/, '') });
    return work({ type: 'files', cwd: folder, paths: ['stdin'], name: name ?? 'standard input' });
  });
}

/** Said where the swarm could not take an input that was there. */
export const inputLeftWords =
  'Standard input is not passed on until Skein is updated on all machines of the swarm: skein status names them.';
