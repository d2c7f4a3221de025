/** Resolves with whether `work` succeeded, discarding its result or error. */
export const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );
