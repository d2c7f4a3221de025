import { expect, it } from 'vitest';
import { household } from './household.ts';

const { folder } = household(['ada'], { slots: 2 });

it('a retry creates the results folder again if the user has deleted it', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --array 1-2 --into out --output 'r{}' --wait -- sh -c 'test {}$SKEIN_ATTEMPT != 21 && echo {} >r{}' || true`,
  );
  expect(await sh('rm -r out; skein retry last >&2; skein wait last >&2; cat out/r2')).toBe('2');
});

it('--on-end waits for results that cannot be written yet', async () => {
  const { sh } = await folder();
  await sh(
    `skein submit --into out --output r --on-end 'cat out/r >seen' -- sh -c "until [ -f '$PWD/out' ]; do sleep .1; done; echo made >r"; rm -rf out; touch out; skein wait last || true`,
  );
  // Hooks are started in order, so this one shows that the first has had its turn.
  await sh(`skein submit --on-end 'touch later' -- true; until [ -f later ]; do sleep .1; done; rm out; mkdir out`);
  await expect.poll(() => sh('cat seen || true'), { timeout: 90_000 }).toBe('made');
});

it('a replaced input keeps the permissions that it was given while the job ran', async () => {
  const { sh } = await folder({ list: 'a\n' });
  const task = `chmod 600 '$PWD/list'; echo b >>list`;
  expect(
    await sh(
      `chmod 644 list; skein submit --wait --input list --output list -- sh -c "${task}" >&2; cat list; ls -l list`,
    ),
  ).toMatch(/^a\nb\n-rw-------/);
});
