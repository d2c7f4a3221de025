import type { RunTool } from '../../../../ports/local-tool.ts';
import type { TaskFiles } from '../../../files/copies/task-files.ts';
import type { ResultUploader } from '../../../files/results/transport/result-uploader.ts';
import type { ReadReporter } from '../../../files/view/read-reporter.ts';
import type { AttemptContext, HomeDisk } from '../attempt/attempt-context.ts';
import type { TaskDiskSpace } from '../resources/task-disk-space.ts';
import type { OutsideResults } from './outside-results.ts';

/** The dependencies of an attempt's finish phase, which decides the outcome and returns the task's files. */
export interface FinishContext extends AttemptContext {
  readonly disk: HomeDisk;
  readonly diskSpace: Pick<TaskDiskSpace, 'produced'>;
  /** Whether the process ran in the sandbox. */
  readonly isConfined: boolean;
  readonly uploader: Pick<ResultUploader, 'deliver' | 'remarkOnFailure'>;
  readonly readReporter: Pick<ReadReporter, 'report'>;
  readonly taskFiles: Pick<TaskFiles, 'put'>;
  readonly outsideResults: Pick<OutsideResults, 'check'>;
  readonly runTool: RunTool;
  /** How many tasks of the same job are known to have succeeded. */
  readonly succeeded: () => number;
  /** How many of the task's attempts have ended because the disk filled up. */
  readonly timesDiskFilled: () => number;
}
