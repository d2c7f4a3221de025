import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { programName } from '../../../common/shell-scripts.ts';
import type { CutRequest } from '../../../files/pieces/file-format.ts';
import {
  isAudio,
  isInterlaced,
  isMp4,
  isPicture,
  isVideo,
  parseClock,
  spanOf,
  tracksOf,
  type Media,
  type Packet,
  type Scan,
  type Stream,
} from '../media-probe.ts';

/** FFmpeg's options that refer to times or frame numbers, combine streams, or change the file's structure. */
const wholeFileOption =
  /^-(ss|sseof|t|to|fs|[vad]?frames|itsoffset|itsscale|stream_loop|loop|r|fpsmax|target|shortest|filter_complex\w*|lavfi|filter_script|\/.*|pass|force_key_frames|copyts|output_ts_offset|skip_frame|discard|map_channel|frag_\w+|encryption_\w+)$/;
/** Video filters that treat every frame alike and alone. */
const frameFilter =
  /^(z?scale(_\w+)?|crop|pad|[hv]flip|transpose|rotate|format|set[sd]ar|setparams|null|copy|eq|hue|negate|curves|color(space|matrix|balance|levels|channelmixer|temperature)|lut(rgb|yuv|[13]d)?|tonemap|unsharp|cas|(box|g|avg|smart)blur|nlmeans|deband|delogo|drawbox|vignette|lenscorrection|sidedata|hw(up|down)load)$/;
/** Passes progressive frames on unchanged. */
const deinterlacer = /\b(bwdif|yadif)=mode=send_frame:deint=interlaced\b/;
/** The variables of a filter's expressions that count from the start of the file. */
const timeVariable = /\b(t|n|pts|pos|random)\b(?!=)/;
const losslessCodec = /^(pcm_\w+|flac|alac)$/;

type Option = readonly [name: string, value: string];

/** The options after `ffmpeg`, each with the word that follows it; null for another command. */
function ffmpegOptions(command: readonly string[]): readonly Option[] | null {
  const start = command.findIndex((word) => programName(word) === 'ffmpeg');
  return start < 0
    ? null
    : command.flatMap((word, at) =>
        at > start && word.startsWith('-') ? [[word, command[at + 1] ?? ''] as const] : [],
      );
}

/** Why the pieces of a video or recording are known to give another result than the whole; null if they are not. */
export function whyMediaWhole(source: string, media: Media, { results, command }: CutRequest): Text | null {
  const options = ffmpegOptions(command);
  const joinable = isVideo(source) ? /\.(mp4|m4v|mov|mkv|webm)$/i : /\.(wav|flac|aiff?)$/i;
  const other = results.find((path) => !joinable.test(path) && (options !== null || isVideo(path) || isAudio(path)));
  if (other !== undefined) return isAudio(other) ? msg('split.audioSeams') : msg('split.notJoinable', { name: other });
  if (results.some(isAudio)) {
    if (!losslessCodec.test(media.streams[0]?.codec_name ?? '')) return msg('split.audioSeams');
    if (media.streams.length > 1 || media.chapters.length > 0) return msg('split.moreThanOneTrack');
  }
  if (results.some(isVideo) && media.streams.filter(isPicture).length > 1) return msg('split.moreThanOneTrack');
  if (results.some(isVideo) && !tracksOf(media).every((track) => canCopy(track, source)))
    return msg('split.moreThanOneTrack');
  const [, otherInput] = new Map(options?.filter(([name]) => name === '-i').map((input) => [input[1], input])).values();
  const [name, value] = otherInput ?? options?.find((option) => needsWholeFile(option, media, isVideo(source))) ?? [];
  if (deinterlacer.test(value ?? '') && media.streams.some(isInterlaced)) return msg('split.interlaced');
  return name === undefined
    ? null
    : msg('split.wholeFileOption', { option: /^-(vn|shortest|copyts)$/.test(name) ? name : `${name} ${value}` });
}

