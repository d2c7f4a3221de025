/**
 * Declares the plan of a job, and builds its first version from a submission: the job's spec, one item per task, and
 * the input files. `steps/plan-job.ts` passes that version through the other planning steps.
 */
import { isAbsolute, resolve } from 'node:path';
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import type { EnvironmentDetails } from '../../../../../shared/domain/environment.ts';
import {
  FailureError,
  failureError,
  usageError,
  unwrapResult,
  type Result,
} from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { specFieldsOf } from '../../../../../shared/domain/job-fields.ts';
import { parseStopAfter } from '../../../../../shared/domain/stop-after.ts';
import type {
  CompactElementList,
  JobManifest,
  JobSpec,
  PlannedPlace,
  StagedFolder,
  WorkspaceDetails,
} from '../../../../../shared/domain/task.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { jobSpecBytesMax, tasksPerJobMax, tasksPerLongJobMax } from '../../../../core/machine/limits.ts';
import { mayBeLongJob } from '../../../../core/tasks/long-jobs.ts';
import type { SplitFile } from '../../../../formats/job-inputs.ts';
import type { AppendedFiles } from '../../../../formats/job-records.ts';
import type { AppendedTexts } from '../../../../formats/ledger.ts';
import type { FileStatReader } from '../../../../ports/file-stats.ts';
import { paddedIndex, placeholdersIn, type PlaceholderValues } from '../../../common/placeholders.ts';
import type { PackageRequest } from '../../../environments/package-request.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { GitRules } from '../../../files/inputs/ignore-rules.ts';
import { packLines } from '../../../files/manifests/long-list.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { checkResultsFolder } from '../../../files/results/placing/results-folder-errors.ts';
import { parseLockName } from '../../../locks/lock-names.ts';
import type { FilePlaceholder, PlannedItem, TaskPlan } from '../../../programs/planning.ts';
import { selectStdinFile } from '../../inputs/task-stdin.ts';
import { parseDimensions, withCombinations } from '../parse/combinations.ts';
import { buildCommandTemplate, type CommandTemplate } from '../parse/command-template.ts';
import { parsePlacementConstraints } from '../parse/placement-constraints.ts';
import { hasSpacesAround, spacesRemark } from '../parse/row-warnings.ts';
import { readTable, type ParsedTable } from '../parse/table-parser.ts';
import { unreturnedAppends } from '../guess/append-targets.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { findNamedFiles, noNamedFiles } from '../guess/files-named-in-command.ts';
import { handedFiles } from '../select/handed-files.ts';
import {
  selectInputs,
  selectOriginals,
  skippedFilesRemarks,
  type InputOptions,
  type ResultFinder,
} from '../select/input-files.ts';
import { findWrittenFiles } from '../guess/written-files.ts';
import { fromWorkdir, outsideEntryMover } from '../select/project-files.ts';
import { withFilePlaceholders } from './file-placeholders.ts';
import { withUniqueNames } from './unique-names.ts';
import type { ProjectToEmpty } from '../../../files/projects/emptied-workspaces.ts';
import { fileRulesOf } from '../resolve/file-rules.ts';
import { checkActivatedEnvironment } from '../../variables/activated-environment.ts';

