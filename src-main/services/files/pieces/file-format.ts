import { usageError } from '../../../../shared/domain/failure.ts';
import type { PieceSize } from '../../../../shared/domain/piece-size.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { SplitFile, PlannedPiece } from '../../../formats/job-inputs.ts';

export const splitFileOf = (splits: readonly SplitFile[] | undefined, task: number): SplitFile | undefined =>
  splits?.find(({ first, count }) => task >= first && task < first + count);

export interface FormatContext {
  /** An empty folder that is deleted afterwards. */
  readonly folder: string;
  /** Runs a program in that folder. Throws a FailureError. */
  readonly run: (argv: readonly string[], onLog?: (log: string) => void) => Promise<string>;
  readonly remark: (text: Text) => void;
  readonly signal: AbortSignal;
}

export interface CutRequest {
  readonly size: PieceSize | { readonly unit: 'parts'; readonly amount: number };
  readonly hasHeader: boolean;
  /** The paths of the results that will be joined. */
  readonly results: readonly string[];
  /** The words of the command, including those of its shell script. */
  readonly command: readonly string[];
  /** Whether the pieces are only planned, and none is written. */
  readonly isInPlace: boolean;
}

export interface Cut<Piece> extends Pick<SplitFile, 'header' | 'lines' | 'starts' | 'end' | 'hasTracksInFirst'> {
  /** With fewer than two, the file is used whole. */
  readonly pieces: readonly Piece[];
  /** Why pieces would give another result than the whole file. */
  readonly whyWhole?: Text;
}

export const uncut = (whyWhole: Text): Cut<never> => ({ pieces: [], whyWhole });

export interface FileFormat {
  matches(path: string): boolean;
  /** Whether `--split auto` applies to such an input, and to such a result. */
  isWorthSplitting?(path: string): boolean;
  readonly pieceType: PlannedPiece['type'];
  readonly units: readonly CutRequest['size']['unit'][];
  /** Returns the paths or the plans of the pieces. */
  cut(source: string, request: CutRequest, context: FormatContext): Promise<Cut<string | PlannedPiece>>;
  /** Damage that no piece would show. */
  findDamage?(source: string): Promise<Text | null>;
  /** Cuts a planned piece of this format's type, and returns its path. */
  extract(source: string, piece: PlannedPiece, context: FormatContext): Promise<string>;
  /** Plans the pieces that `cut` is expected to make, reading little of the file. Null if only a scan can tell. */
  predict?(source: string, request: CutRequest, context: FormatContext): Promise<Cut<PlannedPiece> | null>;
  /** Verifies the result of piece number `at` ahead of the join, in which it has the same name. Throws what the join would. */
  check?(name: string, at: number, split: SplitFile, context: FormatContext): Promise<void>;
  /** `pieces` and `target` are names in the context's folder. */
  join(pieces: readonly string[], target: string, split: SplitFile, context: FormatContext): Promise<void>;
}

const piecesMax = 10_000;

/** Throws `bad-input` if a file would have too many pieces. */
export function checkPieceCount(count: number): void {
  if (count > piecesMax) throw usageError(msg('split.tooManyPieces', { max: piecesMax }), msg('split.useLargerPieces'));
}
