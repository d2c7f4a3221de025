import type { Locales } from '../../../ports/locales.ts';
import type { ExecutableCheck } from '../../../ports/executable-lookup.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { MemoryMeter } from '../../../ports/memory-meter.ts';
import type { Environments } from '../../environments/environments.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';
import type { ResultUploader } from '../../files/results/transport/result-uploader.ts';
import type { TailSender } from '../../files/results/transport/tail-sender.ts';
import type { Workspaces } from '../../files/workspaces/workspaces.ts';
import type { LockDelayReleaser } from '../../locks/lock-delay-releaser.ts';
import type { MemoryReports } from '../assign/memory-reports.ts';
import type { CatchUpGuard } from '../assign/catch-up-guard.ts';
import type { SchedulingView } from '../assign/scheduling-view.ts';
import type { AttachedTasks } from '../attach/attached-tasks.ts';
import type { StdinStreams } from '../inputs/stdin-streams.ts';
import type { JobStores } from '../log/job-store.ts';
import type { TaskActivities } from '../output/task-activities.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import type { JobSecrets } from '../variables/job-secrets.ts';
import type { AdmissionOptions } from './admit/admission.ts';
import type { HomeDisk, Launcher } from './attempt/attempt-context.ts';
import type { FinishContext } from './finish/finish-context.ts';
import type { InputFetcherOptions } from './prepare/input-fetcher.ts';
import type { PrepareContext } from './prepare/prepare-context.ts';
import type { TaskViewsOptions } from './prepare/view/task-views.ts';
import type { ResourceContext } from './resources/claim-resources.ts';
import type { GpuAllocator } from './resources/gpu-allocator.ts';
import type { TaskServices } from './resources/task-services.ts';
import type { LocalFaultBreaker } from './supervise/fault-breaker.ts';
import type { JobVariables } from '../variables/job-variables.ts';

/** What `TaskExecutor` needs of the rest of the node. */
export interface TaskExecutorOptions
  extends
    AdmissionOptions,
    InputFetcherOptions,
    Omit<TaskViewsOptions, keyof AdmissionOptions | keyof InputFetcherOptions> {
  readonly attemptsHome: string;
  readonly stores: JobStores;
  readonly catchUp: CatchUpGuard;
  readonly jobSecrets?: Pick<JobSecrets, 'specForAttempt' | 'hideReason'>;
  readonly jobVariables: Pick<JobVariables, 'forAttempt' | 'ofLogin'>;
  readonly view: SchedulingView;
  readonly faultBreaker: LocalFaultBreaker;
  readonly lockDelayReleaser: LockDelayReleaser;
  /** Whether the disk has space for `bytes`. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  readonly disk: HomeDisk;
  readonly progress: Pick<TaskProgress, 'follow'>;
  readonly taskActivities: Pick<TaskActivities, 'refresh' | 'set'>;
  readonly meter: MemoryMeter;
  readonly memoryReports: Pick<MemoryReports, 'publishIfDue'>;
  readonly runTool: RunTool;
  readonly hasProgram: ExecutableCheck;
  readonly locales: Locales;
  readonly storedOutput: Launcher['storedOutput'];
  /** Lets the runner get ready while an attempt's inputs arrive. */
  readonly prepareRunner: () => void;
  readonly taskFiles: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly workspaces: Workspaces;
  readonly environments: Pick<Environments, 'preinstall' | 'use' | 'stop'>;
  readonly attachedTasks: AttachedTasks;
  readonly gpus: GpuAllocator;
  readonly services: TaskServices;
  readonly uploader: ResultUploader;
  readonly readReporter: FinishContext['readReporter'];
  readonly outsideResults: FinishContext['outsideResults'];
  readonly tailSender: Pick<TailSender, 'send' | 'flush'>;
  readonly stdinStreams: Pick<StdinStreams, 'of'>;
  readonly lockTurns: PrepareContext['lockTurns'] & ResourceContext['lockTurns'];
  readonly announceCapacity: () => void;
  readonly logger: Logger;
  /** How long a process gets to exit after it is asked to, before it is killed. */
  readonly killGraceMs: number;
}
