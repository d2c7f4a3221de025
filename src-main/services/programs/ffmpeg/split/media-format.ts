import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { toFailure } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../../formats/job-inputs.ts';
import {
  checkPieceCount,
  uncut,
  type Cut,
  type CutRequest,
  type EarlyRelease,
  type FileFormat,
  type FormatContext,
} from '../../../files/pieces/file-format.ts';
import { findContainerDamage } from '../../checks/container-damage.ts';
import {
  isAudio,
  isPicture,
  isVideo,
  probeMedia,
  probeStart,
  scanPackets,
  tagOf,
  tracksOf,
  type Media,
  type Packet,
} from '../media-probe.ts';
import { isFitted, lossRemarks, lostTrack } from '../mp4-tracks.ts';
import { chooseCuts, chooseTargets, cutsFor, timesOfCuts, type Targets } from './cut-points.ts';
import { checkMedia, joinMedia } from './join-media.ts';
import { changesFrameTimes, whatPiecesWouldHide, whyMediaWhole } from './media-obstacles.ts';
import { extractPackets, planPackets } from './planned-packets.ts';
import { segment, withTracks } from './segment.ts';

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

  cut: cutMedia,
  check: checkMedia,
  join: joinMedia,
};

/** Formats that state their duration, and in which no time occurs twice. */
const indexed = /\.(mp4|m4v|mov|mkv|webm)$/i;
/** Frames are not stored in the order in which they are shown, so the end of a sample has gaps. */
const reorderedFramesMax = 16;

/** The scan of all packets decides whether pieces are right. It follows the cut if those are released early. */
async function cutMedia(
  source: string,
  request: CutRequest,
  context: FormatContext,
  release?: EarlyRelease<string>,
): Promise<Cut<string | PlannedPiece>> {
  const { size, isInPlace, results } = request;
  const leavesSound = results.some(isVideo);
  const { media, sample } =
    release && leavesSound && indexed.test(source)
      ? await probeStart(source, context)
      : { media: await probeMedia(source, context), sample: [] };
  const obstacle = whyMediaWhole(source, media, request);
  if (obstacle !== null) return uncut(obstacle);
  const shown = sample.toSorted((one, other) => one.seconds - other.seconds).slice(0, -reorderedFramesMax);
  const targets = changesFrameTimes(media, shown, request) ? null : chooseTargets(media, sample, request);
  const probed = isFitted(request.command) ? describePicture(media) : undefined;
  const addTracks = (picture: string, packets: readonly Packet[]): Promise<string> =>
    withTracks(source, picture, timesOfCuts(media, packets, []).starts[0] ?? 0, context, media);
  let released: readonly string[] | undefined;
  if (release && targets) {
    const { size: bytes } = await stat(source);
    await release.outlined({
      sizes: targets.shares.map((share) => Math.ceil(share * bytes)),
      firstPieceAt: targets.firstPieceAt,
      probed,
    });
    released = await releaseSegments(source, targets, (picture) => addTracks(picture, sample), context, release);
  }

  const scan = await scanPackets(source, context);
  const hidden = whatPiecesWouldHide(media, scan);
  if (hidden !== null) return uncut(hidden);
  const { packets } = scan;
  const cuts = targets ? cutsFor(targets, packets) : chooseCuts(packets, size);
  if (cuts.length === 0 || (released && released.length !== cuts.length + 1)) {
    if (size.unit !== 'parts' || released) context.remark(msg('split.noCutPoint', { name: basename(source) }));
    return { pieces: [] };
  }
  checkPieceCount(cuts.length + 1);
  if (leavesSound && changesFrameTimes(media, packets, request)) return uncut(msg('split.variableRate'));
  const pieces =
    released ??
    (isInPlace ? planPackets(packets, cuts, leavesSound) : await segment(source, { cuts, leavesSound }, context));
  const [first, ...others] = pieces;
  if (first === undefined || !leavesSound) return { pieces };

  const { starts, end } = timesOfCuts(media, packets, cuts);
  try {
    const complete =
      released?.[0] ??
      (typeof first === 'string' ? await addTracks(first, packets) : { ...first, tracksOffset: starts[0] ?? 0 });
    // The worker names what else is lost, but no piece has the data tracks.
    const lost = media.streams.flatMap((stream) => (tracksOf(media).includes(stream) ? [] : lostTrack(stream, media)));
    if (isFitted(request.command)) for (const text of lossRemarks(basename(source), lost)) context.remark(text);
    return { pieces: [complete, ...others], starts, end, hasTracksInFirst: true, probed };
  } catch (error) {
    context.signal.throwIfAborted();
    return uncut(toFailure(error).message);
  }
}

/** What ffprobe would say of a piece that has only the picture. */
function describePicture({ streams, format }: Media): string {
  const picture = streams.filter(isPicture).map((stream) => ({ ...stream, index: 0, tags: {} }));
  return JSON.stringify({
    streams: picture,
    chapters: [],
    format: { tags: { creation_time: tagOf(format, 'creation_time') } },
  });
}

/** Cuts a video in one pass. Its other tracks are read meanwhile, once every slot has a piece to work on. */
async function releaseSegments(
  source: string,
  { packets: cuts, firstPieceAt }: Targets,
  addTracks: (picture: string) => Promise<string>,
  context: FormatContext,
  release: EarlyRelease<string>,
): Promise<readonly string[]> {
  const closed: string[] = [];
  let queue: Promise<unknown> = Promise.resolve();
  let first: Promise<string> | undefined;
  const completeFirst = async (): Promise<string> => {
    await queue;
    const path = await addTracks(closed[0] ?? '');
    await release.closed(0, path);
    return path;
  };
  try {
    await segment(source, { cuts, leavesSound: true }, context, (path) => {
      const at = closed.push(path) - 1;
      if (at > 0) queue = queue.then(() => release.closed(at, path));
      if (at === firstPieceAt) first = completeFirst();
      // Their failures are thrown below.
      void Promise.allSettled([queue, first]);
    });
    await queue;
    return closed.with(0, await (first ?? completeFirst()));
  } finally {
    await Promise.allSettled([queue, first]);
  }
}
