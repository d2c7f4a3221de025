/**
 * The interface that a file format implements so that `--split` can cut its files and join their results, and helpers
 * that map pieces to tasks.
 */
import { usageError } from '../../../../shared/domain/failure.ts';
import type { PieceSize } from '../../../../shared/domain/piece-size.ts';
import type { JobManifest } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece, SplitFile } from '../../../formats/job-inputs.ts';
import { submissionRecordSchema } from '../../../formats/job-records.ts';
import type { ToolOptions } from '../../../ports/local-tool.ts';

/** The split file that a task has a piece of. */
export const splitFileOf = (splits: readonly SplitFile[] | undefined, task: number): SplitFile | undefined =>
  splits?.find(({ first, count }) => task >= first && task < first + count);

/**
 * Reorders a file's tasks, or any list parallel to them, into the order of their pieces. The orders differ if the first piece is ready
 * later than others, and its task therefore has the position `firstPieceAt`.
 */
export const inPieceOrder = <Item>(tasks: readonly Item[], firstPieceAt = 0): Item[] => [
  ...tasks.slice(firstPieceAt, firstPieceAt + 1),
  ...tasks.toSpliced(firstPieceAt, 1),
];

/** The number of a piece's task among those of its file. */
export function taskOfPiece(piece: number, firstPieceAt = 0): number {
  if (piece === 0) return firstPieceAt;
  return piece <= firstPieceAt ? piece - 1 : piece;
}

/** The inverse of `taskOfPiece`. */
export function pieceOfTask(task: number, firstPieceAt = 0): number {
  if (task === firstPieceAt) return 0;
  return task < firstPieceAt ? task + 1 : task;
}

/** The pieces that a cut expects before it has read the file. It may end up with fewer, but never with more. */
export interface Outline extends Pick<SplitFile, 'firstPieceAt' | 'probed'> {
  /** The expected bytes of each task's piece. */
  readonly sizes: readonly number[];
}

/** Lets tasks start while a file is being cut. A format that cannot predict the number of pieces calls neither method. */
export interface EarlyRelease<Piece> {
  /** Announces the expected pieces. Resolves when the cut may go on. */
  outlined(outline: Outline): Promise<unknown>;
  /** Announces that a piece is complete. */
  closed(pieceIndex: number, piece: Piece): Promise<unknown> | undefined;
}

export interface FormatContext {
  /** An empty folder that is deleted afterwards. */
  readonly folder: string;
  /** Runs a program in that folder. Throws a FailureError. */
  readonly run: (argv: readonly string[], listeners?: Pick<ToolOptions, 'onLog' | 'onLine'>) => Promise<string>;
  readonly remark: (text: Text) => void;
  readonly signal: AbortSignal;
}

export interface PartsSize {
  readonly unit: 'parts';
  readonly amount: number;
  /** Replaces the equal parts: the fraction of the file for each task, in multiples of `unit`. */
  readonly shares?: ((unit: number) => readonly number[]) | undefined;
}

export interface CutRequest {
  readonly size: PieceSize | PartsSize;
  /** How many tasks will run at a time. */
  readonly slots?: number;
  readonly hasHeader: boolean;
  /** The paths of the results that will be joined. */
  readonly results: readonly string[];
  /** The words of the command, including those of its shell script. */
  readonly command: readonly string[];
  /** Whether the pieces are only planned, and none is written. */
  readonly isInPlace: boolean;
}

export interface Cut<Piece> extends Pick<
  SplitFile,
  'header' | 'lines' | 'starts' | 'frames' | 'end' | 'hasTracksInFirst' | 'probed'
> {
  /** With fewer than two, the file is used whole. */
  readonly pieces: readonly Piece[];
  /** Why pieces would give another result than the whole file. */
  readonly whyWhole?: Text;
}

/** A cut that says that the file must be used whole, and why. */
export const uncut = (whyWhole: Text): Cut<never> => ({ pieces: [], whyWhole });

export interface FileFormat {
  matches(path: string): boolean;
  /** Whether `--split auto` applies to such an input, and to such a result. */
  isWorthSplitting?(path: string): boolean;
  readonly pieceTypes: readonly PlannedPiece['type'][];
  readonly units: readonly CutRequest['size']['unit'][];
  /** Returns the paths or the plans of the pieces. */
  cut(
    source: string,
    request: CutRequest,
    context: FormatContext,
    release?: EarlyRelease<string>,
  ): Promise<Cut<string | PlannedPiece>>;
  /** Describes damage to the file that would go unnoticed in its pieces; null if there is none. */
  findDamage?(source: string): Promise<Text | null>;
  /** Cuts a planned piece of one of this format's types, and returns its path. A range needs no cutting. */
  extract?(source: string, piece: PlannedPiece, context: FormatContext): Promise<string>;
  /**
   * Verifies results before the join, which gets them under the same names. `at` is the piece's index. Throws the
   * errors that the join would.
   */
  check?(
    results: readonly { readonly name: string; readonly at: number }[],
    split: SplitFile,
    context: FormatContext,
  ): Promise<void>;
  /** `pieces` and `target` are names in the context's folder. */
  join(pieces: readonly string[], target: string, split: SplitFile, context: FormatContext): Promise<void>;
}

const piecesMax = 10_000;

/** Throws `bad-input` if a file would have too many pieces. */
export function checkPieceCount(count: number): void {
  if (count > piecesMax) throw usageError(msg('split.tooManyPieces', { max: piecesMax }), msg('split.useLargerPieces'));
}

/** What the submitter has probed about this task's piece, so that the worker need not. Undefined for a first piece, which may differ. */
export function probedFor({ splits }: JobManifest, task: number): string | undefined {
  if (splits === undefined) return undefined;
  const split = splitFileOf(submissionRecordSchema.shape.splits.safeParse(splits).data, task);
  if (split === undefined) return undefined;
  const isFirstPiece = task === split.first + (split.firstPieceAt ?? 0);
  return isFirstPiece ? undefined : split.probed;
}
