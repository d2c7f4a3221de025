import { afterEach, describe, expect, it } from 'vitest';
import { holderOf, LocalReplica, ManualClock } from '../../../services/fakes.ts';
import { ChangeNotifier } from '../../../../../src-main/services/common/live-view.ts';
import { createKvService } from '../../../../../src-main/services/kv/kv-service.ts';
import { ExclusiveLocks } from '../../../../../src-main/services/locks/exclusive-locks.ts';
import { ok } from '../../../../../shared/domain/failure.ts';
import { sessionId } from '../../../../../shared/domain/ids.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';
import { FakeMembership } from '../../../services/fake-membership.ts';
import { createBarriers } from '../../../../../src-main/services/kv/barriers.ts';

const session = sessionId('self#aa.1');
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

let cli: CliHarness;
afterEach(() => cli.stop());

/** Runs the CLI against the real key-value service on a single-machine log. */
async function start(): Promise<LocalReplica> {
  const replica = new LocalReplica();
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  const clock = new ManualClock();
  const sessionManager = { held: session, waitUntilHeld: async () => session, onState: () => () => undefined };
  const peer = {
    self: replica.self,
    replica: Object.assign(replica, { readIndex: async () => ok(replica.status().applied) }),
    sessionManager,
    exclusiveLocks: new ExclusiveLocks({ replica, sessionManager, clock }),
    membership: new FakeMembership([]),
    hints: { dataAgeMs: () => clock.now() },
  };
  const kv = createKvService(holderOf(peer), new ChangeNotifier(clock));
  const barrier = createBarriers({ holder: holderOf(peer), kv, clock, stopping: new AbortController().signal });
  cli = await cliHarness({ locks: { barrier } });
  return replica;
}

const meet = (parties: number, code: string, ...flags: string[]) =>
  cli.start(['lock', 'barrier', 'b', '--parties', String(parties), ...flags, '--', process.execPath, '-e', code]);

describe('skein lock barrier', () => {
  it('starts no command until all parties have arrived, passes on exit codes and leaves no keys behind', async () => {
    const replica = await start();
    const first = meet(2, 'process.exit(3)', '--timeout', '30d');
    await expect.poll(() => first.err(), { timeout: 10_000 }).toContain('1 of 2 have arrived');
    expect((await meet(3, '').result).code).toBe(6);
    const second = meet(2, 'process.exit(0)');
    expect([(await first.result).code, (await second.result).code]).toEqual([3, 0]);
    expect(replica.state().kv.size).toBe(0);
    const again = [meet(2, ''), meet(2, '')];
    for (const each of again) expect((await each.result).code).toBe(0);
  });

  it('exits with 8 and withdraws from the barrier when not all parties arrive in time', async () => {
    const replica = await start();
    const alone = meet(2, '', '--timeout', '300ms');
    expect((await alone.result).code).toBe(8);
    await expect.poll(() => replica.state().kv.size).toBe(0);
  });
});
