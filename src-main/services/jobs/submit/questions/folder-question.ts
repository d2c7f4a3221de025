/** The first question, for workers without a view: does the project travel, or only what is named? */
import { basename, isAbsolute, relative, resolve, sep } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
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
import {
  candidatePaths,
  expandWords,
  tokenizeCommand,
  type CommandWord,
} from '../../../common/command-words/command-tokenizer.ts';
import { containsHome } from '../../../files/paths/contains-home.ts';
import { isWideFolder } from '../../../files/paths/wide-folders.ts';
import { readsOnlyNamedFiles } from '../../../programs/named-file-programs.ts';
import { folderAnswerFor, type FolderAnswer } from './folder-answer.ts';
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
  /** Whether some machines have a view, so that the job can be restricted to those. */
  readonly mayUseViews?: boolean | undefined;
}

/**
 * `project`: the project travels. `named`: the named files and folders are all that the command needs, or that the user wants to send.
 * `assumed`: only the named files travel, since the command at most prints or creates the folders that it names. `complete`: like
 * `named`, but nobody has chosen it: the folder holds nothing else, or the job is on every machine. `on-demand`: the command may
 * need more than the named files, so only the machines that have a view run it.
 */
export type Scope = 'project' | 'named' | 'assumed' | 'complete' | 'on-demand';

/** Decides what travels for a job that is not a project. Throws an OpenQuestionError. */
export async function scopeOf(
  peer: FolderQuestionDependencies,
  submission: CheckedSubmission,
  job: NamedJob,
): Promise<Scope> {
  if (rulesOutFolder(submission) || peer.jobUploads.contains(submission.cwd)) return 'named';
  const answers = await Answers.for(peer, submission);
  const answer = await folderAnswerFor(answers, submission);
  const { subject, workers } = answer;
  const offersOnDemand = job.mayUseViews === true;
  // That answer says nothing about a job which none of those machines may run.
  const isInapplicable = workers === 'on-demand' && !offersOnDemand;
  const travels = isInapplicable ? undefined : answer.travels;
  const keepsToViews = offersOnDemand && workers !== 'all';
  const { folder } = answers;
  const canTravel = !(await containsHome(folder));
  const hasInputs = submission.inputs.length > 0;
  const isStored = submission.answers !== undefined;
  // Nobody is there to ask when a stored plan runs, so without a view it goes on as it was stored.
  const isUnattended = isStored && !offersOnDemand && !isInapplicable;
  // Once the project travels, `--input` adds files that would stay, and does not take the others away.
  const isProjectChosen = canTravel && (isStored ? answer.ofPlan?.travels : travels) === true;
  // `--input` does not say that the command reads nothing else.
  if (hasInputs && !isProjectChosen) return keepsToViews && !needsOnlyNamedFiles(submission) ? 'on-demand' : 'named';

  const reader = await findReader(answers, submission, job);
  if (keepsToViews && travels === false && (reader !== null || !needsOnlyNamedFiles(submission))) return 'on-demand';
  if (reader === null) {
    if (isProjectChosen && takesProjectAlong(submission, answer)) return 'project';
    const isAnswered = isProjectChosen || travels === false || isUnattended;
    // From the home, a command without files is about the machine that runs it.
    if (isAnswered || needsNoQuestion(submission) || (!canTravel && !getsFiles(submission, job)))
      return hasInputs ? 'named' : 'assumed';
  } else if (travels === false || isAboutResults(submission, reader)) return 'named';

  const files = localFilesOf(peer, submission, folder);
  const isSent = await sentFilesOf(answers, submission, job, isUnattended && reader?.kind === 'script');
  const others: string[] = [];
  let hasResults = false;
  for await (const [path] of files.below([''])) {
    if (isSent(path)) continue;
    // A plan's own results must not raise the question.
    if (isUnattended && travels === undefined && (await isDelivered(peer, folder, [path]))[0]) hasResults = true;
    else if (others.push(path) === othersMax) break;
  }
  if (others.length === 0 && !hasResults) return reader === null ? 'assumed' : 'complete';
  if (others.length === 0) return canTravel && submission.each.type === 'once' ? 'project' : 'named';
  if (travels === true && canTravel) return 'project';
  if (submission.each.type === 'machines') return 'complete';
  // A plan that has run on a “no” which names no program goes on without a new question.
  const hasOldAnswer = isStored && !isInapplicable && answers.travels({ type: 'folder' }) === false;
  if (submission.realHome === true || hasOldAnswer) return 'named';

  // The user is least likely to have meant hidden files.
  others.sort((one, other) => Number(one.startsWith('.')) - Number(other.startsWith('.')));
  const explanation = explain(answers, reader, subject.program, others);
  throw await folderQuestion(files, { subject, folder, canTravel, offersOnDemand, ...explanation });
}

/** A folder or a wildcard is given as the reason only with examples that belong to it. */
function explain(
  answers: Answers,
  reader: FolderReader | null,
  program: string,
  others: readonly string[],
): Pick<FolderQuestion, 'reason' | 'examples'> {
  const ofReader = reader === null ? [] : others.filter(belongsTo(reader, answers));
  const { kind, word } = reader !== null && ofReader.length > 0 ? reader : { kind: 'script' as const, word: program };
  const paths = ofReader.length > 0 ? ofReader : others;
  const examples = paths.slice(0, examplesMax).map((path) => readableName(answers.typed(path)));
  return { examples, reason: msg(reasons[kind], { word: readableName(word), names: formatNameList(examples) }) };
}

function belongsTo({ kind, word }: FolderReader, { folder, workdir }: Answers): (path: string) => boolean {
  if (kind === 'script') return () => true;
  const named = relative(folder, resolve(workdir, word)).replaceAll(sep, '/');
  if (named === '') return () => true;
  return kind === 'folder' ? (path) => path.startsWith(`${named}/`) : compileGlobMatcher(named);
}

