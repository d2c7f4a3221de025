/**
 * Pieces that overlap, for a video with open groups of pictures or hidden frames. Like a trimmed clip, each has the frames that its
 * own depend on, and an edit list by which FFmpeg drops those after decoding. So the command needs no change.
 */
import { extname, join } from 'node:path';
import { failureError, type FailureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Clip } from '../../../../formats/job-inputs.ts';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import {
  ffmpeg,
  isMp4,
  isPicture,
  isShown,
  listPackets,
  probeMedia,
  spanOf,
  type Listing,
  type Media,
  type Packet,
} from '../media-probe.ts';
import { seekMarginsSeconds } from './cut-points.ts';
import { endEditList } from './edit-list.ts';
import { withoutTimeCode, withTracks } from './segment.ts';

/** Times are listed in microseconds, and an edit list ends on a millisecond. */
const roundingSeconds = 0.0001;
const batchMax = { clips: 8, bytes: 16 * 2 ** 20 };

export function planClips(source: string, media: Media, packets: readonly Packet[], cuts: readonly number[]): Clip[] {
  const parts = [0, ...cuts].map((first, at) => packets.slice(first, cuts[at]));
  const spans = parts.map((part) => spanOf(part.filter(isShown)));
  const lastShown = packets.reduce((last, each) => (each.isHidden ? last : Math.max(last, each.seconds)), -Infinity);
  const hiddenEnd = spanOf(packets.filter(({ seconds }) => seconds > lastShown)).start;
  // In a piece of another container, FFmpeg may guess another frame rate, and encode at that.
  const rate = isMp4(source) ? undefined : media.streams.find(isPicture)?.r_frame_rate;
  return parts.map((part, at) => {
    const seconds = spans[at]?.start ?? 0;
    const end = spans[at + 1]?.start ?? hiddenEnd;
    return {
      type: 'clip',
      bytes: part.reduce((sum, { bytes }) => sum + bytes, 0),
      seconds,
      end: end === Infinity ? null : end,
      frames: part.filter(isShown).length,
      rate,
      ...(at === 0 && { head: { packets: part.length, offset: seconds - (Number(media.format.start_time) || 0) } }),
    };
  });
}

/** Starting FFmpeg takes longer than cutting a small clip, so those are cut together. The limits keep the first from waiting long. */
export function inBatches(clips: readonly Clip[]): (readonly Clip[])[] {
  const batches: Clip[][] = [];
  for (const clip of clips) {
    const last = batches.at(-1) ?? [];
    const bytes = last.reduce((sum, each) => sum + each.bytes, clip.bytes);
    if (last.length > 0 && last.length < batchMax.clips && bytes <= batchMax.bytes) last.push(clip);
    else batches.push([clip]);
  }
  return batches;
}

/** Writes a clip and returns its path. Throws a FailureError unless it shows exactly its own frames. */
export async function extractClip(source: string, clip: Clip, context: FormatContext, media?: Media): Promise<string> {
  if (clip.head === undefined) {
    await writeClips(source, [clip], context);
    return clipPath(source, clip, context);
  }
  // It stays in the source's container, which can hold the other tracks. No frame in it belongs to the next piece.
  const picture = `head${extname(source).toLowerCase()}`;
  await context.run([...ffmpeg, '-i', source, ...copyOf(0), '-frames:0', String(clip.head.packets), picture]);
  const path = await withTracks(source, picture, clip.head.offset, context, media);
  const [listing] = await listPackets([path], context);
  if (await showsItsFrames(path, listing, clip, context)) return path;
  throw inexactPiece();
}

export const clipPath = (source: string, { seconds }: Clip, { folder }: FormatContext): string =>
  join(folder, `${seconds.toFixed(6)}${/\.mov$/i.test(source) ? '.mov' : '.mp4'}`);

/** Like `extractClip`, for several clips other than a file's first. Each is written to its `clipPath`. */
export async function writeClips(source: string, clips: readonly Clip[], context: FormatContext): Promise<void> {
  let left = clips.map((clip) => ({ clip, path: clipPath(source, clip, context) }));
  for (const margin of [0, ...seekMarginsSeconds]) {
    // What comes before the start gets negative times, which the muxer hides.
    const inputs = left.flatMap(({ clip }) => [
      ...['-seek_timestamp', '1', '-ss', (clip.seconds - margin).toFixed(6)],
      ...['-itsoffset', String(-margin), '-i', source],
    ]);
    const outputs = left.flatMap(({ clip: { seconds, end }, path }, input) => [
      ...copyOf(input),
      ...(end === null ? [] : ['-t', (end - seconds).toFixed(6)]),
      path,
    ]);
    await context.run([...ffmpeg, ...inputs, ...outputs]);
    for (const { clip, path } of left)
      if (clip.end !== null) await endEditList(path, clip.end - clip.seconds - roundingSeconds);
    const listings = await listPackets(
      left.map(({ path }) => path),
      context,
    );
    const isRight = await Promise.all(
      left.map(({ clip, path }, at) => showsItsFrames(path, listings[at], clip, context)),
    );
    left = left.filter((_, at) => !isRight[at]);
    if (left.length === 0) return;
  }
  throw inexactPiece();
}

const copyOf = (input: number): readonly string[] => [
  ...['-map', `${input}:V:0`, '-c', 'copy'],
  ...[...withoutTimeCode, '-map_chapters', '-1'],
];

const inexactPiece = (): FailureError =>
  failureError('precondition-failed', msg('split.inexactPiece'), msg('split.runWhole'));

async function showsItsFrames(
  path: string,
  listing: Listing | undefined,
  { frames, rate }: Clip,
  context: FormatContext,
): Promise<boolean> {
  const packets = listing?.packets ?? [];
  const shown = packets.filter(isShown);
  // A frame before the first key frame cannot be decoded.
  const isDecodable = packets[0]?.isKey === true && packets[0].seconds <= spanOf(shown).start;
  if (!isDecodable || shown.length !== frames) return false;
  return rate === undefined || rate === (await probeMedia(path, context)).streams.find(isPicture)?.r_frame_rate;
}
