import type { MachineLoad } from '../../../shared/contract/machine-load.ts';
import type { Peer } from '../../../shared/contract/peers.ts';

const minuteMs = 60_000;

/**
 * Load history of the demo machines, each with its own pattern. One slept, one is offline, and one does not answer.
 */
export const demoLoads = (peers: readonly Peer[], input: unknown, now: number): { machines: MachineLoad[] } => {
  const { machines, minutes = 60, step = 1 } = input as { machines?: string[]; minutes?: number; step?: number };
  const asked = peers.filter(({ id }) => machines?.includes(id) ?? true);
  return { machines: asked.map((peer) => loadOf(peer, peers.indexOf(peer), { minutes, step, now })) };
};

function loadOf(
  { id, name, state, load, memoryBytes, running }: Peer,
  index: number,
  { minutes, step, now }: { readonly minutes: number; readonly step: number; readonly now: number },
): MachineLoad {
  if (name === 'ben-laptop') return { id, name, state: 'silent', told: null };
  const isAway = state !== 'online';
  const count = Math.ceil(minutes / step);
  const level = load ?? 0.3;
  const steps = Array.from({ length: count }, (_, at) => {
    const wave = Math.sin((at / count) * 9 + index * 2) * 0.3 + Math.sin(at * 1.7 + index) * 0.07;
    const slept = index === 1 && at > count * 0.3 && at < count * 0.45;
    return slept ? null : Math.min(1, Math.max(0.02, level * 0.75 + wave * (0.4 + level / 2)));
  });
  return {
    id,
    name,
    state: isAway ? 'away' : 'here',
    told: {
      stepMs: step * minuteMs,
      lastAt: Math.floor(now / minuteMs) * minuteMs - (isAway ? 22 * minuteMs : 0),
      cores: steps,
      memoryBytes: steps.map((share) =>
        share === null ? null : Math.round((memoryBytes ?? 8 * 1_024 ** 3) * (0.3 + share * 0.35)),
      ),
      tasks: steps.map((share) => (share === null ? null : Math.round(share * Math.max(2, running)))),
    },
  };
}
