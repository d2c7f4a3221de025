import { extname, join } from 'node:path';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import { ffmpeg, isVideo, mainStream, type Media } from '../media-probe.ts';
import { replacePicture } from './replace-picture.ts';

export async function withTracks(
  source: string,
  picture: string,
  offset: number,
  context: FormatContext,
  media?: Media,
): Promise<string> {
  const target = join(context.folder, `first${extname(picture)}`);
  await replacePicture(source, ['-itsoffset', offset.toFixed(6), '-i', picture], target, context, media);
  return target;
}

export const streamsOf = (source: string, leavesSound: boolean): readonly string[] => [
  '-i',
  source,
  '-map',
  `0:${mainStream(source)}`,
  ...(isVideo(source) && !leavesSound ? ['-map', '0:a?'] : []),
  '-c',
  'copy',
];

/** A time code would become a second track, which shifts the start of the picture. */
export const withoutTimeCode = ['-metadata', 'timecode=', '-metadata:s', 'timecode='];

/** Cuts before the packets with these numbers, counted from where `seek` leads. Returns the paths of the pieces. */
export async function segment(
  source: string,
  {
    cuts,
    leavesSound,
    seek = [],
    limit = [],
  }: { cuts: readonly number[]; leavesSound: boolean; seek?: readonly string[]; limit?: readonly string[] },
  { folder, run }: FormatContext,
  onClosed?: (path: string) => void,
): Promise<readonly string[]> {
  const listing = await run(
    [
      ...[...ffmpeg, ...seek, ...streamsOf(source, leavesSound), ...limit, '-map_chapters', '-1'],
      ...withoutTimeCode,
      ...['-f', 'segment', '-segment_frames', cuts.join(), '-reset_timestamps', '1'],
      ...['-segment_list', 'pipe:1', '-segment_list_type', 'flat'],
      `%05d${extname(source).toLowerCase()}`,
    ],
    { onLine: (name) => onClosed?.(join(folder, name)) },
  );
  return (listing.match(/\S+/g) ?? []).map((name) => join(folder, name));
}
