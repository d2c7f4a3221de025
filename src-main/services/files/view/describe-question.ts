/** Puts a task's question into words, and finds the one command that answers it for a script. */
import { randomUUID } from 'node:crypto';
import { homedir } from 'node:os';
import { basename, dirname } from 'node:path';
import type { TaskQuestion } from '../../../../shared/contract/questions.ts';
import { abbreviateHome } from '../../../../shared/domain/abbreviate-home.ts';
import { makeFailure, type Failure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isWideFolder } from '../paths/wide-folders.ts';
import type { FileQuestion } from './file-questions.ts';

/** Control and formatting characters, and bytes that are not UTF-8. */
const unprintable = /[\p{Cc}\p{Bidi_Control}\p{Surrogate}]/gu;

/** A worker chooses the names that it creates, and must not be able to disguise one. */
const shown = (path: string): string => readableName(path).replace(unprintable, '?');

export interface DescribedQuestion {
  readonly shown: Unrendered<TaskQuestion>;
  /** For a task whose question nobody can answer. */
  readonly failure: Failure;
}

export async function describeQuestion(
  question: FileQuestion,
  root: string,
  machineName: string,
): Promise<DescribedQuestion> {
  const { job, machine, program, access, reason, path, folder } = question;
  const isWide = folder !== null && (await isWideFolder(folder));
  const text = wishOf(question, machineName);
  const { command, hint } = await remedyFor(question, root);
  const forClients: DescribedQuestion['shown'] = {
    id: randomUUID(),
    job,
    machine: { id: machine, name: machineName },
    program,
    access: access === 'exists' ? 'open' : access,
    reason,
    path: shown(path),
    isFolder: question.isFolder === true,
    folder: folder === null ? null : shown(folder),
    isWide,
    root,
    home: homedir(),
    text,
    prompt: promptOf(question, machineName),
    command,
  };
  return { shown: forClients, failure: makeFailure('needs-answer', msg('question.nobodyToAsk', { wish: text }), hint) };
}

function wishOf({ program, access, reason, path }: FileQuestion, machine: string): Text {
  const values = { program, machine, path: abbreviateHome(shown(path), homedir()) };
  if (access === 'list') return msg('question.wantsToList', values);
  if (access === 'change') return msg('question.wantsToChange', values);
  return msg(reason === 'secret' ? 'question.wantsSecret' : 'question.wantsToRead', values);
}

function promptOf({ program, access, reason, path }: FileQuestion, machine: string): Text {
  const values = { program, machine, name: shown(basename(path) || path) };
  if (access === 'list') return msg('question.allowList', values);
  if (access === 'change') return msg('question.allowChange', values);
  return msg(reason === 'secret' ? 'question.allowSecret' : 'question.allowRead', values);
}

/** The command allows only what the task has asked for: the path, or its folder if the task wants that. */
async function remedyFor(question: FileQuestion, root: string): Promise<{ command: string; hint: Text }> {
  const { path, folder, access, isFolderWanted } = question;
  const isAboutParent = isFolderWanted === true && folder !== null && access !== 'list';
  const suggested = isAboutParent ? dirname(path) : path;
  // A name that cannot be typed is allowed by answering the question itself.
  if (shown(suggested) !== suggested) return { command: answersCommand([]), hint: msg('question.allowWhenAsked') };
  const command = commandToSend([suggested]);
  const isOnce = (isAboutParent || question.isFolder === true) && (await isWideFolder(suggested));
  return {
    command,
    hint: msg(isOnce ? 'question.allowOnceWith' : 'question.allowWith', { folder: shown(root), command }),
  };
}

const answersCommand = (words: readonly string[]): string => ['skein', 'answers', ...words].join(' ');

export const commandToForget = (name: string): string => answersCommand(['--forget', quotePath(shown(name))]);

export const commandToSend = (paths: readonly string[]): string =>
  answersCommand(paths.flatMap((path) => ['--send', quotePath(shown(path))]));

/** Both shells of Windows read double quotes, and no name there contains one. A backslash before the last would escape it. */
const quotePath = (path: string): string =>
  process.platform !== 'win32' || path.startsWith('/') ? quoteShellArgument(path) : `"${path.replace(/\\$/, '/')}"`;
