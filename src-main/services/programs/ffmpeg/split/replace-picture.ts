import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import {
  describeStreams,
  ffmpeg,
  flagsOf,
  isMp4,
  isMuxerTag,
  isPicture,
  probeMedia,
  tagOf,
  titleOf,
  tracksOf,
  type Media,
  type Stream,
} from '../media-probe.ts';
import { headerTags } from '../mp4-tracks.ts';

const syncToleranceSeconds = 0.03;

/**
 * Writes a copy of the video `original` with another picture, which the FFmpeg arguments `pictureInput` open. Nothing is encoded.
 * Throws a FailureError unless the copy has the same tracks, chapters and tags.
 */
export async function replacePicture(
  original: string,
  pictureInput: readonly string[],
  target: string,
  context: FormatContext,
  probed?: Media,
): Promise<void> {
  const media = probed ?? (await probeMedia(original, context));
  const maps = tracksOf(media).flatMap((stream, at) => {
    return [
      ...['-map', isPicture(stream) ? '0:V:0' : `1:${stream.index}`],
      ...[`-map_metadata:s:${at}`, `1:s:${stream.index}`, `-disposition:${at}`, flagsOf(stream).join('+') || '0'],
      ...(isMp4(target) ? mp4Options(stream, at) : []),
    ];
  });
  const copy = [
    ...ffmpeg,
    ...pictureInput,
    '-i',
    original,
    ...maps,
    '-c',
    'copy',
    '-map_metadata',
    '1',
    '-map_chapters',
    '1',
    ...['-max_muxing_queue_size', '99999'],
  ];
  // MP4 has two ways to store tags. Players read the first; only the second holds all that phones write.
  const variants = isMp4(target)
    ? ['+faststart', '+faststart+use_metadata_tags'].map((flags) => [...headerTags(media), '-movflags', flags])
    : [[]];
  let lost = '';
  for (const flags of variants) {
    await context.run([...copy, ...flags, target]);
    lost = differences(media, await probeMedia(target, context)).join(', ');
    if (lost === '') return;
  }
  throw failureError('precondition-failed', msg('split.notCopied', { lost }), msg('split.runWhole'));
}

/** What FFmpeg does not carry from one MP4 file to the next by itself. */
function mp4Options(stream: Stream, at: number): readonly string[] {
  const handler = tagOf(stream, 'handler_name') ?? '';
  const title = titleOf(stream) ?? (/handle|media/i.test(handler) ? '' : handler);
  return [`-metadata:s:${at}`, `title=${title}`, ...(stream.codec_tag_string === 'hvc1' ? [`-tag:${at}`, 'hvc1'] : [])];
}

/** NaN if there is no sound. */
const soundDelay = ({ streams }: Media): number =>
  Number(streams.find((stream) => stream.codec_type === 'audio')?.start_time) -
  Number(streams.find(isPicture)?.start_time);

function differences(original: Media, copy: Media): readonly string[] {
  const tags = ({ format }: Media): string[] => Object.keys(format.tags ?? {}).map((tag) => tag.toLowerCase());
  const tracks = describeStreams(tracksOf(original));
  return [
    ...(tracks === describeStreams(tracksOf(copy)) ? [] : [tracks]),
    ...(original.chapters.length === copy.chapters.length ? [] : ['chapters']),
    ...(Math.abs(soundDelay(original) - soundDelay(copy)) > syncToleranceSeconds ? ['start_time'] : []),
    ...tags(original).filter((tag) => !isMuxerTag(tag) && !tags(copy).includes(tag)),
  ];
}
