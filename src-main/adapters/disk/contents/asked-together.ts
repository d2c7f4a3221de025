/** Makes one question of all that are asked in a turn of the loop. `askAll` answers in their order. */
export function askedTogether<Question, Answer>(
  askAll: (questions: readonly Question[]) => Promise<readonly Answer[]>,
): (question: Question) => Promise<Answer> {
  let gathering: { readonly questions: Question[]; readonly answers: Promise<readonly Answer[]> } | null = null;
  const gather = (): NonNullable<typeof gathering> => {
    const questions: Question[] = [];
    const answers = new Promise(setImmediate).then(() => {
      gathering = null;
      return askAll(questions);
    });
    return { questions, answers };
  };
  return async (question) => {
    const { questions, answers } = (gathering ??= gather());
    const at = questions.push(question) - 1;
    return (await answers)[at] as Answer;
  };
}
