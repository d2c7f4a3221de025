import { expect, it, vi } from 'vitest';
import { nodeId, queueName } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { LevelWaiter } from '../../../../src-main/services/replica/level-waiter.ts';
import { noTimeoutMs } from '../../../../src-main/services/replica/replica.ts';
import { waitUntilJoined } from '../../../../src-main/services/replica/wait-until-joined.ts';
import { level39, level40, level41 } from '../../../released-levels.ts';
import { LocalReplica, ManualClock } from '../fakes.ts';

const purge: Command = { type: 'queue-purged', queue: queueName('chores'), failedOnly: true, by: nodeId('self') };

/** A machine that has just joined, and knows nothing of the log. */
function newcomer() {
  const replica = new LocalReplica();
  const clock = new ManualClock();
  const status = replica.status();
  const known = { coordinator: null as unknown, config: null as unknown };
  replica.status = () => ({ ...status, ...known }) as never;
  const levels = () => ({ state: replica.state(), members: new Set([replica.self, nodeId('mini')]) });
  const waiter = new LevelWaiter({ replica, levels, clock });
  const learn = (level: number, ofMini: number): void => {
    Object.assign(known, { coordinator: nodeId('mini'), config: {} });
    replica.state().levels.initialize(level);
    replica.state().levels.record(replica.self, 'me', { version: '', supports: level41 }, () => true);
    replica.state().levels.record(nodeId('mini'), 'mini', { version: '', supports: ofMini }, () => true);
  };
  const ask = (timeoutMs = 60_000) => {
    const answered = vi.fn();
    void waiter.wait(purge, { timeoutMs }).then((failure) => answered(english(failure)));
    return answered;
  };
  return { replica, clock, known, learn, ask };
}

it('a command waits while the level is unknown, and is never blamed on an older version', async () => {
  const { clock, known, learn, ask } = newcomer();
  known.coordinator = nodeId('mini');
  const patient = ask();
  const hasty = ask(5_000);
  await clock.advance(40_000);
  expect(hasty).toHaveBeenCalledWith(expect.objectContaining({ code: 'no-coordinator' }));
  expect(patient).not.toHaveBeenCalled();
  learn(level41, level41);
  await clock.advance(1_000);
  expect(patient).toHaveBeenCalledWith(null);
});

it('a command waits for the raise that follows the session of an absent old machine', async () => {
  const { clock, learn, ask } = newcomer();
  learn(level39, level39);
  const answered = ask();
  await clock.advance(21_000);
  learn(level40, level39);
  await clock.advance(1_000);
  expect(answered).toHaveBeenCalledWith(null);
});

it('a command is refused at once when an old machine has held the level back for longer than a lease, unless it has no timeout', async () => {
  const { clock, learn, ask } = newcomer();
  learn(level39, level39);
  await clock.advance(30_000);
  const answered = ask();
  const scheduled = ask(noTimeoutMs);
  await clock.advance(0);
  expect(scheduled).not.toHaveBeenCalled();
  expect(answered).toHaveBeenCalledWith(expect.objectContaining({ message: 'This needs an update of Skein on mini.' }));
});

it('a submission waits until a new member has caught up with the log', async () => {
  const { replica, clock, learn } = newcomer();
  const joined = vi.fn();
  void waitUntilJoined({ replica, clock }, new AbortController().signal).then(joined);
  await clock.advance(3_000);
  expect(joined).not.toHaveBeenCalled();
  learn(level41, level41);
  await clock.advance(100);
  expect(joined).toHaveBeenCalled();
});
