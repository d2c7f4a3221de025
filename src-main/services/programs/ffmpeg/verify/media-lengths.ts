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
      ...{ index: z.int(), codec_type: text, duration: text },
      disposition: z.record(z.string(), z.number()),
      tags: z.optional(z.record(z.string(), z.string())),
    }),
  ),
});

interface Track {
  readonly index: number;
  readonly type: string | undefined;
  /** NaN if unknown. */
  readonly seconds: number;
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
    .map(({ index, codec_type: type, duration, tags }) => ({
      ...{ index, type },
      seconds: parseClock(duration ?? tags?.['DURATION'] ?? format.duration),
    }));
  return { path, tracks, seconds: isEstimate ? NaN : Number(format.duration) };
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
    { first: number; last: number; sum: number; previous: number; longestStep: number }
  >();
  let end = 0;
  for (const [, index, pts, dts, duration, flags = ''] of listing.matchAll(/^(\d+),(.+?),(.+?),(.+?),(\w+)/gm)) {
    const [time, seconds] = [Number(pts === 'N/A' ? dts : pts), Number(duration) || 0];
    // Discarded packets, and those before the first key frame, are never shown.
    if (Number.isNaN(time) || flags.includes('D') || !(counted.has(Number(index)) || flags.includes('K'))) continue;
    const track = counted.get(Number(index)) ?? { first: time, last: time, sum: 0, previous: 0, longestStep: 0 };
    track.longestStep = Math.max(track.longestStep, time - track.last);
    track.last = Math.max(track.last, time);
    // MP4 stores a gap in the sound as one long packet.
    track.sum += Math.min(seconds, track.previous);
    track.previous = seconds;
    counted.set(Number(index), track);
    // The last frame of a slide show may last as long as the others, whatever its packet says.
    end = Math.max(end, time + Math.max(seconds, track.longestStep));
  }
  const isSource = stated.path === source;
  if (isSource && end < stated.seconds - 2 * toleranceSeconds)
    damaged(msg('verify.endsEarly', { seconds: rounded(end), expected: rounded(stated.seconds) }));
  const tracks = stated.tracks.map((track) => {
    const { first = 0, last = 0, sum = 0 } = counted.get(track.index) ?? {};
    // A result need not keep the jumps in the timestamps of its source.
    return { ...track, seconds: (isSource ? Math.min : Math.max)(last - first, sum || last - first) };
  });
  return { ...stated, tracks };
}

const rounded = (seconds: number): number => Math.round(10 * seconds) / 10;

export const lengthsOf = ({ tracks }: MediaLengths, type: string): readonly number[] =>
  tracks.flatMap((track) => (track.type === type ? track.seconds : []));

/** The first track of these types that is not known to be as long in the result as in the source. */
export function findShortTrack(
  source: MediaLengths,
  result: MediaLengths,
  types: readonly string[],
): { readonly seconds: number; readonly expected: number } | null {
  for (const type of types) {
    const [had, has] = [lengthsOf(source, type), lengthsOf(result, type)];
    // A command that picks one of several tracks may have picked the shortest.
    const wanted = had.length <= has.length ? had : [Math.min(...had)];
    for (const [at, expected] of wanted.entries()) {
      const seconds = has[at] ?? 0;
      if (!(seconds >= expected - toleranceSeconds)) return { seconds: rounded(seconds), expected: rounded(expected) };
    }
  }
  return null;
}
