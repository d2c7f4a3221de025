/** The third question: do the files that look like secrets travel? */
import { basename, isAbsolute, join, matchesGlob, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { flagsFor, flagsForAll, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { findSecrets, isKey, isSecretName, jobFileNamesFor } from '../../../files/inputs/secret-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { Answers, OpenQuestionError, type AnswerDependencies } from './answers.ts';
import { itemOf } from './local-files.ts';
import { typedGlobs } from './typed-globs.ts';

const flagsMax = 20;

export interface StayingSecrets {
  /** The absolute paths, as in the files that were given. */
  readonly paths: ReadonlySet<string>;
  readonly remarks: readonly Text[];
}

/**
 * Finds the secrets among a job's files that must not be sent. `guessed` are the paths of those that only the command names.
 * `onDemand` is for tasks that fetch a file when they open it, and has the paths of their own files. Throws an OpenQuestionError.
 */
export async function stayingSecrets(
  peer: AnswerDependencies,
  submission: CheckedSubmission,
  files: readonly SelectedFile[],
  guessed: ReadonlySet<string>,
  onDemand?: { readonly taskFiles: ReadonlySet<string> },
): Promise<StayingSecrets> {
  // A stored file is a result that is on the workers already.
  const local = files.filter(({ stored, path }) => stored === undefined && path !== stdinStagingPath);
  const candidates = submission.sendsSecrets === true ? local.filter(({ path }) => guessed.has(path)) : local;
  const jobFileNames = jobFileNamesFor(submission.webhook !== undefined);
  const found = await findSecrets(candidates, guessed, jobFileNames);
  if (found.length === 0) return { paths: new Set(), remarks: [] };

  const answers = await Answers.for(peer, submission);
  const isNamed = await namedByOptions(submission);
  const cwd = resolve(submission.cwd);
  const realCwd = await realFolder(cwd);
  const pathOf = ({ absolute }: SelectedFile): string =>
    pathWithin(answers.folder, resolve(realCwd, pathWithin(cwd, absolute) ?? absolute)) ?? absolute;
  const secrets = [...new Map(found.filter((file) => !isNamed(file)).map((file) => [pathOf(file), file]))];
  const answerFor = (path: string): boolean | undefined => answers.travels({ type: 'secret', path });
  const unanswered: typeof secrets = [];
  for (const [path, file] of secrets) {
    // A view never offers a key, and a task cannot start without its own file.
    const isLeftToView = onDemand !== undefined && !onDemand.taskFiles.has(file.path) && !(await isKey(file));
    if (answerFor(path) === undefined && !isLeftToView) unanswered.push([path, file]);
  }

  // A secret that has appeared since an answer must not stop a script or a stored plan.
  const answeredAt = Math.max(...answers.all.map(({ subject, at = 0 }) => (subject.type === 'secret' ? at : 0)), 0);
  const isStored = submission.answers !== undefined || submission.fixedInputs === true;
  const isWanted = ({ path }: SelectedFile): boolean =>
    onDemand === undefined || onDemand.taskFiles.has(path) || guessed.has(path);
  const open = unanswered.filter(([, file]) => isWanted(file) && (answeredAt === 0 || file.changedMs < answeredAt));
  // A job on every machine asks nothing, unless it sends a project.
  const isAboutMachines = submission.each.type === 'machines' && !submission.project;
  if (open.length > 0 && !isStored && !isAboutMachines) throw await questionAbout(answers, open);

  const stayingPaths = new Set(secrets.map(([path]) => path).filter((path) => answerFor(path) !== true));
  const names = unanswered.map(([path]) => answers.typed(path));
  return {
    paths: new Set(found.filter((file) => stayingPaths.has(pathOf(file))).map(({ absolute }) => absolute)),
    remarks:
      names.length === 0
        ? []
        : [msg('submit.notSentSecret', { names: formatNameList(names), flags: flagsFor('--input', names) })],
  };
}

/** Returns a test for whether an option names that very file: by its path, or by a glob that itself asks for secrets, such as `*.pem`. */
async function namedByOptions(submission: CheckedSubmission): Promise<(file: SelectedFile) => boolean> {
  const { cwd, inputs, setupFiles = [] } = submission;
  const patterns = [...inputs, ...setupFiles, ...typedGlobs(submission)];
  const absolutes = patterns.map((pattern) => resolve(cwd, pattern));
  const literal = new Set([...absolutes, ...(await Promise.all(absolutes.map(realFolder)))]);
  const globs = absolutes.filter((pattern) => pattern.includes('*') && isSecretName(basename(pattern)));
  return ({ absolute, path }) =>
    [resolve(absolute), join(cwd, path)].some(
      (place) => literal.has(place) || globs.some((glob) => matchesGlob(place, glob)),
    );
}

async function questionAbout(
  answers: Answers,
  secrets: readonly (readonly [string, SelectedFile])[],
): Promise<OpenQuestionError> {
  const items = await Promise.all(secrets.map(([path, file]) => itemOf({ type: 'secret', path }, [[path, file]])));
  const typed = secrets.slice(0, flagsMax).map(([path]) => answers.typed(path));
  // `--exclude` is relative to an input that lies outside the folder, so only the name is certain to match.
  const excluded = typed.map((path) => (isAbsolute(path) ? basename(path) : path));
  const sizes = items.map(({ label, bytes }) => phrase`${label} (${byteAmount(bytes)})`);
  const { folder } = answers;
  return new OpenQuestionError(
    { kind: 'secrets', folder, reason: msg('question.hasSecrets', { folder: readableName(folder) }), items },
    msg('question.secretSizes', { names: formatNameList(sizes) }),
    msg('question.secretFlags', { send: flagsForAll('--input', typed), keep: flagsForAll('--exclude', excluded) }),
  );
}
