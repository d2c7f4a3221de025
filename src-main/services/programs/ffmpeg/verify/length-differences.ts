/** Names what was written less than the source states. An intact file can be the cause, so none of this fails a task. */
import { distinctTexts, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { rounded, type MediaLengths, type Track } from './media-lengths.ts';

/** Encoders pad sound, and containers round the last frame. */
const toleranceOf = (seconds: number): number => Math.min(0.5, Math.max(0.2, seconds / 10));
/** A recording may stop within a frame. */
const lostFramesMax = 2;

interface Lengths {
  readonly source: MediaLengths;
  readonly result: MediaLengths;
  /** Reads the whole source, so it is called only where the headers differ. */
  readonly countSource: () => Promise<MediaLengths>;
  /** Whether the command writes each frame that it decodes. */
  readonly keepsFrames: boolean;
}

/** `log` tells which track has become which. */
export async function lengthDifferences(
  log: string,
  { source, result, countSource, keepsFrames }: Lengths,
): Promise<readonly Text[]> {
  const differences: Text[] = [];
  for (const [, from, to] of log.matchAll(/^ +Stream #0:(\d+) -> #0:(\d+) /gm)) {
    const had = trackAt(source, from);
    const has = trackAt(result, to);
    if (had === undefined || has === undefined) continue;
    const counted = async (): Promise<Track> => trackAt(await countSource(), from) ?? had;
    if (had.type === 'audio') differences.push(...(await soundDifference(had, has, counted)));
    if (had.type !== 'video') continue;
    const frames = keepsFrames ? await frameDifference(had, has, counted) : [];
    differences.push(...(frames.length > 0 ? frames : timeDifference(had, has, source, result)));
  }
  return distinctTexts(differences);
}

const trackAt = ({ tracks }: MediaLengths, wanted: string | undefined): Track | undefined =>
  tracks.find(({ index }) => index === Number(wanted));

const isShort = (seconds: number, expected: number): boolean => seconds < expected - toleranceOf(expected);

/** A track with holes plays for as long as a whole one. */
async function soundDifference(had: Track, { soundSeconds }: Track, counted: () => Promise<Track>): Promise<Text[]> {
  if (!Number.isNaN(had.seconds) && !isShort(soundSeconds, had.seconds)) return [];
  const expected = had.ownSeconds || (await counted()).seconds;
  return isShort(soundSeconds, expected)
    ? [msg('verify.lessSound', { seconds: rounded(soundSeconds), expected: rounded(expected) })]
    : [];
}

async function frameDifference(had: Track, { packets: frames }: Track, counted: () => Promise<Track>): Promise<Text[]> {
  if (frames >= had.packets - lostFramesMax) return [];
  const { packets } = await counted();
  // Camcorders store each field of an interlaced frame in a packet of its own.
  const expected = Math.abs(packets / 2 - frames) <= lostFramesMax && had.isInterlaced ? frames : packets;
  return frames < expected - lostFramesMax ? [msg('verify.fewerFrames', { frames, expected })] : [];
}

/** A screen recording may hold its last frame for long. That is not lost if the sound goes on. */
function timeDifference(had: Track, has: Track, source: MediaLengths, result: MediaLengths): Text[] {
  const expected = had.ownSeconds || (source.tracks.length === 1 ? source.seconds : NaN);
  const seconds = has.seconds < expected ? result.seconds || has.seconds : has.seconds;
  const differs = has.seconds < expected ? isShort(seconds, expected) : isShort(source.seconds, seconds);
  return differs
    ? [msg('verify.otherLength', { seconds: rounded(seconds), expected: rounded(expected || source.seconds) })]
    : [];
}