/** The checked and expanded form of a submission, before anything is stored or proposed. */
export interface SubmissionPlan extends TaskPlan {
  readonly taskCount: number;
  readonly inputBytes: number;
  /** The absolute path of the results folder. */
  readonly folder: string;
  readonly overwrite: boolean;
  readonly resultsTo: string | undefined;
  /** The paths of the files, shared or of single tasks, that are sent only because the command names them. */
  readonly namedPaths: ReadonlySet<string>;
  readonly stdin: JobManifest['stdin'];
  readonly isFollowed: boolean;
  /**
   * Whether to wait briefly for files that were just written. Off for API callers, which write their inputs right
   * before and want low latency.
   */
  readonly awaitsWriters: boolean;
  /** A compact list that replaces `items` for jobs with very many tasks. */
  readonly long?: CompactElementList | undefined;
  /** The packages of `--with`, and the files whose change makes pip run again. */
  readonly packages?: PackageRequest & { readonly pipFiles: readonly SelectedFile[] };
  readonly environment?: EnvironmentDetails;
  readonly workspace?: WorkspaceDetails;
  /** Present for a project: what decides whether its workspaces are emptied first. */
  readonly emptying?: ProjectToEmpty;
  /** The topmost paths of a project that its ignore rules leave out. */
  readonly unsent?: string[];
  /** Present if a project runs a list of tasks rather than a single command. */
  readonly projectList?: {
    /** The paths that `--input` or the set-up names. Every task gets them. */
    readonly named: ReadonlySet<string>;
    /** The files that `newOnly` does not compare, because they are the tasks' items or results. */
    readonly uncompared?: readonly string[];
    /** Whether earlier results were too large to be sent with the project. */
    readonly resultsStayed?: boolean;
  };
  /** A few of the files in the current folder that the tasks do not get, for a hint to the user. */
  readonly unseen?: readonly string[] | undefined;
  /** The text that earlier runs appended and that this run replaces, as pairs of a task's index and its text. */
  readonly superseded?: readonly (readonly [number, AppendedTexts])[];
  readonly apply: boolean;
  readonly isStrict: boolean;
  /** The folder that the inputs' paths are relative to, and the patterns of `--input`. */
  readonly sources: Pick<CheckedSubmission, 'cwd' | 'inputs'>;
  readonly workflowStartedAt: number | undefined;
  readonly appended?: AppendedFiles | undefined;
  /** The folders that all tasks write into. A folder that contains no input is sent empty. */
  readonly folders?: readonly StagedFolder[];
  /** The machines for which the pieces of a split file were sized. */
  readonly places?: readonly PlannedPlace[] | undefined;
  readonly splits?: readonly SplitFile[];
  /** The up-to-date tasks that `newOnly` left out. */
  readonly reused?: ReusedTasks;
  /** The names of the tasks' own results folders, if they depend on tasks that were left out. */
  readonly taskFolders?: readonly string[] | undefined;
}

/** Throws `bad-input` for an `--assign balanced` job that uses a feature which needs consensus. */
export function checkAssignOption(submission: CheckedSubmission): void {
  if (submission.assign !== 'balanced') return;
  const feature = featureThatNeedsConsensus(submission);
  if (feature !== null) throw usageError(msg('submit.balancedCannot', { what: feature }), msg('submit.omitBalanced'));
}

function featureThatNeedsConsensus({ lock, each, after = [] }: CheckedSubmission): Text | null {
  if (each.type === 'messages') return msg('submit.takeMessages');
  if (lock !== undefined) return msg('submit.takeLock');
  if (after.length > 0) return msg('submit.waitForJobs');
  return null;
}

interface PlanSources {
  readonly claimedMessages?: ClaimedMessages | null;
  readonly gathered?: readonly SelectedEntry[];
  readonly gitignore?: GitRules | undefined;
  readonly findResults?: ResultFinder;
  readonly placeholders?: readonly FilePlaceholder[];
}

