import { canAt } from '../../core/levels/feature-levels.ts';
import type { Broadcast } from '../../ports/broadcast.ts';

/** Sends frequent reports as frames, which are cheaper, once every member understands them. Receives them either way. */
export function reportBroadcast(gossip: Broadcast, frames: Broadcast, level: () => number): Broadcast {
  return {
    publish: (topic, bytes) => (canAt(level()).reportFrames ? frames : gossip).publish(topic, bytes),
    subscribe: (topic, handler) => {
      gossip.subscribe(topic, handler);
      frames.subscribe(topic, handler);
    },
  };
}
