/**
 * Applies `--split` to a plan: decides which files are worth cutting, starts the cuts, and replaces each file's task by
 * one task per piece. `steps/split-job.ts` calls this, and `files/pieces` does the cutting.
 */
import { posix } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { unwrapResult, usageError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { parsePieceSize } from '../../../../../shared/domain/piece-size.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { placesOf, planPieces, type PlannedMachine, type PlannedShare } from '../../../../core/tasks/piece-plan.ts';
import type { PlannedPiece, SplitFile } from '../../../../formats/job-inputs.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore, StagingOptions, StoredFile } from '../../../../ports/content-store.ts';
import { expandPlaceholders, placeholdersIn } from '../../../common/placeholders.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { FileCut } from '../../../files/pieces/file-cut.ts';
import { splitFileOf, type CutRequest } from '../../../files/pieces/file-format.ts';
import type { Pieces } from '../../../files/pieces/pieces.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { asStdinFile } from '../../inputs/task-stdin.ts';
import { tokenizeCommand } from '../../../common/command-words/command-tokenizer.ts';
import { bytesOfItem } from './planned-files.ts';
import { filesOfItem, valuesOfItem, type SubmissionPlan } from './submission-plan.ts';
import { whyNeedsWholeInput } from './piece-command.ts';

/** With several pieces per slot, fast machines take more of them, and less work is lost when a machine goes offline. */
const piecesPerSlot = 3;
/**
 * Tasks start during the cut only for files of this size. A smaller file is cut first, which is quick and leaves no
 * surplus tasks.
 */
const earlyStartBytesMin = 8 * 1_024 ** 2;
/**
 * The user is told when a file of this size is not split. It is about half a minute of video from a phone. Size stands
 * in for duration, because files that stay whole are not probed.
 */
const noticeBytesMin = 32 * 1_024 ** 2;

/** Parses a value of `--split` other than `auto`: a size, which `header` or `no-header` may follow. Throws `bad-input`. */
export function parseSplit(split: string): {
  readonly size: ReturnType<typeof parsePieceSize>;
  readonly hasHeader: boolean | undefined;
} {
  const [suffix = '', word] = /[ ,]*((?:no-)?header)$/.exec(split) ?? [];
  return {
    size: parsePieceSize(split.slice(0, split.length - suffix.length)),
    hasHeader: word === undefined ? undefined : word === 'header',
  };
}

/** Throws `bad-input` if a submission cannot be split as it asks. */
export function checkSplit({
  split,
  each,
  outputs,
  batch,
  matrix,
  stdin,
  workflow,
  isPiece,
  argv,
}: CheckedSubmission): void {
  const needsWhole = isPiece === true ? whyNeedsWholeInput(argv) : null;
  if (needsWhole !== null) throw usageError(needsWhole, msg('split.runInOnePiece'));
  if (split === undefined || split === 'auto') return;
  parseSplit(split);
  if (each.type !== 'files' || outputs.length === 0)
    throw usageError(msg('split.needsFiles'), msg('split.useSplitCommand'));
  refuseTogether('--split', {
    '--batch': batch !== undefined,
    '--each': matrix !== undefined,
    stdin: stdin !== undefined,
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
  readonly machines: readonly PlannedMachine[];
  readonly isInPlace: boolean;
  /** Whether tasks may start during the cut, although their results may then be discarded. */
  readonly mayStartEarly: boolean;
  /** Whether the scheduler would follow a plan that assigns pieces to particular machines. */
  readonly mayPlanPlacement: boolean;
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
}

/** A file that is still being cut when its job is submitted. */
export interface OpenCut {
  readonly cut: FileCut;
  readonly file: SelectedFile;
  readonly split: SplitFile;
}

export interface SplitPlan {
  readonly plan: SubmissionPlan;
  readonly open: readonly OpenCut[];
  /** The warnings of the cuts. The array grows until all cuts have ended. */
  readonly remarks: readonly Text[];
}

/**
 * Replaces each file's task by one per piece. A piece has the path of its file, so the command and its outputs stay as they
 * are. Throws a FailureError.
 */
export async function withPieces(
  { pieces, store }: SplitDependencies,
  plan: SubmissionPlan,
  { split, machines, isInPlace, mayStartEarly, mayPlanPlacement, ...operation }: SplitOptions,
): Promise<SplitPlan> {
  const isAuto = split === 'auto';
  const slots = machines.reduce((sum, machine) => sum + machine.slots, 0);
  const needsWhole = whyNeedsWholeInput(plan.spec.argv);
  const reason = isAuto ? (needsWhole ?? whyNotWorthSplitting(pieces, plan, machines.length, slots)) : null;
  if (reason !== null) return withoutPieces(pieces, plan, reason);

  const namesFile = placeholdersIn(plan.spec.argv).some((name) => ['file', 'name', 'ext', '/'].includes(name));
  const readsStdin = !isAuto && !namesFile;
  const items = new Array<PlannedItem>();
  const splits = new Array<SplitFile>();
  const open = new Array<OpenCut>();
  const remarks = new Array<Text>();
  let plannedShares: readonly PlannedShare[] = [];
  const shares = (unit: number): number[] => {
    plannedShares = planPieces(machines, unit);
    return plannedShares.map(({ share }) => share);
  };

  for (const item of plan.items) {
    const { file } = item;
    if (file === null || file.stored !== undefined || (isAuto && !pieces.isWorthSplitting(file.path))) {
      items.push(item);
      continue;
    }
    if (needsWhole !== null) {
      remarks.push(msg('split.usedWhole', { name: readableName(file.path), reason: needsWhole }));
      for (const piece of await asOnePiece(file, isInPlace ? null : store, operation))
        items.push(withPiece({ ...item, file }, piece, readsStdin));
      continue;
    }
    // Only the last file gets piece sizes that match the machines' speeds, because its pieces decide when the job ends.
    const size: CutRequest['size'] = isAuto
      ? {
          unit: 'parts',
          amount: (piecesPerSlot * slots) / plan.taskCount,
          shares: mayPlanPlacement && item === plan.items.at(-1) ? shares : undefined,
        }
      : parseSplit(split).size;
    const startsEarly = mayStartEarly && !isInPlace && file.bytes >= earlyStartBytesMin;
    const hasHeader = isAuto || parseSplit(split).hasHeader !== false;
    const request = { size, slots, isInPlace, hasHeader, ...commandFor(plan, item) };
    const cut = new FileCut(file, request, {
      pieces,
      store,
      ...operation,
      isOptional: isAuto,
      remark: (text) => {
        remarks.push(text);
      },
      // Cuts that run beside the tasks run one after the other.
      previousCut: startsEarly ? Promise.allSettled([open.at(-1)?.cut.result]) : undefined,
    });

    const { absolute, bytes, modifiedMs, changedMs } = file;
    const splitBase = { first: items.length, source: { absolute, bytes, modifiedMs, changedMs }, isInPlace };
    const outline = await cut.outline;
    if (outline === null) {
      // Without a prediction of the pieces, wait for the cut. It returns no pieces if the file stays whole.
      const { pieces: cutPieces, ...details } = await cut.result;
      const wasCut = cutPieces.length > 0;
      if (wasCut) splits.push({ ...splitBase, count: cutPieces.length, ...details });
      const taskPieces = wasCut ? cutPieces : await asOnePiece(file, isInPlace ? null : store, operation);
      for (const piece of taskPieces) items.push(withPiece({ ...item, file }, piece, readsStdin));
    } else {
      // Plan one task for each predicted piece. `releasePieces` hands out the real pieces after the job has started.
      const { sizes, ...details } = outline;
      const record = { ...splitBase, count: sizes.length, ...details, isBeingCut: true };
      const path = readsStdin ? stdinStagingPath : file.path;
      splits.push(record);
      open.push({ cut, file: readsStdin ? { ...file, path, mode: 0o600 } : file, split: record });
      for (const expectedBytes of sizes)
        items.push({ ...item, file: { ...file, awaited: { path, bytes: expectedBytes } } });
    }
  }

  const firstOfLastFile = splitFileOf(splits, items.length - 1)?.first ?? items.length;
  const places = placesOf(plannedShares, items.slice(firstOfLastFile).map(bytesOfItem), firstOfLastFile);
  const splitPlan: SubmissionPlan = {
    ...plan,
    items,
    splits,
    stdin: readsStdin ? 'file' : plan.stdin,
    shared: withOutputFolders(plan),
    taskCount: items.length,
    ...((places.length > 0 || open.length > 0) && { places }),
  };
  return { plan: splitPlan, open, remarks };
}

/** Leaves all files whole, and tells the user the reason if one of them is large. */
export function withoutPieces(pieces: Pieces, plan: SubmissionPlan, reason: Text): SplitPlan {
  const files = plan.items.flatMap((item) => (item.more === undefined ? (item.file ?? []) : filesOfItem(item)));
  const largeFile = files.find(({ bytes, path }) => bytes >= noticeBytesMin && pieces.isWorthSplitting(path));
  const remarks = largeFile ? [msg('split.usedWhole', { name: readableName(largeFile.path), reason })] : [];
  return { plan, open: [], remarks };
}

function whyNotWorthSplitting(pieces: Pieces, plan: SubmissionPlan, machines: number, slots: number): Text | null {
  const { outputs, handOn } = plan.spec;
  const canJoin = outputs.some((output) => pieces.isWorthSplitting(output) || output.endsWith('{ext}'));
  if (!canJoin || handOn !== undefined) return msg('split.resultNotJoined');
  if (plan.items.some(({ more }) => more !== undefined)) return msg('split.inBatches');
  if (machines < 2) return msg('split.noOtherMachine');
  return plan.taskCount >= slots ? msg('split.enoughFiles') : null;
}

function commandFor({ spec }: SubmissionPlan, item: PlannedItem): Pick<CutRequest, 'results' | 'command'> {
  const expand = (text: string): string => expandPlaceholders(text, valuesOfItem(item));
  return { results: spec.outputs.map(expand), command: tokenizeCommand(spec.argv).map(({ text }) => expand(text)) };
}

/** Returns a whole file as a single piece: copied into the store, or read in place if `store` is null. */
const asOnePiece = async (
  file: SelectedFile,
  store: ContentStore | null,
  options: StagingOptions,
): Promise<readonly (StoredFile | PlannedPiece)[]> =>
  store === null
    ? [{ type: 'range', bytes: file.bytes, headerBytes: 0, start: 0, end: file.bytes }]
    : unwrapResult(await store.stage([file], options));

const withPiece = (
  item: PlannedItem & { readonly file: SelectedFile },
  piece: StoredFile | PlannedPiece,
  isStdin: boolean,
): PlannedItem =>
  'hash' in piece
    ? { ...item, file: { ...item.file, stored: piece }, ...(isStdin && { input: asStdinFile(piece) }) }
    : { ...item, file: { ...item.file, piece: { ...piece, isStdin } } };

/**
 * Adds the folders of the outputs to the shared inputs, so that they exist on the worker. With
 * `skein split --to new/a.pdf`, the command does not create `new` itself.
 */
function withOutputFolders(plan: SubmissionPlan): SubmissionPlan['shared'] {
  const folders = new Set(
    plan.spec.outputs
      .map((output) => posix.dirname(output))
      .filter((path) => !/^\.$|[{*?[]/.test(path) && !plan.shared.some((entry) => entry.path === path)),
  );
  return [
    ...plan.shared,
    ...[...folders].map(
      (path) => ({ type: 'folder', path, mode: 0o755, modifiedMs: null, reason: 'destination' }) as const,
    ),
  ];
}
