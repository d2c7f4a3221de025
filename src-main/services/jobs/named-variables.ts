/** Finds the words of a command and its scripts, any of which may be the name of a variable that it reads. */
import { readFile, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, parse, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { workdirOf } from '../../../shared/domain/file-modes.ts';
import { toFsPath } from '../../os/fs-path.ts';
import { tokenizeCommand, tokenizeScript } from '../common/command-words/command-tokenizer.ts';
import { FolderReaders } from './submit/guess/folder-readers.ts';

const scriptBytesMax = 1_024 * 1_024;

/** Empty for a compiled program. A script that cannot be read is reported when it is sent. */
async function textOf(path: string): Promise<string> {
  try {
    const found = await stat(toFsPath(path));
    const text = found.isFile() && found.size <= scriptBytesMax ? await readFile(toFsPath(path), 'utf8') : '';
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}

/** `programInHome` is where the caller's shell finds the program, if that is one of the user's own. */
export async function wordsOfCommand(
  submission: Pick<CheckedSubmission, 'argv' | 'cwd' | 'project' | 'setup'>,
  programInHome: string | undefined,
): Promise<ReadonlySet<string>> {
  const { argv, setup = '' } = submission;
  const cwd = resolve(submission.cwd, workdirOf(submission));
  const words = [...tokenizeCommand(argv), ...tokenizeScript(setup, 'posix')];
  const scripts = new Set(await new FolderReaders(cwd, parse(cwd).root).scriptsOf(words));
  if (programInHome !== undefined) scripts.add(join(homedir(), programInHome.slice('~/'.length)));
  const texts = [...argv, setup, ...(await Promise.all([...scripts].map(textOf)))];
  return new Set(texts.flatMap((text) => text.match(/\w+/g) ?? []));
}
