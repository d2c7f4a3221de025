import type { ExecutableVersionProbe } from '../../../ports/executable-version.ts';
import { lastMatch } from '../../common/last-match.ts';
import type { OutputSample, Program } from '../program.ts';
import { mediaFormat } from './split/media-format.ts';
import { toneMapPlaceholder } from './tone-mapping.ts';
import { verifyMedia } from './verify/verify-media.ts';

/** Patterns for the encoders that the recipes use for a format. */
const encoders: Readonly<Record<string, string>> = {
  mp3: 'libmp3lame',
  m4a: 'aac',
  h264: 'libx264',
  hevc: 'libx265',
  av1: '(libsvtav1|libaom-av1)',
};

/** For Full HD. */
const encoderMegabytes = new Map(Object.entries({ h264: 600, libx264: 600, hevc: 900, av1: 1_200 }));

export const ffmpegProgram: Program = {
  name: 'ffmpeg',
  installation: {
    title: 'FFmpeg',
    apt: 'ffmpeg',
    brew: 'ffmpeg',
    winget: 'Gyan.FFmpeg',
    companions: ['ffprobe'],
    download: { packages: ['ffmpeg=*=gpl*'], megabytes: 160 },
  },
  versionArgument: '-version',
  unreadableInput: /invalid data found|error opening input|moov atom|corrupt/i,
  features: {
    usual: 'h264',
    test: (encoder) => ({
      argv: ['ffmpeg', '-hide_banner', '-encoders'],
      line: ` \\S{6} ${encoders[encoder] ?? encoder} `,
    }),
  },
  peakMegabytes: (features) => Math.max(50, ...features.map((feature) => encoderMegabytes.get(feature) ?? 0)),
  placeholders: [toneMapPlaceholder],
  adaptCommand,
  progress,
  format: mediaFormat,
  verify: verifyMedia,
};

/** FFmpeg renamed `-vsync` in 5.1 and has since removed it, so no spelling works on all machines. */
async function adaptCommand(argv: readonly string[], versionOf: ExecutableVersionProbe): Promise<readonly string[]> {
  const isOld = argv.includes('-fps_mode') && /^(4\.|5\.0)/.test((await versionOf('ffmpeg')) ?? '');
  return isOld ? argv.map((word) => (word === '-fps_mode' ? '-vsync' : word)) : argv;
}

/** Compares `time=00:00:17.50 bitrate=…` with the `Duration: 00:01:23.45, …` of the longest input. */
function progress({ begin, end }: OutputSample): number | null {
  const at = lastMatch(end, /\btime=(\d+):(\d\d):(\d\d\.\d+) bitrate=/g);
  if (at === null) return null;
  const lengths = [...begin.matchAll(/^ *Duration: (\d+):(\d\d):(\d\d\.\d+),/gm)].map(secondsOf);
  return lengths.length === 0 ? null : (100 * secondsOf(at)) / Math.max(...lengths);
}

const secondsOf = ([, hours, minutes, seconds]: readonly string[]): number =>
  3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
