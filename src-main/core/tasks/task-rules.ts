/** The parts of a task's life cycle that depend on the feature level of its log. */
export interface TaskRules {
  /** Whether a task is tried on other machines when one lacks its executable. */
  readonly movesPastMissingExecutable: boolean;
  /** Whether a worker that fails tasks that others complete is excluded from the job. */
  readonly learns: boolean;
  /** Whether the tasks that an excluded worker failed are requeued in index order. */
  readonly byIndex: boolean;
  /** Whether attempts outlive their sessions and may overlap. */
  readonly isResilient: boolean;
}
