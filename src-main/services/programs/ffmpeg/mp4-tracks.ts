/** Which parts of a video an MP4 file can hold, and the FFmpeg options that keep them. */
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { distinctTexts, joined, phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { partsPerRemark } from '../checks/common-checks.ts';
import { flagsOf, isMuxerTag, isPicture, tagOf, titleOf, type Media, type Stream } from './media-probe.ts';

/** Whether a command asks to be fitted to each video. For FFmpeg the mark only deletes a tag that no file has. */
export const isFitted = (argv: readonly string[]): boolean => argv[0] === 'ffmpeg' && argv.includes('skein_fit=');

const textSubtitle = /^(subrip|srt|ass|ssa|webvtt|mov_text|text|eia_608|microdvd|sami|subviewer)$/;
const undecodableSound = /^(unknown|none|apple_apac|ac4|mpegh_3d_audio)$/;
const aacChannelsMax = 8;
/** The tags that fit into the list that players read. */
const playerTag =
  /^(creation_time|timecode|location(-\w+)?|title|(album_)?artist|album|composer|date|comment|genre|copyright|grouping|lyrics|description|synopsis|show|episode_(id|sort)|season_number|network|keywords|media_type|hd_video|gapless_playback|compilation|track|disc)$/i;
/** MP4 files get these flags from FFmpeg 5 on. */
const roleFlag = /^(forced|comment|dub|hearing_impaired|visual_impaired|captions|descriptions)$/;

/** A motion photo has its stills in a second, larger track, which may also be marked as the default. */
const stillFramesMax = 10;

/** The picture that a player shows: a track that moves, then a default one, and of those the largest. */
export function mainPicture({ streams }: Media): Stream | undefined {
  const frames = (stream: Stream): number => Number(stream.nb_frames ?? tagOf(stream, 'number_of_frames')) || Infinity;
  const rank = ({ disposition, width = 0, height = 0 }: Stream): number =>
    (disposition['default'] ?? 0) * 1e9 + width * height;
  const pictures = streams.filter(isPicture);
  const most = Math.max(...pictures.map(frames));
  const isStill = (stream: Stream): boolean => frames(stream) < most && frames(stream) <= stillFramesMax;
  return pictures.filter((stream) => !isStill(stream)).sort((one, other) => rank(other) - rank(one))[0];
}

/** Returns the output options for everything but the picture's encoding, and what is left out. */
export function mp4Tracks(
  media: Media,
  writesRoles: boolean,
): { readonly options: readonly string[]; readonly lost: readonly Text[] } {
  // The other list takes any tag, but no cover art.
  const hasOwnTags = Object.keys(media.format.tags ?? {}).some((tag) => !isMuxerTag(tag) && !playerTag.test(tag));
  const picture = mainPicture(media);
  const ofType = (type: string, fits: (codec: string, stream: Stream) => boolean): Stream[] =>
    media.streams.filter((stream) => stream.codec_type === type && fits(stream.codec_name ?? 'unknown', stream));
  const kept = [
    ...(picture === undefined ? [] : [picture]),
    ...ofType(
      'audio',
      (codec, { channels = 0 }) => !undecodableSound.test(codec) && channels > 0 && channels <= aacChannelsMax,
    ),
    ...ofType('subtitle', (codec) => textSubtitle.test(codec)),
    ...ofType('video', (codec, stream) => !isPicture(stream) && !hasOwnTags && /^(mjpeg|png|bmp)$/.test(codec)),
  ];
  const location = tagOf(media.format, 'location') ?? tagOf(media.format, 'com.apple.quicktime.location.ISO6709');
  const options = [
    ...kept.flatMap(trackOptions),
    ...(location === undefined ? [] : ['-metadata', `location=${location}`]),
    ...headerTags(media),
    ...['-movflags', hasOwnTags ? '+faststart+use_metadata_tags' : '+faststart'],
  ];
  const lost = media.streams.flatMap((stream) =>
    kept.includes(stream) ? lostDetails(stream, writesRoles) : lostTrack(stream, media),
  );
  return { options, lost };
}

/** Newer FFmpeg reads a tag that is both in the header and in the list of tags as `a;a`, which is no date. */
export const headerTags = ({ format }: Media): readonly string[] => [
  ...['major_brand', 'minor_version', 'compatible_brands'].flatMap((tag) => ['-metadata', `${tag}=`]),
  ...['-metadata', `creation_time=${tagOf(format, 'creation_time')?.split(';')[0] ?? ''}`],
];

function trackOptions(stream: Stream, at: number): readonly string[] {
  const title = titleOf(stream);
  const flags = flagsOf(stream);
  // MP4 knows these two roles only as pairs of flags.
  if (flags.includes('hearing_impaired')) flags.push('captions');
  if (flags.includes('visual_impaired')) flags.push('descriptions');
  return [
    ...['-map', `0:${stream.index}`, `-disposition:${at}`, flags.join('+') || '0'],
    // Players differ in which of the two they show.
    ...(title === undefined
      ? []
      : ['title', 'handler_name'].flatMap((tag) => [`-metadata:s:${at}`, `${tag}=${title}`])),
    ...(flags.includes('attached_pic') ? [`-c:${at}`, 'copy'] : []),
    // Apple's decoders know only AAC's standard layouts.
    ...(stream.channels === 6 ? [`-filter:${at}`, 'aformat=channel_layouts=5.1'] : []),
    // In microseconds, a pause of 36 minutes between two subtitles overflows.
    ...(stream.codec_type === 'subtitle' ? [`-time_base:${at}`, '1/1000'] : []),
  ];
}

function describe(stream: Stream): string {
  const codec = stream.codec_type === 'data' ? /^\w+/.exec(stream.codec_tag_string ?? '')?.[0] : undefined;
  const details = [codec ?? stream.codec_name ?? stream.codec_tag_string, tagOf(stream, 'language'), titleOf(stream)];
  return readableName(
    (tagOf(stream, 'filename') ?? details.filter((each) => each && each !== 'und').join(', ')).slice(0, 50),
  );
}

function lostDetails(stream: Stream, writesRoles: boolean): readonly Text[] {
  const track = describe(stream);
  const flags = flagsOf(stream).filter(
    (flag) => !/^(default|attached_pic)$/.test(flag) && !(writesRoles && roleFlag.test(flag)),
  );
  return [
    ...(/^(ass|ssa)$/.test(stream.codec_name ?? '') ? [msg('split.lostStyling', { track })] : []),
    ...(flags.length === 0 ? [] : [msg('split.lostFlags', { roles: flags.join('+'), track })]),
  ];
}

/** Every clip of an iPhone or a Pixel has such tracks. */
const sensorData = msg('verify.sensorData');

/** Names a track that is left out, unless FFmpeg writes its content anew or it has none. */
export function lostTrack(stream: Stream, { chapters }: Media): readonly Text[] {
  const type = stream.codec_type;
  const track = describe(stream);
  if (isPicture(stream)) return [msg('split.lostVideo', { track })];
  if (type === 'audio') return [msg('split.lostSound', { track })];
  if (type === 'subtitle') return [msg('split.lostSubtitles', { track })];
  if (type === 'video' || type === 'attachment') return [msg('split.lostAttachment', { track })];
  const tag = stream.codec_tag_string;
  if (tag === 'mebx' || tag === 'mett') return [sensorData];
  const isRedundant =
    tag === 'tmcd' || (tag === 'text' && chapters.length > 0) || stream.codec_name === 'dvd_nav_packet';
  return isRedundant ? [] : [msg('split.lostData', { track })];
}

export const lossRemarks = (path: string, lost: readonly Text[]): readonly Text[] =>
  describeLosses(lost).map((text) => phrase`${readableName(path)}: ${text}`);

export function describeLosses(lost: readonly Text[]): readonly Text[] {
  const groups = Map.groupBy(distinctTexts(lost.filter((part) => part !== sensorData)), (_, at) =>
    Math.floor(at / partsPerRemark),
  );
  const losses = [...groups.values()].map((parts) => msg('split.notInMp4', { parts: joined(parts, ', ') }));
  return lost.includes(sensorData) ? [...losses, sensorData] : losses;
}
