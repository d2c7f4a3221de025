import { beforeEach, expect, it } from 'vitest';
import { queueName } from '../../../../shared/domain/ids.ts';
import { ChangeNotifier } from '../../../../src-main/services/common/live-view.ts';
import { SessionManager } from '../../../../src-main/services/replica/session-manager.ts';
import { MessageDeliveries } from '../../../../src-main/services/queues/message-deliveries.ts';
import { createQueuesService, type QueuesDependencies } from '../../../../src-main/services/queues/queues-service.ts';
import { holderOf, LocalReplica, ManualClock, settled, silentLogger } from '../fakes.ts';

const queue = queueName('letters');
const ttlMs = 20_000;
/** How long a guarded command takes to exit. */
const endingMs = 1_000;
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;
const call = { signal: new AbortController().signal };

let clock: ManualClock;
let replica: LocalReplica;
let deliveries: MessageDeliveries;
let queues: ReturnType<typeof createQueuesService>;
let ended: number[];

beforeEach(async () => {
  clock = new ManualClock();
  replica = new LocalReplica();
  ended = [];
  const record = { incarnation: 'aa', boot: 1 };
  const sessionManager = new SessionManager({
    self: replica.self,
    name: 'me',
    ttlMs,
    replica,
    clock,
    logger: silentLogger,
    capacity: () => capacity,
    firstRecord: record,
    nextRecord: async () => ({ ...record, boot: 2 }),
  });
  sessionManager.start();
  await settled();
  const parts = {
    membership: { member: () => ({ name: 'me' }) },
    store: { hold: () => ({ release: () => undefined }) },
  };
  const peer = { self: replica.self, replica, sessionManager, ...parts } as unknown as QueuesDependencies;
  deliveries = new MessageDeliveries(
    {
      newMark: () => 'mark',
      watch: () => undefined,
      forget: () => undefined,
      end: ({ pid }) => new Promise((resolve) => void clock.setTimer(endingMs, () => resolve(void ended.push(pid)))),
    },
    clock,
  );
  queues = createQueuesService(holderOf(peer), new ChangeNotifier(clock), deliveries);
  const messages = ['one', 'two'].map((body) => ({ body, priority: 0, key: '', retries: 0, delayMs: 0 }));
  replica.apply({ type: 'messages-put', queue, by: replica.self, messages });
});

const message = (id = 1) => replica.state().queues.get(queue)?.get(id);

async function take(callsBegin = true) {
  const leaving = new AbortController();
  const frames = queues.take({ queue, callsBegin }, { signal: leaving.signal })[Symbol.asyncIterator]();
  const first = await frames.next();
  if (first.done === true) throw new Error('no message came');
  const delivery = { queue, id: first.value.id, token: first.value.token };
  const rest = (async () => {
    while ((await frames.next()).done !== true);
  })();
  return {
    begin: (pid?: number) => queues.begin({ ...delivery, guard: false, pid }, call),
    settle: (outcome: Parameters<typeof queues.settle>[0]['outcome']) => queues.settle({ ...delivery, outcome }, call),
    leave: () => (leaving.abort(), rest),
  };
}

it('holds the message of a dead consumer until its command has exited, and then counts the try', async () => {
  const taker = await take();
  await taker.begin(7);
  const left = taker.leave();
  await settled();
  await clock.advance(endingMs - 1);
  expect(message()?.place.type).toBe('taken');
  await clock.advance(1);
  await left;
  expect([ended, message()?.place.type]).toEqual([[7], 'failed']);
});

it('kills the processes left by a failed command, but not those of a successful one', async () => {
  const first = await take();
  const second = await take();
  await first.begin(7);
  await second.begin(8);
  await first.settle({ type: 'done' });
  const failing = second.settle({ type: 'failed', reason: 'exit code 1' });
  await settled();
  expect(message(2)?.place.type).toBe('taken');
  await clock.advance(endingMs);
  await failing;
  expect(ended).toEqual([8]);
});

it('counts no try for a message that was never started, or only prefetched', async () => {
  for (let times = 0; times < 4; times++) await (await take()).leave();
  const taker = await take(false);
  await taker.settle({ type: 'done' });
  await settled();
  expect(message(2)?.place.type).toBe('taken');
  await taker.leave();
  expect(message(2)).toMatchObject({ tries: 0, place: { type: 'ready' } });
});

it('fails a message that is repeatedly abandoned by a client that does not call begin', async () => {
  const states = [];
  for (let times = 0; times < 3; times++) {
    await (await take(false)).leave();
    states.push(message()?.place.type);
  }
  expect(states).toEqual(['ready', 'ready', 'failed']);
});

it('counts no try when the node stops, and starts no further message', async () => {
  const first = await take();
  const second = await take();
  await first.begin();
  const drained = deliveries.drain();
  await expect(second.begin()).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
  await clock.advance(2_000);
  await drained;
  await first.leave();
  expect(message()).toMatchObject({ tries: 0, place: { type: 'ready' } });
});

it('kills the command before the lease expires, and treats its exit as neither success nor failure', async () => {
  const taker = await take();
  await taker.begin(7);
  replica.held = true;
  await clock.advance(0.9 * ttlMs);
  expect(ended).toEqual([7]);
  await expect(taker.settle({ type: 'done' })).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
  replica.release();
  await taker.leave();
  expect(message()).toMatchObject({ tries: 0, place: { type: 'ready' } });
});
