import { readdir, stat, writeFile } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { checkPieceCount, type CutRequest, type FileFormat, type FormatContext } from './file-format.ts';

export const isVideo = (path: string): boolean => /\.(mp4|m4v|mov|mkv|webm|avi|m2?ts|mpe?g|wmv|flv)$/i.test(path);
export const isAudio = (path: string): boolean => /\.(mp3|m4a|aac|wav|flac|ogg|opus|aiff?|mka)$/i.test(path);

const ffmpeg = ['ffmpeg', '-nostdin', '-v', 'error'];
const ffprobe = ['ffprobe', '-v', 'error', '-of', 'csv=p=0'];
/** Shorter pieces cost more to start than they gain. */
const partSecondsMin = 5;

interface Packet {
  readonly seconds: number;
  readonly bytes: number;
  readonly isKey: boolean;
  /** Only there to decode others, as at the ends of a video that was trimmed without encoding it again. */
  readonly isHidden: boolean;
}

/** Video and audio, cut and joined by FFmpeg without encoding the picture again. */
export const mediaFormat: FileFormat = {
  units: ['seconds', 'bytes', 'parts'],

  async cut(source, { size, makesVideo }, { folder, run, remark }) {
    const stream = isVideo(source) ? 'V:0' : 'a:0';
    const listing = await run([
      ...ffprobe,
      '-select_streams',
      stream,
      '-show_entries',
      'packet=pts_time,size,flags',
      source,
    ]);
    const packets = [...listing.matchAll(/^([^,\n]+),(\d+),(\w+)/gm)].map(([, seconds, bytes, flags = '']) => ({
      ...{ seconds: Number(seconds), bytes: Number(bytes) },
      ...{ isKey: flags.includes('K'), isHidden: isVideo(source) && flags.includes('D') },
    }));
    const cuts = chooseCuts(packets, size);
    if (cuts.length === 0) {
      if (size.unit !== 'parts') remark(msg('split.noCutPoint', { name: basename(source) }));
      return { pieces: [] };
    }
    checkPieceCount(cuts.length + 1);
    // Sound that is encoded in pieces has a gap at every seam, so it stays behind and is added whole.
    const leavesSound = isVideo(source) && makesVideo;
    await run([
      ...[...ffmpeg, '-i', source, '-map', `0:${stream}`, ...(isVideo(source) && !leavesSound ? ['-map', '0:a?'] : [])],
      ...[
        '-map_chapters',
        '-1',
        '-c',
        'copy',
        '-f',
        'segment',
        '-segment_frames',
        cuts.join(),
        '-reset_timestamps',
        '1',
      ],
      `%05d${extname(source).toLowerCase()}`,
    ]);
    const pieces = (await readdir(folder)).sort().map((name) => join(folder, name));
    if (!leavesSound) return { pieces };
    const origin = Number(await run([...ffprobe, '-show_entries', 'format=start_time', source])) || 0;
    return { pieces, starts: [0, ...cuts].map((at) => (packets[at]?.seconds ?? 0) - origin) };
  },

  async join(pieces, target, { source, starts }, context) {
    const { folder, run } = context;
    const times = isVideo(target) && starts?.length === pieces.length ? starts : [];
    // The source's times keep rounding errors in the pieces' durations from adding up.
    const entries = pieces.map((piece, at) => {
      const [from = 0, to] = [times[at], times[at + 1]];
      return `file ${piece}\n${to === undefined ? '' : `duration ${(to - from).toFixed(6)}\n`}`;
    });
    await writeFile(join(folder, 'list'), entries.join(''));
    const joined = ['-f', 'concat', '-i', 'list'];
    const output = [...(isMp4(target) ? ['-movflags', '+faststart'] : []), target];
    // Copied FLAC frames would keep the numbers and the length of their pieces.
    const codec = /\.flac$/i.test(target) ? [] : ['-c', 'copy'];
    if (times[0] === undefined) return void (await run([...ffmpeg, ...joined, ...codec, ...output]));
    const now = await stat(source.absolute).catch(() => null);
    if (now?.size !== source.bytes)
      throw new FailureError(fail('not-found', msg('split.sourceGone', { path: source.absolute })).failure);
    await run([
      ...[
        ...ffmpeg,
        '-itsoffset',
        times[0].toFixed(6),
        ...joined,
        '-i',
        source.absolute,
        '-map',
        '0:V:0',
        '-c:0',
        'copy',
      ],
      ...[
        ...(await otherTracks(source.absolute, target, context)),
        '-map_metadata',
        '1',
        '-map_chapters',
        '1',
        ...output,
      ],
    ]);
  },
};

const isMp4 = (path: string): boolean => /\.(mp4|m4v|mov)$/i.test(path);

/**
 * The packets at which pieces start. A key frame qualifies only if no later packet is shown before it: in an open group of
 * pictures those need the previous piece, and would be lost.
 */
function chooseCuts(packets: readonly Packet[], { unit, amount }: CutRequest['size']): readonly number[] {
  if (packets[0]?.isKey !== true || packets.some(({ seconds, isHidden }) => isHidden || Number.isNaN(seconds)))
    return [];
  const clean = new Set<Packet>();
  let earliest = Infinity;
  for (const packet of packets.toReversed()) {
    if (packet.isKey && packet.seconds < earliest) clean.add(packet);
    earliest = Math.min(earliest, packet.seconds);
  }
  const end = packets.at(-1)?.seconds ?? 0;
  const step = unit === 'parts' ? Math.max(partSecondsMin, (end - earliest) / amount) : amount;
  const cuts: number[] = [];
  let [bytes, next] = [0, step];
  for (const [at, packet] of packets.entries()) {
    const position = unit === 'bytes' ? bytes : packet.seconds - earliest + 0.001;
    if (position >= next && clean.has(packet) && end - packet.seconds > 0.5) {
      cuts.push(at);
      next = (Math.floor(position / step) + 1) * step;
    }
    bytes += packet.bytes;
  }
  return cuts;
}

/** FFmpeg's options that add the source's sound and subtitles: copied if players expect them in the target, else converted. */
async function otherTracks(source: string, target: string, { run, remark }: FormatContext): Promise<readonly string[]> {
  const container = isMp4(target)
    ? { copies: /^(aac|mp3|mov_text)$/, subtitles: 'mov_text' }
    : /\.webm$/i.test(target)
      ? { copies: /^(opus|vorbis|webvtt)$/, subtitles: 'webvtt' }
      : /\.mkv$/i.test(target)
        ? { copies: /^(?!mov_text|pcm_bluray|pcm_dvd)/, subtitles: 'srt' }
        : { copies: /^$/, subtitles: null };
  const listing = await run([...ffprobe, '-show_entries', 'stream=index,codec_name,codec_type', source]);
  const tracks: string[][] = [];
  // A transport stream lists its tracks twice.
  for (const line of new Set(listing.match(/^\d+,\w+,(audio|subtitle)/gm))) {
    const [index = '', codec = '', type] = line.split(',');
    const map = ['-map', `1:${index}`];
    const codecOption = `-c:${tracks.length + 1}`;
    if (container.copies.test(codec)) tracks.push([...map, codecOption, 'copy']);
    else if (type === 'audio' && codec !== 'unknown') tracks.push(map);
    else if (container.subtitles !== null && /^(subrip|ass|ssa|webvtt|mov_text|text)$/.test(codec))
      tracks.push([...map, codecOption, container.subtitles]);
    else remark(msg('split.trackDropped', { index, codec }));
  }
  return tracks.flat();
}