/** Checks a submission and expands its globs. Throws a FailureError that names what is wrong. */
export async function planSubmission(
  submission: CheckedSubmission,
  statReader: FileStatReader,
  resolveMember: (text: string) => Result<NodeId>,
  { claimedMessages = null, gathered = [], gitignore, ...forFiles }: PlanSources = {},
): Promise<SubmissionPlan> {
  if (!isAbsolute(submission.cwd))
    throw failureError('bad-input', msg('jobFile.folderNotAbsolute', { folder: submission.cwd }));
  const cwd = resolve(submission.cwd);
  const table = submission.each.type === 'rows' ? readTable(submission.each.text, submission.each.header) : null;
  const template = buildCommandTemplate(submission, table);
  checkOutputs(submission.outputs);
  if (submission.private === true && submission.resultsTo !== undefined)
    throw usageError(msg('submit.privateJobWithQueue'), msg('submit.omitOne'));
  const folder = resolve(cwd, submission.outputFolder ?? '.');
  const folderFailure = submission.outputs.length === 0 ? null : await checkResultsFolder(folder);
  if (folderFailure !== null) throw new FailureError(folderFailure);

  // Select the shared inputs. A project sends all its files, so none is guessed from the command.
  const sendsAll = projectOf(submission)?.isFiltered === true;
  const guessesFiles = submission.namedFiles === true && !sendsAll;
  const selecting = { statReader, cwd, exclude: submission.exclude, gitignore };
  const shared = await selectInputs(submission.inputs, 'shared', selecting);

  // List the tasks.
  const long = longListOf(submission.each);
  const { items: listed, remarks: listRemarks } =
    claimedMessages === null && long === undefined
      ? await planItems(submission, selecting, template, table, forFiles)
      : { items: itemsOfMessages(claimedMessages), remarks: lineWarnings(submission.each) };
  const elements = withCombinations(listed, submission);
  const unusedListRemarks = unusedListWarnings(submission, template);
  const taskCount = long?.count ?? elements.length;

  const stdinFiles =
    submission.stdin?.type === 'file' ? [unwrapResult(await selectStdinFile(submission.stdin.path, statReader))] : [];
  const requested = [...shared.entries, ...withoutPaths(gathered, shared.entries)];

  // Guess further files from the command. The messages of a queue are not searched for paths: other members write
  // them, and must not be able to choose files of this machine.
  const tasks = claimedMessages === null ? elements.map(valuesOfItem) : [];
  const command = { argv: template.argv, outputs: template.outputs, tasks };
  // A count of 0 sends no file that is appended to. When pieces are joined, its old lines would be repeated.
  const written = await findWrittenFiles(
    { ...submission, ...command, namedFiles: guessesFiles, taskCount: submission.split ? 0 : taskCount },
    selecting,
  );
  const named = guessesFiles
    ? await findNamedFiles({ ...command, entries: requested, written }, selecting)
    : noNamedFiles;
  const items = elements.map((item, position) => {
    const namedFiles = named.perTask[position] ?? [];
    const folders = written.perTask[position]?.folders ?? [];
    return { ...item, ...(namedFiles.length > 0 && { namedFiles }), ...(folders.length > 0 && { folders }) };
  });

  const namedFiles = new Map([...named.shared, ...named.perTask.flat()].map((file) => [file.path, file]));
  const gatheredFiles = gathered.filter((entry) => entry.type === 'file');
  const otherFiles = [...stdinFiles, ...namedFiles.values(), ...listed.flatMap(filesOfItem)];
  const files = [...shared.entries.filter((entry) => entry.type === 'file'), ...otherFiles];
  // The shared files were already checked for conflicts when they were selected.
  if (otherFiles.length > 0) checkPathConflicts(files);
  // A gathered result may share its path with another input, which it then replaces.
  checkPathConflicts(gatheredFiles);

  let sentPaths: ReadonlySet<string> | undefined;
  const isSent = (path: string): boolean => {
    sentPaths ??= new Set(files.map((file) => file.path));
    return sentPaths.has(path);
  };
  const appended = written.appended.record(isSent);
  const spec = specOf(submission, template, resolveMember, claimedMessages);
  if (long !== undefined) checkLongJob(submission, spec, long);

  const allInputs = [...files, ...gatheredFiles, ...items.flatMap(({ input }) => input ?? [])];
  return {
    spec,
    long,
    taskCount,
    appended,
    folders: written.shared.folders,
    inputBytes: allInputs.reduce((sum, { bytes }) => sum + bytes, 0),
    folder,
    overwrite: submission.overwrite === true,
    apply: submission.apply === true,
    sources: { cwd, inputs: submission.inputs },
    workflowStartedAt: submission.workflow?.startedAt,
    resultsTo: submission.resultsTo,
    shared: [...requested, ...named.shared, ...stdinFiles],
    namedPaths: new Set(namedFiles.keys()),
    stdin: claimedMessages === null ? submission.stdin?.type : 'file',
    isFollowed: submission.isFollowed === true,
    awaitsWriters: submission.awaitsWriters === true,
    isStrict: fileRulesOf(submission).isStrict,
    items,
    remarks: [
      ...(gitignore?.warnings ?? []),
      ...template.remarks,
      ...named.remarks,
      ...written.appended.remarks(isSent),
      ...(submission.project ? [] : unreturnedAppends(appended, template.outputs)),
      ...shared.remarks,
      ...listRemarks,
      ...unusedListRemarks,
      ...gnuParallelWarnings(submission.argv),
    ],
  };
}

