import { describe, expect, it } from 'vitest';
import type { CheckedSubmission } from '../../../../../../shared/contract/submission.ts';
import { toFailure } from '../../../../../../shared/domain/failure.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { chooseInputStorage } from '../../../../../../src-main/services/jobs/submit/store/input-storage.ts';
import type { SubmissionPlan } from '../../../../../../src-main/services/jobs/submit/plan/submission-plan.ts';
import { temporaryStore } from '../../../temporary-store.ts';
import { fileModes } from '../../../../../../shared/domain/file-modes.ts';

const gib = 1_024 ** 3;

/** Chooses for files of 1 GiB each, with 10 GiB free. */
async function choose(count: number, flags: Partial<CheckedSubmission>) {
  const { store, select } = await temporaryStore();
  const file = { ...(await select('in', '')), absolute: '/nowhere', bytes: gib };
  const items = Array.from({ length: count }, (_, index) => ({ file: { ...file, path: String(index) } }));
  const plan = {
    job: { mode: fileModes.files },
    shared: [],
    items,
    taskCount: count,
    inputBytes: count * gib,
  } as unknown as SubmissionPlan;
  const inputReader = { hasRoomFor: async (bytes: number) => bytes <= 10 * gib };
  return chooseInputStorage({ store, inputReader }, plan, flags as CheckedSubmission, store.hold()).then(
    ({ taskFiles }) => taskFiles,
    toFailure,
  );
}

describe('the inputs of a submission', () => {
  it.each([
    [1, {}, 'copy-first'],
    [9, {}, 'copy-meanwhile'],
    [4, { mayReadInPlace: true }, 'copy-meanwhile'],
    [9, { mayReadInPlace: true }, 'in-place'],
    [1, { noCopy: true }, 'in-place'],
  ])('of %i GiB with %j: %s', async (count, flags, expected) => {
    expect(await choose(count, flags)).toBe(expected);
  });

  it('are refused if they do not fit, with the flag that helps', async () => {
    expect(english(await choose(11, {}))).toMatchObject({
      code: 'disk-full',
      hint: expect.stringContaining('--no-copy') as string,
    });
  });
});
