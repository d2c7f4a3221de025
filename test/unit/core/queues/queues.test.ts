import { describe, expect, it } from 'vitest';
import { assert } from '../../../../shared/assert.ts';
import { Queue } from '../../../../src-main/core/queues/queue.ts';
import {
  contentHash,
  queueName,
  slot,
  wallTime,
  type FencingToken,
  type SessionId,
} from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { ApplyResult } from '../../../../src-main/core/state-machine/apply-result.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import {
  largeMessageBytesMax,
  queueMessageBytesMax,
  queueMessagesMax,
  takersPerQueueMax,
} from '../../../../src-main/core/machine/limits.ts';
import type { MessageOutcome, NewMessage } from '../../../../src-main/core/queues/commands.ts';
import type { QueueDelivery } from '../../../../src-main/core/queues/records.ts';
import { level34 } from '../../../released-levels.ts';
import fc from '../../../seeded-check.ts';
import { capacity, Log, machine, run } from '../state-machine/harness.ts';

const queue = queueName('letters');

class Letters {
  readonly log = new Log();

  constructor(...machines: readonly string[]) {
    for (const name of machines) this.log.open(name);
  }

  put(body: string, more: Partial<NewMessage> = {}): ApplyResult {
    const message = { body, priority: 0, key: '', retries: 2, delayMs: 0, ...more };
    return this.log.full({ type: 'messages-put', queue, by: machine('a'), messages: [message] });
  }

  want(who: string, owner = '1'): readonly QueueDelivery[] {
    return takenIn(this.log.full({ type: 'message-wanted', queue, session: run(who), owner }));
  }

  settle({ session, message, token }: QueueDelivery, outcome: MessageOutcome = { type: 'done' }): ApplyResult {
    return this.log.full({ type: 'message-settled', queue, session, message, token, outcome });
  }

  body({ message }: QueueDelivery): string | undefined {
    return this.log.state.queues.get(queue)?.get(message)?.body;
  }

  /** Ends all message delays, as the coordinator does when they elapse. */
  endDelays(): readonly QueueDelivery[] {
    return this.log.state.queues
      .delays()
      .flatMap(({ since, delayMs }) => takenIn(this.log.full({ type: 'rest-ended', queue, since, delayMs })));
  }
}

const takenIn = ({ events }: ApplyResult): readonly QueueDelivery[] =>
  events.flatMap((event) => (event.type === 'message-taken' ? [event] : []));

const failed = { type: 'failed', reason: 'no stamp' } as const;

describe('a message for which a program is missing', () => {
  /** Takes `count` messages in turn, restoring the state from a snapshot each time. Those in `lacking` lack their program. */
  function consume({ log }: Letters, count: number, lacking: string): string {
    let current = log.state.queues.get(queue)?.toSnapshot();
    return Array.from({ length: count }, (_, turn) => {
      assert(current !== undefined, 'the queue exists');
      const restored = Queue.restore(current);
      const moment = { slot: slot(100 + turn), at: wallTime(0) };
      restored.addWaiter({ session: run('a'), owner: '1' });
      const [taken] = restored.deliver(moment);
      assert(taken !== undefined, 'a message is ready');
      const { body = '', tries } = restored.get(taken.message) ?? {};
      expect(tries).toBe(1);
      const outcome: MessageOutcome = lacking.includes(body) ? { type: 'back', lacksProgram: true } : { type: 'done' };
      restored.settle(taken.message, taken.session, taken.token, outcome, moment);
      current = restored.toSnapshot();
      return body;
    }).join('');
  }

  function abc(): Letters {
    const letters = new Letters('a');
    letters.put('a', { priority: 9, retries: 0 });
    for (const body of 'bc') letters.put(body, { retries: 0 });
    return letters;
  }

  it.each([
    ['a', 'aabcaa'],
    ['ab', 'aabbcabab'],
    ['abc', 'aabbccabcabc'],
  ])('keeps its place once, then lets the others pass, and uses no try: %s', (lacking, order) => {
    expect(consume(abc(), order.length, lacking)).toBe(order);
  });

  it('can be removed by itself', () => {
    const letters = abc();
    letters.log.full({ type: 'queue-purged', queue, failedOnly: false, message: 1, by: 'ann' });
    expect(letters.want('a').map((taken) => letters.body(taken))).toEqual(['b']);
    expect(letters.log.state.queues.get(queue)?.size).toBe(2);
  });
});

