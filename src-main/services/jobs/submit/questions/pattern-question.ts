/** The second question: which of the patterns that git ignores travel with a whole folder? */
import { posix } from 'node:path';
import type { QuestionItem } from '../../../../../shared/contract/questions.ts';
import { subjectKey } from '../../../../../shared/contract/subjects.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { IgnorePattern } from '../../../../../shared/domain/task.ts';
import { phrase } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { toSelectedFile } from '../../../files/inputs/folder-walk.ts';
import { looksSecret } from '../../../files/inputs/secret-files.ts';
import type { Ledger } from '../../../files/ledger/ledger.ts';
import type { TreeScan } from '../../../files/workspaces/tree-index.ts';
import { OpenQuestionError, type Answers } from './answers.ts';
import { isDelivered } from './delivered-files.ts';
import { itemOf, sizeOf, type LocalFile, type LocalFiles } from './local-files.ts';
import { composed } from '../../../../os/composed-names.ts';

const filesPerLookup = 512;

/** A pattern, with the topmost paths that it matches here. */
export interface MatchedPattern {
  readonly pattern: IgnorePattern;
  readonly matches: readonly LocalFile[];
}

export interface IgnoredFolder {
  readonly answers: Answers;
  readonly files: LocalFiles;
  readonly patterns: readonly MatchedPattern[];
  /** The paths that are sent whatever the patterns say, because the options name them. */
  readonly named: ReadonlySet<string>;
  /** What Skein has delivered besides the files in the ledger. */
  readonly delivered: ReadonlySet<string>;
  /** Set if the job has been submitted already. A pattern without an answer then travels if it did at first. */
  readonly sentBefore?: ReadonlySet<string> | undefined;
  /** Whether the tasks fetch the files that are not sent. A pattern without an answer then needs none. */
  readonly isOnDemand?: boolean;
  /** The files of `.git`, if that can be offered. */
  readonly gitFiles: (() => AsyncIterable<LocalFile>) | undefined;
}

const patternSubject = ({ folder, line }: IgnorePattern) => ({ type: 'pattern', folder, line }) as const;

export function matchedPatterns({ ignored, verdicts }: TreeScan): readonly MatchedPattern[] {
  const byKey = new Map<string, { pattern: IgnorePattern; matches: LocalFile[] }>();
  for (const [path, stat] of ignored) {
    const pattern = verdicts.get(path)?.pattern;
    if (pattern === undefined) continue;
    const key = subjectKey(patternSubject(pattern));
    const entry = byKey.get(key) ?? { pattern, matches: [] };
    entry.matches.push([path, stat]);
    byKey.set(key, entry);
  }
  return [...byKey.values()];
}

/** Returns those of the patterns that travel. Throws an OpenQuestionError. */
export async function travellingPatterns(
  peer: { readonly ledger: Pick<Ledger, 'files'> },
  { gitignore, inputs }: Pick<CheckedSubmission, 'gitignore' | 'inputs'>,
  folder: IgnoredFolder,
): Promise<readonly MatchedPattern[]> {
  const travelling: MatchedPattern[] = [];
  const open: MatchedPattern[] = [];
  for (const matched of folder.patterns) {
    const answer = gitignore === true ? false : folder.answers.travels(patternSubject(matched.pattern));
    let travels = (await isNamedWhole(folder, matched)) || answer;
    if (travels === undefined) {
      const owned = await ownFilesOf(peer, folder, matched);
      // Secrets have a question of their own.
      const isOpen = owned === 'others' && inputs.length === 0;
      if (isOpen && folder.sentBefore === undefined && folder.isOnDemand !== true) open.push(matched);
      if (isOpen) travels = matched.matches.some(([path]) => folder.sentBefore?.has(composed(path)) === true);
      else travels = owned === 'none' || inputs.length === 0;
    }
    if (travels) travelling.push(matched);
  }
  if (open.length > 0) throw await questionAbout(folder, open);
  return travelling;
}

