/** The pieces of a file that is read in place, which are cut one by one. */
import { failureError, type FailureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../../formats/job-inputs.ts';
import type { FormatContext } from '../../../files/pieces/file-format.ts';
import { ffmpeg, type Packet } from '../media-probe.ts';
import { seekMarginsSeconds } from './cut-points.ts';
import { segment, streamsOf, withTracks } from './segment.ts';

/** Packets that are read beyond a piece, so that the sound that belongs to it has been written. */
const trailingPackets = 120;

export function planPackets(
  packets: readonly Packet[],
  cuts: readonly number[],
  leavesSound: boolean,
): readonly PlannedPiece[] {
  return [0, ...cuts].map((first, at) => {
    const own = packets.slice(first, cuts[at]);
    const seconds = own[0]?.seconds ?? 0;
    const seeks = seekMarginsSeconds.flatMap((margin) => {
      for (let index = first, packet = packets[index]; index > 0 && packet !== undefined; packet = packets[--index])
        if (packet.isKey && packet.seconds <= seconds - margin) return packet.seconds;
      return [];
    });
    const bytes = own.reduce((sum, packet) => sum + packet.bytes, 0);
    return { type: 'packets', bytes, first, seconds, count: at < cuts.length ? own.length : null, seeks, leavesSound };
  });
}

const sourceGone = (path: string): FailureError => failureError('not-found', msg('split.sourceGone', { path }));

/** Cuts one planned piece, with the same packets as when the whole file is cut. Returns its path. */
export async function extractPackets(
  source: string,
  piece: PlannedPiece & { type: 'packets' },
  context: FormatContext,
): Promise<string> {
  const { count } = piece;
  const { seek, skipped } = await seekBefore(source, piece, context);
  const end = count === null ? [] : [skipped + count];
  const limit = end.flatMap((last) => ['-frames:0', String(last + trailingPackets)]);
  const before = skipped > 0 ? [skipped] : [];
  const path = (await segment(source, { ...piece, cuts: [...before, ...end], seek, limit }, context))[before.length];
  if (path === undefined) throw sourceGone(source);
  return piece.tracksOffset === undefined ? path : withTracks(source, path, piece.tracksOffset, context);
}

/** Seeking is not exact, so a dry run counts the packets between where it lands and the piece. */
async function seekBefore(
  source: string,
  { first, seconds, seeks, leavesSound }: PlannedPiece & { type: 'packets' },
  { run }: FormatContext,
): Promise<{ readonly seek: readonly string[]; readonly skipped: number }> {
  for (const time of seeks) {
    const seek = ['-copyts', '-seek_timestamp', '1', '-ss', time.toFixed(6)];
    const output = ['-to', (seconds + 1).toFixed(6), '-f', 'framecrc', '-'];
    const listing = await run([...ffmpeg, ...seek, ...streamsOf(source, leavesSound), ...output]);
    const [, numerator, denominator] = /^#tb 0: (\d+)\/(\d+)/m.exec(listing) ?? [];
    const skipped = [...listing.matchAll(/^0, *-?\d+, *(-?\d+),/gm)].findIndex(
      ([, pts]) => Math.abs((Number(pts) * Number(numerator)) / Number(denominator) - seconds) < 2e-6,
    );
    if (skipped > 0) return { seek, skipped };
  }
  return { seek: [], skipped: first };
}
