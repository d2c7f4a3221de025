import type { FormatContext } from '../../../files/pieces/file-format.ts';
import { ffmpeg } from '../media-probe.ts';

/**
 * Copies the picture of an HEVC piece with its parameter sets before each key frame, and returns the copy's name. A joined file
 * has only the header of its first piece, and versions of x265 write different ones. For H.264, FFmpeg does this when it joins.
 */
export async function withParameterSets(piece: string, { run }: FormatContext): Promise<string> {
  const copy = `sets-${piece}`;
  const tag = /\.mkv$/i.test(piece) ? [] : ['-tag:v', 'hev1', '-write_tmcd', '0'];
  await run([...ffmpeg, '-i', piece, '-map', '0:V:0', '-c', 'copy', '-bsf:v', 'hevc_mp4toannexb', ...tag, copy]);
  return copy;
}
