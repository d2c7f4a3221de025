import { describe, expect, it } from 'vitest';
import { fencingToken, kvKey, lockName, nodeId, slot, wallTime, type JobId } from '../../../../shared/domain/ids.ts';
import { roles, type Role } from '../../../../shared/domain/member.ts';
import { english } from '../../../../shared/language/message.ts';
import type { KvOperation } from '../../../../src-main/core/kv/commands.ts';
import { apply } from '../../../../src-main/core/state-machine/apply.ts';
import type { Command, CommandResult } from '../../../../src-main/core/state-machine/command.ts';
import { commandTable, isUpkeepOf, permissionFor } from '../../../../src-main/core/state-machine/command-table.ts';
import { checkPermission } from '../../../../src-main/core/state-machine/permissions.ts';
import { takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { level39, level40 } from '../../../released-levels.ts';
import { Log, run, spec } from './harness.ts';

/** Applies an entry as the coordinator would write it for a machine with this role. */
function ask(log: Log, role: Role, command: Command): CommandResult {
  log.slot += 1;
  const request = { client: `x#i.${log.slot}`, sequence: 1, answeredBelow: 1, command };
  return apply(log.state, slot(log.slot), { request, at: wallTime(1_000), role }).result;
}

const transaction = (...thenOperations: KvOperation[]): Command => ({
  type: 'kv-transacted',
  by: nodeId('x'),
  compares: [],
  elseOperations: [],
  thenOperations,
});
function jobOf(result: CommandResult): JobId {
  if (result.type !== 'job-accepted') throw new Error(result.type);
  return result.job;
}

const refused = { type: 'refused', failure: { code: 'not-authorised' } };

describe('role permissions', () => {
  it('let an observer change nothing that belongs to others, with a clear error message', () => {
    const log = new Log();
    log.open('a');
    log.lock('door', 'a');
    const job = jobOf(log.submit(1));
    const before = takeSnapshot(log.state);
    const commands: Command[] = [
      { type: 'tasks-cancelled', job, indices: null, by: 'x', reason: '' },
      { type: 'lock-force-released', name: lockName('door'), expectedToken: fencingToken(2), by: 'x', reason: '' },
      transaction({ type: 'put', key: kvKey('k'), value: 'v', session: null }),
      { type: 'job-submitted', submitter: nodeId('x'), spec: spec(), taskCount: 1, manifest: '' as never },
    ];
    for (const command of commands) expect(ask(log, 'observer', command)).toMatchObject(refused);
    const known = { clients: [] };
    expect({ ...JSON.parse(takeSnapshot(log.state)), ...known }).toEqual({ ...JSON.parse(before), ...known });
    for (const command of commands) expect(ask(log, 'submitter', command).type).not.toBe('refused');
    expect(english(checkPermission('observer', commandTable['tasks-cancelled'].right))).toEqual({
      code: 'not-authorised',
      message: 'This machine was admitted as an observer and may not cancel tasks.',
      hint: 'Ask an admin for another role.',
    });
  });

  it('let an observer read values, but not in a transaction that also writes', () => {
    const log = new Log();
    const get = { type: 'get', key: kvKey('k') } as const;
    expect(ask(log, 'observer', transaction(get)).type).toBe('kv-transacted');
    expect(ask(log, 'observer', transaction(get, { type: 'delete', key: kvKey('l') }))).toMatchObject(refused);
  });

  it('let a machine finish an assigned task under its lock, whatever its role is now', () => {
    const log = new Log();
    log.open('a');
    const job = jobOf(log.submit(1, { lock: lockName('door') }));
    const [attempt] = log.assignAll();
    if (attempt === undefined) throw new Error('no attempt');
    const owner = `attempt:${job}.0#1`;
    const lock = { type: 'lock-requested', name: lockName('door'), session: run('a'), label: '', wait: true } as const;
    expect(ask(log, 'observer', { ...lock, owner: 'client:1' })).toMatchObject(refused);
    // The lock is also refused in the name of a task that the machine is not running.
    expect(ask(log, 'observer', { ...lock, owner: `attempt:${job}.7#1` }).type).toBe('refused');
    expect(ask(log, 'observer', { ...lock, owner }).type).toBe('lock-granted');
    const result = { ...attempt, outcome: { type: 'exited', exitCode: 0 }, outputs: null } as const;
    expect(ask(log, 'observer', { type: 'attempts-finished', session: run('a'), results: [result] })).toEqual({
      type: 'tasks-changed',
      count: 1,
    });
  });

  it('give no role the commands reserved for the coordinator', () => {
    const raise: Command = { type: 'level-raised', level: 2 };
    for (const role of roles)
      expect(checkPermission(role, permissionFor(raise))).toMatchObject({ code: 'not-authorised' });
  });
});

describe('control of a job', () => {
  const controlsOf = (job: JobId): Command[] => [
    { type: 'job-arranged', job, by: 'x', held: true, priority: 'high' },
    { type: 'job-unblocked', job },
    { type: 'tasks-cancelled', job, indices: null, by: 'Skein', reason: '' },
    { type: 'tasks-retried', job, indices: null, by: 'x' },
  ];

  it.each([
    [level40, 'worker', 'a', true],
    [level40, 'submitter', 'a', true],
    [level40, 'admin', 'a', false],
    [level40, 'submitter', 'x', false],
    [level39, 'worker', 'a', false],
  ] as const)('at level %i, machine x as %s is refused for a job of %s: %s', (level, role, submitter, isRefused) => {
    const log = new Log();
    const job = jobOf(log.submit(1, {}, submitter));
    log.do({ type: 'level-raised', level });
    for (const command of controlsOf(job))
      expect(ask(log, role, command)).toMatchObject(
        isRefused ? refused : { type: expect.not.stringMatching('refused') },
      );
  });

  it('is left to the writer of the log only for what Skein itself finds due', () => {
    const job = jobOf(new Log().submit(1));
    const byUser: Command = { type: 'tasks-cancelled', job, indices: null, by: 'x', reason: '' };
    const upkeepOf = (writer: string): string[] =>
      [...controlsOf(job), byUser]
        .filter((command) => isUpkeepOf(nodeId(writer), { client: run('x'), sequence: 1, answeredBelow: 1, command }))
        .map(({ type }) => type);
    expect(upkeepOf('x')).toEqual(['job-unblocked', 'tasks-cancelled']);
    expect(upkeepOf('y')).toEqual([]);
  });
});
