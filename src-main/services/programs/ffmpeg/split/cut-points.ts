import type { CutRequest } from '../../../files/pieces/file-format.ts';
import { lengthToleranceSeconds, spanOf, type Media, type Packet } from '../media-probe.ts';

/** Shorter pieces cost more to start than they gain. */
const partSecondsMin = 5;
/** How far before a piece to seek. Some formats have no index, and a seek may land later than asked. */
export const seekMarginsSeconds = [2, 30];

/** The distance between cuts in a stream that lasts `seconds`. */
export const stepOf = ({ unit, amount }: CutRequest['size'], seconds: number): number =>
  unit === 'parts' ? Math.max(partSecondsMin, seconds / amount) : amount;

/** When each piece starts and the last one ends, counted from the start of the file. */
export function timesOfCuts(
  media: Media,
  packets: readonly Packet[],
  cuts: readonly number[],
): { readonly starts: number[]; readonly end: number | undefined } {
  const origin = Number(media.format.start_time) || 0;
  // A last frame that is shown for long may be cut short, by the local command too.
  const hasEnd = packets.every(({ duration }) => duration < lengthToleranceSeconds);
  return {
    starts: [0, ...cuts].map((at) => (packets[at]?.seconds ?? 0) - origin),
    end: hasEnd ? spanOf(packets).end - origin : undefined,
  };
}

/**
 * The packets at which pieces start. A key frame qualifies only if no later packet is shown before it: in an open group of
 * pictures those need the previous piece, and would be lost. Nor does one after a pause, which the previous piece would not keep.
 * If the packets are only samples, `frameSeconds` tells what counts as a pause.
 */
export function chooseCuts(
  packets: readonly Packet[],
  size: CutRequest['size'],
  frameSeconds?: number,
): readonly number[] {
  if (packets[0]?.isKey !== true || packets.some(({ seconds, isHidden }) => isHidden || Number.isNaN(seconds)))
    return [];
  const clean = new Set<Packet>();
  let earliest = Infinity;
  for (const packet of packets.toReversed()) {
    if (packet.isKey && packet.seconds < earliest) clean.add(packet);
    earliest = Math.min(earliest, packet.seconds);
  }
  const end = packets.at(-1)?.seconds ?? 0;
  const step = stepOf(size, end - earliest);
  const cuts: number[] = [];
  let [bytes, next, latest] = [0, step, earliest];
  const pause = Math.max(lengthToleranceSeconds, 1.5 * (frameSeconds ?? (end - earliest) / packets.length));
  for (const [at, packet] of packets.entries()) {
    const position = size.unit === 'bytes' ? bytes : packet.seconds - earliest + 0.001;
    if (position >= next && clean.has(packet) && packet.seconds - latest < pause && end - packet.seconds > 0.5) {
      cuts.push(at);
      next = (Math.floor(position / step) + 1) * step;
    }
    bytes += packet.bytes;
    latest = Math.max(latest, packet.seconds);
  }
  return cuts;
}
