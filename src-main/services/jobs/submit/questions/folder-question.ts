/** The first question: the whole folder, or only what is named? */
import { basename, relative, resolve, sep } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Answer } from '../../../../../shared/contract/questions.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { composed } from '../../../../os/composed-names.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { expandPlaceholders, type PlaceholderValues } from '../../../common/placeholders.ts';
import { asIgnorePattern } from '../../../files/inputs/exclusions.ts';
import { IgnoreRules } from '../../../files/inputs/ignore-rules.ts';
import { parseGlob } from '../../../files/inputs/input-patterns.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import type { Ledger } from '../../../files/ledger/ledger.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { candidatePaths, expandWords, tokenizeCommand } from '../../../common/command-words/command-tokenizer.ts';
import { containsHome } from '../../../files/paths/contains-home.ts';
import { Answers, OpenQuestionError, type AnswerDependencies } from './answers.ts';
import { isDelivered } from './delivered-files.ts';
import { FolderReaders, type FolderReader } from '../guess/folder-readers.ts';
import { examplesMax, itemOf, LocalFiles, sizeOf } from './local-files.ts';
import { isRecipeOrPool } from '../resolve/side-effects.ts';
import { typedGlobs } from './typed-globs.ts';

/** The wildcards of only this many tasks are expanded. */
const wildcardTasksMax = 100;
const tasksPerTurn = 500;
/** The examples are chosen among this many files. */
const othersMax = 30;

export interface FolderQuestionDependencies extends AnswerDependencies {
  readonly store: Pick<ContentStore, 'statReader'>;
  readonly ledger: Pick<Ledger, 'files'>;
  readonly jobUploads: Pick<JobUploads, 'contains'>;
}

/** What a job gets if the folder does not travel. */
export interface NamedJob {
  /** The command, in which `{}` has its full name. */
  readonly argv: readonly string[];
  /** The values of the placeholders. */
  readonly tasks: readonly PlaceholderValues[];
  /** The paths in the tasks' folders. */
  readonly paths: () => Iterable<string>;
  /** The paths of the folders that are sent with all their contents. */
  readonly folders?: readonly string[];
}

/**
 * `folder`: the whole folder travels. `named`: the named files are all that the command needs, or that the user wants to send.
 * `assumed`: the named files travel and nobody was asked, so a task that lists its folder must fail. `complete`: the same, with the
 * folders that the command names, after which the folder holds nothing else. `declared`: `--input` says what travels, so only a task
 * that lists a folder of which it got nothing must fail.
 */
export type Scope = 'folder' | 'named' | 'declared' | 'assumed' | 'complete';

/** Decides what travels for a job that is not a project. Throws an OpenQuestionError. */
export async function scopeOf(
  peer: FolderQuestionDependencies,
  submission: CheckedSubmission,
  job: NamedJob,
): Promise<Scope> {
  if (rulesOutFolder(submission) || peer.jobUploads.contains(submission.cwd)) return 'named';
  const answers = await Answers.for(peer, submission);
  const hasInputs = submission.inputs.length > 0;
  const isFolderChosen = hasChosenFolder(submission.answers ?? answers.all) && !(await containsHome(answers.folder));
  const travels = answers.travels({ type: 'folder' });
  const withInputs = travels === false ? 'named' : 'declared';
  if (hasInputs && !isFolderChosen) return withInputs;
  const reader = await findReader(answers, job);
  if (reader === null && isFolderChosen && runsInFolder(submission)) return 'folder';
  if (reader === null) return hasInputs ? withInputs : 'assumed';
  // The folders and wildcards of such a job are about the results that it is given.
  const getsResults = (submission.gather?.length ?? 0) > 0 || submission.eachResult !== undefined;
  if (getsResults && reader.kind !== 'script') return 'named';

  if (travels === false) return 'named';
  const { folder } = answers;
  const files = localFilesOf(peer, submission, folder);
  const isSent = await sentFilesOf(answers, submission, job, reader);

  // Nobody is there to ask when a stored plan runs again, so its own results must not raise the question.
  const isStored = submission.answers !== undefined;
  const others: string[] = [];
  let hasResults = false;
  for await (const [path] of files.below([''])) {
    if (isSent(path)) continue;
    if (isStored && travels === undefined && (await isDelivered(peer, folder, [path]))[0]) hasResults = true;
    else if (others.push(path) === othersMax) break;
  }
  const canTravel = !(await containsHome(folder));
  if (others.length === 0 && !hasResults) return 'complete';
  if (others.length === 0) return canTravel && submission.each.type === 'once' ? 'folder' : 'named';
  if (travels === true && canTravel) return 'folder';
  if (hasInputs) return withInputs;

  // The user is least likely to have meant hidden files.
  others.sort((one, other) => Number(one.startsWith('.')) - Number(other.startsWith('.')));
  const examples = others.slice(0, examplesMax).map((path) => readableName(answers.typed(path)));
  const reason = msg(reasons[reader.kind], { word: readableName(reader.word), names: formatNameList(examples) });
  throw await folderQuestion(files, { folder, canTravel, reason, examples });
}

