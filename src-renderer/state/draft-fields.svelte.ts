import type { ScheduleTime } from '../../shared/contract/plans.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import type { CopiedFields } from '../../shared/domain/job-fields.ts';
import type { Assigner, PlacementPolicy } from '../../shared/domain/task.ts';
import { argvOf, shellOf, type Shell } from '../format/shell-line.ts';
import { JobInputFiles } from './job-input-files.svelte.ts';

export type EachKind = 'once' | 'files' | 'lines' | 'rows' | 'range' | 'messages' | 'machines';

/** The fields of the submit form that describe one job, as the user typed them. */
export class DraftFields {
  name = $state('');
  command = $state('');
  /** The user's choice; null for the shell that the command needs. */
  chosenShell = $state<Shell | null>(null);
  /** Whether the command is written for Windows. */
  isForWindows = $state(false);
  cwd = $state('');
  each = $state<EachKind>('once');
  globs = $state('');
  lines = $state('');
  rows = $state('');
  hasHeader = $state(true);
  queue = $state('');
  /** As on the command line, such as `1-100` or `1,3,5`. */
  numbers = $state('1-10');
  inputs = $state('');
  project = $state.raw<Submission['project']>(undefined);
  exclude = $state('');
  gitignore = $state(false);
  outputs = $state('');
  noOutput = $state(false);
  outputFolder = $state('');
  overwrite = $state(false);
  resultsTo = $state('');
  env = $state('');
  /** The machines that may run the job; empty for any. */
  on = $state.raw<readonly string[]>([]);
  needs = $state('');
  /** One machine in each line, as in `prefer`: a name may have commas. */
  notOn = $state('');
  prefer = $state('');
  assign = $state<Assigner | 'coordinator'>('coordinator');
  policy = $state<PlacementPolicy>('fastest');
  priority = $state<'' | 'low' | 'high'>('');
  newOnly = $state(false);
  firstOnly = $state(false);
  lock = $state('');
  retries = $state(0);
  timeoutMinutes = $state('');
  stopAfter = $state('');
  /** Job ids, separated by commas. */
  after = $state('');
  /** Jobs whose results every task gets. */
  gather = $state('');
  slots = $state(1);
  /** As on the command line, such as `4G`. */
  memory = $state('');
  /** An empty number input sets its field to null, which `copiedFieldsOf` omits. */
  copied = $state<CopiedFields>({});
  when = $state<'now' | ScheduleTime['type']>('now');
  /** As on the command line, such as `day at 02:00`. */
  time = $state('');
  /** The time zone of `time`; empty for the user's. */
  timeZone = $state('');
  skipMissed = $state(false);
  overlap = $state(false);

  /** The files dropped or picked for the job's tasks. */
  files = $state.raw(new JobInputFiles());

  hasPlaceholders = true;

  readonly shell = $derived(this.chosenShell ?? shellOf(this.command, this.isForWindows));
  readonly argv = $derived(argvOf(this.command, this.shell, this.isForWindows));
}
