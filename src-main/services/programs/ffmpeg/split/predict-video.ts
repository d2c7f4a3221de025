import { stat } from 'node:fs/promises';
import type { PlannedPiece } from '../../../../formats/job-inputs.ts';
import { chooseCuts, seekMarginsSeconds, stepOf, timesOfCuts } from './cut-points.ts';
import type { Cut, CutRequest, FormatContext } from '../../../files/pieces/file-format.ts';
import { changesFrameTimes, whyMediaWhole } from './media-obstacles.ts';
import { isVideo, scanPackets, probeMedia, spanOf, type Packet } from '../media-probe.ts';

/** Formats with an index, in which no time occurs twice. */
const seekable = /\.(mp4|m4v|mov|mkv|webm)$/i;
/** How far to look for a key frame: cameras write one every second or two, and encoders every ten. */
const reachesSeconds = [2, 12];
/** Frames are not stored in the order in which they are shown, so the edges of a sample have gaps. */
const edgeSeconds = 1;
/** More do not fit into a command line on Windows. */
const samplesMax = 1_000;

/** Finds a video's cuts by reading only its ends and a few seconds around each cut. */
export async function predictVideo(
  source: string,
  request: CutRequest,
  context: FormatContext,
): Promise<Cut<PlannedPiece> | null> {
  const { size, results } = request;
  if (!seekable.test(source) || size.unit === 'bytes' || !results.some(isVideo)) return null;
  const media = await probeMedia(source, context);
  const duration = Number(media.format.duration);
  if (!(duration > edgeSeconds) || whyMediaWhole(source, media, request) !== null) return null;
  const sample = async (intervals: readonly string[]): Promise<readonly Packet[]> => {
    const all = [`%+${edgeSeconds}`, ...intervals, `${(duration - edgeSeconds).toFixed(3)}%`];
    const { packets } = await scanPackets(source, context, all);
    return [...new Map(packets.map((packet) => [packet.seconds, packet])).values()];
  };
  const ends = await sample([]);
  const [{ start }, end] = [spanOf(ends), ends.at(-1)?.seconds ?? NaN];
  const step = stepOf(size, end - start);
  const length = Math.floor((end - start) / step);
  if (!(length > 0 && length <= samplesMax)) return null;
  const targets = Array.from({ length }, (_, at) => start + (at + 1) * step);
  for (const reach of reachesSeconds) {
    const packets = await sample(
      targets.map((time) => `${Math.max(0, time - edgeSeconds).toFixed(3)}%${(time + reach + edgeSeconds).toFixed(3)}`),
    );
    const cuts = chooseCuts(packets, size, packets[0]?.duration);
    const times = [0, ...cuts].map((at) => packets[at]?.seconds ?? 0);
    const isNear = (target: number, time: number): boolean => time > target - 0.001 && time <= target + reach;
    if (cuts.length === 0 || !targets.every((target) => [...times, end].some((time) => isNear(target, time)))) continue;
    const near = (target: number) => packets.filter(({ seconds }) => isNear(target, seconds));
    if (targets.some((target) => changesFrameTimes(media, near(target), request))) return null;
    const details = timesOfCuts(media, packets, cuts);
    const bytesPerSecond = (await stat(source)).size / (end - start);
    const pieces = times.map((seconds, at): PlannedPiece => {
      const until = times[at + 1];
      return {
        ...{ type: 'packets', first: 0, count: null, seconds, until, leavesSound: true },
        bytes: Math.ceil(bytesPerSecond * ((until ?? end) - seconds)),
        seeks: seekMarginsSeconds.map((margin) => seconds - margin).filter((time) => time > start),
        tracksOffset: at === 0 ? details.starts[0] : undefined,
      };
    });
    return { pieces, ...details, hasTracksInFirst: true };
  }
  return null;
}
