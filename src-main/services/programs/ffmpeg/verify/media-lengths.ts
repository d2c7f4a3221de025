/** Compares the lengths of tracks. Headers are cheap but may be estimates, so packets are counted before a file is rejected. */
import * as z from 'zod/mini';
import { msg } from '../../../../../shared/language/msg.ts';
import { parseClock } from '../media-probe.ts';
import { reject, type Conversion } from '../../conversion.ts';

const toleranceSeconds = 0.5;

const text = z.optional(z.string());
const headerSchema = z.object({
  format: z.object({ duration: text, format_name: z.string() }),
  streams: z.array(
    z.object({
      index: z.int(),
      codec_type: text,
      duration: text,
      start_time: text,
      nb_frames: text,
      avg_frame_rate: text,
      codec_name: text,
      sample_rate: text,
      field_order: text,
      disposition: z.record(z.string(), z.number()),
      tags: z.optional(z.record(z.string(), z.string())),
    }),
  ),
});

export interface Track {
  readonly index: number;
  readonly type: string | undefined;
  /** NaN if unknown. */
  readonly seconds: number;
  /** NaN unless the file states the length of this very track. */
  readonly ownSeconds: number;
  /** From the index or the frame rate, until they have been counted. NaN if unknown. */
  readonly packets: number;
  /** For a result: the length of its samples, without the gaps between them. */
  readonly soundSeconds: number;
  readonly isInterlaced: boolean;
}

export interface MediaLengths {
  readonly path: string;
  readonly tracks: readonly Track[];
  /** The length that the file states; NaN if FFmpeg estimates it. */
  readonly seconds: number;
}

/** Null if ffprobe is not installed. */
export async function statedLengths({ probe, source }: Conversion, path: string): Promise<MediaLengths | null> {
  const output = await probe(['ffprobe', '-v', 'warning', '-of', 'json', '-show_format', '-show_streams', path]);
  if (output === null) return null;
  if (output.exitCode !== 0) {
    const detail = output.stderr.trim().split(/\n|: /).at(-1) ?? '';
    reject(path === source ? msg('verify.damaged', { detail }) : msg('verify.resultIncomplete'));
  }
  const { format, streams } = headerSchema.parse(JSON.parse(output.stdout));
  const isEstimate = output.stderr.includes('Estimating duration') || format.format_name.startsWith('mpeg');
  const tracks = streams
    .filter(({ disposition }) => disposition['attached_pic'] !== 1)
    .map((stream) => trackOf(stream, format.duration, isEstimate || format.format_name === 'asf'));
  return { path, tracks, seconds: isEstimate ? NaN : Number(format.duration) };
}

const samplesPerAacPacket = 1_024;

function trackOf(
  stream: z.infer<typeof headerSchema>['streams'][number],
  fileDuration: string | undefined,
  isEstimate: boolean,
): Track {
  const { index, codec_type: type, duration, tags, start_time: start = 0, nb_frames: indexed } = stream;
  const seconds = parseClock(duration ?? tags?.['DURATION'] ?? fileDuration);
  // Matroska's tag tells when the track ends.
  const ownSeconds = isEstimate ? NaN : Number(duration ?? parseClock(tags?.['DURATION']) - Number(start));
  const [frames = NaN, per = 1] = stream.avg_frame_rate?.split('/').map(Number) ?? [];
  const sampleSeconds =
    stream.codec_name === 'aac' ? (Number(indexed) * samplesPerAacPacket) / Number(stream.sample_rate) : NaN;
  return {
    index,
    type,
    seconds,
    ownSeconds,
    packets: Number(indexed ?? (seconds * frames) / per),
    soundSeconds: sampleSeconds || seconds,
    isInterlaced: stream.field_order !== 'progressive' && stream.codec_name === 'h264',
  };
}

/** Reads all packets without decoding them. Rejects a source whose tracks all end before the length that it states. */
export async function countedLengths(
  { probe, source, damaged }: Conversion,
  stated: MediaLengths,
): Promise<MediaLengths> {
  const entries = ['-show_entries', 'packet=stream_index,pts_time,dts_time,duration_time,flags'];
  const listing = (await probe(['ffprobe', '-v', 'error', '-of', 'csv=p=0', ...entries, stated.path]))?.stdout ?? '';
  const counted = new Map<
    number,
    { first: number; last: number; sum: number; packets: number; previous: number; longestStep: number }
  >();
  let end = 0;
  for (const [, index, pts, dts, duration, flags = ''] of listing.matchAll(/^(\d+),(.+?),(.+?),(.+?),(\w+)/gm)) {
    const time = Number(pts === 'N/A' ? dts : pts);
    const seconds = Number(duration) || 0;
    // Discarded packets, and those before the first key frame, are never shown.
    if (Number.isNaN(time) || flags.includes('D') || !(counted.has(Number(index)) || flags.includes('K'))) continue;
    const track = counted.get(Number(index)) ?? {
      first: time,
      last: time,
      sum: 0,
      packets: 0,
      previous: 0,
      longestStep: 0,
    };
    track.longestStep = Math.max(track.longestStep, time - track.last);
    track.last = Math.max(track.last, time);
    // MP4 stores a gap in the sound as one long packet.
    track.sum += Math.min(seconds, track.previous);
    track.previous = seconds;
    // Frames that are shown before the first key frame cannot be decoded.
    if (time >= track.first) track.packets += 1;
    counted.set(Number(index), track);
    // The last frame of a slide show may last as long as the others, whatever its packet says.
    end = Math.max(end, time + Math.max(seconds, track.longestStep));
  }
  const isSource = stated.path === source;
  if (isSource && end < stated.seconds - 2 * toleranceSeconds)
    damaged(msg('verify.endsEarly', { seconds: rounded(end), expected: rounded(stated.seconds) }));
  const tracks = stated.tracks.map((track) => {
    const { first = 0, last = 0, sum = 0, packets = 0 } = counted.get(track.index) ?? {};
    // A result need not keep the jumps in the timestamps of its source.
    return { ...track, packets, seconds: (isSource ? Math.min : Math.max)(last - first, sum || last - first) };
  });
  return { ...stated, tracks };
}

export const rounded = (seconds: number): number => Math.round(10 * seconds) / 10;

export const lengthsOf = ({ tracks }: MediaLengths, type: string): readonly number[] =>
  tracks.flatMap((track) => (track.type === type ? track.seconds : []));

/** The first track of these types that is not known to be as long in the result as in the source. */
export function findShortTrack(
  source: MediaLengths,
  result: MediaLengths,
  types: readonly string[],
): { readonly seconds: number; readonly expected: number } | null {
  for (const type of types) {
    const had = lengthsOf(source, type);
    const has = lengthsOf(result, type);
    // A command that picks one of several tracks may have picked the shortest.
    const wanted = had.length <= has.length ? had : [Math.min(...had)];
    for (const [at, expected] of wanted.entries()) {
      const seconds = has[at] ?? 0;
      if (!(seconds >= expected - toleranceSeconds)) return { seconds: rounded(seconds), expected: rounded(expected) };
    }
  }
  return null;
}
