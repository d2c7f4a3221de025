import type { NodeId } from '../../../shared/domain/ids.ts';
import type { PeerHints } from './peer-hints.ts';

export interface Provenance {
  readonly consistency: 'quorum' | 'local' | 'gossip' | 'stale';
  readonly ageMs: number;
  readonly slot: number;
}

/** One frame of a live view, as defined by the API contract. */
export interface Frame<View> {
  readonly sequence: number;
  readonly provenance: Provenance;
  readonly view: View;
}

export interface ProvenanceDependencies {
  readonly replica: { status(): { readonly applied: number; readonly coordinator: NodeId | null } };
  readonly hints: Pick<PeerHints, 'dataAgeMs'>;
}

/** For state that only this machine has, so that the coordinator is not consulted. */
export const localProvenance: Provenance = { consistency: 'local', ageMs: 0, slot: 0 };

/** How current the local replica's state is: its consistency level, age and log slot. */
export function provenanceOf(peer: ProvenanceDependencies | null): Provenance {
  if (peer === null) return localProvenance;
  const { applied, coordinator } = peer.replica.status();
  const ageMs = peer.hints.dataAgeMs();
  return {
    consistency: coordinator === null ? 'stale' : 'quorum',
    ageMs: coordinator === null ? ageMs : 0,
    slot: applied,
  };
}
