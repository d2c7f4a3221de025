/** The store for small state: each record is one file, which is replaced atomically. `formats/records.ts` declares them. */
import { statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, dirname } from 'node:path';
import * as z from 'zod/mini';
import { FailureError, failureError, makeFailure, type Failure } from '../../shared/domain/failure.ts';
import { parseJson } from '../../shared/domain/json.ts';
import { msg } from '../../shared/language/msg.ts';
import type { Logger } from '../ports/logger.ts';
import { readSmallFile, writeFileAtomically, temporaryFileSuffix } from './atomic-file.ts';
import { writeFailure } from './write-failure.ts';
import { removeFile } from '../os/single-files.ts';
import { isPrivateIn } from '../os/own-layout.ts';

export interface Format<Value> {
  /** Returns undefined if the file is damaged. */
  parse(bytes: Buffer, key: string): Value | undefined;
  print(value: Value): string | Uint8Array;
}

export const json = <Value>(schema: z.ZodMiniType<Value>): Format<Value> => ({
  parse(bytes) {
    const document = parseJson(bytes.toString());
    return document === undefined ? undefined : z.safeParse(schema, document).data;
  },
  print: (value) => `${JSON.stringify(value)}\n`,
});

/** For a file that has a parser of its own. */
export const bytes: Format<Buffer> = { parse: (content) => content, print: (content) => content };

export interface HomeEntry {
  /** The path in the home. In a name, `*` stands for a key. */
  readonly file: string;
  /** For docs/reference/files.md. */
  readonly about: string;
}

export interface RecordType<Value> extends HomeEntry {
  readonly format: Format<Value>;
  /** A longer file counts as damaged. */
  readonly bytesMax: number;
  /** A damaged file is read as if it were missing, fails the read as `corrupt`, or stands for a safe value. */
  readonly ifDamaged: 'ignore' | 'refuse' | { readonly use: Value };
  /** Losing a hint is harmless, so its disk errors are only logged. Those of other records are thrown. */
  readonly isHint?: true;
}

export const defineRecord = <Value>(type: RecordType<Value>): RecordType<Value> => type;

export type ValueOfRecord<Type> = Type extends RecordType<infer Value> ? Value : never;

export interface RecordOptions {
  readonly key?: string;
  readonly logger?: Pick<Logger, 'warn'>;
}

export const pathIn = (folder: string, { file }: HomeEntry, key = ''): string =>
  join(folder, basename(file).split('*').join(key));

/** Methods throw a FailureError: `disk-full`, `disk-failed` or `corrupt`. A failed write leaves the file as it was. */
export class StoredRecord<Value> {
  readonly path: string;
  readonly #type: RecordType<Value>;
  readonly #options: RecordOptions;
  #wasMissing = false;
  #next: { value: Value; readonly written: Promise<void> } | null = null;
  #last: Promise<unknown> = Promise.resolve();

  /** `folder` is the one that directly contains the file. */
  constructor(type: RecordType<Value>, folder: string, options: RecordOptions = {}) {
    this.path = pathIn(folder, type, options.key);
    this.#type = type;
    this.#options = options;
  }

  /** Null if there is no such record. */
  async read(): Promise<Value | null> {
    const { format, bytesMax, ifDamaged } = this.#type;
    const read = await readSmallFile(this.path, bytesMax);
    if (!read.ok && read.failure.code !== 'corrupt') return this.#fail('read', read.failure);
    this.#wasMissing = read.ok && read.value === null;
    if (this.#wasMissing) return null;
    const value = read.ok && read.value !== null ? format.parse(read.value, this.#options.key ?? '') : undefined;
    if (value !== undefined) return value;
    if (ifDamaged === 'refuse')
      throw failureError('corrupt', msg('node.damagedFile', { path: this.path }), msg('node.moveHomeAside'));
    this.#options.logger?.warn('ignoring the contents of a damaged file', { path: this.path });
    return ifDamaged === 'ignore' ? null : ifDamaged.use;
  }

  /** Like `read`, for a record that seldom exists and is asked for with every task. Learning of its absence takes no thread and no exception. */
  async readIfPresent(): Promise<Value | null> {
    try {
      if (statSync(this.path, { throwIfNoEntry: false }) === undefined) return null;
    } catch {
      // The read reports what is wrong.
    }
    return this.read();
  }

  /** The value, or a later one, is on disk when this resolves. Values that arrive during a write share the next write. */
  write(value: Value): Promise<void> {
    if (this.#next !== null) {
      this.#next.value = value;
      return this.#next.written;
    }
    const written = this.#last.then(async () => {
      this.#next = null;
      if (await this.#isTaken())
        return void this.#fail(
          'write',
          makeFailure('disk-failed', msg('files.nameTaken', { path: this.path }), msg('files.renameTaken')),
        );
      const result = await writeFileAtomically(this.path, this.#type.format.print(next.value));
      if (!result.ok) this.#fail('write', result.failure);
    });
    const next = (this.#next = { value, written });
    this.#last = written.catch(() => undefined);
    return written;
  }

  async remove(): Promise<void> {
    await this.settled();
    await removeFile(this.path).catch((error: unknown) => this.#fail('remove', writeFailure(this.path, error)));
  }

  /** Resolves when the writes so far have ended, however they did. */
  async settled(): Promise<void> {
    await this.#last;
  }

  /** The names directly in a home are checked when the node starts, but the user may have taken one since. */
  async #isTaken(): Promise<boolean> {
    if (!this.#wasMissing || this.#type.file.includes('/')) return false;
    const found = await stat(this.path).catch(() => null);
    return found !== null && !isPrivateIn(dirname(this.path), found);
  }

  #fail(action: string, failure: Failure): null {
    if (this.#type.isHint !== true) throw new FailureError(failure);
    this.#options.logger?.warn(`could not ${action} a file`, { path: this.path, reason: failure.message });
    return null;
  }
}

/** Lists a folder of the home. These are created on first use, so a missing one is empty. Throws `disk-failed`. */
export const listStateFolder = (folder: string): Promise<readonly string[]> =>
  readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    const message = msg('files.unreadable', { path: folder, code: error.code ?? error.message });
    throw failureError('disk-failed', message, msg('files.checkReadPermission'), error);
  });

/** The keys of the files of this type in a folder. */
export async function listKeys(folder: string, { file }: HomeEntry): Promise<readonly string[]> {
  const [, suffix = ''] = basename(file).split('*');
  return (await listStateFolder(folder))
    .filter((name) => name.endsWith(suffix) && !name.endsWith(temporaryFileSuffix))
    .map((name) => name.slice(0, name.length - suffix.length));
}

/** Reads all records of a type, by key. One that cannot be read is null and stays on disk, so that it does not block the others. */
export async function readRecords<Value>(
  type: RecordType<Value>,
  folder: string,
  logger: Pick<Logger, 'warn'>,
): Promise<ReadonlyMap<string, Value | null>> {
  const found = new Map<string, Value | null>();
  for (const key of await listKeys(folder, type))
    found.set(key, await new StoredRecord({ ...type, isHint: true }, folder, { key, logger }).read());
  return found;
}
