import { interactiveModes } from '../../../shared/domain/attach.ts';
import {
  packageSpecCharsMax,
  packageSpecsMax,
  platforms,
  type JobEnvironment,
} from '../../../shared/domain/environment.ts';
import type { JobId, LockName, NodeId, QueueName, SessionId } from '../../../shared/domain/ids.ts';
import { jobDependenciesMax } from '../../../shared/domain/job-dependencies.ts';
import { requirementCharsMax, requirementsMax } from '../../../shared/domain/job-requirements.ts';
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
import { msg } from '../../../shared/language/msg.ts';
import { levelOf } from '../levels/feature-levels.ts';
import { idCharsMax, jobSpecBytesMax, membersMax, nameCharsMax, reasonCharsMax } from '../machine/limits.ts';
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
  gathered: added(4, boxedList('Gathered', count as Schema<JobId>, jobDependenciesMax), null),
  sizes: added(5, boxedList('TaskSizes', taskSize, listedSizesMax), levelOf.taskSizes),
  places: added(6, boxedList('PlannedPlaces', plannedPlace, membersMax), levelOf.plannedPieces),
});

const jobEnvironment = record<JobEnvironment>('JobEnvironment', {
  packages: list(1, text(packageSpecCharsMax), packageSpecsMax),
  platforms: list(2, text(nameCharsMax), platforms.length),
  bytes: required(3, count),
  readyOn: list(4, node, membersMax),
  ownProgramsOn: added(5, boxedList('Nodes', node, membersMax), null),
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
  policy: required(
    9,
    enumeration(placementPolicies, {
      fastest: { level: levelOf.placementPolicies, what: msg('feature.fastestPolicy') },
      pack: { level: levelOf.placementPolicies, what: msg('feature.packPolicy') },
      spread: { level: levelOf.placementPolicies, what: msg('feature.spreadPolicy') },
    }),
  ),
  slots: required(10, count),
  priority: added(11, enumeration(jobPriorities), { level: levelOf.priorities, what: msg('feature.priority') }),
  among: added(12, boxedList('Nodes', node, membersMax), {
    level: levelOf.machineChoice,
    what: msg('feature.machineList'),
  }),
  private: added(13, flag, { level: levelOf.privateJobs, what: msg('feature.privateJob') }),
  needs: added(16, boxedList('Needs', text(requirementCharsMax), requirementsMax), {
    level: levelOf.machineChoice,
    what: msg('feature.requirements'),
  }),
  notOn: added(17, boxedList('Nodes', node, membersMax), {
    level: levelOf.machineChoice,
    what: msg('feature.excludedMachines'),
  }),
  prefer: added(18, boxedList('Wishes', text(idCharsMax), requirementsMax), {
    level: levelOf.machineChoice,
    what: msg('feature.preferredMachines'),
  }),
  stopAfter: added(19, text(nameCharsMax), { level: levelOf.stopConditions, what: msg('feature.stopCondition') }),
  after: added(20, boxedList('After', text(nameCharsMax), jobDependenciesMax), {
    level: levelOf.jobDependencies,
    what: msg('feature.dependency'),
  }),
  eachMachine: added(21, flag, { level: levelOf.machineChoice, what: msg('feature.eachMachine') }),
  atOnce: added(22, count, { level: levelOf.jobLimits, what: msg('feature.atOnce') }),
  timeoutUsual: added(24, count, { level: levelOf.jobLimits, what: msg('feature.automaticTimeout') }),
  cores: added(25, count, { level: levelOf.jobLimits, what: msg('feature.cores') }),
  memoryBytes: added(26, count, { level: levelOf.jobLimits, what: msg('feature.memory') }),
  files: added(27, jobFiles, { level: levelOf.fileSizes, what: msg('feature.fileSizes') }),
  createdFiles: added(28, flag, { level: levelOf.createdFiles, what: msg('feature.createdFiles') }),
  gpus: added(29, count, { level: levelOf.gpus, what: '--gpus' }),
  state: added(30, anyText, { level: levelOf.checkpoints, what: '--state' }),
  keepRunning: added(31, flag, { level: levelOf.residentJobs, what: '--keep-running' }),
  port: added(32, count, { level: levelOf.residentJobs, what: '--port' }),
  stdoutTo: added(33, anyText, { level: levelOf.outputFiles, what: '--stdout' }),
  handOn: added(34, enumeration(handOnModes), { level: levelOf.resultHandOn, what: 'each-result' }),
  setup: added(35, anyText, { level: levelOf.workspaces, what: '--setup' }),
  workspace: added(36, anyText, { level: levelOf.workspaces, what: msg('feature.workspace') }),
  workdir: added(37, anyText, { level: levelOf.workspaces, what: msg('feature.workspace') }),
  interactive: added(38, enumeration(interactiveModes), { level: levelOf.terminals, what: msg('feature.interactive') }),
  race: added(39, flag, { level: levelOf.races, what: '--race' }),
  isSearch: added(40, flag, { level: levelOf.searchPieces, what: '--split' }),
  environment: added(41, jobEnvironment, { level: levelOf.packages, what: '--with' }),
  repeatable: added(42, flag, { level: levelOf.memoryEstimates, what: 'repeatable' }),
  assumedBytes: added(43, count, { level: levelOf.memoryEstimates, what: 'uses' }),
  once: added(23, flag, { level: levelOf.runOnce, what: msg('feature.once') }),
  assign: added(14, enumeration(assigners), { level: levelOf.decentralizedJobs, what: msg('feature.decentralized') }),
  messages: added(15, jobMessages, { level: levelOf.queues, what: msg('feature.messageJob') }),
};

const reason = required(1, text(reasonCharsMax));

export const outcomeVariants: VariantsOf<AttemptOutcome> = {
  exited: [1, 'Exited', { exitCode: required(1, number), peakBytes: added(2, count, null) }],
  signalled: [2, 'Signalled', { signal: required(1, text(signalCharsMax)), peakBytes: added(2, count, null) }],
  'timed-out': [3, 'TimedOut', {}],
  cancelled: [4, 'Cancelled', {}],
  rejected: [5, 'Rejected', { reason }],
  broken: [
    6,
    'Broken',
    {
      reason,
      retryable: required(2, flag),
      exitCode: added(3, number, null),
      unstarted: added(4, flag, null),
      inSetup: added(5, flag, null),
      fitsNowhere: added(6, flag, null),
    },
  ],
  returned: [7, 'Returned', { reason, neededBytes: added(2, count, null) }],
  lost: [8, 'Lost', {}],
};
export const attemptOutcome = union<AttemptOutcome>('AttemptOutcome', 'type', outcomeVariants);
