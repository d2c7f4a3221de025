import type { DrillReport, DrillsView } from '../../../shared/contract/outage-drills.ts';
import type { SkeinServices } from '../../../src-main/api/service-interfaces.ts';

type Machine = DrillReport['machine'];
type Frames = ReturnType<SkeinServices['outages']['watch']>;

/** A finished fault injection drill: one machine was disconnected for a minute and is back. */
export function fakeOutages(
  machine: Machine,
  by: Machine,
  framed: (view: DrillsView) => Frames extends AsyncIterable<infer Frame> ? Frame : never,
): SkeinServices['outages'] {
  const outage: DrillReport = {
    id: 'o1',
    machine,
    by,
    seenBy: by,
    beganAt: 1_795_435_200_000,
    forMs: 60_000,
    state: 'over',
    steps: [
      { afterMs: 6_200, kind: 'noticed', text: `${by.name} notices that ${machine.name} is silent` },
      { afterMs: 61_000, kind: 'back', text: `${machine.name} is back` },
    ],
    result: { good: true, text: 'All 24 tasks are done, each once: nothing was lost.' },
  };
  return {
    watch: async function* () {
      yield framed({ outages: [], own: null });
      yield framed({ outages: [outage], own: null });
    },
    preview: async () => ({
      stops: null,
      effects: [`${machine.name} is the coordinator: another machine takes over within seconds.`],
    }),
    begin: async () => ({ id: outage.id }),
    end: async () => ({ wasOut: true }),
  };
}
