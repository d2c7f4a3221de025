import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { toFailure } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Clip, PlannedPiece } from '../../../../formats/job-inputs.ts';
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
  isShown,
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
import { clipPath, extractClip, inBatches, planClips, writeClips } from './clips.ts';
import { chooseCuts, chooseTargets, cutsFor, isLong, needsOverlap, timesOfCuts, type Targets } from './cut-points.ts';
import { checkMedia, joinMedia } from './join-media.ts';
import { changesFrameTimes, dropsHiddenFrames, whatPiecesWouldHide, whyMediaWhole } from './media-obstacles.ts';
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
  pieceTypes: ['packets', 'clip'],
  extract: (source, piece: PlannedPiece & { type: 'packets' | 'clip' }, context) =>
    piece.type === 'clip' ? extractClip(source, piece, context) : extractPackets(source, piece, context),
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
  const isOpenOrTrimmed = needsOverlap(packets);
  const overlaps = isOpenOrTrimmed && !targets && dropsHiddenFrames(media, request);
  const cuts = targets ? cutsFor(targets, packets) : chooseCuts(packets, size, overlaps);
  if (cuts.length === 0 || (released && released.length !== cuts.length + 1)) {
    if (isOpenOrTrimmed && isLong(packets) && !dropsHiddenFrames(media, request))
      return uncut(msg('split.needsEncoding'));
    if (isOpenOrTrimmed && targets) return uncut(msg('split.openGroupsLater'));
    if (size.unit !== 'parts' || isLong(packets) || released)
      context.remark(msg('split.noCutPoint', { name: basename(source) }));
    return { pieces: [] };
  }
  checkPieceCount(cuts.length + 1);
  if (leavesSound && changesFrameTimes(media, packets.filter(isShown), request))
    return uncut(msg('split.variableRate'));
  const cutApart = async () =>
    isInPlace ? planPackets(packets, cuts, leavesSound) : segment(source, { cuts, leavesSound }, context);
  if (!leavesSound) return { pieces: await cutApart() };

  const { starts, end } = timesOfCuts(media, packets, cuts);
  const withSound = async ([first, ...others]: readonly (string | PlannedPiece)[]) => {
    if (first === undefined) return [];
    return [
      typeof first === 'string' ? await addTracks(first, packets) : { ...first, tracksOffset: starts[0] ?? 0 },
      ...others,
    ];
  };
  const clips = overlaps ? planClips(source, media, packets, cuts) : undefined;
  try {
    if (clips) await release?.outlined({ sizes: clips.map(({ bytes }) => bytes), probed });
    const pieces = clips
      ? isInPlace
        ? clips
        : await releaseClips(source, clips, media, context, release)
      : (released ?? (await withSound(await cutApart())));
    // The worker names what else is lost, but no piece has the data tracks.
    const lost = media.streams.flatMap((stream) => (tracksOf(media).includes(stream) ? [] : lostTrack(stream, media)));
    if (isFitted(request.command)) for (const text of lossRemarks(basename(source), lost)) context.remark(text);
    const frames = clips?.map((clip) => clip.frames);
    return { pieces, starts, frames, end, hasTracksInFirst: true, probed };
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

/** The first clip waits for the sound, so the others are cut meanwhile. */
async function releaseClips(
  source: string,
  clips: readonly Clip[],
  media: Media,
  context: FormatContext,
  release?: EarlyRelease<string>,
): Promise<readonly string[]> {
  const paths: string[] = [];
  const close = async (clip: Clip, path: string): Promise<void> => {
    const at = clips.indexOf(clip);
    paths[at] = path;
    await release?.closed(at, path);
  };
  const cutFirst = async (clip: Clip): Promise<void> => close(clip, await extractClip(source, clip, context, media));
  const cutOthers = async (): Promise<void> => {
    for (const batch of inBatches(clips.slice(1))) {
      await writeClips(source, batch, context);
      for (const clip of batch) await close(clip, clipPath(source, clip, context));
    }
  };
  const running = [...clips.slice(0, 1).map(cutFirst), cutOthers()];
  await Promise.all(running).finally(() => Promise.allSettled(running));
  return paths;
}