/** The input files of one task, with the task's own file first. */
export const filesOfItem = ({ file, sentAs, namedFiles = [] }: PlannedItem): readonly SelectedFile[] =>
  file === null ? namedFiles : [sentAs === undefined ? file : { ...file, path: sentAs }, ...namedFiles];

/** The values that a task's placeholders stand for. */
export const valuesOfItem = ({ index, file, line, named, more }: PlannedItem): PlaceholderValues => ({
  ...(more && { more }),
  index,
  named,
  ...(file === null ? {} : { file: file.path }),
  ...(line === null ? {} : { line }),
});

function withoutPaths(entries: readonly SelectedEntry[], others: readonly SelectedEntry[]): readonly SelectedEntry[] {
  if (entries.length === 0) return [];
  const taken = new Set(others.map(({ path }) => path));
  return entries.filter(({ path }) => !taken.has(path));
}

/**
 * Throws if two different files would have the same path: a task's own files and the shared files are staged in one
 * folder.
 */
function checkPathConflicts(files: readonly SelectedFile[]): void {
  const sourceByPath = new Map<string, string>();
  for (const { path, absolute } of files) {
    const other = sourceByPath.get(path) ?? absolute;
    if (other !== absolute)
      throw usageError(
        msg('submit.pathsCollide', {
          first: readableName(other),
          second: readableName(absolute),
          path: readableName(path),
        }),
        msg('submit.useCommonFolder'),
      );
    sourceByPath.set(path, absolute);
  }
}

const itemsOfMessages = (claimed: ClaimedMessages | null): SubmissionPlan['items'] =>
  claimed === null ? [] : claimed.messages.map(({ line, input }, index) => ({ file: null, line, index, input }));

/** Warns of `--each` lists whose placeholder occurs neither in the command nor in a variable. */
function unusedListWarnings({ env, matrix }: CheckedSubmission, template: CommandTemplate): readonly Text[] {
  const used = placeholdersIn([...template.argv, ...Object.values(env)]);
  return parseDimensions(matrix)
    .filter(({ name }) => !used.includes(name))
    .map(({ name }) => msg('submit.listUnused', { placeholder: `{${name}}` }));
}

/** The compact list for lines or numbers that exceed `tasksPerJobMax`; undefined for smaller jobs. */
function longListOf(each: CheckedSubmission['each']): CompactElementList | undefined {
  if (each.type === 'range') {
    const count = rangeLength(each);
    const { from, step, digits } = each;
    return count > tasksPerJobMax
      ? { type: 'range', from, step, count, ...(digits === undefined ? {} : { digits }) }
      : undefined;
  }
  if (each.type !== 'lines' || each.lines.length <= tasksPerJobMax) return undefined;
  const packed = packLines(each.lines);
  if (packed === null) throw usageError(msg('submit.delInElement'), msg('submit.removeDel', { max: tasksPerJobMax }));
  return packed;
}

/** Rejects a job with too many tasks, or with features that long jobs lack, before anything is stored. */
function checkLongJob({ resultsTo }: CheckedSubmission, spec: JobSpec, { count }: CompactElementList): void {
  const mayBeLong = resultsTo === undefined && mayBeLongJob(spec);
  if (mayBeLong && count <= tasksPerLongJobMax) return;
  const conditions = mayBeLong ? '' : phrase` ${msg('submit.largeJobConditions')}`;
  const message = msg('submit.tooManyTasks', { count, max: mayBeLong ? tasksPerLongJobMax : tasksPerJobMax });
  throw failureError('limit-reached', phrase`${message}${conditions}`, msg('submit.splitJob'));
}

