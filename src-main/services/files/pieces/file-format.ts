import * as z from 'zod/mini';
import { usageError } from '../../../../shared/domain/failure.ts';
import type { PieceSize } from '../../../../shared/domain/piece-size.ts';
import { msg } from '../../../../shared/language/msg.ts';

/** What the submitter records about a file that it has cut, in order to join the results. */
export const splitFileSchema = z.object({
  /** The tasks of its pieces. */
  first: z.int(),
  count: z.int(),
  source: z.object({ absolute: z.string(), bytes: z.number(), modifiedMs: z.number() }),
  /** The header that was repeated in every piece of a table. */
  header: z.optional(z.string()),
  /** For a video that was cut without its sound: the second at which each piece starts. */
  starts: z.optional(z.array(z.number())),
});
export type SplitFile = z.infer<typeof splitFileSchema>;

export const splitFileOf = (splits: readonly SplitFile[] | undefined, task: number): SplitFile | undefined =>
  splits?.find(({ first, count }) => task >= first && task < first + count);

export interface FormatContext {
  /** An empty folder that is deleted afterwards. */
  readonly folder: string;
  /** Runs a program in that folder. Throws a FailureError. */
  readonly run: (argv: readonly string[]) => Promise<string>;
  readonly remark: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface CutRequest {
  readonly size: PieceSize | { readonly unit: 'parts'; readonly amount: number };
  readonly hasHeader: boolean;
  /** Whether the results are videos, which get their sound from the source. */
  readonly makesVideo: boolean;
}

export interface FileFormat {
  readonly units: readonly CutRequest['size']['unit'][];
  /** Returns the paths of the pieces. With fewer than two, the file is used whole. */
  cut(
    source: string,
    request: CutRequest,
    context: FormatContext,
  ): Promise<Pick<SplitFile, 'header' | 'starts'> & { readonly pieces: readonly string[] }>;
  /** `pieces` and `target` are names in the context's folder. */
  join(pieces: readonly string[], target: string, split: SplitFile, context: FormatContext): Promise<void>;
}

const piecesMax = 10_000;

/** Throws `bad-input` if a file would have too many pieces. */
export function checkPieceCount(count: number): void {
  if (count > piecesMax) throw usageError(msg('split.tooManyPieces', { max: piecesMax }), msg('split.useLargerPieces'));
}
