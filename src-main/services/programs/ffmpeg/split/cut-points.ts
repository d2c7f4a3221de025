import { checkPieceCount, inPieceOrder, type CutRequest } from '../../../files/pieces/file-format.ts';
import {
  isPicture,
  isShown,
  lengthToleranceSeconds,
  parseClock,
  spanOf,
  type Media,
  type Packet,
} from '../media-probe.ts';

/** Shorter pieces cost more to start than they gain. */
const partSecondsMin = 5;
/** For a machine's first piece, which should arrive at once, and for its last. */
const plannedSecondsMin = 2;
/** No cut is made this close to the end. */
const tailSeconds = 0.5;
/** How far before a piece to seek. Some formats have no index, and a seek may land later than asked. */
export const seekMarginsSeconds = [2, 30];

/** The distance between cuts in a stream that lasts `seconds`. */
const stepOf = ({ unit, amount }: CutRequest['size'], seconds: number): number =>
  unit === 'parts' ? Math.max(partSecondsMin, seconds / amount) : amount;

/** A key frame starts its piece, even at the start of a file with frames before it, since those cannot be decoded. */
const startOf = (piece: readonly Packet[]): number =>
  piece[0]?.isKey === true && isShown(piece[0]) ? piece[0].seconds : spanOf(piece.filter(isShown)).start;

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
    starts: [0, ...cuts].map((first, at) => startOf(packets.slice(first, cuts[at])) - origin),
    end: hasEnd ? spanOf(packets.filter(isShown)).end - origin : undefined,
  };
}

/** The planned fractions of a stream that lasts `seconds`; undefined for equal steps. */
const plannedShares = (
  size: CutRequest['size'],
  seconds: number,
  groupSeconds: number,
): readonly number[] | undefined =>
  size.unit === 'parts' && seconds > 2 * partSecondsMin
    ? size.shares?.((Math.max(1, Math.round(plannedSecondsMin / groupSeconds)) * groupSeconds) / seconds)
    : undefined;

/** Where each share but the last ends. */
function boundsOf(shares: readonly number[], seconds: number): number[] {
  let sum = 0;
  return shares.slice(0, -1).map((share) => (sum += share * seconds));
}

/** The earliest time among each packet and those after it. */
function earliestFrom(packets: readonly Packet[]): Float64Array {
  const earliest = new Float64Array(packets.length + 1).fill(Infinity);
  for (let at = packets.length - 1; at >= 0; at--)
    earliest[at] = Math.min(packets[at]?.seconds ?? NaN, earliest[at + 1] ?? NaN);
  return earliest;
}

/** Whether frames are hidden, or a key frame starts an open group of pictures: frames after it are shown before it. */
export function needsOverlap(packets: readonly Packet[]): boolean {
  const earliest = earliestFrom(packets);
  return packets.some(({ isKey, isHidden, seconds }, at) => isHidden || (isKey && seconds > (earliest[at] ?? NaN)));
}

/**
 * The packets at which a piece may start: key frames of closed groups. If pieces may overlap, an open group is cut after its leading
 * frames, which depend on the previous piece. No piece starts after a pause, which the previous one would not keep.
 */
function possibleCuts(packets: readonly Packet[], mayOverlap = false): ReadonlySet<number> {
  const shown = packets.filter(isShown);
  const { start } = spanOf(shown);
  const last = shown.reduce((most, { seconds }) => Math.max(most, seconds), -Infinity);
  const isInTheWay = ({ seconds, isHidden }: Packet): boolean =>
    Number.isNaN(seconds) || (isHidden && (!mayOverlap || (seconds >= start && seconds <= last)));
  if (packets[0]?.isKey !== true || packets.some(isInTheWay)) return new Set();
  const earliest = earliestFrom(packets);
  const pause = Math.max(lengthToleranceSeconds, (1.5 * (last - start)) / shown.length);
  const cuts = new Set([0]);
  let latest = start;
  let isOpen = false;
  for (const [at, { seconds, isKey }] of packets.entries()) {
    const first = earliest[at] ?? NaN;
    const isCut: boolean = isKey ? seconds < (earliest[at + 1] ?? NaN) : isOpen && first > latest;
    if (isCut && first > start && first - latest < pause) cuts.add(at);
    isOpen = mayOverlap && (isKey || isOpen) && !isCut;
    latest = Math.max(latest, seconds);
  }
  return cuts;
}

