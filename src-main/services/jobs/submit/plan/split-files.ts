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
import { tokenizeCommand } from '../guess/command-tokenizer.ts';
import { bytesOfItem } from './planned-files.ts';
import { filesOfItem, valuesOfItem, type SubmissionPlan } from './submission-plan.ts';

/** More pieces than slots let fast machines take more of them, and lose less when a machine goes. */
const piecesPerSlot = 3;
/** A smaller file is cut in a moment, and then has exactly one task for each piece. */
const earlyBytesMin = 8 * 1_024 ** 2;
/** About half a minute from a phone. Files that are not going to be cut are not probed for their length. */
const longBytesMin = 32 * 1_024 ** 2;
const noHeader = /[ ,]*no-header$/;

/** Throws `bad-input` if a submission cannot be split as it asks. */
export function checkSplit({ split, each, outputs, batch, matrix, stdin, workflow }: CheckedSubmission): void {
  if (split === undefined || split === 'auto') return;
  parsePieceSize(split.replace(noHeader, ''));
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
  /** Whether the scheduler would heed planned places. */
  readonly mayPlan: boolean;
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
  /** What the cuts have to say. It grows until they have ended. */
  readonly remarks: readonly Text[];
}

/**
 * Replaces each file's task by one per piece. A piece has the path of its file, so the command and its outputs stay as they
 * are. Throws a FailureError.
 */
export async function withPieces(
  { pieces, store }: SplitDependencies,
  plan: SubmissionPlan,
  { split, machines, isInPlace, mayStartEarly, mayPlan, ...operation }: SplitOptions,
): Promise<SplitPlan> {
  const isAuto = split === 'auto';
  const slots = machines.reduce((sum, machine) => sum + machine.slots, 0);
  const reason = isAuto ? whyNotWorthSplitting(pieces, plan, machines.length, slots) : null;
  if (reason !== null) return withoutPieces(pieces, plan, reason);
  const readsStdin =
    !isAuto && !placeholdersIn(plan.spec.argv).some((name) => ['file', 'name', 'ext', '/'].includes(name));
  const items = new Array<PlannedItem>();
  const splits = new Array<SplitFile>();
  const open = new Array<OpenCut>();
  const remarks = new Array<Text>();
  let planned: readonly PlannedShare[] = [];
  const shares = (unit: number): number[] => (planned = planPieces(machines, unit)).map(({ share }) => share);
  for (const item of plan.items) {
    const { file } = item;
    if (file === null || file.stored !== undefined || (isAuto && !pieces.isWorthSplitting(file.path))) {
      items.push(item);
      continue;
    }
    // The last file decides how the job ends.
    const size: CutRequest['size'] = isAuto
      ? {
          unit: 'parts',
          amount: (piecesPerSlot * slots) / plan.taskCount,
          shares: mayPlan && item === plan.items.at(-1) ? shares : undefined,
        }
      : parsePieceSize(split.replace(noHeader, ''));
    const isEarly = mayStartEarly && !isInPlace && file.bytes >= earlyBytesMin;
    const request = { size, slots, isInPlace, hasHeader: !noHeader.test(split), ...commandFor(plan, item) };
    const cut = new FileCut(file, request, {
      pieces,
      store,
      ...operation,
      isOptional: isAuto,
      remark: (text) => void remarks.push(text),
      turn: isEarly ? Promise.allSettled([open.at(-1)?.cut.result]) : undefined,
    });
    const { absolute, bytes, modifiedMs } = file;
    const common = { first: items.length, source: { absolute, bytes, modifiedMs }, isInPlace };
    const outline = await cut.outline;
    if (outline === null) {
      const { pieces: made, ...details } = await cut.result;
      if (made.length > 0) splits.push({ ...common, count: made.length, ...details });
      for (const piece of made.length > 0 ? made : await asOnePiece(file, isInPlace ? null : store, operation))
        items.push(withPiece({ ...item, file }, piece, readsStdin));
    } else {
      const { sizes, ...details } = outline;
      const record = { ...common, count: sizes.length, ...details, isBeingCut: true };
      const path = readsStdin ? stdinStagingPath : file.path;
      splits.push(record);
      open.push({ cut, file: readsStdin ? { ...file, path, mode: 0o600 } : file, split: record });
      for (const expected of sizes) items.push({ ...item, file: { ...file, awaited: { path, bytes: expected } } });
    }
  }
  const { first = items.length } = splitFileOf(splits, items.length - 1) ?? {};
  const places = placesOf(planned, items.slice(first).map(bytesOfItem), first);
  const stdin = readsStdin ? 'file' : plan.stdin;
  const changes = { items, splits, stdin, shared: withOutputFolders(plan), taskCount: items.length } as const;
  return { plan: { ...plan, ...changes, ...(places.length + open.length > 0 && { places }) }, open, remarks };
}

/** Leaves all files whole, and says why if one of them is long. */
export function withoutPieces(pieces: Pieces, plan: SubmissionPlan, reason: Text): SplitPlan {
  const files = plan.items.flatMap((item) => (item.more === undefined ? (item.file ?? []) : filesOfItem(item)));
  const long = files.find(({ bytes, path }) => bytes >= longBytesMin && pieces.isWorthSplitting(path));
  const remarks = long ? [msg('split.usedWhole', { name: readableName(long.path), reason })] : [];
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

/** Without a store, the file is read in place. */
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

function withOutputFolders(plan: SubmissionPlan): SubmissionPlan['shared'] {
  // With `skein split --to new/a.pdf`, the command does not know that its result is in a folder.
  const folders = new Set(
    plan.spec.outputs
      .map((output) => posix.dirname(output))
      .filter((path) => !/^\.$|[{*?[]/.test(path) && !plan.shared.some((entry) => entry.path === path)),
  );
  return [
    ...plan.shared,
    ...[...folders].map((path) => ({ type: 'folder', path, mode: 0o755, modifiedMs: null }) as const),
  ];
}
