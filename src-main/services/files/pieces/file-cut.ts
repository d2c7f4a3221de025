/** The cut of one file, from which tasks get their pieces as those close. See docs/protocols/files.md. */
import { setTimeout as delay } from 'node:timers/promises';
import { toFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import { stillBeingWrittenWarning } from '../../../os/wait-for-writers.ts';
import type { BlobPin, ContentStore, StoredFile } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { SelectedFile } from '../inputs/folder-walk.ts';
import { taskOfPiece, uncut, type Cut, type CutRequest, type Outline } from './file-format.ts';
import { cutOneVersion } from './one-version.ts';
import type { Pieces, StoredRelease } from './pieces.ts';

type Pieced = Cut<StoredFile | PlannedPiece>;

/** The longest that later pieces wait for a first task, which may itself be waiting for a machine. */
const headStartMs = 2_000;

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
  readonly #started = new AbortController();
  /** By task. */
  readonly #closed = new Map<number, StoredFile>();
  #onClosed: (task: number, piece: StoredFile) => void = () => undefined;

  constructor(
    file: SelectedFile,
    request: CutRequest,
    { pieces, store, isOptional, turn, ...operation }: FileCutOptions,
  ) {
    const signal = AbortSignal.any([operation.signal, this.#started.signal]);
    let headStart: Promise<unknown> | undefined;
    const outlined = Promise.withResolvers<Outline>();
    const release: StoredRelease | undefined = turn && {
      outlined: (outline) => {
        outlined.resolve((this.#outline = outline));
        return turn;
      },
      mayStore: (at) =>
        taskOfPiece(at, this.#outline?.firstPieceAt) < Math.max(1, request.slots ?? Infinity)
          ? undefined
          : (headStart ??= succeeds(delay(headStartMs, undefined, { signal }))),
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

  /** Until this is called, only one piece for each slot is stored, so that the others do not slow the job's start. */
  storeLaterPieces(): void {
    this.#started.abort();
  }

  /** Calls `listener` for the pieces that have closed, and for each further one. */
  onClosed(listener: (task: number, piece: StoredFile) => void): void {
    this.#onClosed = listener;
    for (const [task, piece] of this.#closed) listener(task, piece);
  }
}
