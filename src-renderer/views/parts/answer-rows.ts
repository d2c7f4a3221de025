/** Puts remembered answers into words. */
import type { Answer, ListedAnswers, PathAnswer, Subject } from '../../../shared/contract/questions.ts';
import { subjectKey, subjectLabel } from '../../../shared/contract/subjects.ts';
import { abbreviateHome } from '../../../shared/domain/abbreviate-home.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { t } from '../../../shared/language/i18n.ts';

export interface AnswerRow {
  readonly key: string;
  readonly verdict: 'allowed' | 'readable' | 'changeable' | 'refused' | 'limited';
  readonly text: string;
  /** The input of `files.forgetAnswers` that takes it back. */
  readonly forget: { readonly folder: string } & ({ readonly subject: Subject } | { readonly path: string });
}

export const formatPath = (path: string, home: string): string => abbreviateHome(readableName(path), home);

export function answerRows({ folder, answers, paths = [], readOnly = [] }: ListedAnswers, home: string): AnswerRow[] {
  return [
    ...answers.map((answer) => ({
      key: subjectKey(answer.subject),
      verdict: verdictOf(answer),
      text: describeAnswer(answer, home),
      forget: { folder, subject: answer.subject },
    })),
    ...paths.map((answer) => ({
      key: `path\0${answer.path}`,
      verdict: verdictOfPath(answer, readOnly),
      text: describePath(answer, home),
      forget: { folder, path: answer.path },
    })),
  ];
}

function verdictOf({ subject, travels }: Answer): AnswerRow['verdict'] {
  if (travels) return 'allowed';
  return subject.type === 'folder' ? 'limited' : 'refused';
}

function verdictOfPath({ path, travels }: PathAnswer, readOnly: readonly string[]): AnswerRow['verdict'] {
  if (!travels) return 'refused';
  return readOnly.includes(path) ? 'readable' : 'changeable';
}

function describeAnswer({ subject, travels, workers }: Answer, home: string): string {
  const name = formatPath(subjectLabel(subject), home);
  if (subject.type === 'pattern') return t('settings.answerPattern', { name });
  if (subject.type === 'git') return t('settings.answerGit');
  if (subject.type === 'secret') return t('settings.answerSecret', { name });
  if (subject.type === 'variable') return t('settings.answerVariable', { name: subject.name });
  if (subject.type === 'profile') return t('settings.answerProfile', { name: subject.name });
  if (travels) return t('settings.answerProject');
  if (subject.program === undefined) return t('settings.answerAskEach');
  if (workers === 'on-demand') return t('settings.answerOnDemand', { program: name });
  if (workers === 'all') return t('settings.answerOnlyNamed', { program: name });
  return t('settings.answerNamedOtherwise', { program: name });
}

function describePath(answer: PathAnswer, home: string): string {
  const path = formatPath(answer.path, home);
  if (answer.type === 'path') return path;
  return answer.isOnce === true ? t('settings.answerFolderOnce', { path }) : t('settings.answerFolder', { path });
}
