import { readdir } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { fail, FailureError, toFailure } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../../formats/job-inputs.ts';
import { checkPieceCount, uncut, type FileFormat, type FormatContext } from '../../../files/pieces/file-format.ts';
import { findContainerDamage } from '../../checks/container-damage.ts';
import {
  ffmpeg,
  isAudio,
  isVideo,
  mainStream,
  probeMedia,
  scanPackets,
  tracksOf,
  type Media,
  type Packet,
} from '../media-probe.ts';
import { isFitted, lossRemarks, lostTrack } from '../mp4-tracks.ts';
import { chooseCuts, seekMarginsSeconds, timesOfCuts } from './cut-points.ts';
import { checkMedia, joinMedia } from './join-media.ts';
import { changesFrameTimes, whatPiecesWouldHide, whyMediaWhole } from './media-obstacles.ts';
import { predictVideo } from './predict-video.ts';
import { replacePicture } from './replace-picture.ts';

/**
 * Video and audio, cut and joined by FFmpeg without encoding again. Sound that is encoded in pieces has a gap at every seam, so a
 * video's first piece has all of its sound, subtitles, chapters and tags, and the others have only their part of the picture.
 */
export const mediaFormat: FileFormat = {
  matches: (path) => isVideo(path) || isAudio(path),
  isWorthSplitting: isVideo,
  findDamage: findContainerDamage,
  pieceType: 'packets',
  extract: extractPackets,
  units: ['seconds', 'bytes', 'parts'],

  async cut(source, request, context) {
    const { size, isInPlace, results } = request;
    const media = await probeMedia(source, context);
    const obstacle = whyMediaWhole(source, media, request);
    if (obstacle !== null) return uncut(obstacle);
    const scan = await scanPackets(source, context);
    const hidden = whatPiecesWouldHide(media, scan);
    if (hidden !== null) return uncut(hidden);
    const { packets } = scan;
    const cuts = chooseCuts(packets, size);
    if (cuts.length === 0) {
      if (size.unit !== 'parts') context.remark(msg('split.noCutPoint', { name: basename(source) }));
      return { pieces: [] };
    }
    checkPieceCount(cuts.length + 1);
    const leavesSound = results.some(isVideo);
    if (leavesSound && changesFrameTimes(media, packets, request)) return uncut(msg('split.variableRate'));
    const [first, ...others] = isInPlace
      ? planPieces(packets, cuts, leavesSound)
      : await segment(source, { cuts, leavesSound }, context);
    if (first === undefined) return { pieces: [] };
    if (!leavesSound) return { pieces: [first, ...others] };
    const { starts, end } = timesOfCuts(media, packets, cuts);
    const [tracksOffset = 0] = starts;
    try {
      const complete =
        typeof first === 'string'
          ? await withTracks(source, first, tracksOffset, context, media)
          : { ...first, tracksOffset };
      // The worker names what else is lost, but no piece has the data tracks.
      const lost = media.streams.flatMap((stream) =>
        tracksOf(media).includes(stream) ? [] : lostTrack(stream, media),
      );
      if (isFitted(request.command)) for (const text of lossRemarks(basename(source), lost)) context.remark(text);
      return { pieces: [complete, ...others], starts, end, hasTracksInFirst: true };
    } catch (error) {
      context.signal.throwIfAborted();
      return uncut(toFailure(error).message);
    }
  },

  predict: predictVideo,
  check: checkMedia,
  join: joinMedia,
};

async function withTracks(
  source: string,
  picture: string,
  offset: number,
  context: FormatContext,
  media?: Media,
): Promise<string> {
  const target = join(context.folder, `first${extname(picture)}`);
  await replacePicture(source, ['-itsoffset', offset.toFixed(6), '-i', picture], target, context, media);
  return target;
}

const streamsOf = (source: string, leavesSound: boolean): readonly string[] => [
  '-i',
  source,
  '-map',
  `0:${mainStream(source)}`,
  ...(isVideo(source) && !leavesSound ? ['-map', '0:a?'] : []),
  '-c',
  'copy',
];

