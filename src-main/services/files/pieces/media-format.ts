import { readdir } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { fail, FailureError, toFailure } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import { checkPieceCount, uncut, type CutRequest, type FileFormat, type FormatContext } from './file-format.ts';
import { joinMedia } from './join-media.ts';
import { changesFrameTimes, whyMediaWhole } from './media-obstacles.ts';
import {
  ffmpeg,
  isVideo,
  lengthToleranceSeconds,
  listPackets,
  mainStream,
  probeMedia,
  spanOf,
  tracksOf,
  type Packet,
} from './media-probe.ts';
import { isFitted, lossRemarks, lostTrack } from './mp4-tracks.ts';
import { replacePicture } from './replace-picture.ts';

/** Shorter pieces cost more to start than they gain. */
const partSecondsMin = 5;

/**
 * Video and audio, cut and joined by FFmpeg without encoding again. Sound that is encoded in pieces has a gap at every seam, so a
 * video's first piece has all of its sound, subtitles, chapters and tags, and the others have only their part of the picture.
 */
export const mediaFormat: FileFormat = {
  units: ['seconds', 'bytes', 'parts'],

  async cut(source, request, context) {
    const { size, isInPlace, results } = request;
    const media = await probeMedia(source, context);
    const obstacle = whyMediaWhole(source, media, request);
    if (obstacle !== null) return uncut(obstacle);
    const packets = await listPackets(source, context);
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
    const origin = Number(media.format.start_time) || 0;
    const starts = [0, ...cuts].map((at) => (packets[at]?.seconds ?? 0) - origin);
    const [tracksOffset = 0] = starts;
    // A last frame that is shown for long may be cut short, by the local command too.
    const end = packets.every(({ duration }) => duration < lengthToleranceSeconds)
      ? spanOf(packets).end - origin
      : undefined;
    try {
      const complete =
        typeof first === 'string' ? await withTracks(source, first, tracksOffset, context) : { ...first, tracksOffset };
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

  join: joinMedia,
};

async function withTracks(source: string, picture: string, offset: number, context: FormatContext): Promise<string> {
  const target = join(context.folder, `first${extname(picture)}`);
  await replacePicture(source, ['-itsoffset', offset.toFixed(6), '-i', picture], target, context);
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

/** How far before a piece to seek. Some formats have no index, and a seek may land later than asked. */
const seekMarginsSeconds = [2, 30];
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

/** Cuts one planned piece, with the same packets as when the whole file is cut. Returns its path. */
export async function extractPackets(
  source: string,
  piece: PlannedPiece & { type: 'packets' },
  context: FormatContext,
): Promise<string> {
  const { seek, skipped } = await seekBefore(source, piece, context);
  const end = piece.count === null ? [] : [skipped + piece.count];
  const limit = end.flatMap((count) => ['-frames:0', String(count + trailingPackets)]);
  const before = skipped > 0 ? [skipped] : [];
  const path = (await segment(source, { ...piece, cuts: [...before, ...end], seek, limit }, context))[before.length];
  if (path === undefined) throw new FailureError(fail('not-found', msg('split.sourceGone', { path: source })).failure);
  return piece.tracksOffset === undefined ? path : withTracks(source, path, piece.tracksOffset, context);
}

/** Seeking is not exact, so a dry run counts the packets between where it lands and the piece. */
async function seekBefore(
  source: string,
  { first, seconds, seeks, leavesSound }: PlannedPiece & { type: 'packets' },
  { run }: FormatContext,
): Promise<{ readonly seek: readonly string[]; readonly skipped: number }> {
  for (const time of seeks) {
    const seek = ['-copyts', '-seek_timestamp', '1', '-ss', time.toFixed(6)];
    const listing = await run([
      ...ffmpeg,
      ...seek,
      ...streamsOf(source, leavesSound),
      '-to',
      (seconds + 1).toFixed(6),
      '-f',
      'framecrc',
      '-',
    ]);
    const [, numerator, denominator] = /^#tb 0: (\d+)\/(\d+)/m.exec(listing) ?? [];
    const skipped = [...listing.matchAll(/^0, *-?\d+, *(-?\d+),/gm)].findIndex(
      ([, pts]) => Math.abs((Number(pts) * Number(numerator)) / Number(denominator) - seconds) < 2e-6,
    );
    if (skipped > 0) return { seek, skipped };
  }
  return { seek: [], skipped: first };
}

/**
 * The packets at which pieces start. A key frame qualifies only if no later packet is shown before it: in an open group of
 * pictures those need the previous piece, and would be lost. Nor does one after a pause, which the previous piece would not keep.
 */
function chooseCuts(packets: readonly Packet[], { unit, amount }: CutRequest['size']): readonly number[] {
  if (packets[0]?.isKey !== true || packets.some(({ seconds, isHidden }) => isHidden || Number.isNaN(seconds)))
    return [];
  const clean = new Set<Packet>();
  let earliest = Infinity;
  for (const packet of packets.toReversed()) {
    if (packet.isKey && packet.seconds < earliest) clean.add(packet);
    earliest = Math.min(earliest, packet.seconds);
  }
  const end = packets.at(-1)?.seconds ?? 0;
  const step = unit === 'parts' ? Math.max(partSecondsMin, (end - earliest) / amount) : amount;
  const cuts: number[] = [];
  let [bytes, next, latest] = [0, step, earliest];
  const pause = Math.max(lengthToleranceSeconds, (1.5 * (end - earliest)) / packets.length);
  for (const [at, packet] of packets.entries()) {
    const position = unit === 'bytes' ? bytes : packet.seconds - earliest + 0.001;
    if (position >= next && clean.has(packet) && packet.seconds - latest < pause && end - packet.seconds > 0.5) {
      cuts.push(at);
      next = (Math.floor(position / step) + 1) * step;
    }
    bytes += packet.bytes;
    latest = Math.max(latest, packet.seconds);
  }
  return cuts;
}
