/**
 * Runs the cutting of one input file for `--split` in the background, and reports each piece as soon as it is complete ("closed"), so that
 * its task can start while the rest is being cut. See docs/protocols/files.md.
 */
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

type StoredCut = Cut<StoredFile | PlannedPiece>;

/** How long later pieces wait at most for a first task to start. That task may itself be waiting for a machine. */
const headStartMs = 2_000;

export interface FileCutOptions {
  readonly pieces: Pieces;
  readonly store: ContentStore;
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
  readonly remark: (text: Text) => void;
  /** Whether the file is used whole if cutting fails before any task depends on it. */
  readonly isOptional: boolean;
  /** Set if pieces may be released early. Resolves when the previous file has been cut, and this one may go on. */
  readonly previousCut: Promise<unknown> | undefined;
}

export class FileCut {
  /** Resolves as soon as the number of tasks is known. Null if it is not known before the cut has ended. */
  readonly outline: Promise<Outline | null>;
  /** Has no pieces if the file is to be used whole. Rejects with a FailureError. */
  readonly result: Promise<StoredCut>;
  #outline: Outline | undefined;
  readonly #started = new AbortController();
  /** The completed pieces, by task. */
  readonly #closed = new Map<number, StoredFile>();
  #onClosed: (task: number, piece: StoredFile) => void = () => undefined;

  constructor(
    file: SelectedFile,
    request: CutRequest,
    { pieces, store, isOptional, previousCut, ...operation }: FileCutOptions,
  ) {
    const outlined = Promise.withResolvers<Outline>();
    const release =
      previousCut === undefined
        ? undefined
        : this.#earlyRelease(request, previousCut, operation.signal, outlined.resolve);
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

  /** Lets the remaining pieces be stored. At first only one piece for each slot is, so that the others do not slow the job's start. */
  storeLaterPieces(): void {
    this.#started.abort();
  }

  /** Calls `listener` for each piece that is complete already, and for each further one. */
  onClosed(listener: (task: number, piece: StoredFile) => void): void {
    this.#onClosed = listener;
    for (const [task, piece] of this.#closed) listener(task, piece);
  }

  #earlyRelease(
    request: CutRequest,
    previousCut: Promise<unknown>,
    operationSignal: AbortSignal,
    onOutlined: (outline: Outline) => void,
  ): StoredRelease {
    const signal = AbortSignal.any([operationSignal, this.#started.signal]);
    const firstWaveTasks = Math.max(1, request.slots ?? Infinity);
    let headStart: Promise<unknown> | undefined;
    return {
      outlined: (outline) => {
        this.#outline = outline;
        onOutlined(outline);
        return previousCut;
      },
      mayStore: (pieceIndex) => {
        if (taskOfPiece(pieceIndex, this.#outline?.firstPieceAt) < firstWaveTasks) return undefined;
        headStart ??= succeeds(delay(headStartMs, undefined, { signal }));
        return headStart;
      },
      closed: (pieceIndex, piece) => {
        const task = taskOfPiece(pieceIndex, this.#outline?.firstPieceAt);
        this.#closed.set(task, piece);
        this.#onClosed(task, piece);
        return undefined;
      },
    };
  }
}
