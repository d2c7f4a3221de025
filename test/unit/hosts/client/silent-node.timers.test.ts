import { expect, it, onTestFinished, vi } from 'vitest';
import { createLocks } from '../../../../src-main/hosts/client/locks.ts';
import { Reconnector } from '../../../../src-main/hosts/operations/reconnector.ts';

const leaseMs = 20_000;
const never = new Promise(() => undefined);

it('a client gives up its lock well within the lease once its node stops answering', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let hangs = false;
  async function* hold() {
    yield { type: 'granted', token: 1, leaseMs };
    await never;
  }
  const api = { locks: { hold }, policy: { get: async () => (hangs ? never : {}) } };
  const locks = createLocks({
    reconnector: new Reconnector({ connect: async () => ({ client: api }) } as never),
    withCloseSignal: () => new AbortController().signal,
  } as never);
  const onLoss = vi.fn();
  void locks.lock('hang', ({ signal }) => {
    signal.addEventListener('abort', onLoss);
    return never;
  });

  await vi.advanceTimersByTimeAsync(2 * leaseMs);
  expect(onLoss).not.toHaveBeenCalled();
  hangs = true;
  await vi.advanceTimersByTimeAsync(0.5 * leaseMs);
  expect(onLoss).toHaveBeenCalledOnce();
});
