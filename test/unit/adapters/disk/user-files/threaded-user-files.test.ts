import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isFailure } from '../../../../../shared/domain/failure.ts';
import { english } from '../../../../../shared/language/message.ts';
import { temporaryStore } from '../../../services/temporary-store.ts';

it('reports an error of the worker thread with a message that can be shown, and goes on with the next operation', async () => {
  const { root, store } = await temporaryStore();
  const path = join(root, 'missing');
  const [failed, done] = await store.userFiles.perform([
    { type: 'trim', path, bytes: 0 },
    { type: 'discard', path },
  ]);
  expect(failed?.type === 'failed' && isFailure(failed.failure)).toBe(true);
  expect(english(failed)).toMatchObject({ failure: { code: 'not-found', message: expect.stringContaining(path) } });
  expect(done).toEqual({ type: 'done' });
});
