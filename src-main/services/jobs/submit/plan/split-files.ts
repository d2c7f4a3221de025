import { posix } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/tasks.ts';
import { toFailure, unwrapResult, usageError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { parsePieceSize } from '../../../../../shared/domain/piece-size.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import type { PlannedPiece, SplitFile } from '../../../../formats/job-inputs.ts';
import { stillBeingWrittenWarning } from '../../../../os/wait-for-writers.ts';
import type { BlobPin, ContentStore, StoredFile } from '../../../../ports/content-store.ts';
import { expandPlaceholders, placeholdersIn } from '../../../common/placeholders.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { uncut } from '../../../files/pieces/file-format.ts';
import { cutOneVersion } from '../../../files/pieces/one-version.ts';
import type { Pieces } from '../../../files/pieces/pieces.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { asStdinFile } from '../../inputs/task-stdin.ts';
import { tokenizeCommand } from '../parse/command-tokenizer.ts';
import { valuesOfItem, type SubmissionPlan } from './submission-plan.ts';

/** More pieces than slots let fast machines take more of them, and lose less when a machine goes. */
const piecesPerSlot = 3;
const noHeader = /[ ,]*no-header$/;

/** Throws `bad-input` if a submission cannot be split as it asks. */
export function checkSplit({ split, each, outputs, batch, matrix, stdin, workflow }: CheckedSubmission): void {
  if (split === undefined || split === 'auto') return;
  parsePieceSize(split.replace(noHeader, ''));
  if (each.type !== 'files' || outputs.length === 0)
    throw usageError(msg('split.needsFiles'), msg('split.useSplitCommand'));
  refuseTogether('--split', {
    ...{ '--batch': batch !== undefined, '--each': matrix !== undefined, stdin: stdin !== undefined },
    'each-result': workflow?.handOn !== undefined || workflow?.each !== undefined,
  });
}

export interface SplitDependencies {
  readonly pieces: Pieces;
  readonly store: ContentStore;
}

export interface SplitOptions {
  readonly split: string;
  /** The machines that can run the job now. */
  readonly workers: readonly Worker[];
  readonly isInPlace: boolean;
  /** Plans the pieces from samples. If that is not possible, the plan stays as it is. */
  readonly isPrediction?: boolean;
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
}

/**
 * Replaces each file's task by one per piece. A piece has the path of its file, so the command and its outputs stay as they
 * are. Throws a FailureError.
 */
export async function withPieces(
  { pieces: cutter, store }: SplitDependencies,
  plan: SubmissionPlan,
  { split, workers, isInPlace, isPrediction = false, ...operation }: SplitOptions,
): Promise<SubmissionPlan> {
  const isAuto = split === 'auto';
  const slots = workers.reduce((sum, worker) => sum + worker.slots, 0);
  const isWorthIt = plan.spec.outputs.some((output) => cutter.isWorthSplitting(output) || output.endsWith('{ext}'));
  if (isAuto && (workers.length < 2 || plan.taskCount >= slots || !isWorthIt || plan.spec.handOn !== undefined))
    return plan;
  const size = isAuto
    ? ({ unit: 'parts', amount: (piecesPerSlot * slots) / plan.taskCount } as const)
    : parsePieceSize(split.replace(noHeader, ''));
  const readsStdin =
    !isAuto && !placeholdersIn(plan.spec.argv).some((name) => ['file', 'name', 'ext', '/'].includes(name));
  const [items, splits, remarks] = [new Array<PlannedItem>(), new Array<SplitFile>(), [...plan.remarks]];
  const words = tokenizeCommand(plan.spec.argv);
  const remark = (text: Text): void => void remarks.push(text);
  for (const item of plan.items) {
    const { file } = item;
    if (
      file === null ||
      file.stored !== undefined ||
      item.more !== undefined ||
      (isAuto && !cutter.isWorthSplitting(file.path))
    ) {
      items.push(item);
      continue;
    }
    const values = valuesOfItem(item);
    const results = plan.spec.outputs.map((output) => expandPlaceholders(output, values));
    const command = words.map(({ text }) => expandPlaceholders(text, values));
    const request = { size, results, command, isInPlace, hasHeader: !noHeader.test(split) };
    const cutting = isPrediction
      ? cutter.predict(file, request, { ...operation, remark })
      : cutOneVersion(file, () => cutter.cut(file, request, { ...operation, remark }), store, {
          ...operation,
          onUnstableFile: (path) => remark(stillBeingWrittenWarning(path)),
        });
    const { pieces, whyWhole, ...details } = await cutting.catch((error: unknown) => {
      if (!isAuto || operation.signal.aborted) throw error;
      return uncut(toFailure(error).message);
    });
    if (isPrediction && pieces.length === 0) return plan;
    if (whyWhole !== undefined) remark(msg('split.usedWhole', { name: readableName(file.path), reason: whyWhole }));
    const { absolute, bytes, modifiedMs } = file;
    if (pieces.length > 0)
      splits.push({
        first: items.length,
        count: pieces.length,
        source: { absolute, bytes, modifiedMs },
        isInPlace,
        ...details,
      });
    const whole = async (): Promise<readonly (StoredFile | PlannedPiece)[]> =>
      isInPlace
        ? [{ type: 'range', bytes, headerBytes: 0, start: 0, end: bytes }]
        : unwrapResult(await store.stage([file], operation));
    for (const piece of pieces.length > 0 ? pieces : await whole())
      items.push(
        'hash' in piece
          ? { ...item, file: { ...file, stored: piece }, ...(readsStdin && { input: asStdinFile(piece) }) }
          : { ...item, file: { ...file, piece: { ...piece, isStdin: readsStdin } } },
      );
  }
  // With `skein split --to new/a.pdf`, the command does not know that its result is in a folder.
  const folders = new Set(
    plan.spec.outputs
      .map((output) => posix.dirname(output))
      .filter((path) => !/^\.$|[{*?[]/.test(path) && !plan.shared.some((entry) => entry.path === path)),
  );
  const shared = [
    ...plan.shared,
    ...[...folders].map((path) => ({ type: 'folder', path, mode: 0o755, modifiedMs: null }) as const),
  ];
  return { ...plan, shared, items, splits, remarks, taskCount: items.length, stdin: readsStdin ? 'file' : plan.stdin };
}