interface UnaskedJob {
  /** A machine that may run the tasks and cannot notice a listing, so that the user must answer. */
  readonly blindMachine: string | undefined;
  readonly sendsFiles: boolean;
}

/**
 * Decides for a job whose tasks get a part of a folder unasked. Returns null if there is no answer and none is needed. Throws an
 * OpenQuestionError.
 */
export async function scopeIfUnwatched(
  peer: FolderQuestionDependencies,
  submission: CheckedSubmission,
  { blindMachine, sendsFiles }: UnaskedJob,
): Promise<'folder' | 'named' | null> {
  const answers = await Answers.for(peer, submission);
  const travels = answers.travels({ type: 'folder' });
  if (travels === false) return 'named';
  const { folder } = answers;
  const canTravel = !(await containsHome(folder));
  // Such a command, like `hostname`, is about the machine that runs it.
  if (!sendsFiles && (!canTravel || submission.each.type === 'machines')) return 'named';
  if (blindMachine === undefined) return null;
  if (travels === true && canTravel) return 'folder';
  // Nobody is there to ask when a stored plan runs again. That machine refuses its tasks, and others can run them.
  if (submission.answers !== undefined) return null;
  const reason = msg('question.cannotWatch', { machine: blindMachine });
  throw await folderQuestion(localFilesOf(peer, submission, folder), { folder, canTravel, reason, examples: [] });
}

function localFilesOf(peer: FolderQuestionDependencies, submission: CheckedSubmission, folder: string): LocalFiles {
  const exclude = (submission.exclude ?? []).map((pattern) => asIgnorePattern(pattern, resolve(submission.cwd)));
  const rules = IgnoreRules.ofProject(folder, { exclude, git: [], staying: [] });
  return new LocalFiles(folder, rules, peer.store.statReader);
}

interface FolderQuestion {
  readonly folder: string;
  readonly canTravel: boolean;
  readonly reason: Text;
  readonly examples: string[];
}

async function folderQuestion(
  files: LocalFiles,
  { folder, canTravel, reason, examples }: FolderQuestion,
): Promise<OpenQuestionError> {
  const size = await itemOf({ type: 'folder' }, canTravel ? files.below(['']) : []);
  const item = { ...size, label: readableName(basename(folder)), examples, canTravel };
  const values = { folder: readableName(folder), size: sizeOf(item) };
  return new OpenQuestionError(
    { kind: 'folder', folder, reason, items: [item] },
    canTravel ? msg('question.folderSize', values) : msg('question.folderIsHome', values),
    canTravel ? msg('question.folderFlags') : msg('question.homeFlags'),
  );
}

const reasons = {
  script: 'question.runsScript',
  folder: 'question.namesFolder',
  wildcard: 'question.hasWildcard',
} as const;

