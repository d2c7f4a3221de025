/** Selects the files that a job's options and its command ask for. A job that sends its whole folder gets these on top. */
import { unwrapResult, usageError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isWideFolder } from '../../../files/paths/wide-folders.ts';
import { selectStdinFile } from '../../inputs/task-stdin.ts';
import { unreturnedAppends } from '../guess/append-targets.ts';
import { findNamedFiles, noNamedFiles, type TaskExtras } from '../guess/files-named-in-command.ts';
import { findWrittenFiles } from '../guess/written-files.ts';
import { filesOfPlan } from './planned-files.ts';
import { because, filesOfItem, taskCountOf, valuesOfItem, type InputSet, type ResolvedJob } from './submission-plan.ts';
import { selectInputs } from '../select/input-files.ts';
import type { Elements } from './list-elements.ts';

export interface RequestedInputs extends Pick<InputSet, 'shared' | 'items' | 'destinations' | 'remarks'> {
  /** The folders that the command names. They may be large, so they are read only once it is known that they travel. */
  readonly namedFolders: readonly string[];
  /** The same for each item, with the matches of its wildcards. */
  readonly taskExtras: readonly TaskExtras[];
  /** Says which of the paths that the command names a task cannot have. */
  readonly unreachable: Text | undefined;
}

/** `patterns` are those of `--input`. Throws a FailureError. */
export async function selectRequestedInputs(
  job: ResolvedJob,
  patterns: readonly string[],
  elements: Elements,
): Promise<RequestedInputs> {
  const { submission, selecting, gathered, packages, mode, template } = job;
  const declared = await selectInputs(patterns, 'shared', selecting);
  const listed = [
    ...because('declared', declared.entries),
    ...because('gathered', withoutPaths(gathered, declared.entries)),
  ];
  const { written, named } = await readCommandOf(job, elements, listed);
  const { stdin } = submission;
  const stdinFiles =
    stdin?.type === 'file' ? [unwrapResult(await selectStdinFile(stdin.path, selecting.statReader))] : [];

  const own = [...listed, ...because('named', named.shared), ...because('stdin', stdinFiles)];
  const items = elements.items.map((item, position) => {
    const namedFiles = named.perTask[position] ?? [];
    const folders = written.perTask[position]?.folders ?? [];
    return { ...item, ...(namedFiles.length > 0 && { namedFiles }), ...(folders.length > 0 && { folders }) };
  });
  const files = filesOfPlan({ shared: own.filter(({ reason }) => reason !== 'gathered'), items });
  const sentPaths = checkPathConflicts(files);
  // A gathered result may share its path with another input, which it then replaces.
  checkPathConflicts(gathered);

  const isSent = (path: string): boolean => sentPaths.has(path);
  const appended = written.appended.record(isSent);
  return {
    shared: [...own, ...because('packages', withoutPaths(packages?.entries ?? [], own))],
    items,
    namedFolders: named.folders,
    taskExtras: named.perTaskExtras,
    unreachable: named.unreachable[0],
    destinations: { appended, folders: written.shared.folders },
    remarks: [
      ...named.remarks,
      ...(job.isOnDemand === true ? [] : written.appended.remarks(isSent)),
      ...(mode.addsOutputsToChanges ? [] : unreturnedAppends(appended, template.outputs)),
      ...declared.remarks,
    ],
  };
}

/** Adds the contents of the folders that the command names, and what the wildcards of each task match. Throws a FailureError. */
export async function readNamedFolders(
  { selecting }: ResolvedJob,
  requested: RequestedInputs,
): Promise<RequestedInputs> {
  const common = await selectInputs(requested.namedFolders, 'shared', selecting);
  const forAll = [...common.entries];
  const remarks = [...requested.remarks, ...common.remarks];
  const sharedPaths = new Set([...requested.shared, ...forAll].map(({ path }) => path));
  const items = [...requested.items];
  for (const [position, { folders, matches }] of requested.taskExtras.entries()) {
    const item = items[position];
    if (item === undefined || folders.length + matches.length === 0) continue;
    const own = await selectInputs(folders, 'shared', selecting);
    const added = withoutPaths([...matches, ...own.entries], [...filesOfItem(item), ...(item.folders ?? [])]).filter(
      ({ path }) => !sharedPaths.has(path),
    );
    items[position] = {
      ...item,
      namedFiles: [...(item.namedFiles ?? []), ...added.filter((entry) => entry.type === 'file')],
      folders: [...(item.folders ?? []), ...added.filter((entry) => entry.type === 'folder')],
    };
    // A task has no links of its own.
    forAll.push(...added.filter(({ type }) => type === 'link'));
    remarks.push(...own.remarks);
  }
  const shared = [...requested.shared, ...because('named', withoutPaths(forAll, requested.shared))];
  return { ...requested, shared, items, remarks };
}

/** Finds what the command writes to, and the files that it names besides `entries`. */
async function readCommandOf(
  { submission, selecting, template, folder, mode, rules, messages, isOnDemand = false }: ResolvedJob,
  elements: Elements,
  entries: readonly SelectedEntry[],
) {
  // The messages of a queue are not searched for paths: other members write them, and must not be able to choose files of this machine.
  const tasks = messages === null ? elements.items.map(valuesOfItem) : [];
  const command = { argv: template.argv, outputs: template.outputs, tasks, sendsOwnResults: rules.sendsOwnResults };
  const sendsNamedFiles = rules.namedFiles && mode.findsFilesInCommand;
  // When pieces are joined, the old lines of a file that they append to would be repeated.
  const sendsAppendedFiles = sendsNamedFiles && submission.split === undefined;
  const written = await findWrittenFiles(
    {
      ...command,
      env: template.env,
      workdir: folder.workdir,
      skipsScripts: isOnDemand,
      sendsFolders: rules.namedFiles || mode.sendsFolder,
      taskCount: sendsAppendedFiles ? taskCountOf(elements) : 0,
    },
    selecting,
  );
  const sendsFolders = !isOnDemand && !rules.declaresInputs && !(await keepsFoldersHere(submission, folder.root));
  const named = sendsNamedFiles
    ? await findNamedFiles({ ...command, entries, written, sendsFolders, isOnDemand }, selecting)
    : noNamedFiles;
  return { written, named };
}

/** A job on every machine asks nothing, and `du -s *` in the home must not send the home to all of them. */
const keepsFoldersHere = async ({ each, onlyNamed }: ResolvedJob['submission'], root: string): Promise<boolean> =>
  each.type === 'machines' && onlyNamed !== true && (await isWideFolder(root));

function withoutPaths(entries: readonly SelectedEntry[], others: readonly SelectedEntry[]): readonly SelectedEntry[] {
  if (entries.length === 0) return [];
  const taken = new Set(others.map(({ path }) => path));
  return [...new Map(entries.filter(({ path }) => !taken.has(path)).map((entry) => [entry.path, entry])).values()];
}

/**
 * Throws if two different files would have the same path: a task's own files and the shared files are staged in one
 * folder. Returns the source of each path.
 */
function checkPathConflicts(files: readonly SelectedFile[]): ReadonlyMap<string, string> {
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
  return sourceByPath;
}
