import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
import { nodes, type DrillVariant } from './demo-swarm.ts';

/** A fault injection drill in which render-box is or was disconnected, or this machine is. */
export function demoOutages(shown: DrillVariant | null, now: number): DrillsView {
  if (shown === null) return { outages: [], own: null };
  const isOver = shown === 'plugged';
  const machine = shown === 'own-plug' ? nodes.desk : nodes.render;
  return {
    own: shown === 'own-plug' ? { leftMs: 42_000, by: nodes.studio } : null,
    outages: [
      {
        id: 'o1',
        machine,
        by: nodes.desk,
        seenBy: nodes.desk,
        forMs: 60_000,
        beganAt: now - (isOver ? 300_000 : 27_000),
        state: isOver ? 'over' : 'out',
        steps: [
          { afterMs: 1_620, kind: 'noticed', text: 'ada-desk notices that render-box is silent' },
          { afterMs: 2_050, kind: 'coordinator', text: 'studio-mac is now the coordinator' },
          { afterMs: 21_300, kind: 'given-up', text: 'render-box is considered lost: its locks are released' },
          { afterMs: 21_400, kind: 'lock', text: 'Lock “nightly-backup” is free for others' },
          {
            afterMs: 22_700,
            kind: 'tasks',
            text: 'Tasks 214.12, 214.13, 214.14, 214.15, 214.16 and 19 more go to studio-mac',
          },
          ...(isOver ? [{ afterMs: 61_200, kind: 'back' as const, text: 'render-box is back' }] : []),
        ],
        result: isOver ? { good: true, text: 'All 252 tasks are done, each once: nothing was lost.' } : null,
      },
    ],
  };
}
