import type { MachineLinks, Peer } from '../../../shared/contract/peers.ts';

/** A full mesh, except that lab-1 reaches lab-2 through a relay and lab-3 not at all. The first machine sends files. */
export function demoLinks(peers: readonly Peer[], now: number): { machines: MachineLinks[] } {
  const online = peers.filter(({ state }) => state === 'online');
  const bytes = (from: Peer, to: Peer): number =>
    from === online[0] && to.running > 1 ? now * 1_500 * to.running : from === online[1] && to.self ? now * 800 : 0;
  const linksOf = (from: Peer): MachineLinks['links'] =>
    online.flatMap((to) => {
      const pair = [from.name, to.name].sort().join();
      if (from === to || pair === 'lab-1,lab-3') return [];
      const via = pair === 'lab-1,lab-2' ? online[0]?.id : undefined;
      return { id: to.id, via, sentBytes: bytes(from, to), receivedBytes: bytes(to, from) };
    });
  return { machines: online.map((peer) => ({ id: peer.id, links: linksOf(peer) })) };
}
