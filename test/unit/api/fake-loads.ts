import type { SkeinServices } from '../../../src-main/api/service-interfaces.ts';

/** One machine that slept, and then worked. */
export const fakeLoads =
  (machine: { readonly id: string; readonly name: string }, lastAt: number): SkeinServices['peers']['loads'] =>
  async ({ step }) => ({
    machines: [
      {
        ...machine,
        state: 'here',
        told: {
          stepMs: step * 60_000,
          lastAt,
          cores: [null, 0.5],
          memoryBytes: [null, 2 * 1_024 ** 3],
          tasks: [null, 3],
        },
      },
    ],
  });
