import type { SessionId } from '../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Job } from '../../core/tasks/job.ts';

/** Everything needed to run one attempt, as read from the log when it was assigned. */
export interface AttemptWork extends Pick<Job, 'submitter' | 'spec' | 'taskCount' | 'manifest' | 'signature'> {
  readonly key: AttemptKey;
  /** The specification that is signed and that every member may see, if `spec` was decrypted from it. */
  readonly loggedSpec?: Job['spec'] | undefined;
  readonly session: SessionId;
  /** How often the task was reopened after it had ended, as by `skein retry`. */
  readonly round?: number | undefined;
}