/** Pieces are made of the packets that could be read, and so look complete. Only a task with the whole file notices a loss. */
export function whatPiecesWouldHide({ format, streams }: Media, { packets, streamCount, errors }: Scan): Text | null {
  const error = errors.split('\n').find((line) => line.startsWith(`[${format.format_name ?? ''} @`));
  if (error !== undefined)
    return msg('verify.damaged', {
      detail: error
        .replace(/^.*?\]/, '')
        .trim()
        .slice(0, 120),
    });
  if (streamCount > streams.length) return msg('split.moreThanOneTrack');
  const picture = streams.find(isPicture);
  const seconds = spanOf(packets).end;
  const expected = parseClock(picture?.duration ?? picture?.tags?.['DURATION']);
  // The last frame of a slide show may last as long as the others, whatever its packet says.
  const pause = packets.reduce(
    (most, packet, at) => Math.max(most, packet.seconds - (packets[at - 1] ?? packet).seconds),
    0,
  );
  return seconds > 0 && seconds + pause < expected - 1
    ? msg('verify.endsEarly', { seconds: Math.round(seconds), expected: Math.round(expected) })
    : null;
}

/** In a copy of a Matroska file, cover art would become a second video. */
const canCopy = (track: Stream, source: string): boolean =>
  track.codec_type === 'attachment' ||
  (track.codec_name !== undefined && (isMp4(source) || track.disposition['attached_pic'] !== 1));

function needsWholeFile([flag, value]: Option, media: Media, hasPicture: boolean): boolean {
  const [name = '', stream = ''] = flag.split(':');
  if (wholeFileOption.test(name)) return true;
  if (name === '-f') return !/^(mp4|mov|matroska|webm|wav|flac|aiff)$/.test(value);
  if (!hasPicture) return /^-(af|filter|ar)$/.test(name) || (/^-(c|a?codec)$/.test(name) && !losslessCodec.test(value));
  switch (name) {
    case '-vn':
      return true;
    case '-vf':
    case '-filter':
      return (
        stream !== 'a' &&
        !treatsFramesAlone(media.streams.some(isInterlaced) ? value : value.replace(deinterlacer, 'null'))
      );
    case '-movflags':
      return !/^(\+?(faststart|use_metadata_tags))+$/.test(value);
    // Only the first piece has other tracks than the picture, and none has data streams.
    case '-map':
      return value === '0'
        ? tracksOf(media).length < media.streams.length
        : !/^0:[vV](:0)?\??$|^0:[ast].*\?$|^-0:[astd]/.test(value);
    case '-map_metadata':
      return /:[scp]\b/.test(flag + value);
    default:
      return /^\d/.test(stream);
  }
}

function treatsFramesAlone(graph: string): boolean {
  const filters = graph.replace(/'[^']*'|\\./g, '').split(/[,;]/);
  return !timeVariable.test(graph) && filters.every((filter) => frameFilter.test(filter.replace(/=.*/s, '').trim()));
}

const copiesPicture = (options: readonly string[]): boolean =>
  options.findLast((option) => /^-(c|v?codec)(:[vV](:0)?|:0)? /.test(option))?.endsWith(' copy') === true;

/** Whether the command drops the frames that a piece hides. Copying keeps them, and other programs may show them. */
export function dropsHiddenFrames(media: Media, { command, results }: CutRequest): boolean {
  const options = ffmpegOptions(command)?.map((option) => option.join(' '));
  const picture = media.streams.find(isPicture);
  // An interlaced frame may take two packets, so that its pieces could not be checked.
  if (options === undefined || picture === undefined || isInterlaced(picture) || !results.some(isVideo)) return false;
  return (
    /^(h264|hevc)$/.test(picture.codec_name ?? '') &&
    !copiesPicture(options) &&
    !options.some((option) => /^-\w+_editlist /.test(option))
  );
}

/** Containers round times to a millisecond, or to 1/600 s. */
const roundingSeconds = 0.002;

/** Without a time base of its own, an encoder rounds times to the frame rate, which FFmpeg guesses anew for each piece. */
const keepTimes = [
  /^-(fps_mode(:v)?|vsync) (passthrough|0)$/,
  /^-enc_time_base(:v)? (-1|demux|1[/:]([6-9]\d\d|\d{4,}))$/,
];

/** Whether an encoder would repeat, drop or move frames to reach a constant rate. Which ones depends on all earlier frames. */
export function changesFrameTimes(media: Media, packets: readonly Packet[], { command }: CutRequest): boolean {
  const options = (ffmpegOptions(command) ?? []).map((option) => option.join(' '));
  if (copiesPicture(options) || keepTimes.every((needed) => options.some((option) => needed.test(option))))
    return false;
  const [frames = NaN, perSeconds = NaN] = (media.streams.find(isPicture)?.r_frame_rate ?? '').split('/').map(Number);
  const times = Float64Array.from(packets, ({ seconds }) => seconds).sort();
  return !times.every((time, at) => Math.abs(time - (times[0] ?? 0) - (at * perSeconds) / frames) < roundingSeconds);
}
