import { expect, it } from 'vitest';
import { fail, ok } from '../../../../shared/domain/failure.ts';
import type { Fence } from '../../../../shared/domain/fence.ts';
import { fencingToken, kvKey, lockName, queueName } from '../../../../shared/domain/ids.ts';
import { baseLevel, fencedWritesLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { requiredLevelOf } from '../../../../src-main/core/state-machine/command-table.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { proposeFenced, type FencedCommand } from '../../../../src-main/services/replica/propose-fenced.ts';
import type { Replica } from '../../../../src-main/services/replica/replica.ts';
import { Log, machine, run } from '../../core/state-machine/harness.ts';

const name = lockName('stock');
const put: FencedCommand = {
  type: 'kv-transacted',
  by: machine('a'),
  compares: [],
  thenOperations: [{ type: 'put', key: kvKey('stock'), value: '9', session: null }],
  elseOperations: [],
};
const enqueue: FencedCommand = {
  type: 'messages-put',
  queue: queueName('orders'),
  by: machine('a'),
  messages: [{ body: '17', priority: 0, key: '', retries: 0, delayMs: 0 }],
};

/** Machine `a` has held the lock, and writes with its fence. */
function swarmAt(level: number) {
  const log = new Log();
  log.open('a');
  log.state.levels.initialize(level);
  log.lock(name, 'a');
  const fence: Fence = { name, token: fencingToken(log.slot), session: run('a') };
  const propose = async (command: Command) => {
    expect(requiredLevelOf(command).level).toBeLessThanOrEqual(level);
    const result = log.do(command);
    return result.type === 'refused' ? fail(result.failure.code, result.failure.message) : ok(result);
  };
  const replica = { state: () => log.state, propose } as unknown as Replica;
  const write = (command: FencedCommand, fences = [fence]) =>
    proposeFenced(replica, command, { signal: new AbortController().signal, fences });
  return { log, fence, write, lose: () => log.do({ type: 'session-closed', session: run('a') }) };
}

const refused = { failure: { code: 'precondition-failed' } };

it.each([baseLevel, fencedWritesLevel])(
  'at level %i, the log refuses a value that arrives after the loss',
  async (level) => {
    const { log, write, lose } = swarmAt(level);
    expect(await write(put)).toMatchObject({ succeeded: true });
    lose();
    await expect(write(put)).rejects.toMatchObject(refused);
    expect(log.state.kv.get(kvKey('stock'))?.version).toBe(1);
  },
);

it('the log refuses a message that arrives after the loss', async () => {
  const { log, write, lose } = swarmAt(fencedWritesLevel);
  await write(enqueue);
  lose();
  await expect(write(enqueue)).rejects.toMatchObject(refused);
  expect(log.state.queues.get(queueName('orders'))?.counts.ready).toBe(1);
});

it('a swarm with an older member still takes a message under a lock', async () => {
  expect(await swarmAt(baseLevel).write(enqueue)).toMatchObject({ count: 1 });
});

it('the token of another holder is no fence', async () => {
  const { fence, write } = swarmAt(fencedWritesLevel);
  await expect(write(put, [{ ...fence, session: run('b') }])).rejects.toMatchObject(refused);
});
