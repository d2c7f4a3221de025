import { rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { FailureError, fail, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { JobManifest, StagedFile } from '../../../shared/domain/task.ts';
import type { StoredFile } from '../../ports/content-store.ts';
import type { FileLooks } from '../../ports/file-looks.ts';
import type { AttemptFolder } from '../files/attempt-folder.ts';
import { selectFiles } from '../files/file-selection.ts';
import type { SelectedFile } from '../files/folder-walk.ts';

/** Where the file that is to be standard input travels, among the files that every task needs. */
export const inputPath = '.skein-stdin';

/** A stored content as the standard input of one task. */
export const asInput = ({ hash, at, bytes }: StoredFile): StagedFile => ({
  ...{ type: 'file', path: inputPath, hash, at, bytes },
  ...{ mode: 0o600, modifiedMs: null },
});

/** The file of this machine that every task of a submission reads. */
export async function inputFile(path: string, looks: FileLooks): Promise<Result<SelectedFile>> {
  const options = { looks, cwd: dirname(path), foldersWhole: false, filesMax: 1 };
  const found = await selectFiles([basename(path)], options);
  if (!found.ok) return found;
  const [file] = found.value.entries;
  return file?.type !== 'file'
    ? fail('not-found', `There is no file ${path} to read as standard input.`)
    : { ok: true, value: { ...file, path: inputPath } };
}

/** What the program of an attempt reads; `fed` is asked for the input that comes while it runs. */
export async function programInput(
  { stdin }: JobManifest,
  folder: AttemptFolder,
  fed: () => AsyncIterable<Uint8Array>,
): Promise<string | AsyncIterable<Uint8Array> | undefined> {
  if (stdin === undefined) return undefined;
  if (stdin === 'fed') return fed();
  // It was placed with the other files, but is none of the program's own.
  const path = join(folder.root, 'stdin');
  try {
    await rename(join(folder.work, inputPath), path);
  } catch (error) {
    throw new FailureError(fail('malformed', 'The file for the standard input is missing.').failure, { cause: error });
  }
  return path;
}

/** Input that comes while the program runs, read for as long as it does; remembers why it broke. */
export class InputSource {
  readonly #open: (signal: AbortSignal) => AsyncIterable<Uint8Array>;
  /** Most programs have no such input. */
  #over: AbortController | null = null;
  #failure: Failure | null = null;

  constructor(open: (signal: AbortSignal) => AsyncIterable<Uint8Array>) {
    this.#open = open;
  }

  get failure(): Failure | null {
    return this.#failure;
  }

  parts(): AsyncGenerator<Uint8Array> {
    this.#over ??= new AbortController();
    return this.#parts(this.#over.signal);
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
    this.#over?.abort('the program is over');
  }
}
