import { beforeEach, describe, expect, it } from 'vitest';
import { fencingToken, lockName, nodeId, sessionId, type SessionId } from '../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { isStandbyClaim } from '../../../src-main/core/locks/local-handoff.ts';
import type { LockWaiter } from '../../../src-main/core/locks/records.ts';
import { reacquireWindowMs, LockClaims, tryLockWaitMs } from '../../../src-main/runtime/lock-claims.ts';
import type { LockClaim, LockClient } from '../../../src-main/runtime/lock-wait-queue.ts';
import { LocalReplica, ManualClock, settled } from '../services/fakes.ts';

const name = lockName('store');
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;
const program = { version: '', supports: supportedLevel };
const own = sessionId('self#aa.1');
const other = sessionId('other#bb.1');

/** A lock client that records the notifications it receives. */
class RecordingClient implements LockClient {
  readonly label: string;
  readonly wait: boolean;
  readonly delayMs = 0;
  readonly told: string[] = [];
  claim: LockClaim | null = null;

  constructor(label = 'work', wait = true) {
    this.label = label;
    this.wait = wait;
  }

  waiting(position: number): void {
    this.told.push(`waits as ${position}`);
  }

  granted(token: number, claim: LockClaim): void {
    this.claim = claim;
    this.told.push(`has it with ${token}`);
  }

  refused(): void {
    this.told.push('refused');
  }

  lost(): void {
    this.told.push('lost it');
  }

  get hasIt(): boolean {
    return this.told.at(-1)?.startsWith('has it') === true;
  }
}

