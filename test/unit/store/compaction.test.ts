import { expect, it } from 'vitest';
import { Compactor } from '../../../src-main/store/compaction.ts';

it.each([false, true])('a log is rewritten each time it has doubled, also if rewrites fail: %s', async (fails) => {
  let writes = '';
  const rewrite = async (): Promise<void> => {
    writes += 'R';
    if (fails) throw new Error('the disk is full');
  };
  const compactor = new Compactor({ slack: 1, liveSize: () => 3, rewrite });
  compactor.count(5);
  let failures = 0;
  for (let write = 0; write < 13; write++)
    await compactor.write(1, async () => (writes += 'a')).catch(() => failures++);
  expect([writes, failures]).toEqual(['aaRaaaaRaaaaR', fails ? 3 : 0]);
});