export const rangeLength = ({ from, to, step }: Extract<CheckedSubmission['each'], { type: 'range' }>): number =>
  Math.floor((to - from) / step) + 1;

/** Makes one item for each file, line, row or number of a job that is neither long nor fed by a queue. */
async function planItems(
  submission: CheckedSubmission,
  selecting: InputOptions,
  template: CommandTemplate,
  table: ParsedTable | null,
  { findResults, placeholders = [] }: PlanSources,
): Promise<Pick<SubmissionPlan, 'items' | 'remarks'>> {
  const { each, workflow, listSkipped } = submission;
  if (each.type === 'messages') throw failureError('internal', msg('submit.messagesNotTaken'));
  // `forEachMachine` fills in the items later, since the machines are not known here.
  if (each.type === 'machines') return { items: [], remarks: [] };
  if (each.type !== 'files') return { items: itemsOf(each, template, table), remarks: lineWarnings(each) };
  const selected =
    workflow?.each === undefined
      ? await selectInputs(each.globs, 'each', selecting)
      : { entries: handedFiles(workflow.each), remarks: [] };
  const files = selected.entries.filter((entry) => entry.type === 'file');
  const { originals, remarks } = await selectOriginals(files, each.globs, findResults);
  const project = projectOf(submission);
  const runsInSubfolder = project?.isFiltered === true && project.workdir !== '.';
  const moveIntoWorkdir = runsInSubfolder ? await outsideEntryMover(selecting.cwd, project) : null;
  const items = originals.map((original, index) => {
    const sentAs = moveIntoWorkdir?.(original).path;
    const file =
      project === undefined || sentAs === undefined ? original : { ...original, path: fromWorkdir(project, sentAs) };
    return { file, sentAs, line: null, index, named: template.named({ file: file.path }) };
  });
  const skipped =
    listSkipped === true && workflow?.each === undefined ? await skippedFilesRemarks(each.globs, files, selecting) : [];
  const mapped = await withFilePlaceholders(withUniqueNames(items), template.argv, placeholders);
  return { items: mapped.items, remarks: [...selected.remarks, ...remarks, ...skipped, ...mapped.remarks] };
}

function lineWarnings(each: CheckedSubmission['each']): readonly Text[] {
  if (each.type !== 'lines') return [];
  const emptyIndex = each.lines.findIndex((line) => line.trim() === '');
  const paddedLineIndex = each.lines.findIndex(hasSpacesAround);
  const warnings: Text[] = [];
  if (emptyIndex >= 0) warnings.push(msg('submit.emptyLine', { line: emptyIndex + 1 }));
  if (paddedLineIndex >= 0) warnings.push(spacesRemark(paddedLineIndex + 1));
  return warnings;
}

function itemsOf(
  each: Exclude<CheckedSubmission['each'], { type: 'files' | 'messages' | 'machines' }>,
  template: CommandTemplate,
  table: ParsedTable | null,
): SubmissionPlan['items'] {
  switch (each.type) {
    case 'once':
      return [{ file: null, line: null, index: 0 }];
    case 'lines':
      return each.lines.map((line, index) => ({ file: null, line, index }));
    case 'rows':
      return (table?.rows ?? []).map((row, index) => ({
        file: null,
        line: null,
        index,
        named: template.named({ row }),
      }));
    case 'numbers':
      return each.numbers.map((index, position) => ({
        file: null,
        line: null,
        index,
        ...paddedIndex(index, each.digits?.[position]),
      }));
    case 'range': {
      const count = rangeLength(each);
      if (count < 1)
        throw usageError(msg('submit.emptyRange', { from: each.from, to: each.to }), msg('submit.rangeOrder'));
      return Array.from({ length: count }, (_, position) => ({
        file: null,
        line: null,
        index: each.from + position * each.step,
        ...paddedIndex(each.from + position * each.step, each.digits),
      }));
    }
  }
}

