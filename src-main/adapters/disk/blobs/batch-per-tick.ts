/**
 * Combines all calls made in one turn of the event loop into one call of `runBatch`, which must return its results in
 * the order of its inputs.
 */
export function batchPerTick<Input, Output>(
  runBatch: (questions: readonly Input[]) => Promise<readonly Output[]>,
): (input: Input) => Promise<Output> {
  let batch: { readonly questions: Input[]; readonly answers: Promise<readonly Output[]> } | null = null;
  const startBatch = (): NonNullable<typeof batch> => {
    const questions: Input[] = [];
    const answers = new Promise(setImmediate).then(() => {
      batch = null;
      return runBatch(questions);
    });
    return { questions, answers };
  };
  return async (input) => {
    const { questions, answers } = (batch ??= startBatch());
    const at = questions.push(input) - 1;
    return (await answers)[at] as Output;
  };
}
