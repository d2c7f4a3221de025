/** Selects the files of a folder that travels whole. It asks about those that git ignores, and leaves secrets to `secret-question.ts`. */
import { existsSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import type { IgnorePattern, IgnorePatterns } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { composed } from '../../../../os/composed-names.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { asIgnorePattern } from '../../../files/inputs/exclusions.ts';
import { toEntries, type SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { readGitRules } from '../../../files/inputs/git-rules.ts';
import {
  everyPattern,
  gitFoldersOf,
  IgnoreRules,
  isSamePattern,
  isTracked,
  patternsOutside,
  readIgnoreFile,
  type GitRules,
} from '../../../files/inputs/ignore-rules.ts';
import type { Ledger } from '../../../files/ledger/ledger.ts';
import { isInGitFolder } from '../../../files/paths/relative-paths.ts';
import type { ProjectIndexes } from '../../../files/projects/project-indexes.ts';
import type { ProjectLogs } from '../../../files/projects/project-logs.ts';
import { tooManyFiles, type TreeScan } from '../../../files/workspaces/tree-index.ts';
import { selectInputs } from '../select/input-files.ts';
import { Answers, isGitDeclined, type AnswerDependencies } from './answers.ts';
import { LocalFiles } from './local-files.ts';
import {
  matchedPatterns,
  outwardLinks,
  travellingPatterns,
  type IgnoredFolder,
  type MatchedPattern,
} from './pattern-question.ts';

export interface WholeFolderDependencies extends AnswerDependencies {
  readonly store: Pick<ContentStore, 'statReader'>;
  readonly ledger: Ledger;
  readonly runTool: RunTool;
  readonly projectIndexes: ProjectIndexes;
  readonly projectLogs: ProjectLogs;
}

export interface WholeFolder {
  /** The files, links and folders to send. */
  readonly entries: readonly SelectedEntry[];
  /** The ignore patterns that a worker cannot read from the files that are sent, and those that stay. */
  readonly ignore: IgnorePatterns;
  /** The topmost paths that stay here. */
  readonly ignored: readonly string[];
  /** Those of which each machine has its own: dependencies, and the files of the patterns that stay. */
  readonly kept: readonly string[];
  /** The `.git` paths that travel. */
  readonly gitFolders: readonly string[];
  /** The folder is a repository whose `.git` stays, and the user has not answered for it. */
  readonly lacksGit: boolean;
  /** The installed dependencies that stay here although the job has no set-up. */
  readonly dependencies: readonly string[];
  readonly remarks: readonly Text[];
}

/** `named` are the entries that the job's options send anyway. Throws a FailureError, such as an OpenQuestionError. */
export async function selectWholeFolder(
  peer: WholeFolderDependencies,
  submission: CheckedSubmission,
  named: readonly Pick<SelectedEntry, 'path'>[],
  { sentBefore, isOnDemand = false }: Pick<IgnoredFolder, 'sentBefore' | 'isOnDemand'> = {},
): Promise<WholeFolder> {
  const root = resolve(submission.cwd);
  const answers = await Answers.for(peer, submission);
  const isRepository = existsSync(join(root, '.git'));
  // Without a repository, the ignore files alone decide.
  const git = isRepository ? await readGitRules(peer.runTool, [root]) : undefined;
  const outer = {
    exclude: ['__pycache__/', ...(submission.exclude ?? [])].map((pattern) => asIgnorePattern(pattern, root)),
    git: patternsOutside(root, git),
  };
  const isDeclined = isGitDeclined(answers, submission);
  const sendsGit = !isDeclined && submission.gitignore !== true && answers.travels({ type: 'git' }) === true;
  const namedGit = named.flatMap(({ path }) => /^(.*\/)?\.git(?=$|\/objects\/)/.exec(path)?.[0] ?? []);
  const requestedGit = new Set([...namedGit, ...(sendsGit ? ['.git'] : [])]);
  const lacksGit = isRepository && !isDeclined && !requestedGit.has('.git');

  const gitignore = submission.gitignore === true || submission.fixedInputs === true;
  const project = { root, answers, git, outer, named, lacksGit, sentBefore, isOnDemand };
  const { scan, staying, links } = await scanTravelling(peer, { ...submission, gitignore }, project);
  if (scan.found.size > tasksPerJobMax) throw tooManyFiles();

  const tracked = git?.repositories.get(root);
  // A command that deletes `.DS_Store` files would otherwise succeed and do nothing.
  const isNamed = (path: string): boolean => submission.argv.some((word) => word.includes(posix.basename(path)));
  const namedSystemFiles = [...scan.ignored].filter(
    ([path]) => scan.verdicts.get(path)?.excludedBy === 'system' && isNamed(path),
  );
  const found = (await toEntries(root, scan.found)).filter(
    ({ type, path }) => type !== 'file' || !isSystemFile(path) || isTracked(tracked?.tracked, path),
  );
  const selecting = { statReader: peer.store.statReader, cwd: root, exclude: submission.exclude };
  const { entries: linked } = await selectInputs(links, 'shared', selecting);
  const entries = [
    ...found.filter(({ path }) => !links.some((link) => link === path)),
    ...linked,
    ...(await toEntries(root, namedSystemFiles)),
  ];
  const nested = nestedRepositories(root, scan, git);
  const ignored = [...scan.ignored.keys()];
  return {
    entries,
    ignore: { ...outer, ...(nested.length > 0 && { nested }), staying },
    ignored,
    kept: keptPaths(scan, staying),
    // The topmost `.git` includes those of the submodules.
    gitFolders: ignored.filter((path) => isInGitFolder(path) && (requestedGit.has('.git') || requestedGit.has(path))),
    lacksGit,
    dependencies: lackingDependencies(submission, answers, scan, named),
    remarks: git?.warnings ?? [],
  };
}

interface Project {
  readonly root: string;
  readonly answers: Answers;
  readonly git: GitRules | undefined;
  readonly outer: IgnorePatterns;
  readonly named: readonly Pick<SelectedEntry, 'path'>[];
  readonly lacksGit: boolean;
  readonly sentBefore: ReadonlySet<string> | undefined;
  readonly isOnDemand: boolean;
}

/** The first scan does not enter ignored folders, which may be too large to travel. The second enters those that do. */
async function scanTravelling(
  peer: WholeFolderDependencies,
  submission: CheckedSubmission,
  { root, answers, git, outer, named, lacksGit, sentBefore, isOnDemand }: Project,
): Promise<{ readonly scan: TreeScan; readonly staying: readonly IgnorePattern[]; readonly links: readonly string[] }> {
  const { statReader } = peer.store;
  const unignored = await peer.projectIndexes.scan(root, { ignore: { ...outer, staying: [everyPattern] }, git });
  const patterns = matchedPatterns(unignored);
  const gitFolder = gitFoldersOf(root).common;
  const noRules = { exclude: [], git: [] };
  const files = new LocalFiles(root, IgnoreRules.ofProject(root, { ...outer, staying: [] }, git), statReader);
  const travelling = await travellingPatterns(peer, submission, {
    answers,
    patterns,
    files,
    sentBefore,
    isOnDemand,
    named: new Set(patterns.length === 0 ? [] : named.map(({ path }) => path)),
    delivered: patterns.length === 0 ? new Set() : await peer.projectLogs.deliveredIn(answers.folder),
    gitFiles: lacksGit
      ? () => new LocalFiles(gitFolder, IgnoreRules.ofProject(gitFolder, noRules), statReader).below([''])
      : undefined,
  });

  // A pattern that has no file here stays only if the user has said so.
  const declined =
    submission.gitignore === true
      ? allPatterns(root, unignored, outer, git)
      : answers.all.flatMap(({ subject, travels }) =>
          subject.type === 'pattern' && !travels ? { folder: subject.folder, line: subject.line } : [],
        );
  const isAmong = (list: readonly MatchedPattern[], one: IgnorePattern): boolean =>
    list.some(({ pattern }) => isSamePattern(pattern, one));
  const unsent = [
    ...patterns.filter((matched) => !travelling.includes(matched)).map(({ pattern }) => pattern),
    ...declined.filter((pattern) => !isAmong(patterns, pattern)),
  ];
  const scan =
    travelling.length === 0
      ? unignored
      : await peer.projectIndexes.scan(root, { ignore: { ...outer, staying: unsent }, git }, 'travelling');
  // What a task writes under a pattern that comes on demand is a result like any other.
  const isDeclined = (pattern: IgnorePattern): boolean => declined.some((other) => isSamePattern(other, pattern));
  const staying = isOnDemand && submission.gitignore !== true ? unsent.filter(isDeclined) : unsent;
  return { scan, staying, links: await outwardLinks(answers, files, travelling) };
}

const keptPaths = ({ verdicts }: TreeScan, staying: readonly IgnorePattern[]): readonly string[] =>
  [...verdicts]
    .filter(
      ([, { excludedBy, pattern }]) =>
        excludedBy === 'dependencies' ||
        (pattern !== undefined && staying.some((other) => isSamePattern(other, pattern))),
    )
    .map(([path]) => path);

const nestedRepositories = (root: string, { ignored }: TreeScan, git: GitRules | undefined) =>
  [...ignored.keys()]
    .flatMap((path) => /^(.+)\/\.git$/.exec(path)?.[1] ?? [])
    .map((path) => ({ path, git: patternsOutside(join(root, path), git) }));

/** Every line of git's rules in a project that can ignore a file. */
function allPatterns(root: string, scan: TreeScan, outer: IgnorePatterns, git: GitRules | undefined): IgnorePattern[] {
  const files = [...scan.found.keys(), ...scan.ignored.keys()].filter((path) => /(^|\/)\.gitignore$/.test(path));
  return [
    { path: '.', git: outer.git },
    ...nestedRepositories(root, scan, git),
    ...files.map((path) => ({ path: posix.dirname(path), git: readIgnoreFile(join(root, path)) })),
  ].flatMap(({ path, git: lines }) =>
    lines.filter((line) => /^[^#!]/.test(line)).map((line) => ({ folder: composed(path), line: composed(line) })),
  );
}

/** Dependencies stay without a question, so the workers have to install their own. */
function lackingDependencies(
  { setup, with: packages }: CheckedSubmission,
  answers: Answers,
  { verdicts }: TreeScan,
  named: Project['named'],
): readonly string[] {
  if (setup !== undefined || packages !== undefined) return [];
  return [...verdicts]
    .filter(([path, { excludedBy }]) => excludedBy === 'dependencies' && !named.some((entry) => entry.path === path))
    .map(([path]) => answers.typed(path));
}
