import type { Connection, Libp2p } from '@libp2p/interface';
import { expect, it, vi } from 'vitest';
import { createIdentity } from '../../../../src-main/adapters/libp2p/identity.ts';
import { dialInParallel } from '../../../../src-main/adapters/libp2p/parallel-dial.ts';
import { formatMultiaddr, type Endpoint } from '../../../../src-main/adapters/libp2p/endpoint.ts';

const dead = ['/ip4/192.0.2.1/tcp/4100', '/ip4/192.0.2.2/tcp/4100', '/ip4/192.0.2.3/tcp/4100'];
const right = '/ip4/192.0.2.4/tcp/4100';

it('a peer is reached at its current address, however many stale addresses are also tried', async () => {
  const { id } = await createIdentity();
  const dial = vi.fn<Libp2p['dial']>(async () => ({}) as Connection);
  const abandoned: string[] = [];
  const probe = (endpoint: Endpoint, signal: AbortSignal): Promise<void> =>
    formatMultiaddr(endpoint) === right
      ? Promise.resolve()
      : new Promise((_resolve, reject) =>
          signal.addEventListener('abort', () => {
            abandoned.push(formatMultiaddr(endpoint));
            reject(new Error('given up'));
          }),
        );
  await dialInParallel({ dial }, id, [...dead, right], { signal: new AbortController().signal, probe });
  expect(dial.mock.calls.map(([target]) => String(target))).toEqual([`${right}/p2p/${id}`]);
  expect(abandoned).toEqual(dead);
});