/** The links out of the folder that the user has chosen to send. A worker needs what lies behind them. */
export async function outwardLinks(
  answers: Answers,
  files: LocalFiles,
  travelling: readonly MatchedPattern[],
): Promise<readonly string[]> {
  const links = travelling
    .filter(({ pattern }) => answers.travels(patternSubject(pattern)) === true)
    .flatMap(({ matches }) => matches.filter(([, { type }]) => type === 'link'));
  const followed = await Promise.all(links.map((link) => files.followOutward(link)));
  return followed.flatMap((link) => link?.[0] ?? []);
}

async function isNamedWhole({ named, files }: IgnoredFolder, { matches }: MatchedPattern): Promise<boolean> {
  if (named.size === 0) return false;
  let isAnyNamed = matches.some(([path]) => named.has(path));
  for await (const [path] of files.among(matches)) {
    if (!named.has(path)) return false;
    isAnyNamed = true;
  }
  return isAnyNamed;
}

/** Which of a pattern's files are the user's own: neither delivered by Skein nor named by an option. */
async function ownFilesOf(
  peer: { readonly ledger: Pick<Ledger, 'files'> },
  { answers, files, named, delivered }: IgnoredFolder,
  { matches }: MatchedPattern,
): Promise<'none' | 'secrets' | 'others'> {
  const isSecret = ([path, stat]: LocalFile): boolean => looksSecret(toSelectedFile(path, path, stat));
  let hasSecrets = false;
  for await (const batch of batchesOf(files.among(matches))) {
    const candidates = batch.filter(([path]) => !named.has(path) && !delivered.has(path));
    const paths = candidates.map(([path]) => path);
    const areResults = await isDelivered(peer, answers.folder, paths);
    const own = candidates.filter((_, index) => !areResults[index]);
    if (!own.every(isSecret)) return 'others';
    hasSecrets ||= own.length > 0;
  }
  return hasSecrets ? 'secrets' : 'none';
}

async function* batchesOf(files: AsyncIterable<LocalFile>): AsyncGenerator<readonly LocalFile[]> {
  const batch: LocalFile[] = [];
  for await (const file of files) if (batch.push(file) === filesPerLookup) yield batch.splice(0);
  yield batch;
}

async function questionAbout(
  { answers, files, gitFiles }: IgnoredFolder,
  open: readonly MatchedPattern[],
): Promise<OpenQuestionError> {
  const patternItems: QuestionItem[] = [];
  for (const { pattern, matches } of open) {
    const followed = await Promise.all(matches.map(async (match) => (await files.followOutward(match)) ?? match));
    patternItems.push(await itemOf(patternSubject(pattern), files.among(followed)));
  }
  const gitItems = gitFiles === undefined ? [] : [{ ...(await itemOf({ type: 'git' }, gitFiles())), examples: [] }];

  const { folder } = answers;
  const reason = msg('question.hasIgnored', { folder: readableName(folder) });
  const sizes = patternItems.map((item) => phrase`${item.label} (${sizeOf(item)})`);
  const flags = flagsFor(
    '--input',
    open.map((matched) => inputFor(answers, matched)),
  );
  return new OpenQuestionError(
    { kind: 'ignored', folder, reason, items: [...patternItems, ...gitItems] },
    msg('question.patternSizes', { patterns: formatNameList(sizes) }),
    gitFiles === undefined
      ? msg('question.patternFlags', { flags })
      : msg('question.patternAndGitFlags', { flags, gitFlag: flagsFor('--input', [answers.typed('.git')]) }),
  );
}

/** The value of `--input` that names all files of a pattern. */
function inputFor(answers: Answers, { pattern, matches }: MatchedPattern): string {
  const [first] = matches;
  if (first !== undefined && matches.length === 1) return answers.typed(first[0]);
  const glob = pattern.line.trim().replace(/\/$/, '');
  return answers.typed(posix.join(pattern.folder, glob.includes('/') ? glob : `**/${glob}`));
}
