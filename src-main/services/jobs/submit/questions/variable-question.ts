/** The questions whether variables travel: those that look like secrets, and the others of the user's profile. */
import type { QuestionItem, Subject } from '../../../../../shared/contract/questions.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { subjectLabel } from '../../../../../shared/contract/subjects.ts';
import { joined } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { OpenQuestionError, type Answers } from './answers.ts';

/** Tasks may open what lies in the folders that such a variable lists. */
export const isSearchPath = (name: string): boolean => name.endsWith('PATH');

const itemOf = (subject: Subject): QuestionItem => ({
  subject,
  label: subjectLabel(subject),
  files: 0,
  bytes: 0,
  hasMore: false,
  examples: [],
  canTravel: true,
});

/** Null if each of them has an answer. */
export function questionAboutVariables(
  answers: Answers,
  names: readonly string[],
  namedBy: 'command' | 'files' = 'command',
): OpenQuestionError | null {
  const subjects = names
    .map((name) => ({ type: 'variable', name }) as const)
    .filter((subject) => answers.travels(subject) === undefined);
  const [first] = subjects;
  if (first === undefined) return null;
  const reason = msg(namedBy === 'command' ? 'question.namesSecretVariables' : 'question.filesNameSecretVariables');
  return new OpenQuestionError(
    { kind: 'variables', folder: answers.folder, reason, items: subjects.map(itemOf) },
    msg('question.secretVariables', { names: formatNameList(subjects.map(({ name }) => name)) }),
    msg('question.variableFlags', { name: first.name }),
  );
}

/** Null without names. */
export function questionAboutProfile({ folder }: Answers, names: readonly string[]): OpenQuestionError | null {
  if (names.length === 0) return null;
  const items = names.map((name) => itemOf({ type: 'profile', name }));
  const searchPaths = names.filter(isSearchPath);
  const aboutFiles =
    searchPaths.length > 0 ? [msg('question.profileSearchPaths', { names: formatNameList(searchPaths) })] : [];
  return new OpenQuestionError(
    { kind: 'profile', folder, reason: joined([msg('question.profileVariables'), ...aboutFiles], ' '), items },
    msg('question.secretVariables', { names: formatNameList(names) }),
    msg('question.profileFlags', { names: names.join(',') }),
  );
}
