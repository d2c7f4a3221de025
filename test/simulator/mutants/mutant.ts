/** A deliberate bug: an exact snippet of a source file, and its replacement. */
export interface Mutant {
  readonly name: string;
  /** Describes the bug. */
  readonly fault: string;
  /** Relative to the repository root. */
  readonly file: string;
  readonly original: string;
  readonly mutated: string;
  /** Further replacements, needed where the same rule is enforced in two places. */
  readonly also?: readonly { readonly file: string; readonly original: string; readonly mutated: string }[];
  /** The simulation that shows the bug, if not that of the consensus log. */
  readonly simulation?: 'broken' | 'delivery' | 'fairness' | 'jobs' | 'load' | 'lock-jobs' | 'merges';
  /** The bug shows only in a forced recovery. */
  readonly drill?: boolean;
  /** The bug shows only with memory corruption. */
  readonly alteration?: boolean;
  /** The number of seeds within which `--record` must find one that catches the mutant. */
  readonly seedsMax: number;
}