/** The program reads no other files, or the job is about the files of the machine that runs it. */
const needsNoQuestion = (submission: CheckedSubmission): boolean =>
  needsOnlyNamedFiles(submission) || submission.each.type === 'machines' || submission.realHome === true;

/** The files of a watch may not exist yet. */
const getsFiles = ({ each }: CheckedSubmission, job: NamedJob): boolean =>
  each.type === 'files' || [...job.paths()].length > 0;

/** The folders and wildcards of a job that gets earlier results mean those. */
const isAboutResults = ({ gather = [], eachResult }: CheckedSubmission, { kind }: FolderReader): boolean =>
  (gather.length > 0 || eachResult !== undefined) && kind !== 'script';

function localFilesOf(peer: FolderQuestionDependencies, submission: CheckedSubmission, folder: string): LocalFiles {
  const exclude = (submission.exclude ?? []).map((pattern) => asIgnorePattern(pattern, resolve(submission.cwd)));
  const rules = IgnoreRules.ofProject(folder, { exclude, git: [], staying: [] });
  return new LocalFiles(folder, rules, peer.store.statReader);
}

interface FolderQuestion {
  readonly subject: FolderAnswer['subject'];
  readonly folder: string;
  readonly canTravel: boolean;
  readonly offersOnDemand: boolean;
  readonly reason: Text;
  readonly examples: string[];
}

async function folderQuestion(
  files: LocalFiles,
  { subject, folder, canTravel, offersOnDemand, reason, examples }: FolderQuestion,
): Promise<OpenQuestionError> {
  const size = await itemOf(subject, canTravel ? files.below(['']) : []);
  const item = { ...size, label: readableName(basename(folder)), examples, canTravel };
  const values = { folder: readableName(folder), size: sizeOf(item) };
  const question = {
    kind: 'folder' as const,
    folder,
    reason,
    items: [item],
    ...(offersOnDemand && { offersOnDemand }),
  };
  if (!canTravel)
    return new OpenQuestionError(question, msg('question.folderIsHome', values), msg('question.homeFlags'));
  const isWide = await isWideFolder(folder);
  return new OpenQuestionError(
    { ...question, ...(isWide && { isWide }) },
    msg('question.folderSize', values),
    msg(isWide ? 'question.wideFolderFlags' : 'question.folderFlags', {
      flag: flagsFor('--only-named', [subject.program]),
    }),
  );
}

const reasons = {
  script: 'question.runsScript',
  folder: 'question.namesFolder',
  wildcard: 'question.hasWildcard',
} as const;

/** Whether a command that shows no sign of reading the project gets it all the same, once the user has said that it travels. */
function takesProjectAlong(submission: CheckedSubmission, answer: FolderAnswer): boolean {
  const { each, gather = [], eachResult, noCopy } = submission;
  if (each.type === 'machines' || noCopy !== undefined) return false;
  if (!isOfOldPlan(answer)) return !needsOnlyNamedFiles(submission);
  return each.type !== 'files' && each.type !== 'messages' && gather.length === 0 && eachResult === undefined;
}

/** A schedule or watch that release 0.9 has stored goes on sending what it sent there, no more and no less. */
const isOfOldPlan = ({ ofPlan }: FolderAnswer): boolean =>
  ofPlan?.subject.type === 'folder' && ofPlan.subject.program === undefined;

/** A set-up reads files too, and may install another program of the same name. */
export const needsOnlyNamedFiles = ({ argv, setup }: CheckedSubmission): boolean =>
  setup === undefined && readsOnlyNamedFiles(argv);

export function rulesOutFolder(submission: CheckedSubmission): boolean {
  const { namedFiles, onlyNamed, recipe, uses, split, isPiece } = submission;
  // A saved job has a `recipe` too, but may be any command.
  const isRecipe = isRecipeOrPool(submission) || (recipe !== undefined && uses !== undefined);
  return (
    namedFiles === false ||
    onlyNamed === true ||
    isRecipe ||
    [split, isPiece, projectProgramOf(submission)].some((option) => option !== undefined)
  );
}

async function findReader(
  { workdir, folder }: Answers,
  { each }: CheckedSubmission,
  { argv, tasks }: NamedJob,
): Promise<FolderReader | null> {
  const readers = new FolderReaders(workdir, folder);
  const words = each.type === 'machines' ? withoutAbsolutePaths(tokenizeCommand(argv)) : tokenizeCommand(argv);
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

/** In a job on every machine they mean that machine's own files. */
const withoutAbsolutePaths = (words: readonly CommandWord[]): readonly CommandWord[] =>
  words.map((word) => (candidatePaths(word).some(isAbsolute) ? { ...word, text: '' } : word));

/**
 * Returns a test for whether a path in the folder is sent anyway, or is none that a task could miss. Each task gets only its own
 * item, so those of several tasks count only with `countsItems`.
 */
async function sentFilesOf(
  { workdir, folder }: Answers,
  { each, list, origin, stdin, with: packages = [] }: CheckedSubmission,
  job: NamedJob,
  countsItems: boolean,
): Promise<(path: string) => boolean> {
  const definitions = [list?.path, origin?.list?.path, origin?.jobFile?.path, stdin?.type === 'file' && stdin.path];
  const realDefinitions = await Promise.all(
    [...definitions, ...packages].flatMap((path) => (path ? [realFolder(resolve(workdir, path))] : [])),
  );
  // A later step of a workflow cannot be planned yet, so its paths come from its words.
  const named = tokenizeCommand(job.argv).flatMap(candidatePaths);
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
