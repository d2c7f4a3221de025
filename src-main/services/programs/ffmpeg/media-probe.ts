import * as z from 'zod/mini';
import type { FormatContext } from '../../files/pieces/file-format.ts';

export const isVideo = (path: string): boolean => /\.(mp4|m4v|mov|mkv|webm|avi|m2?ts|mpe?g|wmv|flv|3gp)$/i.test(path);
export const isAudio = (path: string): boolean => /\.(mp3|m4a|aac|wav|flac|ogg|opus|aiff?|mka)$/i.test(path);
export const isMp4 = (path: string): boolean => /\.(mp4|m4v|mov)$/i.test(path);
export const mainStream = (path: string): string => (isVideo(path) ? 'V:0' : 'a:0');

export const ffmpeg = ['ffmpeg', '-nostdin', '-v', 'error', '-y'];
const ffprobe = ['ffprobe', '-v', 'error'];

const text = z.optional(z.string());
const number = z.optional(z.number());
const tags = z.optional(z.record(z.string(), z.string()));
const mediaSchema = z.object({
  format: z.object({ start_time: text, duration: text, format_name: text, tags }),
  chapters: z.array(z.unknown()),
  streams: z.array(
    z.object({
      index: z.int(),
      codec_type: text,
      codec_name: text,
      disposition: z.record(z.string(), z.number()),
      width: number,
      height: number,
      pix_fmt: text,
      r_frame_rate: text,
      avg_frame_rate: text,
      sample_rate: text,
      channels: number,
      start_time: text,
      codec_tag_string: text,
      field_order: text,
      duration: text,
      nb_frames: text,
      tags,
      side_data_list: z.optional(z.array(z.object({ rotation: number, side_data_type: text, type: text }))),
    }),
  ),
});
export type Media = z.infer<typeof mediaSchema>;
export type Stream = Media['streams'][number];

export const probeCommand = (path: string): readonly string[] => [
  ...ffprobe,
  ...['-of', 'json', '-show_format', '-show_streams', '-show_chapters', path],
];
export const parseMedia = (json: string): Media => mediaSchema.parse(JSON.parse(json));

export const probeMedia = async (path: string, { run }: Pick<FormatContext, 'run'>): Promise<Media> =>
  parseMedia(await run(probeCommand(path)));

/** Cover art is a video stream too. */
export const isPicture = (stream: Stream): boolean =>
  stream.codec_type === 'video' && stream.disposition['attached_pic'] !== 1;

export const isInterlaced = (stream: Stream): boolean => /^[tb]{2}$/.test(stream.field_order ?? '');

export const flagsOf = ({ disposition }: Stream): string[] =>
  Object.keys(disposition).filter((flag) => disposition[flag] === 1);

export const tagOf = (owner: Pick<Stream, 'tags'>, name: string): string | undefined =>
  Object.entries(owner.tags ?? {}).find(([tag]) => tag.toLowerCase() === name.toLowerCase())?.[1];

/** FFmpeg reads the title of an MP4 track as `name`, if at all. */
export const titleOf = (stream: Stream): string | undefined => tagOf(stream, 'title') ?? tagOf(stream, 'name');

/** Tags that each muxer writes for itself. */
export const isMuxerTag = (tag: string): boolean =>
  /^(encoder|major_brand|minor_version|compatible_brands|duration)$/i.test(tag);

/** The streams that can be copied. FFmpeg writes the data streams for chapters and time codes anew. */
export const tracksOf = ({ streams }: Media): readonly Stream[] =>
  streams.filter(({ codec_type: type }) => type !== undefined && type !== 'data');

/** What streams must have in common to be parts or copies of one another. */
export function describeStreams(streams: readonly Stream[]): string {
  const describe = (stream: Stream): unknown[] => [
    ...[stream.codec_name, stream.width && `${stream.width}x${stream.height}`, stream.pix_fmt],
    ...[
      stream.sample_rate,
      stream.channels,
      ...(stream.side_data_list ?? []).map(({ rotation }) => rotation && `${rotation}°`),
    ],
  ];
  return streams.map((stream) => describe(stream).filter(Boolean).join(' ')).join(', ');
}

export interface Packet {
  readonly seconds: number;
  readonly duration: number;
  readonly bytes: number;
  readonly isKey: boolean;
  /** Only there to decode others, as at the ends of a video that was trimmed without encoding it again. */
  readonly isHidden: boolean;
}

export const isShown = ({ isHidden }: Packet): boolean => !isHidden;

export interface Scan {
  readonly packets: readonly Packet[];
  /** Includes the streams that start too late for a probe. */
  readonly streamCount: number;
  readonly errors: string;
}