describe('the lock claims of one machine', () => {
  let clock: ManualClock;
  let replica: LocalReplica;
  let claims: LockClaims;
  let session: SessionId | null;

  const open = (of: SessionId): void => {
    const node = nodeId(of.split('#')[0] ?? '');
    replica.apply({ type: 'session-opened', session: of, node, name: node, ttlMs: 1_000, capacity, program });
  };

  beforeEach(() => {
    clock = new ManualClock();
    replica = new LocalReplica();
    replica.state().levels.initialize(supportedLevel);
    open(own);
    open(other);
    session = own;
    let unique = 0;
    claims = new LockClaims({
      clock,
      state: () => replica.state(),
      session: () => session,
      ask: (command, answer) => void replica.propose(command).then(answer),
      unique: () => String(++unique),
    });
    replica.onEvent((event) => claims.onEvent(event));
  });

  const come = async (program: RecordingClient): Promise<RecordingClient> => {
    claims.take(name, program);
    await settled();
    return program;
  };
  const go = (program: RecordingClient): boolean => {
    let isDone = false;
    if (program.claim === null) throw new Error('it has not got the lock');
    claims.leave(program.claim, () => (isDone = true));
    return isDone;
  };
  const askElsewhere = (owner: string, wait = true): string =>
    replica.apply({
      type: 'locks-requested',
      session: other,
      owner,
      label: '',
      wait,
      delayMs: 0,
      keeps: false,
      ticketed: true,
      wishes: [{ name, mode: { type: 'exclusive' } }],
    }).type;
  const waiters = (): readonly LockWaiter[] => replica.state().locks.get(name)?.waiters ?? [];

  it('hand a lock over locally before the release is in the log', async () => {
    const first = await come(new RecordingClient());
    const second = await come(new RecordingClient());
    expect(second.told).toEqual(['waits as 1']);
    replica.held = true;
    expect(go(first)).toBe(true);
    expect(second.hasIt).toBe(true);
    expect(replica.state().locks.get(name)?.holders).toMatchObject([{ owner: first.claim?.owner }]);
    const token = second.told.at(-1);
    replica.release();
    await settled();
    expect(`has it with ${replica.state().locks.get(name)?.holders[0]?.token ?? 0}`).toBe(token);
  });

  it('notify readers and writers when the log has caught up with a local handoff', async () => {
    const first = await come(new RecordingClient());
    await come(new RecordingClient());
    replica.held = true;
    go(first);
    expect(claims.isCaughtUp).toBe(false);
    let isCaughtUp = false;
    claims.whenCaughtUp(() => (isCaughtUp = true));
    await settled();
    expect(isCaughtUp).toBe(false);
    replica.release();
    await settled();
    expect([isCaughtUp, claims.isCaughtUp]).toEqual([true, true]);
  });

  it('do not block reads and writes for the delay of a lock that was force-released from the previous holder', async () => {
    const first = await come(new RecordingClient());
    await come(new RecordingClient());
    replica.held = true;
    go(first);
    const token = replica.state().locks.get(name)?.holders[0]?.token ?? fencingToken(0);
    replica.apply({ type: 'lock-force-released', name, expectedToken: token, by: 'ann', reason: 'stuck' });
    expect(claims.isCaughtUp).toBe(true);
  });

  it('do not skip the claim of another machine, and confirm the release only once it is in the log', async () => {
    const first = await come(new RecordingClient());
    askElsewhere('them');
    const second = await come(new RecordingClient());
    replica.held = true;
    expect(go(first)).toBe(false);
    expect(second.hasIt).toBe(false);
    replica.release();
    await settled();
    expect(replica.state().locks.get(name)?.holders).toMatchObject([{ owner: 'them' }]);
  });

  it('keep standby claims for clients that return quickly, and drop them when none does', async () => {
    go(await come(new RecordingClient()));
    await settled();
    const again = await come(new RecordingClient());
    expect(waiters().filter(isStandbyClaim)).toHaveLength(1);
    replica.held = true;
    go(again);
    const third = new RecordingClient();
    claims.take(name, third);
    expect(third.hasIt).toBe(true);
    replica.release();
    go(third);
    await clock.advance(3 * reacquireWindowMs);
    expect(replica.state().locks.isFree(name)).toBe(true);
  });

  it('keep no standby claims when machines alternate', async () => {
    askElsewhere('them');
    replica.apply({ type: 'lock-abandoned', name, session: other, owner: 'them' });
    for (let use = 0; use < 3; use++) {
      go(await come(new RecordingClient()));
      await settled();
    }
    expect(replica.state().locks.isFree(name)).toBe(true);
  });

  it('drop standby claims as soon as another machine waits', async () => {
    go(await come(new RecordingClient()));
    await settled();
    go(await come(new RecordingClient()));
    await settled();
    expect(replica.state().locks.isFree(name)).toBe(false);
    expect(askElsewhere('them')).toBe('lock-waiting');
    await settled();
    expect(replica.state().locks.get(name)?.holders).toMatchObject([{ owner: 'them' }]);
    expect(waiters()).toEqual([]);
  });

  it('do not let a standby claim block a local client with a different label', async () => {
    go(await come(new RecordingClient()));
    await settled();
    go(await come(new RecordingClient()));
    await settled();
    const elsewise = await come(new RecordingClient('something else'));
    expect(elsewise.hasIt).toBe(true);
    expect(replica.state().locks.get(name)?.holders).toMatchObject([{ label: 'something else' }]);
  });

  it('admit a non-waiting client when another machine holds the lock only on standby', async () => {
    expect(askElsewhere('ready:them')).toBe('lock-granted');
    const program = await come(new RecordingClient('work', false));
    expect(program.told).toEqual([]);
    replica.apply({ type: 'lock-abandoned', name, session: other, owner: 'ready:them' });
    expect(program.hasIt).toBe(true);
  });

  it('refuse a non-waiting client when the other machine is really using the lock, and leave the wait queue', async () => {
    askElsewhere('ready:them');
    const program = await come(new RecordingClient('work', false));
    await clock.advance(tryLockWaitMs);
    expect(program.told.at(-1)).toBe('refused');
    expect(waiters()).toEqual([]);
    askElsewhere('them');
    replica.apply({ type: 'lock-abandoned', name, session: other, owner: 'ready:them' });
    expect((await come(new RecordingClient('work', false))).told).toEqual(['refused']);
  });

  it('hand nothing over while the session is not trusted', async () => {
    const first = await come(new RecordingClient());
    const second = await come(new RecordingClient());
    session = null;
    replica.held = true;
    go(first);
    expect(second.hasIt).toBe(false);
    session = own;
    claims.onTrusted();
    expect(second.hasIt).toBe(true);
  });

  it('queue again under the next session when their position was lost with the last one', async () => {
    askElsewhere('them');
    const program = await come(new RecordingClient());
    session = null;
    replica.apply({ type: 'session-expired', session: own, renewal: 0 });
    expect(waiters()).toEqual([]);
    const next = sessionId('self#aa.2');
    open(next);
    session = next;
    claims.onTrusted();
    expect(waiters()).toMatchObject([{ session: next }]);
    replica.apply({ type: 'lock-abandoned', name, session: other, owner: 'them' });
    await settled();
    expect(program.hasIt).toBe(true);
  });

  it('notify a client that its lock was force-released', async () => {
    const program = await come(new RecordingClient());
    const token = replica.state().locks.get(name)?.holders[0]?.token ?? fencingToken(0);
    replica.apply({ type: 'lock-force-released', name, expectedToken: token, by: 'ann', reason: 'stuck' });
    expect(program.told.at(-1)).toBe('lost it');
  });
});
