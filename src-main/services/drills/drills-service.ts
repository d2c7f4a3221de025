import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { skipUnchanged, type ChangeNotifier } from '../common/live-view.ts';
import { resolveMember } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { previewDrillEffects, type OutageEffectsDependencies } from './drill-preview.ts';
import type { Drills } from './drills.ts';

type Frame = ReturnType<SkeinServices['outages']['watch']> extends AsyncIterable<infer One> ? One : never;

export interface OutagesDependencies extends OutageEffectsDependencies {
  readonly hints: Pick<PeerHints, 'dataAgeMs'>;
  readonly drills: Drills;
}

export function createDrillsService(
  holder: PeerHolder<OutagesDependencies>,
  changes: ChangeNotifier,
): SkeinServices['outages'] {
  const currentFrame = (): Frame =>
    changes.frame(provenanceOf(holder.current), holder.current?.drills.view() ?? { outages: [], own: null });
  return {
    // Every window subscribes and drills are rare, so other changes in the swarm should cause no frame.
    watch: (call) =>
      skipUnchanged(changes.watch(currentFrame, call.signal), ({ view }) => [view.outages, view.own?.by]),
    preview: async ({ machine }) => {
      const peer = requirePeer(holder);
      const { stops, effects } = previewDrillEffects(peer, unwrapResult(resolveMember(peer.membership, machine)));
      return { stops, effects: [...effects] };
    },
    begin: async ({ machine, forMs }) => {
      const { membership, drills } = requirePeer(holder);
      return { id: await drills.begin(unwrapResult(resolveMember(membership, machine)), forMs) };
    },
    end: async () => ({ wasOut: requirePeer(holder).drills.end() }),
  };
}