/** Whether a stream is long enough to be cut by default. */
export function isLong(packets: readonly Packet[]): boolean {
  const { start, end } = spanOf(packets.filter(isShown));
  // Packets without times may be of any length.
  return !(end - start <= 2 * partSecondsMin);
}

/** The packets at which pieces start. */
export function chooseCuts(
  packets: readonly Packet[],
  size: CutRequest['size'],
  mayOverlap = false,
): readonly number[] {
  const possible = possibleCuts(packets, mayOverlap);
  if (possible.size === 0) return [];
  const { start } = spanOf(packets.filter(isShown));
  const end = packets.findLast(isShown)?.seconds ?? 0;
  const step = stepOf(size, end - start);
  const shares = plannedShares(size, end - start, (end - start) / possible.size);
  const bounds = shares && boundsOf(shares, end - start);
  const after = (position: number): number =>
    bounds ? (bounds.find((bound) => bound > position) ?? Infinity) : (Math.floor(position / step) + 1) * step;
  const cuts: number[] = [];
  let bytes = 0;
  let next = after(0);
  for (const [at, packet] of packets.entries()) {
    const position = size.unit === 'bytes' ? bytes : packet.seconds - start + 0.001;
    if (position >= next && possible.has(at) && end - packet.seconds > tailSeconds) {
      cuts.push(at);
      next = after(position);
    }
    bytes += packet.bytes;
  }
  return cuts;
}

export interface Targets {
  /** Each piece but the first starts at the next key frame from one of these packets. */
  readonly packets: readonly number[];
  /** The expected fraction of the file for each task. */
  readonly shares: readonly number[];
  readonly firstPieceAt: number;
}

/** Chooses cuts from a video's duration and its first packets. Null unless those promise that any key frame will do. */
export function chooseTargets(
  media: Media,
  sample: readonly Packet[],
  { size, slots = 1 }: CutRequest,
): Targets | null {
  const picture = media.streams.find(isPicture);
  const seconds = parseClock(picture?.duration ?? picture?.tags?.['DURATION'] ?? media.format.duration);
  const [frames = NaN, per = NaN] = picture?.avg_frame_rate?.split('/').map(Number) ?? [];
  const rate = frames / per;
  const keys = sample.filter(({ isKey }) => isKey);
  const { start, end } = spanOf(sample);
  const groupSeconds = ((keys.at(-1)?.seconds ?? NaN) - start) / (keys.length - 1);
  const isSteady = Math.abs(sample.length / (end - start) / rate - 1) < 0.03;
  // An MP4 file counts the frames that are hidden at its end too.
  const isTrimmed = Number(picture?.nb_frames) - seconds * rate > 0.75;
  if (size.unit === 'bytes' || !isSteady || isTrimmed || possibleCuts(sample).size < Math.max(2, keys.length))
    return null;
  const step = stepOf(size, seconds);
  const planned = plannedShares(size, seconds, groupSeconds);
  if (planned === undefined && !(step >= groupSeconds && seconds > step)) return null;
  const length = planned?.length ?? Math.ceil((seconds - tailSeconds) / step);
  checkPieceCount(length);
  const shares = planned ?? Array.from({ length }, (_, at) => Math.min(step, seconds - at * step) / seconds);
  // By the second round of tasks, the sound has been read.
  const firstPieceAt = Math.min(slots, length - 2);
  // A planned piece ends at the nearest key frame.
  const earlySeconds = planned === undefined ? 0.001 : groupSeconds / 2;
  const packets = boundsOf(inPieceOrder(shares, firstPieceAt), seconds).map((bound) =>
    Math.ceil((bound - earlySeconds) * rate),
  );
  return length < 2 ? null : { packets, shares, firstPieceAt };
}

/** The packets at which FFmpeg has cut for these targets. None if one of them would lose frames. */
export function cutsFor(targets: Targets, packets: readonly Packet[]): readonly number[] {
  const cuts: number[] = [];
  for (const [at, { isKey }] of packets.entries())
    if (isKey && at >= (targets.packets[cuts.length] ?? Infinity)) cuts.push(at);
  const possible = possibleCuts(packets);
  return cuts.every((at) => possible.has(at)) ? cuts : [];
}
