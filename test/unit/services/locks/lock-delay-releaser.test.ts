import { beforeEach, describe, expect, it } from 'vitest';
import { lockName, sessionId, type SessionId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { LockDelayReleaser } from '../../../../src-main/services/locks/lock-delay-releaser.ts';
import type { SessionState } from '../../../../src-main/services/replica/session-manager.ts';
import { LocalReplica, settled } from '../fakes.ts';

const name = lockName('store');
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

describe('a lock that this machine lost', () => {
  let replica: LocalReplica;
  let listener: (state: SessionState) => void;
  const sessionManager = {
    held: null as SessionId | null,
    onState: (heard: typeof listener) => {
      listener = heard;
      return () => undefined;
    },
  };

  const open = (boot: number): SessionId => {
    const session = sessionId(`self#aa.${boot}`);
    const program = { version: '1', supports: supportedLevel };
    replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity, program });
    sessionManager.held = session;
    listener('held');
    return session;
  };
  const take = (session: SessionId, owner: string): void => {
    replica.apply({ type: 'lock-requested', name, session, owner, label: '', wait: true });
  };
  const delays = () => replica.state().locks.get(name)?.delays.length;
  const begin = (earlierTasksEnded = true): LockDelayReleaser =>
    new LockDelayReleaser({ self: replica.self, replica, sessionManager, earlierTasksEnded });

  beforeEach(() => {
    replica = new LocalReplica();
    listener = () => undefined;
    open(1);
    replica.apply({ type: 'level-raised', level: supportedLevel });
  });

  it('is freed as soon as nothing runs under it any more', async () => {
    const lost = begin();
    const first = open(2);
    take(first, 'client:x');
    const end = lost.use([name], first);
    open(3);
    await settled();
    expect(delays()).toBe(1);
    end();
    await settled();
    expect(delays()).toBe(0);
  });

  it('waits out its delay when an earlier session gave it to clients that may still be running', async () => {
    take(sessionId('self#aa.1'), 'client:x');
    sessionManager.held = null;
    begin();
    open(2);
    await settled();
    expect(delays()).toBe(1);
  });
});
