/** Finds the words of a command and of the files that it may run, any of which may be the name of a variable that it reads. */
import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join, parse, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { workdirOf } from '../../../shared/domain/file-modes.ts';
import { projectProgramOf } from '../../../shared/domain/program-use.ts';
import { tokenizeCommand, tokenizeScript } from '../common/command-words/command-tokenizer.ts';
import { collectsFiles } from '../files/paths/wide-folders.ts';
import { FolderReaders } from './submit/guess/folder-readers.ts';
import { needsOnlyNamedFiles } from './submit/questions/folder-question.ts';
import { isRecipeOrPool } from './submit/resolve/side-effects.ts';
import { projectRootOf } from './submit/select/project-files.ts';
import type { Mentions } from './variables/inherited-variables.ts';
import { namesInFiles, textOf } from './variables/names-in-files.ts';
import { isOnEachMachine } from './variables/own-programs.ts';

/** Whether the command may start programs that it does not name, and these should be the user's own. */
export function startsOtherPrograms(submission: CheckedSubmission): boolean {
  if (isOnEachMachine(submission) || 'PATH' in submission.env) return false;
  return !isBuiltIn(submission) && !needsOnlyNamedFiles(submission);
}

/** Whether Skein has written the command. A saved job has a `recipe` too, but may be any command. */
export const isBuiltIn = (submission: CheckedSubmission): boolean =>
  isRecipeOrPool(submission) ||
  (submission.recipe !== undefined && submission.uses !== undefined) ||
  projectProgramOf(submission) !== undefined;

/** The existing folders in variables such as `PYTHONPATH`. Those of `PATH` hold the machine's programs. */
async function searchPathFoldersOf(env: Readonly<Record<string, string>>, cwd: string): Promise<string[]> {
  const paths = Object.entries(env).flatMap(([name, value]) => (/.PATH$/.test(name) ? value.split(delimiter) : []));
  const folders: string[] = [];
  for (const path of new Set(paths.map((entry) => resolve(cwd, entry))))
    // The value may be any text.
    if (
      await stat(path).then(
        (found) => found.isDirectory(),
        () => false,
      )
    )
      folders.push(path);
  return folders;
}

/** `programInHome` is where the caller's shell finds the program, if that is one of the user's own. Throws a FailureError. */
export async function mentionsOf(submission: CheckedSubmission, programInHome: string | undefined): Promise<Mentions> {
  const { argv, setup = '' } = submission;
  const cwd = resolve(submission.cwd, workdirOf(submission));
  const command = [...tokenizeCommand(argv), ...tokenizeScript(setup, 'posix')];
  const scripts = new Set(await new FolderReaders(cwd, parse(cwd).root).scriptsOf(command));
  if (programInHome !== undefined) scripts.add(join(homedir(), programInHome.slice('~/'.length)));
  const texts = [...argv, setup, ...(await Promise.all([...scripts].map((script) => textOf(script))))];
  const words = new Set(texts.flatMap((text) => text.match(/\w+/g) ?? []));
  return {
    words,
    async inFiles(pattern, sent = {}) {
      if (scripts.size === 0 && (needsOnlyNamedFiles(submission) || isRecipeOrPool(submission))) return new Set();
      const searched = await searchPathFoldersOf({ ...sent, ...submission.env }, cwd);
      const whole: string[] = [];
      for (const folder of new Set([cwd, await projectRootOf(submission), ...searched]))
        if (folder !== dirname(folder) && !(await collectsFiles(folder))) whole.push(folder);
      const mixed = [...new Set([cwd, ...scripts.values().map(dirname), ...searched])];
      return namesInFiles(pattern, { whole, mixed, words });
    },
  };
}
