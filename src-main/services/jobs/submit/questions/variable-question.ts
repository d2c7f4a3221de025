/** The question whether the variables that a command names travel, although they look like secrets. */
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { subjectLabel } from '../../../../../shared/contract/subjects.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { OpenQuestionError, type Answers } from './answers.ts';

/** Null if each of them has an answer. */
export function questionAboutVariables(answers: Answers, names: readonly string[]): OpenQuestionError | null {
  const subjects = names
    .map((name) => ({ type: 'variable', name }) as const)
    .filter((subject) => answers.travels(subject) === undefined);
  const [first] = subjects;
  if (first === undefined) return null;
  const items = subjects.map((subject) => ({
    subject,
    label: subjectLabel(subject),
    files: 0,
    bytes: 0,
    hasMore: false,
    examples: [],
    canTravel: true,
  }));
  return new OpenQuestionError(
    { kind: 'variables', folder: answers.folder, reason: msg('question.namesSecretVariables'), items },
    msg('question.secretVariables', { names: formatNameList(subjects.map(({ name }) => name)) }),
    msg('question.variableFlags', { name: first.name }),
  );
}
