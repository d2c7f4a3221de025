/** What a conversion loses of a recording, beyond the tracks that its format cannot hold. */
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { parseMedia, probeCommand, tagOf, type Media } from '../media-probe.ts';
import { lostTrack, mainPicture } from '../mp4-tracks.ts';
import type { Conversion } from '../../conversion.ts';
import { openBytes } from '../../checks/file-bytes.ts';

export const lossesInLog = (log: string, hasPicture: boolean): readonly Text[] => [
  ...(log.includes('New audio stream') ? [msg('verify.lateSound')] : []),
  ...(hasPicture && log.includes('New subtitle stream') ? [msg('verify.lateSubtitles')] : []),
  ...(log.includes('Invalid UTF-8 in decoded subtitles') ? [msg('verify.notUtf8')] : []),
];

/** The audio tracks that FFmpeg's log lists but does not map. */
export async function unusedSound({ probe, source }: Conversion, log: string): Promise<readonly Text[]> {
  const used = new Set([...log.matchAll(/^ +Stream #0:(\d+) (?:\(\w+\) )?->/gm)].map(([, index]) => Number(index)));
  const [input = ''] = log.split(/^(?:Stream mapping:|Output #0)/m);
  if ([...input.matchAll(/: Audio: /g)].length < 2) return [];
  const probed = await probe(probeCommand(source));
  if (probed?.exitCode !== 0) return [];
  const media = parseMedia(probed.stdout);
  return media.streams.flatMap((stream) =>
    stream.codec_type === 'audio' && !used.has(stream.index) ? lostTrack(stream, media) : [],
  );
}

/** How user data starts in a picture's stream. ffprobe does not report it reliably. */
const avchdMark = Buffer.from('\x9a\x66MDPM', 'latin1');
const captionsMark = 'GA94\x03';
/** Nor does it report Apple's spatial video, or Samsung's slow motion. */
const spatialMarks = ['vexu\0\0', 'hvcC'];
const slowMotionMarks = ['SlowMotion_Data', 'SlowMotion_Edit_Data'];

/** What is lost inside the tracks that an MP4 file with this codec keeps. */
export async function lossesInTracks(conversion: Conversion, media: Media, codec: string): Promise<readonly Text[]> {
  const picture = mainPicture(media);
  if (picture === undefined) return [];
  await using file = await openBytes(await conversion.locate(conversion.source));
  const head = await file.read(0, Math.min(file.size, 4 * 1_024 ** 2));
  // An MP4 file has its header at one of its ends.
  const ends = [head, await file.tail(head.length)];
  const hasMark = (mark: string): boolean => ends.some((bytes) => bytes.includes(mark));
  const isProjected = picture.side_data_list?.some(
    ({ side_data_type: kind = '', type }) => /Stereo 3D|Spherical/.test(kind) && type !== '2D',
  );
  const hasAlpha =
    /^(yuva|gbrap|argb|abgr|rgba|bgra)/.test(picture.pix_fmt ?? '') || tagOf(picture, 'alpha_mode') === '1';
  const losesDate =
    tagOf(media.format, 'creation_time') === undefined &&
    (picture.codec_name === 'dvvideo' || head.includes(avchdMark));
  return [
    ...(isProjected === true || spatialMarks.every(hasMark) ? [msg('verify.projection')] : []),
    ...(slowMotionMarks.some(hasMark) ? [msg('verify.slowMotion')] : []),
    ...(hasAlpha ? [msg('verify.transparency')] : []),
    ...(losesDate ? [msg('verify.streamDate')] : []),
    // x264 carries them over.
    ...(head.includes(captionsMark) && codec !== 'h264' ? [msg('verify.captions')] : []),
    ...((await hasOverlappingSubtitles(conversion, media)) ? [msg('verify.overlapping')] : []),
  ];
}

const unnoticedOverlapSeconds = 0.25;

/** In MP4, a subtitle ends when the next one starts. */
async function hasOverlappingSubtitles({ probe, source }: Conversion, { streams }: Media): Promise<boolean> {
  const ends = new Map(
    streams
      .filter(({ codec_name: codec = '' }) => /^(subrip|ass|ssa|webvtt)$/.test(codec))
      .map(({ index }) => [index, -Infinity]),
  );
  if (ends.size === 0) return false;
  const entries = ['-select_streams', 's', '-show_entries', 'packet=stream_index,pts_time,duration_time'];
  const listing = await probe(['ffprobe', '-v', 'error', '-of', 'csv=p=0', ...entries, source]);
  for (const line of listing?.stdout.split('\n') ?? []) {
    const [index = NaN, start = NaN, seconds = 0] = line.split(',').map(Number);
    const end = ends.get(index);
    if (end === undefined || Number.isNaN(start)) continue;
    if (start < end - unnoticedOverlapSeconds) return true;
    ends.set(index, start + seconds);
  }
  return false;
}