describe('a message whose machine is lost', () => {
  /** Sets up a queue in which machine a holds a message and machine b waits for one. */
  function held(level: number, retries = 0) {
    const letters = new Letters();
    letters.log.full({ type: 'level-raised', level });
    const program = { version: 'test', supports: level };
    const open = (name: string, boot = 1) =>
      letters.log.full({
        type: 'session-opened',
        session: run(name, boot),
        node: machine(name),
        name,
        ttlMs: 20_000,
        capacity: capacity(1),
        program,
      });
    open('a');
    open('b');
    letters.put('one', { retries });
    letters.want('a');
    letters.want('b');
    const expire = (who: string) => letters.log.full({ type: 'session-expired', session: run(who), renewal: 0 });
    const restart = () => open('a', 2);
    return { letters, expire, restart, message: () => letters.log.state.queues.get(queue)?.get(1) };
  }

  it('is delayed after its node crashes, so that others go first, and fails when its retries are used up', () => {
    const again = held(level34, 1);
    again.restart();
    expect(again.message()).toMatchObject({ tries: 1, place: { type: 'resting', delayMs: 1_000 } });
    const last = held(level34);
    last.restart();
    expect(last.message()?.place.type).toBe('failed');
  });

  it('survives one machine going silent, such as a sleeping laptop, but not two in a row', () => {
    const { letters, expire, message } = held(level34);
    expire('a');
    expect(letters.endDelays()).toMatchObject([{ session: run('b') }]);
    expire('b');
    expect(message()).toMatchObject({ tries: 2, place: { type: 'failed' } });
  });

  it('uses up no try when its node stops cleanly', () => {
    const { letters, message } = held(level34);
    letters.log.full({ type: 'session-closed', session: run('a') });
    expect(message()).toMatchObject({ tries: 1, place: { type: 'taken', session: run('b') } });
  });

  it('is handled as in released versions until all machines are updated', () => {
    const again = held(level34 - 1, 1);
    expect(takenIn(again.expire('a'))).toMatchObject([{ session: run('b') }]);
    const last = held(level34 - 1);
    last.expire('a');
    expect(last.message()?.place.type).toBe('failed');
  });
});

