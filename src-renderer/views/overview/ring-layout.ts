import type { Peer } from '../../../shared/contract/peers.ts';

export interface RingPosition {
  readonly peer: Peer;
  readonly x: number;
  readonly y: number;
}

export const ringViewBox = { width: 640, height: 380, centreX: 320, centreY: 182 } as const;

/**
 * Places machines on a ring: this machine at six o'clock, the others in order of id, and voters on the inner ring. The
 * layout is deterministic so that users can learn where each machine is.
 */
export function placeOnRing(peers: readonly Peer[]): readonly RingPosition[] {
  const others = peers.filter((peer) => !peer.self).sort((left, right) => (left.id < right.id ? -1 : 1));
  const ordered = [...peers.filter((peer) => peer.self), ...others];
  const mixed = ordered.some((peer) => peer.voter) && ordered.some((peer) => !peer.voter);
  return ordered.map((peer, index) => {
    const angle = Math.PI / 2 + (index / ordered.length) * 2 * Math.PI;
    const reach = mixed && !peer.voter ? 1 : mixed ? 0.72 : 0.9;
    return {
      peer,
      x: ordered.length === 1 ? ringViewBox.centreX : ringViewBox.centreX + Math.cos(angle) * 235 * reach,
      y: ordered.length === 1 ? ringViewBox.centreY : ringViewBox.centreY + Math.sin(angle) * 132 * reach,
    };
  });
}

/** The SVG path of an arc that starts at twelve o'clock. `share` is clamped to between 0 and 1. */
export function arcPath(radius: number, share: number): string {
  const clamped = Math.min(0.9999, Math.max(0, share));
  const angle = clamped * 2 * Math.PI - Math.PI / 2;
  const x = (Math.cos(angle) * radius).toFixed(2);
  const y = (Math.sin(angle) * radius).toFixed(2);
  return `M0 ${-radius}A${radius} ${radius} 0 ${clamped > 0.5 ? 1 : 0} 1 ${x} ${y}`;
}
