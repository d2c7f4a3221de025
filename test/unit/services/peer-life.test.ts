import { expect, it } from 'vitest';
import { nodeId } from '../../../shared/domain/ids.ts';
import { fromEachPeer } from '../../../src-main/services/common/peer-holder.ts';
import type { RunningPeer } from '../../../src-main/services/running-peer.ts';
import { Changes } from '../../../src-main/services/common/live-view.ts';
import { PeerLife, type PeerLifeOptions } from '../../../src-main/services/peer-life.ts';
import { ManualClock, silentLogger } from './fakes.ts';

it('who listens to a machine hears it on when its engine was started again after a failure of its disk', async () => {
  const clock = new ManualClock();
  const membership = { isMember: () => true, onChange: () => () => undefined };
  let runs = 0;
  const life = new PeerLife({
    ...{ self: nodeId('ada'), clock, logger: silentLogger, changes: new Changes(clock) },
    home: { root: 'home' },
    openMembership: () => Promise.resolve({ ok: true, value: membership }),
    closeInvitations: () => Promise.resolve(),
    open: () => Promise.resolve({ peer: { run: ++runs, membership, stop: () => Promise.resolve() } }),
  } as unknown as PeerLifeOptions);
  await life.resume();

  const leaving = new AbortController();
  async function* listen(peer: RunningPeer, signal: AbortSignal): AsyncGenerator<RunningPeer> {
    yield peer;
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
  }
  const heard = fromEachPeer(life, leaving.signal, listen);
  expect((await heard.next()).value).toMatchObject({ run: 1 });
  const next = heard.next();
  expect(await life.restart(null)).toMatchObject({ ok: true });
  expect((await next).value).toMatchObject({ run: 2 });
  const last = heard.next();
  leaving.abort();
  expect(await last).toMatchObject({ done: true });
});