/** Once the whole folder travels, `--input` adds files that would stay, and does not take the others away. */
const hasChosenFolder = (answers: readonly Answer[]): boolean =>
  answers.some(({ subject, travels }) => subject.type === 'folder' && travels);

/** Whether the user means this folder. A job over files, messages, machines or earlier results has a subject of its own. */
const runsInFolder = ({ each, gather = [], eachResult, noCopy }: CheckedSubmission): boolean =>
  !['files', 'messages', 'machines'].includes(each.type) && gather.length === 0 && (eachResult ?? noCopy) === undefined;

function rulesOutFolder(submission: CheckedSubmission): boolean {
  const { namedFiles, onlyNamed, unasked, recipe, uses, split, isPiece } = submission;
  // A saved job has a `recipe` too, but may be any command.
  const isRecipe = isRecipeOrPool(submission) || (recipe !== undefined && uses !== undefined);
  return (
    namedFiles === false ||
    onlyNamed === true ||
    isRecipe ||
    [unasked, split, isPiece, projectProgramOf(submission)].some((option) => option !== undefined)
  );
}

async function findReader({ workdir, folder }: Answers, { argv, tasks }: NamedJob): Promise<FolderReader | null> {
  const readers = new FolderReaders(workdir, folder);
  const words = tokenizeCommand(argv);
  const [first] = tasks;
  if (first === undefined) return readers.find(words, true);
  const varies = words.some(({ text }) => expandPlaceholders(text, first) !== text);
  // A path to a file does not name its folder, so the files of a list all look like the first.
  const distinct = varies && first.file === undefined ? tasks : [first];
  const withoutOwnFolder = words.filter(({ text }) => first.file === undefined || !/^(\S+=)?\{dir\}\/?$/.test(text));
  for (const [index, task] of distinct.entries()) {
    const reader = await readers.find(expandWords(withoutOwnFolder, task), index < wildcardTasksMax);
    if (reader !== null) return reader;
    if (index % tasksPerTurn === tasksPerTurn - 1) await setImmediate();
  }
  return null;
}

/** Returns a test for whether a path in the folder is sent anyway, or is none that a task could miss. */
async function sentFilesOf(
  { workdir, folder }: Answers,
  { each, list, origin, stdin, with: packages = [] }: CheckedSubmission,
  job: NamedJob,
  reader: FolderReader,
): Promise<(path: string) => boolean> {
  const definitions = [list?.path, origin?.list?.path, origin?.jobFile?.path, stdin?.type === 'file' && stdin.path];
  const realDefinitions = await Promise.all(
    [...definitions, ...packages].flatMap((path) => (path ? [realFolder(resolve(workdir, path))] : [])),
  );
  // A later step of a workflow cannot be planned yet, so its paths come from its words.
  const named = tokenizeCommand(job.argv).flatMap(candidatePaths);
  // Each task gets only its own item, which is not enough for a command that has a folder or a wildcard.
  const countsItems = reader.kind === 'script';
  const items = new Set(countsItems ? [] : job.tasks.map(({ file }) => file));
  const paths = [...[...job.paths()].filter((path) => !items.has(path) || items.size === 1), ...named];
  const fromFolder = (path: string): string => composed(relative(folder, resolve(workdir, path)).replaceAll(sep, '/'));
  // Only what lies in the command's own folder has its path in a task's folder.
  const inside = paths.filter((path) => !path.startsWith('..'));
  const sent = new Set([...inside, ...realDefinitions].map(fromFolder));
  // A watch gets its items a few at a time.
  const globs = countsItems ? typedGlobs({ each, origin }).map((glob) => parseGlob(glob).glob) : [];
  const matchers = globs.map((glob) => compileGlobMatcher(fromFolder(glob)));
  const sentFolders = (job.folders ?? []).map((path) => `${fromFolder(path)}/`);
  return (path) =>
    sent.has(composed(path)) ||
    sentFolders.some((start) => composed(path).startsWith(start)) ||
    ['skein.yaml', '.skeinignore'].includes(basename(path)) ||
    matchers.some((matches) => matches(path));
}
