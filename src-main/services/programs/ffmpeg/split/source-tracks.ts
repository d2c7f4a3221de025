import { stat } from 'node:fs/promises';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SplitFile } from '../../../../formats/job-inputs.ts';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import { ffmpeg, isMp4, probeMedia } from '../media-probe.ts';

/** Finishes a job that was submitted before level 35, whose pieces have only the picture. */
export async function addSourceTracks(
  { source }: SplitFile,
  pictureInput: readonly string[],
  target: string,
  context: FormatContext,
): Promise<void> {
  if ((await stat(source.absolute).catch(() => null))?.size !== source.bytes)
    throw failureError('not-found', msg('split.sourceGone', { path: source.absolute }));
  const maps = ['-map', '0:V:0', '-c:0', 'copy', ...(await otherTracks(source.absolute, target, context))];
  await context.run([
    ...ffmpeg,
    ...pictureInput,
    '-i',
    source.absolute,
    ...maps,
    '-map_metadata',
    '1',
    '-map_chapters',
    '1',
    target,
  ]);
}

/** FFmpeg's options that add the source's sound and subtitles: copied if players expect them in the target, else converted. */
async function otherTracks(source: string, target: string, context: FormatContext): Promise<readonly string[]> {
  const container = isMp4(target)
    ? { copies: /^(aac|mp3|mov_text)$/, subtitles: 'mov_text' }
    : /\.webm$/i.test(target)
      ? { copies: /^(opus|vorbis|webvtt)$/, subtitles: 'webvtt' }
      : /\.mkv$/i.test(target)
        ? { copies: /^(?!mov_text|pcm_bluray|pcm_dvd)/, subtitles: 'srt' }
        : { copies: /^$/, subtitles: null };
  const tracks: string[][] = [];
  for (const { index, codec_name: codec = 'unknown', codec_type: type } of (await probeMedia(source, context))
    .streams) {
    if (type !== 'audio' && type !== 'subtitle') continue;
    const map = ['-map', `1:${index}`];
    const codecOption = `-c:${tracks.length + 1}`;
    if (container.copies.test(codec)) tracks.push([...map, codecOption, 'copy']);
    else if (type === 'audio' && codec !== 'unknown') tracks.push(map);
    else if (container.subtitles !== null && /^(subrip|ass|ssa|webvtt|mov_text|text)$/.test(codec))
      tracks.push([...map, codecOption, container.subtitles]);
    else context.remark(msg('split.trackDropped', { index, codec }));
  }
  return tracks.flat();
}
