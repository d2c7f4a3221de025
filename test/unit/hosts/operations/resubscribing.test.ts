import { expect, it } from 'vitest';
import { createSkeinClient, failureOf } from '../../../../shared/contract/client.ts';
import { failureError, type FailureCode } from '../../../../shared/domain/failure.ts';
import { Reconnector } from '../../../../src-main/hosts/operations/reconnector.ts';
import { createResumingLink } from '../../../../src-main/hosts/operations/resuming-link.ts';

function clientWith(watch: (input: { fromRevision: number }) => unknown) {
  const connect = async () => ({ client: { kv: { watch } } as never, lost: AbortSignal.abort() });
  return createSkeinClient(
    createResumingLink(new Reconnector({ connect, failureOf, toError: ({ code }) => failureError(code, code) })),
  );
}

it('resumes where it left off after a disconnect, an end, a slow reader or an outage, but not after a gap', async () => {
  const endings: (FailureCode | null)[] = [
    'not-running',
    null,
    'limit-reached',
    'no-coordinator',
    'precondition-failed',
  ];
  const client = clientWith(async function* ({ fromRevision }) {
    yield { through: fromRevision };
    const code = endings.shift();
    if (code) throw failureError(code, code);
  });
  const frames = await client.kv.watch({ fromRevision: 1 });
  for (const through of [1, 2, 3, 4, 5]) expect((await frames.next()).value).toEqual({ through });
  await expect(frames.next()).rejects.toThrow('precondition-failed');
});

it.each(['limit-reached', 'no-coordinator'] as const)('fails with %s if it could not begin', async (code) => {
  await expect(clientWith(() => Promise.reject(failureError(code, code))).kv.watch({})).rejects.toThrow(code);
});
