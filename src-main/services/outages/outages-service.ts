import { valueOf } from '../../../shared/domain/failure.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { Changes } from '../common/live-view.ts';
import { memberNamed } from '../common/names.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { effectsOf, type OutageEffectsDependencies } from './effects.ts';
import type { Outages } from './outages.ts';

type Frame = ReturnType<SkeinServices['outages']['watch']> extends AsyncIterable<infer One> ? One : never;

export interface OutagesDependencies extends OutageEffectsDependencies {
  readonly hints: Pick<PeerHints, 'coordinatorSilentMs'>;
  readonly outages: Outages;
}

export function createOutagesService(
  holder: PeerHolder<OutagesDependencies>,
  changes: Changes,
): SkeinServices['outages'] {
  const shown = (): Frame => ({
    sequence: changes.sequence,
    provenance: provenanceOf(holder.current),
    view: holder.current?.outages.view() ?? { outages: [], own: null },
  });
  return {
    watch: (call) => whenDifferent(changes.watch(shown, call.signal)),
    preview: async ({ machine }) => {
      const peer = requirePeer(holder);
      const { stops, effects } = effectsOf(peer, valueOf(memberNamed(peer.membership, machine)));
      return { stops, effects: [...effects] };
    },
    begin: async ({ machine, forMs }) => {
      const { membership, outages } = requirePeer(holder);
      return { id: await outages.begin(valueOf(memberNamed(membership, machine)), forMs) };
    },
    end: async () => ({ wasOut: requirePeer(holder).outages.end() }),
  };
}

/** Every window follows this, and there is news once in a blue moon: what else changes in the swarm is no reason for a frame. */
async function* whenDifferent(frames: AsyncIterable<Frame>): AsyncGenerator<Frame> {
  let before = '';
  for await (const frame of frames) {
    const { outages, own } = frame.view;
    const now = JSON.stringify([outages, own?.by]);
    if (now !== before) yield frame;
    before = now;
  }
}
