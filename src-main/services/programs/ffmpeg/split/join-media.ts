import { copyFile, writeFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { assert } from '../../../../../shared/assert.ts';
import { failureError, type FailureError } from '../../../../../shared/domain/failure.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SplitFile } from '../../../../formats/job-inputs.ts';
import type { FileFormat, FormatContext } from '../../../files/pieces/file-format.ts';
import {
  ffmpeg,
  isVideo,
  lengthToleranceSeconds,
  listPackets,
  probeMedia,
  spanOf,
  type Media,
} from '../media-probe.ts';
import { replacePicture } from './replace-picture.ts';
import { addSourceTracks } from './source-tracks.ts';

const inputsPerProcess = 32;
const concat = ['-f', 'concat', '-i', 'list'];

/** Joins videos or recordings, and verifies the result. Tags and other tracks are those that the command gave the first piece. */
export async function joinMedia(
  pieces: readonly string[],
  target: string,
  split: SplitFile,
  context: FormatContext,
): Promise<void> {
  const hasStarts = isVideo(target) && split.starts?.length === pieces.length;
  await (hasStarts ? joinPictures : concatenate)(pieces, target, split, context);
}

async function concatenate(
  pieces: readonly string[],
  target: string,
  split: SplitFile,
  context: FormatContext,
): Promise<void> {
  const parts = await measureParts(pieces, split, context);
  const [first = ''] = pieces;
  // A filter may have left nothing of a piece.
  const filled = pieces.filter((_, at) => parts[at]?.frames !== 0);
  if (filled.length === 0) return copyFile(join(context.folder, first), join(context.folder, target));
  await writeList(filled, [], context);
  // Copied FLAC frames would keep the numbers and the length of their pieces.
  const codec = /\.flac$/i.test(target) ? [] : ['-c', 'copy'];
  await context.run([...ffmpeg, ...concat, '-i', first, '-map', '0', '-map_metadata', '1', ...codec, target]);
  const whole = await measureWhole(target, context);
  if (isVideo(target)) checkFrames(whole, parts);
  else checkLength(whole, sumOf(parts.map(({ seconds }) => seconds)));
}

/** Joins the pictures at the times at which the source was cut, and adds the other tracks. */
async function joinPictures(
  pieces: readonly string[],
  target: string,
  split: SplitFile,
  context: FormatContext,
): Promise<void> {
  const [first = '', ...others] = pieces;
  const picture = `picture${extname(target)}`;
  const parts = await measureParts(pieces, split, context, picture);
  const seconds = parts.map((part, at) => pieceLength(part, at, split));
  const pictures = [picture, ...others];
  if (new Set(parts.map(({ hevcHeader }) => hevcHeader)).size > 1)
    for (const [at, piece] of pictures.entries()) pictures[at] = await withParameterSets(piece, context);
  if (new Set(parts.map(({ timeBase }) => timeBase)).size > 1)
    for (const [at, piece] of pictures.entries()) pictures[at] = await withCommonTimeBase(piece, context);
  await writeList(pictures, seconds, context);

  const delayed = (offset = 0): string[] => ['-itsoffset', offset.toFixed(6), ...concat];
  if (split.hasTracksInFirst === true)
    await replacePicture(first, delayed(parts[0]?.offset), target, context, parts[0]?.media);
  else await addSourceTracks(split, delayed(split.starts?.[0]), target, context);

  const whole = await measureWhole(target, context);
  checkFrames(whole, parts);
  checkLength(whole, sumOf(seconds));
  checkTimes(whole, parts, seconds);
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

function checkFrames({ frames }: Part, parts: readonly Part[]): void {
  const expected = sumOf(parts.map((part) => part.frames));
  if (frames !== expected) throw mismatch(msg('split.wrongFrames', { frames, expected }));
}

/** FFmpeg joins files as if all had the time base of the first. An encoder derives it from the frame rate that it has guessed. */
async function withCommonTimeBase(piece: string, { run }: FormatContext): Promise<string> {
  const copy = `timed-${piece}`;
  const options = ['-c', 'copy', '-video_track_timescale', '90000', '-write_tmcd', '0'];
  await run([...ffmpeg, '-i', piece, '-map', '0:V:0', ...options, copy]);
  return copy;
}

/** Throws unless each frame of the joined video is as far into its piece as before. */
function checkTimes(whole: Part, parts: readonly Part[], seconds: readonly number[]): void {
  let frame = 0;
  let start = 0;
  for (const [at, { times }] of parts.entries()) {
    for (const time of times)
      if (Math.abs((whole.times[frame++] ?? 0) - start - time) > lengthToleranceSeconds)
        throw mismatch(msg('split.wrongTimes', { seconds: Math.round(start + time) }));
    start += seconds[at] ?? 0;
  }
}

export const checkMedia: NonNullable<FileFormat['check']> = async (results, split, context) => {
  const parts = await measureParts(
    results.map(({ name }) => name),
    split,
    context,
  );
  for (const [index, { name, at }] of results.entries()) {
    const part = parts[index];
    if (part === undefined || !isVideo(name) || split.starts === undefined) continue;
    pieceLength(part, at, split);
    if (at === 0) part.media ??= await probeMedia(name, context);
  }
};

/** The main stream of a result. */
interface Part {
  readonly description: string;
  readonly hevcHeader: string | undefined;
  readonly timeBase: string | undefined;
  readonly frames: number;
  /** When each frame is shown, counted from the first. */
  readonly times: Float64Array;
  /** When it starts, relative to the file's earliest stream. */
  readonly offset: number;
  readonly seconds: number;
  /** All tracks of a first piece, if it was verified ahead of the join. */
  media?: Media;
}

/** Copies the first input's picture to the file named after it. */
const pictureCopy = ['-map', '0:V:0', '-c', 'copy', '-map_metadata', '-1', '-map_chapters', '-1'];

async function measure(paths: readonly string[], context: FormatContext, picture?: string): Promise<readonly Part[]> {
  return (await listPackets(paths, context, picture === undefined ? [] : [...pictureCopy, picture])).map(
    ({ packets, field }) => {
      const { start, end } = packets.length === 0 ? { start: 0, end: 0 } : spanOf(packets);
      const description = ['codec_id', 'dimensions', 'sample_rate', 'channel_layout_name']
        .flatMap((key) => field(key) ?? [])
        .join(' ');
      const hevcHeader = field('codec_id') === 'hevc' ? field('extradata') : undefined;
      const times = Float64Array.from(packets, ({ seconds }) => seconds - start).sort();
      return {
        description,
        hevcHeader,
        timeBase: field('tb'),
        times,
        frames: packets.length,
        offset: start,
        seconds: end - start,
      };
    },
  );
}

async function measureWhole(path: string, context: FormatContext): Promise<Part> {
  const [whole] = await measure([path], context);
  assert(whole !== undefined, 'every file is measured');
  return whole;
}

/** The results that have been measured, by their names, which contain their hashes. After a restart, they are measured again. */
const measured = new WeakMap<SplitFile, Map<string, Part>>();

/** If `picture` names a file, the same process copies the picture of the first piece to it. */
async function measureParts(
  pieces: readonly string[],
  split: SplitFile,
  context: FormatContext,
  picture?: string,
): Promise<readonly Part[]> {
  const known = measured.get(split) ?? new Map<string, Part>();
  measured.set(split, known);
  const due = pieces.filter((name, at) => !known.has(name) || (at === 0 && picture !== undefined));
  for (let from = 0; from < due.length; from += inputsPerProcess) {
    const names = due.slice(from, from + inputsPerProcess);
    const batch = await measure(names, context, from === 0 ? picture : undefined);
    for (const [at, part] of batch.entries()) known.getOrInsert(names[at] ?? '', part);
  }
  const parts = pieces.flatMap((name) => known.get(name) ?? []);
  const [one = '', other] = new Set(parts.filter(({ frames }) => frames > 0).map(({ description }) => description));
  if (other !== undefined) throw mismatch(msg('split.unlikePieces', { one, other }));
  return parts;
}

/** The lengths are taken from the source, so that rounding errors do not add up. Throws if a result has another. */
function pieceLength(part: Part, at: number, { starts = [], end, frames }: SplitFile): number {
  const from = starts[at] ?? 0;
  const to = starts[at + 1] ?? end ?? from + part.seconds;
  // If the picture starts after the sound, an encoder may fill the gap with copies of the first frame.
  const frame = part.seconds / part.frames;
  const expected = frames?.[at] ?? part.frames;
  if (part.frames < expected || part.frames > expected + (at === 0 ? Math.max(0, Math.ceil(from / frame)) : 0))
    throw mismatch(msg('split.wrongFramesInPiece', { frames: part.frames, expected }));
  const copies =
    at > 0 || part.frames === 0
      ? 0
      : Math.min(Math.round(from / frame), Math.round((part.seconds - to + from) / frame));
  const seconds = to - from + Math.max(0, copies) * frame;
  checkLength(part, seconds);
  return seconds;
}

function checkLength({ seconds, frames }: Part, expected: number): void {
  if (Math.abs(seconds - expected) <= Math.max(lengthToleranceSeconds, (2 * seconds) / (frames || 1))) return;
  throw mismatch(msg('split.wrongLength', { seconds: seconds.toFixed(2), expected: expected.toFixed(2) }));
}

const mismatch = (message: Text): FailureError => failureError('precondition-failed', message, msg('split.runWhole'));

function writeList(pieces: readonly string[], seconds: readonly number[], { folder }: FormatContext): Promise<void> {
  const entry = (piece: string, at: number): string =>
    `file ${piece}\n${seconds[at] === undefined ? '' : `duration ${seconds[at].toFixed(6)}\n`}`;
  return writeFile(join(folder, 'list'), pieces.map(entry).join(''));
}

/**
 * Copies the picture of an HEVC piece with its parameter sets before each key frame, and returns the copy's name. A joined file
 * has only the header of its first piece, and versions of x265 write different ones. For H.264, FFmpeg does this when it joins.
 */
async function withParameterSets(piece: string, { run }: FormatContext): Promise<string> {
  const copy = `sets-${piece}`;
  const tag = /\.mkv$/i.test(piece) ? [] : ['-tag:v', 'hev1', '-write_tmcd', '0'];
  await run([...ffmpeg, '-i', piece, '-map', '0:V:0', '-c', 'copy', '-bsf:v', 'hevc_mp4toannexb', ...tag, copy]);
  return copy;
}
