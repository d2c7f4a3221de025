/** Builds the environment variables of a task's process. */
import { delimiter, join } from 'node:path';
import type { FencingToken, NodeId } from '../../../../../shared/domain/ids.ts';
import type { TaskItem } from '../../../../../shared/domain/task.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import type { VariableValues } from '../../../../formats/job-variables.ts';
import { fencesVariable, formatFence } from '../../../../../shared/domain/fence.ts';

const windowsVariables = [
  ...['ProgramData', 'ALLUSERSPROFILE', 'PUBLIC', 'DriverData', 'PSModulePath'],
  ...['ProgramFiles(x86)', 'ProgramFiles(Arm)', 'ProgramW6432'],
  ...['CommonProgramFiles', 'CommonProgramFiles(x86)', 'CommonProgramFiles(Arm)', 'CommonProgramW6432'],
  ...['HOMEDRIVE', 'HOMEPATH', 'USERNAME', 'USERDOMAIN', 'COMPUTERNAME', 'OS', 'NUMBER_OF_PROCESSORS'],
  ...['PROCESSOR_ARCHITECTURE', 'PROCESSOR_IDENTIFIER', 'PROCESSOR_LEVEL', 'PROCESSOR_REVISION'],
];

/** The variables that a process needs in order to run at all. Nothing else is passed on, above all no secrets. */
const inheritedVariables = [
  'PATH',
  'HOME',
  'LANG',
  'LC_ALL',
  'TZ',
  'TMPDIR',
  'USER',
  'LOGNAME',
  'SHELL',
  // Windows locates its own libraries, executables and folders through these variables.
  'SystemRoot',
  'SystemDrive',
  'ComSpec',
  'PATHEXT',
  'TEMP',
  'TMP',
  'USERPROFILE',
  'APPDATA',
  'LOCALAPPDATA',
  'ProgramFiles',
  'windir',
  ...(process.platform === 'win32' ? windowsVariables : []),
];

/** Read once, because each access to `process.env` searches the whole environment. */
export const baseEnvironment: Readonly<Record<string, string>> = {
  // On macOS only terminals set a locale. Without one, programs treat each byte of UTF-8 as a character.
  ...(process.platform === 'darwin' && { LANG: 'en_US.UTF-8' }),
  ...Object.fromEntries(
    inheritedVariables.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
  ),
};

/** The variables that limit the thread count in OpenMP (most numerical libraries), Rust, Go and Julia. */
const threadCountVariables = ['OMP_NUM_THREADS', 'RAYON_NUM_THREADS', 'GOMAXPROCS', 'JULIA_NUM_THREADS'];

/**
 * On Windows a job's `Path` replaces the machine's `PATH`: of two names that differ only in case, Node would pass on
 * just one.
 */
const existingSpelling = (env: object, name: string): string =>
  process.platform === 'win32'
    ? (Object.keys(env).find((other) => other.toUpperCase() === name.toUpperCase()) ?? name)
    : name;

/** What a job adds to the environment of one of its tasks. */
export function jobEnvironment(
  { env, inherited, optionalEnv }: VariableValues,
  item: TaskItem,
): Readonly<Record<string, string>> {
  const expanded = Object.entries(env).map(
    ([name, value]) => [name, inherited.includes(name) ? value : expandPlaceholders(value, item)] as const,
  );
  return { ...optionalEnv, ...Object.fromEntries(expanded) };
}

type Variables = Readonly<Record<string, string>>;

export interface TaskVariables {
  /** The job's. Paths into the submitter's folder are made to lead to the task's. */
  readonly jobEnv: Variables;
  /** What this machine adds as it stands, unless the job sets it. */
  readonly machineEnv: Variables;
}

/** Where virtual and conda environments have their programs. */
const programFolders = process.platform === 'win32' ? ['.', 'Library/bin', 'Scripts'] : ['bin'];

/** Update checks of package managers, which a sandbox without a network would count as the command's own use of it. */
export const withoutUpdateChecks: Variables = {
  npm_config_update_notifier: 'false',
  PIP_DISABLE_PIP_VERSION_CHECK: '1',
};

/** Activates the submitter's Python environment. A task in a view fetches it like any other folder, and the submitter has it. */
export function withActivatedEnvironment(
  { jobEnv, machineEnv }: TaskVariables,
  { hasView, isSubmitter }: { readonly hasView: boolean; readonly isSubmitter: boolean },
): TaskVariables {
  const name = 'VIRTUAL_ENV' in jobEnv || hasView ? 'VIRTUAL_ENV' : 'CONDA_PREFIX';
  const { [name]: folder, ...others } = jobEnv;
  if (!folder || !(hasView || isSubmitter)) return { jobEnv, machineEnv };
  const { PATH: searched = machineEnv['PATH'] ?? process.env['PATH'] ?? '', ...rest } = others;
  const PATH = [...programFolders.map((path) => join(folder, path)), searched].join(delimiter);
  const activated = { [name]: folder, PATH };
  // The task's copy of the folder lacks the environment.
  return hasView
    ? { jobEnv: { ...rest, ...activated }, machineEnv }
    : { jobEnv: rest, machineEnv: { ...machineEnv, ...activated } };
}

/**
 * The whole environment of an attempt: the variables inherited from the machine, the job's own, and the `SKEIN_*`
 * variables.
 */
export function taskEnvironment(
  work: AttemptWork,
  { item, jobEnv, machineEnv }: TaskVariables & { readonly item: TaskItem },
  self: NodeId,
  token: FencingToken,
  folder: Pick<AttemptFolder, 'progress'>,
): Readonly<Record<string, string>> {
  const env: Record<string, string> = { ...baseEnvironment };
  // PATH is read afresh: it grows when Skein finds a program in its usual folder, or an installer on Windows extends it.
  if (env['PATH'] !== undefined) env['PATH'] = process.env['PATH'] ?? env['PATH'];
  const isSetByJob = (name: string): boolean => Object.keys(jobEnv).some((other) => other.toLowerCase() === name);
  // npm reads its variables in either case.
  for (const [name, value] of Object.entries(machineEnv))
    if (!isSetByJob(name)) env[existingSpelling(env, name)] = value;
  const { cores, memoryBytes, port } = work.spec;
  if (cores !== undefined) for (const name of threadCountVariables) env[name] = String(cores);
  for (const [name, value] of Object.entries(jobEnv)) env[existingSpelling(env, name)] = value;
  return Object.assign(env, {
    SKEIN_TASK_ID: `${work.key.job}.${work.key.index}`,
    SKEIN_INDEX: String(item.index),
    SKEIN_ATTEMPT: String(work.key.attempt),
    SKEIN_FENCING_TOKEN: String(token),
    SKEIN_PEER: self,
    SKEIN_PROGRESS: folder.progress,
    ...(port === undefined ? {} : { PORT: String(port) }),
    ...(cores === undefined ? {} : { SKEIN_CORES: String(cores) }),
    ...(memoryBytes === undefined ? {} : { SKEIN_MEMORY: String(memoryBytes) }),
  });
}

/** Makes the writes of a task's processes carry its job's lock. */
export function fenceVariable(
  { spec, session }: AttemptWork,
  lock: { readonly token: FencingToken } | null,
): Readonly<Record<string, string>> {
  if (spec.lock === null || lock === null) return {};
  return { [fencesVariable]: formatFence({ name: spec.lock, token: lock.token, session }) };
}