function specOf(
  submission: CheckedSubmission,
  { argv, outputs }: CommandTemplate,
  resolveMember: (text: string) => Result<NodeId>,
  claimedMessages: ClaimedMessages | null,
): JobSpec {
  checkActivatedEnvironment(submission);
  const spec: JobSpec = {
    name: submission.name ?? defaultJobName(submission.argv),
    argv,
    env: { ...submission.surroundings?.env, ...submission.env },
    outputs,
    lock: submission.lock === undefined ? null : parseLockName(submission.lock),
    retries: submission.retries,
    timeoutMs: submission.timeoutMs ?? null,
    ...stopAfterOf(submission),
    ...machinesOf(submission.on, resolveMember),
    ...parsePlacementConstraints(submission, resolveMember),
    policy: submission.policy ?? 'fastest',
    slots: submission.slots,
    ...specFieldsOf(submission),
    ...(submission.interactive && { interactive: submission.interactive, once: true }),
    ...(submission.stdoutTo === undefined ? {} : { stdoutTo: outputs.at(-1) }),
    ...(submission.workflow?.handOn === undefined ? {} : { handOn: submission.workflow.handOn }),
    ...(submission.memoryBytes === undefined ? {} : { memoryBytes: submission.memoryBytes }),
    ...(submission.priority === undefined ? {} : { priority: submission.priority }),
    ...(submission.assign === undefined || submission.assign === 'coordinator' ? {} : { assign: submission.assign }),
    ...(claimedMessages === null || claimedMessages.claimed === null ? {} : { messages: claimedMessages.claimed }),
  };
  checkSpecSize(spec);
  return spec;
}

const defaultName = { wordsMax: 4, charsMax: 120 };

const defaultJobName = (argv: readonly string[]): string =>
  argv.slice(0, defaultName.wordsMax).join(' ').slice(0, defaultName.charsMax);

/** Throws `limit-reached` if the spec does not fit into a log entry. */
export function checkSpecSize(spec: JobSpec): void {
  const bytes = Buffer.byteLength(JSON.stringify(spec));
  if (bytes > jobSpecBytesMax)
    throw failureError(
      'limit-reached',
      msg('submit.commandTooLarge', { bytes, max: jobSpecBytesMax }),
      msg('submit.useInputFile'),
    );
}

function stopAfterOf({ stopAfter }: CheckedSubmission): Pick<JobSpec, 'stopAfter'> {
  if (stopAfter === undefined) return {};
  unwrapResult(parseStopAfter(stopAfter));
  return { stopAfter: stopAfter.trim().toLowerCase() };
}

function machinesOf(
  on: CheckedSubmission['on'],
  resolveMember: (text: string) => Result<NodeId>,
): Pick<JobSpec, 'on' | 'among'> {
  const names = typeof on === 'string' ? [on] : (on ?? []);
  const nodes = [...new Set(names.map((name) => unwrapResult(resolveMember(name))))].sort();
  return nodes.length > 1 ? { on: null, among: nodes } : { on: nodes[0] ?? null };
}

function checkOutputs(outputs: readonly string[]): void {
  for (const output of outputs) {
    const isOutside = isAbsolute(output) || /^[A-Za-z]:/.test(output) || output.split(/[\\/]/).includes('..');
    if (isOutside || pathWithin(resolve('/'), resolve('/', output)) === null) {
      throw usageError(msg('submit.outputOutsideFolder', { output }), msg('submit.useRelativeOutputs'));
    }
  }
}

/** Warns of GNU Parallel's syntax, which Skein passes to the command as it is. */
function gnuParallelWarnings(argv: readonly string[]): readonly Text[] {
  if (argv.some((word) => /\bparallel(\s|$)/.test(word))) return [];
  const numbers = [...new Set(placeholdersIn(argv))].filter((name) => name === '#' || name === '%');
  const separator = argv.find((word) => /^:{3,4}\+?$/.test(word));
  return [
    ...numbers.map((name) => msg('submit.noSuchCounter', { typed: `{${name}}`, placeholder: '{index}' })),
    ...(separator === undefined ? [] : [msg('submit.noArgumentLists', { separator, placeholder: '{x}' })]),
  ];
}
