/** Gives a task its standard input: a file that is staged with the other inputs, or a stream from the submitter. */
import { basename, dirname, join } from 'node:path';
import { FailureError, fail, failureError, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { JobManifest, StagedFile } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';
import type { StoredFile } from '../../../ports/content-store.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import { selectFiles } from '../../files/inputs/file-selection.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import { renameFile } from '../../../os/single-files.ts';

/** A stored blob as the standard input of one task. */
export const asStdinFile = ({ hash, at, bytes }: StoredFile): StagedFile => ({
  type: 'file',
  path: stdinStagingPath,
  hash,
  at,
  bytes,
  mode: 0o600,
  modifiedMs: null,
});

/** Selects the local file that every task of a submission reads as standard input. */
export async function selectStdinFile(path: string, statCache: FileStatReader): Promise<Result<SelectedFile>> {
  const options = { statReader: statCache, cwd: dirname(path), includesFolderContents: false, filesMax: 1 };
  const found = await selectFiles([basename(path)], options);
  if (!found.ok) return found;
  const [file] = found.value.entries;
  return file?.type !== 'file'
    ? fail('not-found', msg('status.noStdinFile', { path }))
    : { ok: true, value: { ...file, path: stdinStagingPath } };
}

/** The standard input of an attempt's process: a file's path, the stream from `streamed`, or none. */
export async function resolveProcessStdin(
  { stdin }: JobManifest,
  folder: AttemptFolder,
  streamed: () => AsyncIterable<Uint8Array>,
): Promise<string | AsyncIterable<Uint8Array> | undefined> {
  if (stdin === undefined) return undefined;
  if (stdin === 'fed') return streamed();
  // The file was staged with the other inputs, but must not appear in the work folder.
  const path = join(folder.root, 'stdin');
  try {
    await renameFile(join(folder.work, stdinStagingPath), path);
  } catch (error) {
    throw failureError('malformed', msg('status.stdinFileMissing'), undefined, error);
  }
  return path;
}

/** Standard input that is streamed for as long as the process runs. Records the failure if the stream breaks. */
export class StdinSource {
  readonly #open: (signal: AbortSignal) => AsyncIterable<Uint8Array>;
  /** Created lazily, since most processes have no streamed input. */
  #abort: AbortController | null = null;
  #failure: Failure | null = null;

  constructor(open: (signal: AbortSignal) => AsyncIterable<Uint8Array>) {
    this.#open = open;
  }

  get failure(): Failure | null {
    return this.#failure;
  }

  parts(): AsyncGenerator<Uint8Array> {
    this.#abort ??= new AbortController();
    return this.#parts(this.#abort.signal);
  }

  async *#parts(signal: AbortSignal): AsyncGenerator<Uint8Array> {
    try {
      yield* this.#open(signal);
    } catch (error) {
      if (error instanceof FailureError) this.#failure = error.failure;
      throw error;
    }
  }

  stop(): void {
    this.#abort?.abort('the program is over');
  }
}
