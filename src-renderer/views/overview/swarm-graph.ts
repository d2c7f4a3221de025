import type { MachineLinks, Peer } from '../../../shared/contract/peers.ts';

/** The machines' reports, with the monotonic time at which they arrived. */
export interface LinkSample {
  readonly machines: readonly MachineLinks[];
  readonly atMs: number;
}

export interface Edge {
  readonly from: Peer;
  readonly to: Peer;
  /** `missing`: both machines are online, but cannot reach each other. */
  readonly kind: 'direct' | 'relayed' | 'missing';
  readonly via: Peer | undefined;
}

export interface Flow extends Pick<Edge, 'from' | 'to'> {
  readonly bytesPerSecond: number;
}

/** Looks up what one machine says of another: undefined if it has not reported, and null if they are not connected. */
function linksOf(sample: LinkSample | null) {
  const reports = new Map(sample?.machines.map(({ id, links }) => [id, new Map(links.map((link) => [link.id, link]))]));
  return (from: Peer, to: Peer) => (reports.has(from.id) ? (reports.get(from.id)?.get(to.id) ?? null) : undefined);
}

/** One end is enough to know a connection. Nothing is assumed about two machines of which neither reports. */
export function edgesOf(peers: readonly Peer[], sample: LinkSample | null): Edge[] {
  const linkOf = linksOf(sample);
  const edge = (from: Peer, to: Peer, viaId: string | undefined): Edge => ({
    from,
    to,
    kind: viaId === undefined ? 'direct' : 'relayed',
    via: peers.find(({ id }) => id === viaId),
  });
  return peers.flatMap((from, at) =>
    peers.slice(at + 1).flatMap((to): Edge[] => {
      // This machine's own connections are in the live view, which is newer than any sample.
      const other = from.self ? to : to.self ? from : null;
      if (other !== null) return other.state === 'online' ? [edge(from, to, other.via?.id)] : [];
      const ends = [linkOf(from, to), linkOf(to, from)];
      const link = ends[0] ?? ends[1];
      if (link) return [edge(from, to, link.via)];
      const isMissing = ends.includes(null) && from.state === 'online' && to.state === 'online';
      return isMissing ? [{ from, to, kind: 'missing', via: undefined }] : [];
    }),
  );
}

/** The files that moved between two samples, as their receiver counted them, or else their sender. */
export function flowsOf(peers: readonly Peer[], before: LinkSample | null, now: LinkSample | null): Flow[] {
  if (before === null || now === null) return [];
  const linkBefore = linksOf(before);
  const linkNow = linksOf(now);
  const growth = (at: Peer, other: Peer, counter: 'sentBytes' | 'receivedBytes'): number | undefined => {
    const first = linkBefore(at, other);
    const second = linkNow(at, other);
    return first && second ? second[counter] - first[counter] : undefined;
  };
  return peers.flatMap((from) =>
    peers.flatMap((to) => {
      const bytes = growth(to, from, 'receivedBytes') ?? growth(from, to, 'sentBytes') ?? 0;
      return bytes > 0 ? [{ from, to, bytesPerSecond: (1_000 * bytes) / (now.atMs - before.atMs) }] : [];
    }),
  );
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * Places machines on a left and a right arc, in evenly spaced rows. Their labels then lie outside, where no
 * line crosses them, and stay horizontal however many there are.
 */
export function placeOnArcs(count: number, width: number, height: number): (Point & { readonly isLeft: boolean })[] {
  const leftCount = Math.ceil(count / 2);
  // In a narrow picture, the labels need the width more than the lines do.
  const reachMax = Math.max(0.12 * width, Math.min(0.24 * width, width / 2 - 150));
  return Array.from({ length: count }, (_, at) => {
    const isLeft = at < leftCount;
    const share = isLeft ? (at + 0.5) / leftCount : (at - leftCount + 0.5) / (count - leftCount);
    const reach = count === 1 ? 0 : reachMax * (1 - 3 * (share - 0.5) ** 2);
    return { x: width / 2 + (isLeft ? -reach : reach), y: share * height, isLeft };
  });
}

/** A curve that bends to the left of its direction, so that opposite ones do not cover each other. */
export function curve(from: Point, to: Point, bend: number): Point & { readonly path: string; readonly angle: number } {
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const dx = bend * Math.sin(angle);
  const dy = -bend * Math.cos(angle);
  const x = (from.x + to.x) / 2 + dx;
  const y = (from.y + to.y) / 2 + dy;
  return { x, y, angle, path: `M${from.x} ${from.y}Q${x + dx} ${y + dy} ${to.x} ${to.y}` };
}