/** Cuts before the packets with these numbers, counted from where `seek` leads. Returns the paths of the pieces. */
async function segment(
  source: string,
  {
    cuts,
    leavesSound,
    seek = [],
    limit = [],
  }: { cuts: readonly number[]; leavesSound: boolean; seek?: readonly string[]; limit?: readonly string[] },
  { folder, run }: FormatContext,
): Promise<readonly string[]> {
  await run([
    ...[...ffmpeg, ...seek, ...streamsOf(source, leavesSound), ...limit, '-map_chapters', '-1'],
    // A time code would become a second track, which shifts the start of the picture.
    ...['-metadata', 'timecode=', '-metadata:s', 'timecode='],
    ...['-f', 'segment', '-segment_frames', cuts.join(), '-reset_timestamps', '1'],
    `%05d${extname(source).toLowerCase()}`,
  ]);
  return (await readdir(folder)).sort().map((name) => join(folder, name));
}

/** Packets that are read beyond a piece, so that the sound that belongs to it has been written. */
const trailingPackets = 120;

function planPieces(
  packets: readonly Packet[],
  cuts: readonly number[],
  leavesSound: boolean,
): readonly PlannedPiece[] {
  return [0, ...cuts].map((first, at) => {
    const own = packets.slice(first, cuts[at]);
    const seconds = own[0]?.seconds ?? 0;
    const seeks = seekMarginsSeconds.flatMap((margin) => {
      for (let index = first, packet = packets[index]; index > 0 && packet !== undefined; packet = packets[--index])
        if (packet.isKey && packet.seconds <= seconds - margin) return packet.seconds;
      return [];
    });
    const bytes = own.reduce((sum, packet) => sum + packet.bytes, 0);
    return { type: 'packets', bytes, first, seconds, count: at < cuts.length ? own.length : null, seeks, leavesSound };
  });
}

const sourceGone = (path: string): FailureError =>
  new FailureError(fail('not-found', msg('split.sourceGone', { path })).failure);

/** Cuts one planned piece, with the same packets as when the whole file is cut. Returns its path. */
async function extractPackets(
  source: string,
  piece: PlannedPiece & { type: 'packets' },
  context: FormatContext,
): Promise<string> {
  const { seek, skipped, count } = await seekBefore(source, piece, context);
  const end = count === null ? [] : [skipped + count];
  const limit = end.flatMap((last) => ['-frames:0', String(last + trailingPackets)]);
  const before = skipped > 0 ? [skipped] : [];
  const path = (await segment(source, { ...piece, cuts: [...before, ...end], seek, limit }, context))[before.length];
  if (path === undefined) throw sourceGone(source);
  return piece.tracksOffset === undefined ? path : withTracks(source, path, piece.tracksOffset, context);
}

/** Seeking is not exact, so a dry run counts the packets between where it lands and the piece, and those of a predicted piece. */
async function seekBefore(
  source: string,
  { first, count, seconds, until, seeks, leavesSound }: PlannedPiece & { type: 'packets' },
  { run }: FormatContext,
): Promise<{ readonly seek: readonly string[]; readonly skipped: number; readonly count: number | null }> {
  for (const time of until === undefined ? seeks : [...seeks, null]) {
    const seek = time === null ? [] : ['-copyts', '-seek_timestamp', '1', '-ss', time.toFixed(6)];
    const listing = await run([
      ...ffmpeg,
      ...(time === null ? ['-copyts'] : seek),
      ...streamsOf(source, leavesSound),
      '-to',
      ((until ?? seconds) + 1).toFixed(6),
      '-f',
      'framecrc',
      '-',
    ]);
    const [, numerator, denominator] = /^#tb 0: (\d+)\/(\d+)/m.exec(listing) ?? [];
    const packets = [...listing.matchAll(/^0, *-?\d+, *(-?\d+),/gm)];
    const numberAt = (wanted: number): number =>
      packets.findIndex(([, pts]) => Math.abs((Number(pts) * Number(numerator)) / Number(denominator) - wanted) < 2e-6);
    const skipped = numberAt(seconds);
    if (skipped < (time === null ? 0 : 1)) continue;
    if (until === undefined) return { seek, skipped, count };
    if (numberAt(until) > skipped) return { seek, skipped, count: numberAt(until) - skipped };
  }
  if (until !== undefined) throw sourceGone(source);
  return { seek: [], skipped: first, count };
}
