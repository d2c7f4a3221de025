import { interactiveModes } from '../../../shared/domain/attach.ts';
import {
  packageSpecCharsMax,
  packageSpecsMax,
  platforms,
  type JobEnvironment,
} from '../../../shared/domain/environment.ts';
import type { CommandDigests } from '../../../shared/domain/hidden-command.ts';
import type { JobId, LockName, NodeId, QueueName, SessionId } from '../../../shared/domain/ids.ts';
import { installedLocalesMax, localeCharsMax } from '../../../shared/domain/locale.ts';
import { jobDependenciesMax } from '../../../shared/domain/job-dependencies.ts';
import { requirementCharsMax, requirementsMax } from '../../../shared/domain/job-requirements.ts';
import type { EncryptedText } from '../../../shared/domain/job-variables.ts';
import {
  assigners,
  handOnModes,
  jobPriorities,
  placementPolicies,
  type AttemptOutcome,
  type JobFiles,
  type JobMessages,
  type JobSpec,
  type PlannedPlace,
  type TaskSize,
} from '../../../shared/domain/task.ts';
import { hiddenCommandsLevel, localesLevel, viewsLevel } from '../levels/feature-levels.ts';
import { encryptedReasonCharsMax, idCharsMax, jobSpecBytesMax, membersMax, nameCharsMax } from '../machine/limits.ts';
import { listedSizesMax } from '../tasks/task-sizes.ts';
import {
  added,
  boxedList,
  count,
  enumeration,
  flag,
  list,
  nullable,
  number,
  record,
  required,
  stringMap,
  text,
  union,
  type FieldsOf,
  type Schema,
  type VariantsOf,
} from './schema.ts';

const argumentsMax = 4_096;
const signalCharsMax = 32;

const node = text<NodeId>(idCharsMax);
/** The same limit also applies to all strings of a job together. */
const anyText = text(jobSpecBytesMax);

const jobMessages = record<JobMessages>('JobMessages', {
  queue: required(1, text<QueueName>(nameCharsMax)),
  session: required(2, text<SessionId>(idCharsMax)),
  claim: required(3, text(nameCharsMax)),
});

const taskSize = record<TaskSize>('TaskSize', { index: required(1, count), bytes: required(2, count) });

const plannedPlace = record<PlannedPlace>('PlannedPlace', {
  node: required(1, node),
  tasks: list(2, count, listedSizesMax),
});

const jobFiles = record<JobFiles>('JobFiles', {
  id: required(1, text(nameCharsMax)),
  sharedBytes: required(2, count),
  ownBytes: required(3, count),
  gathered: added(4, boxedList('Gathered', count as Schema<JobId>, jobDependenciesMax)),
  sizes: added(5, boxedList('TaskSizes', taskSize, listedSizesMax)),
  places: added(6, boxedList('PlannedPlaces', plannedPlace, membersMax)),
});

const jobEnvironment = record<JobEnvironment>('JobEnvironment', {
  packages: list(1, text(packageSpecCharsMax), packageSpecsMax),
  platforms: list(2, text(nameCharsMax), platforms.length),
  bytes: required(3, count),
  readyOn: list(4, node, membersMax),
  ownProgramsOn: added(5, boxedList('Nodes', node, membersMax)),
});

const encryptedText = record<EncryptedText>('EncryptedText', {
  data: required(1, text(2 * jobSpecBytesMax)),
  keys: required(2, stringMap(idCharsMax, membersMax)),
});

const commandDigests = record<CommandDigests>('CommandDigests', {
  command: required(1, text(nameCharsMax)),
  program: added(2, text(nameCharsMax)),
  name: added(3, text(nameCharsMax)),
  varies: required(4, flag),
  isPoolWorker: required(5, flag),
});

export const jobSpecFields: FieldsOf<JobSpec> = {
  name: required(1, text(nameCharsMax)),
  argv: list(2, anyText, argumentsMax),
  env: required(3, stringMap(jobSpecBytesMax, argumentsMax)),
  outputs: list(4, anyText, argumentsMax),
  lock: nullable(5, text<LockName>(nameCharsMax)),
  retries: required(6, count),
  timeoutMs: nullable(7, count),
  on: nullable(8, node),
  policy: required(9, enumeration(placementPolicies)),
  slots: required(10, count),
  priority: added(11, enumeration(jobPriorities)),
  among: added(12, boxedList('Nodes', node, membersMax)),
  private: added(13, flag),
  needs: added(16, boxedList('Needs', text(requirementCharsMax), requirementsMax)),
  notOn: added(17, boxedList('Nodes', node, membersMax)),
  prefer: added(18, boxedList('Wishes', text(idCharsMax), requirementsMax)),
  stopAfter: added(19, text(nameCharsMax)),
  after: added(20, boxedList('After', text(nameCharsMax), jobDependenciesMax)),
  eachMachine: added(21, flag),
  atOnce: added(22, count),
  timeoutUsual: added(24, count),
  cores: added(25, count),
  memoryBytes: added(26, count),
  files: added(27, jobFiles),
  createdFiles: added(28, flag),
  gpus: added(29, count),
  state: added(30, anyText),
  keepRunning: added(31, flag),
  port: added(32, count),
  stdoutTo: added(33, anyText),
  handOn: added(34, enumeration(handOnModes)),
  setup: added(35, anyText),
  workspace: added(36, anyText),
  workdir: added(37, anyText),
  interactive: added(38, enumeration(interactiveModes)),
  race: added(39, flag),
  isSearch: added(40, flag),
  environment: added(41, jobEnvironment),
  repeatable: added(42, flag),
  assumedBytes: added(43, count),
  restricted: added(44, flag),
  realHome: added(45, flag),
  mayHaveEffects: added(46, flag),
  isScheduled: added(47, flag),
  needsView: added(48, flag, viewsLevel),
  encrypted: added(49, encryptedText, hiddenCommandsLevel),
  digests: added(50, commandDigests, hiddenCommandsLevel),
  once: added(23, flag),
  locales: added(51, boxedList('Locales', text(localeCharsMax), installedLocalesMax), localesLevel),
  assign: added(14, enumeration(assigners)),
  messages: added(15, jobMessages),
};

const reason = required(1, text(encryptedReasonCharsMax));

export const outcomeVariants: VariantsOf<AttemptOutcome> = {
  exited: [1, 'Exited', { exitCode: required(1, number), peakBytes: added(2, count) }],
  signalled: [2, 'Signalled', { signal: required(1, text(signalCharsMax)), peakBytes: added(2, count) }],
  'timed-out': [3, 'TimedOut', {}],
  cancelled: [4, 'Cancelled', {}],
  rejected: [5, 'Rejected', { reason }],
  broken: [
    6,
    'Broken',
    {
      reason,
      retryable: required(2, flag),
      exitCode: added(3, number),
      unstarted: added(4, flag),
      inSetup: added(5, flag),
      fitsNowhere: added(6, flag),
    },
  ],
  returned: [7, 'Returned', { reason, neededBytes: added(2, count) }],
  lost: [8, 'Lost', {}],
};
export const attemptOutcome = union<AttemptOutcome>('AttemptOutcome', 'type', outcomeVariants);