/** Reads the packets of the main stream, in decoding order. */
export async function scanPackets(path: string, { run }: FormatContext): Promise<Scan> {
  let errors = '';
  const entries = ['-show_entries', 'packet=pts_time,duration_time,size,flags:format=nb_streams'];
  const listing = await run([...ffprobe, '-of', 'csv=p=0', '-select_streams', mainStream(path), ...entries, path], {
    onLog: (log) => void (errors = log),
  });
  const packets = [...listing.matchAll(/^([^,\n]+),([^,\n]+),(\d+),(\w+)/gm)].map((fields) =>
    toPacket(path, fields.slice(1)),
  );
  return { packets, errors, streamCount: Number(listing.slice(-20).trim().split('\n').at(-1)) };
}

export interface Listing {
  readonly packets: readonly Packet[];
  /** A line of the stream's header, such as `codec_id`. */
  readonly field: (name: string) => string | undefined;
}

/** FFmpeg's AV_PKT_FLAG_KEY and AV_PKT_FLAG_DISCARD. A listing omits the flags of a packet that has only the first. */
const packetFlags = { key: 1, discard: 4 };

/**
 * Reads the packets of each file's main stream. Starting FFmpeg takes longer than reading a piece, so one process lists all, and
 * also writes the file that the FFmpeg arguments `otherOutput` describe.
 */
export async function listPackets(
  paths: readonly string[],
  { run }: FormatContext,
  otherOutput: readonly string[] = [],
): Promise<readonly Listing[]> {
  const inputs = paths.flatMap((path) => ['-i', path]);
  const maps = paths.flatMap((path, at) => ['-map', `${at}:${mainStream(path)}`]);
  const listing = await run([...ffmpeg, ...inputs, ...maps, '-c', 'copy', '-f', 'framecrc', '-', ...otherOutput]);
  const header = new Map([...listing.matchAll(/^#(\w+ \d+): (.*)/gm)].map(([, key, value]) => [key, value]));
  const lines = Map.groupBy(
    listing.matchAll(/^(\d+), *-?\d+, *(-?\d+), *(\d+), *(\d+), \w+(?:, F=(\w+))?/gm),
    ([, stream]) => Number(stream),
  );
  return paths.map((_, at) => {
    const field = (name: string): string | undefined => header.get(`${name} ${at}`);
    const [numerator = NaN, denominator = NaN] = (field('tb') ?? '').split('/').map(Number);
    const toSeconds = (ticks = ''): number => (Number(ticks) * numerator) / denominator;
    const packets = (lines.get(at) ?? []).map(([, , pts, ticks, bytes, flags = packetFlags.key]) => ({
      seconds: toSeconds(pts),
      duration: toSeconds(ticks),
      bytes: Number(bytes),
      isKey: (Number(flags) & packetFlags.key) !== 0,
      isHidden: (Number(flags) & packetFlags.discard) !== 0,
    }));
    return { packets, field };
  });
}

/** Of all streams together. Encoders write a key frame at least every 250 frames. */
const sampledPackets = 1_200;

const sampleSchema = z.object({
  packets: z._default(
    z.array(z.object({ stream_index: z.int(), pts_time: text, duration_time: text, size: text, flags: z.string() })),
    [],
  ),
});

/** Like `probeMedia`, and reads the picture's first packets too. */
export async function probeStart(
  path: string,
  context: FormatContext,
  count = sampledPackets,
): Promise<{ readonly media: Media; readonly sample: readonly Packet[] }> {
  const entries = ['-show_entries', 'packet=stream_index,pts_time,duration_time,size,flags'];
  const json: unknown = JSON.parse(
    await context.run(probeCommand(path).toSpliced(-1, 0, ...entries, '-read_intervals', `%+#${count}`)),
  );
  const media = mediaSchema.parse(json);
  const picture = media.streams.find(isPicture)?.index;
  const sample = sampleSchema
    .parse(json)
    .packets.filter((packet) => packet.stream_index === picture)
    .map((packet) => toPacket(path, [packet.pts_time, packet.duration_time, packet.size, packet.flags]));
  // Several sound tracks leave too few packets for the picture.
  const isTooShort =
    count === sampledPackets && media.streams.length > 2 && sample.filter(({ isKey }) => isKey).length < 2;
  return isTooShort ? probeStart(path, context, count * media.streams.length) : { media, sample };
}

const toPacket = (path: string, [seconds, duration, bytes, flags = '']: readonly (string | undefined)[]): Packet => ({
  seconds: Number(seconds),
  duration: Number(duration) || 0,
  bytes: Number(bytes),
  isKey: flags.includes('K'),
  isHidden: isVideo(path) && flags.includes('D'),
});

/** When the first packet is shown, and when the last one ends. */
export const spanOf = (
  packets: readonly Pick<Packet, 'seconds' | 'duration'>[],
): { readonly start: number; readonly end: number } => ({
  start: packets.reduce((start, { seconds }) => Math.min(start, seconds), Infinity),
  end: packets.reduce((end, { seconds, duration }) => Math.max(end, seconds + duration), -Infinity),
});

/** How far the length of a result may be off. Containers do not reliably store how long the last frame lasts. */
export const lengthToleranceSeconds = 0.1;

export const parseClock = (clock = 'unknown'): number =>
  clock.split(':').reduce((sum, part) => 60 * sum + Number(part), 0);
