/** The parts of a task's life cycle that depend on the feature level of its log. */
export interface Rules {
  /** A program that one machine lacks is tried on others. */
  readonly looksElsewhere: boolean;
  /** A machine that fails what others can do is left out of the job. */
  readonly learns: boolean;
  /** The tasks that it failed wait again in the order of their indices. */
  readonly byIndex: boolean;
  /** Attempts outlive their sessions and may overlap. */
  readonly isResilient: boolean;
}