describe('a queue', () => {
  it('delivers messages by priority and then by age, to the longest-waiting consumer', () => {
    const letters = new Letters('a', 'b');
    for (const [body, priority] of [
      ['one', 0],
      ['two', 0],
      ['first', 5],
    ] as const)
      letters.put(body, { priority });
    const bodies = [letters.want('a', '1'), letters.want('a', '2'), letters.want('b')]
      .flat()
      .map((taken) => letters.body(taken));
    expect(bodies).toEqual(['first', 'one', 'two']);
    expect([letters.want('b', '2'), letters.want('a', '3')]).toEqual([[], []]);
    expect(takenIn(letters.put('next'))).toMatchObject([{ session: run('b'), owner: '2' }]);
  });

  it('returns the same message to a consumer that asks again', () => {
    const letters = new Letters('a');
    letters.put('one');
    letters.put('two');
    const first = letters.want('a');
    expect(letters.want('a')).toEqual(first);
  });

  it('is up to date in snapshots, even when most of it is unchanged since the last one', () => {
    const letters = new Letters('a');
    const snapshots = Array.from({ length: 3 }, () => {
      for (let count = 0; count < 300; count++) letters.put('x');
      for (let count = 0; count < 290; count++) for (const taken of letters.want('a')) letters.settle(taken);
      letters.put('the last');
      const restored = restoreSnapshot(takeSnapshot(letters.log.state));
      return restored.ok ? restored.value.queues.get(queue)?.toSnapshot() : restored.failure;
    });
    expect(english(snapshots.at(-1))).toEqual(letters.log.state.queues.get(queue)?.toSnapshot());
    expect(english(snapshots.map((snapshot) => 'messages' in (snapshot ?? {}) && snapshot))).toMatchObject(
      [11, 22, 33].map((length) => ({ messages: { length } })),
    );
  });

  it('refuses new consumers beyond its limit, but not those already waiting', () => {
    const letters = new Letters('a');
    for (let owner = 1; owner <= takersPerQueueMax; owner++) letters.want('a', String(owner));
    const ask = (owner: string) =>
      letters.log.full({ type: 'message-wanted', queue, session: run('a'), owner }).result.type;
    expect([ask('1'), ask('one more')]).toEqual(['done', 'refused']);
  });

  it.each(['message-unwanted', 'session-closed'] as const)(
    'is deleted when it is empty and its last waiting consumer leaves: %s',
    (type) => {
      const letters = new Letters('a');
      letters.want('a');
      expect(letters.log.state.queues.list()).toHaveLength(1);
      const session = run('a');
      letters.log.full(type === 'session-closed' ? { type, session } : { type, queue, session, owner: '1' });
      expect(letters.log.state.queues.list()).toHaveLength(0);
    },
  );

  it('refuses a late acknowledgement of a message that another consumer now holds', () => {
    const letters = new Letters('a', 'b');
    letters.put('one');
    const [late] = letters.want('a') as [QueueDelivery];
    letters.want('b');
    const given = takenIn(letters.log.full({ type: 'session-expired', session: run('a'), renewal: 0 }));
    expect(given).toMatchObject([{ message: late.message, session: run('b') }]);
    expect(given[0]?.token).toBeGreaterThan(late.token);
    expect(letters.settle(late).result).toMatchObject({ type: 'refused', failure: { code: 'precondition-failed' } });
    expect(letters.settle(given[0] as QueueDelivery).result).toEqual({ type: 'done' });
    expect(letters.log.state.queues.get(queue)?.size).toBe(0);
  });

  it('delays a failed message for longer each time, and finally sets it aside with the reason', () => {
    const letters = new Letters('a');
    letters.put('one', { retries: 2 });
    let [taken] = letters.want('a') as [QueueDelivery];
    for (const delayMs of [1_000, 2_000]) {
      letters.settle(taken, failed);
      expect(letters.log.state.queues.delays()).toMatchObject([{ delayMs }]);
      expect(letters.want('a')).toEqual([]);
      [taken] = letters.endDelays() as [QueueDelivery];
    }
    letters.settle(taken, failed);
    const kept = letters.log.state.queues.get(queue)?.get(taken.message);
    expect(kept).toMatchObject({ place: { type: 'failed' }, reason: 'no stamp', tries: 3 });
    letters.want('a');
    expect(takenIn(letters.log.full({ type: 'messages-retried', queue, messages: null }))).toHaveLength(1);
  });

  it('deduplicates messages by key, even after the first is done', () => {
    const letters = new Letters('a');
    const counts = [letters.put('one', { key: 'k' }), letters.put('again', { key: 'k' })];
    letters.settle(letters.want('a')[0] as QueueDelivery);
    counts.push(letters.put('later', { key: 'k' }));
    expect(counts.map(({ result }) => result)).toMatchObject([{ count: 1 }, { count: 0 }, { count: 0 }]);
  });

  it('tracks where the bodies of large messages are stored until they are done', () => {
    const letters = new Letters('a');
    const large = { hash: contentHash('0'.repeat(64)), bytes: 5_000_000, ticket: 't', at: [machine('a')] };
    letters.put('first line', { large });
    letters.put('small');
    const restored = restoreSnapshot(takeSnapshot(letters.log.state));
    if (!restored.ok) throw new Error(english(restored.failure.message));
    letters.log.state = restored.value;
    expect([...letters.log.state.queues.holdersByTicket()]).toEqual([[large.ticket, large.at]]);
    expect(letters.log.state.queues.get(queue)).toMatchObject({ largeBytes: 5_000_000, bytes: 15 });
    letters.settle(letters.want('a')[0] as QueueDelivery);
    expect(letters.log.state.queues.holdersByTicket().size).toBe(0);
    expect(letters.put('', { large: { ...large, bytes: largeMessageBytesMax + 1 } }).result.type).toBe('refused');
  });

  it('reports its limits', () => {
    const letters = new Letters('a');
    expect(letters.put('x'.repeat(queueMessageBytesMax + 1)).result).toMatchObject({
      failure: { code: 'limit-reached' },
    });
    const messages = Array.from({ length: queueMessagesMax }, () => ({
      body: '',
      priority: 0,
      key: '',
      retries: 0,
      delayMs: 0,
    }));
    letters.log.full({ type: 'messages-put', queue, by: machine('a'), messages });
    expect(english(letters.put('one more').result)).toMatchObject({
      failure: { message: expect.stringContaining('100000 messages') },
    });
    expect(letters.log.do({ type: 'queue-purged', queue, failedOnly: false, by: 'ann' })).toMatchObject({
      count: queueMessagesMax,
    });
    expect(letters.log.state.queues.list()).toEqual([]);
  });

  it('never loses a message, delivers each to one consumer at a time, and never redelivers a finished one', async () => {
    const step = fc.record({
      kind: fc.nat(9),
      who: fc.constantFrom('a', 'b', 'c'),
      owner: fc.constantFrom('1', '2'),
      at: fc.nat(30),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 150, size: 'max' }), (steps) => {
        const letters = new Letters('a', 'b', 'c');
        const held = new Map<number, QueueDelivery>();
        const tokens = new Map<number, FencingToken>();
        const open = new Set<string>();
        const boots: Record<string, number> = { a: 1, b: 1, c: 1 };
        const note = (applied: ApplyResult): void => {
          for (const taken of takenIn(applied)) {
            const same = held.get(taken.message);
            if (same !== undefined) expect(same).toEqual(taken);
            else expect(taken.token).toBeGreaterThan(tokens.get(taken.message) ?? 0);
            expect(open.has(letters.body(taken) ?? '')).toBe(true);
            held.set(taken.message, taken);
            tokens.set(taken.message, taken.token);
          }
        };
        for (const { kind, who, owner, at } of steps) {
          const session: SessionId = run(who, boots[who]);
          const taken = [...held.values()][at % Math.max(1, held.size)];
          if (kind < 3) {
            const body = `${letters.log.slot}`;
            open.add(body);
            note(letters.put(body, { priority: at % 3, delayMs: at % 4 === 0 ? 500 : 0 }));
          } else if (kind < 6) {
            note(letters.log.full({ type: 'message-wanted', queue, session, owner }));
          } else if (kind === 6 && taken !== undefined) {
            const outcome = ([{ type: 'done' }, { type: 'back' }, failed] as const)[at % 3] ?? failed;
            if (outcome.type === 'done') open.delete(letters.body(taken) ?? '');
            held.delete(taken.message);
            const applied = letters.settle(taken, outcome);
            expect(applied.result.type).toBe('done');
            note(applied);
          } else if (kind === 7) {
            boots[who] = (boots[who] ?? 0) + 1;
            for (const [id, { session: had }] of held) if (had === session) held.delete(id);
            note(letters.log.open(who, 4, boots[who]));
          } else if (kind === 8) {
            for (const { since, delayMs } of letters.log.state.queues.delays())
              note(letters.log.full({ type: 'rest-ended', queue, since, delayMs }));
          } else {
            const restored = restoreSnapshot(takeSnapshot(letters.log.state));
            if (!restored.ok) throw new Error(english(restored.failure.message));
            const [there, live] = [restored.value, letters.log.state].map(({ queues }) =>
              queues.get(queue)?.toSnapshot(),
            );
            expect(there).toEqual(live);
            if (at % 2 === 0) letters.log.state = restored.value;
          }
          const there = [...(letters.log.state.queues.get(queue)?.messages ?? [])].map(({ body }) => body);
          expect(new Set(there)).toEqual(open);
        }
      }),
      { numRuns: 150 },
    );
  });
});
