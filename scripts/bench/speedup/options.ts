export const workloadNames = ['photos', 'film', 'phone-film', 'long-film', 'clips', 'gzip'] as const;
export type WorkloadName = (typeof workloadNames)[number];

export const contenderNames = ['skein', 'xargs', 'parallel'] as const;
export type Contender = (typeof contenderNames)[number];

export interface SpeedupOptions {
  readonly rows: readonly WorkloadName[];
  readonly linkMegabits: readonly number[];
  /** xargs provides the reference results, so it also runs if it is not listed and `keep` has no earlier run of it. */
  readonly contenders: readonly Contender[];
  /** A folder that keeps inputs and reference results for later runs, and each row's logs and attempts. */
  readonly keep: string | undefined;
  /** How often Skein and GNU Parallel run in each row. */
  readonly rounds: number;
  /** Another version of Skein, which runs beside this one. */
  readonly checkout: string | undefined;
}

/** The time limit of every step. */
export const stepLimitMs = 1_800_000;
