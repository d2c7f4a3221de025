import { failureError } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { ExecutableVersionProbe } from '../../ports/executable-version.ts';

export interface ProbeOutput {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A task with `--verify`. Paths are relative to its folder, and start with `./`. */
export interface Conversion {
  readonly source: string;
  readonly result: string;
  /** Whether the source is a piece of a split file, whose length is checked when the results are joined. */
  readonly isPiece: boolean;
  /** What the program's format found out about such a piece when it cut the file. */
  readonly probed?: string | undefined;
  /** The real path of a regular file inside the task's folder. Throws a FailureError for anything else. */
  locate(path: string): Promise<string>;
  /** Adds a file to the task's folder, and returns its path. */
  addFile(extension: string, bytes: Uint8Array): Promise<string>;
  /** Runs a program under the same rules as the task's command. Null if it is not installed. */
  probe(argv: readonly string[]): Promise<ProbeOutput | null>;
  readonly versionOf: ExecutableVersionProbe;
  readonly hasFeature: (program: string, feature: string) => Promise<boolean>;
  /** Runs the task's command, and returns its standard error. Throws if it fails. */
  run(adapt?: (argv: readonly string[]) => readonly string[] | Promise<readonly string[]>): Promise<string>;
  /** Tells the user something about the source, without failing the task. */
  remark(text: Text): void;
  /** Rejects a source of which a part is lost. With `--allow-damaged`, only tells the user. */
  damaged(reason: Text): void;
}

/** Runs a conversion, and throws a FailureError if it must not count. Without a call of `run`, it succeeds with no result. */
export type Verifier = (conversion: Conversion) => Promise<void>;

export function reject(reason: Text): never {
  throw failureError('bad-input', reason);
}
