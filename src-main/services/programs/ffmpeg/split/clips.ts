/**
 * Pieces that overlap, for a video with open groups of pictures or hidden frames. Like a trimmed clip, each has the frames that its
 * own depend on, and an edit list by which FFmpeg drops those after decoding. So the command needs no change.
 */
import { extname, join } from 'node:path';
import { fail, FailureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Clip } from '../../../../formats/job-inputs.ts';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import { ffmpeg, isMp4, isPicture, isShown, probeStart, spanOf, type Media, type Packet } from '../media-probe.ts';
import { seekMarginsSeconds } from './cut-points.ts';
import { endEditList } from './edit-list.ts';
import { streamsOf, withoutTimeCode, withTracks } from './segment.ts';

/** Times are listed in microseconds, and an edit list ends on a millisecond. */
const roundingSeconds = 0.0001;
const packetsMax = 2 ** 31 - 1;

export function planClips(source: string, media: Media, packets: readonly Packet[], cuts: readonly number[]): Clip[] {
  const parts = [0, ...cuts].map((first, at) => packets.slice(first, cuts[at]));
  const spans = parts.map((part) => spanOf(part.filter(isShown)));
  const lastShown = packets.reduce((last, each) => (each.isHidden ? last : Math.max(last, each.seconds)), -Infinity);
  const hiddenEnd = spanOf(packets.filter(({ seconds }) => seconds > lastShown)).start;
  // In a piece of another container, FFmpeg may guess another frame rate, and encode at that.
  const rate = isMp4(source) ? undefined : media.streams.find(isPicture)?.r_frame_rate;
  return parts.map((part, at) => {
    const [seconds = 0, end = hiddenEnd] = [spans[at]?.start, spans[at + 1]?.start];
    return {
      ...{ type: 'clip', bytes: part.reduce((sum, { bytes }) => sum + bytes, 0) },
      ...{ seconds, end: end === Infinity ? null : end, frames: part.filter(isShown).length, rate },
      ...(at === 0 && { head: { packets: part.length, offset: seconds - (Number(media.format.start_time) || 0) } }),
    };
  });
}

/** Writes a clip and returns its path. Throws a FailureError unless it shows exactly its own frames. */
export async function extractClip(source: string, clip: Clip, context: FormatContext, media?: Media): Promise<string> {
  const copy = [...streamsOf(source, true), ...withoutTimeCode, '-map_chapters', '-1'];
  if (clip.head !== undefined) {
    // It stays in the source's container, which can hold the other tracks. No frame in it belongs to the next piece.
    const picture = `head${extname(source).toLowerCase()}`;
    await context.run([...ffmpeg, ...copy, '-frames:0', String(clip.head.packets), picture]);
    const path = await withTracks(source, picture, clip.head.offset, context, media);
    if (await showsItsFrames(path, clip, context)) return path;
  } else {
    const path = join(context.folder, `${clip.seconds.toFixed(6)}${/\.mov$/i.test(source) ? '.mov' : '.mp4'}`);
    const length = clip.end === null ? null : clip.end - clip.seconds;
    for (const margin of [0, ...seekMarginsSeconds]) {
      // What comes before the start gets negative times, which the muxer hides.
      const seek = ['-seek_timestamp', '1', '-ss', (clip.seconds - margin).toFixed(6), '-itsoffset', String(-margin)];
      await context.run([...ffmpeg, ...seek, ...copy, ...(length === null ? [] : ['-t', length.toFixed(6)]), path]);
      if (length !== null) await endEditList(path, length - roundingSeconds);
      if (await showsItsFrames(path, clip, context)) return path;
    }
  }
  throw new FailureError(fail('precondition-failed', msg('split.inexactPiece'), msg('split.runWhole')).failure);
}

async function showsItsFrames(path: string, { frames, rate }: Clip, context: FormatContext): Promise<boolean> {
  const { media, sample } = await probeStart(path, context, packetsMax);
  const shown = sample.filter(isShown);
  // A frame before the first key frame cannot be decoded.
  const isDecodable = sample[0]?.isKey === true && sample[0].seconds <= spanOf(shown).start;
  const hasRate = rate === undefined || rate === media.streams.find(isPicture)?.r_frame_rate;
  return isDecodable && hasRate && shown.length === frames;
}
