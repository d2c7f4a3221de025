/** The cut of one file, from which tasks get their pieces as those close. See docs/protocols/files.md. */
import { toFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import { stillBeingWrittenWarning } from '../../../os/wait-for-writers.ts';
import type { BlobPin, ContentStore, StoredFile } from '../../../ports/content-store.ts';
import type { SelectedFile } from '../inputs/folder-walk.ts';
import { taskOfPiece, uncut, type Cut, type CutRequest, type EarlyRelease, type Outline } from './file-format.ts';
import { cutOneVersion } from './one-version.ts';
import type { Pieces } from './pieces.ts';

type Pieced = Cut<StoredFile | PlannedPiece>;

export interface FileCutOptions {
  readonly pieces: Pieces;
  readonly store: ContentStore;
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
  readonly remark: (text: Text) => void;
  /** Whether the file is used whole if cutting fails before any task depends on it. */
  readonly isOptional: boolean;
  /** Set if pieces may be released early: the end of the previous file's cut. */
  readonly turn: Promise<unknown> | undefined;
}

export class FileCut {
  /** Resolves as soon as the number of tasks is known. Null if that took the whole cut. */
  readonly outline: Promise<Outline | null>;
  /** Has no pieces if the file is to be used whole. Rejects with a FailureError. */
  readonly result: Promise<Pieced>;
  #outline: Outline | undefined;
  /** By task. */
  readonly #closed = new Map<number, StoredFile>();
  #onClosed: (task: number, piece: StoredFile) => void = () => undefined;

  constructor(
    file: SelectedFile,
    request: CutRequest,
    { pieces, store, isOptional, turn, ...operation }: FileCutOptions,
  ) {
    const outlined = Promise.withResolvers<Outline>();
    const release: EarlyRelease<StoredFile> | undefined = turn && {
      outlined: (outline) => {
        outlined.resolve((this.#outline = outline));
        return turn;
      },
      closed: (at, piece) => {
        const task = taskOfPiece(at, this.#outline?.firstPieceAt);
        this.#closed.set(task, piece);
        this.#onClosed(task, piece);
        return undefined;
      },
    };
    const isReleased = (): boolean => this.#outline !== undefined;
    this.result = cutOneVersion(file, () => pieces.cut(file, request, operation, release), store, {
      ...operation,
      isReleased,
      onUnstableFile: (path) => operation.remark(stillBeingWrittenWarning(path)),
    })
      .catch((error: unknown) => {
        if (!(isOptional || isReleased()) || operation.signal.aborted) throw error;
        return uncut(toFailure(error).message);
      })
      .then(({ whyWhole, ...cut }) => {
        if (whyWhole !== undefined)
          operation.remark(msg('split.usedWhole', { name: readableName(file.path), reason: whyWhole }));
        return cut;
      });
    this.outline = Promise.race([outlined.promise, this.result.then(() => null)]);
  }

  /** Calls `listener` for the pieces that have closed, and for each further one. */
  onClosed(listener: (task: number, piece: StoredFile) => void): void {
    this.#onClosed = listener;
    for (const [task, piece] of this.#closed) listener(task, piece);
  }
}
