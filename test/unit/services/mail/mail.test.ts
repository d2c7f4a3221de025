import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { wallTime } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { requests } from '../../../../src-main/formats/requests.ts';
import fc from '../../../seeded-check.ts';
import { ada, ben, MailMachines, type MailMachine } from './mail-machines.ts';

const dayMs = 24 * 3_600_000;
let machines: MailMachines;
let here: MailMachine;
let there: MailMachine;

beforeEach(async () => {
  machines = new MailMachines();
  here = await machines.start(ada);
  there = await machines.start(ben);
});
afterEach(() => {
  here.stop();
  there.stop();
});

const arrived = expect.objectContaining({ arrived: true });
const failureOf = (work: Promise<unknown>) =>
  work.then(
    () => null,
    (error: unknown) => (error instanceof FailureError ? error.failure : error),
  );

describe('a message to another machine', () => {
  it('is on the disk of the recipient when the sender gets the acknowledgement', async () => {
    expect(await here.send(ben, 'hello')).toEqual(arrived);
    await there.restart();
    expect(there.bodies()).toEqual(['hello']);
    expect(here.store.state.outgoing.size).toBe(0);
  });

  it('is queued while the recipient is offline, survives a restart, and is delivered in order', async () => {
    machines.network.cut.add(ben);
    expect(english(await here.send(ben, 'one'))).toMatchObject({ arrived: false, reason: 'ben is away.' });
    await here.send(ben, 'two');
    await here.restart();
    machines.network.cut.clear();
    expect(await here.send(ben, 'three')).toEqual(arrived);
    expect(there.bodies()).toEqual(['one', 'two', 'three']);
  });

  it('is delivered once despite lost responses and resends by the client', async () => {
    const key = randomUUID();
    machines.loses = 'answer';
    expect(await here.send(ben, 'once', { key })).toEqual(arrived);
    expect(await here.send(ben, 'once', { key })).toEqual(arrived);
    expect(there.bodies()).toEqual(['once']);
  });

  it('waits for a recipient that is away for a year', async () => {
    machines.network.cut.add(ben);
    await here.send(ben, 'late');
    machines.clock.moveWall(365 * dayMs);
    await machines.clock.advance(20 * 60_000);
    machines.network.cut.clear();
    expect(await here.send(ben, 'new')).toEqual(arrived);
    expect(there.bodies()).toEqual(['late', 'new']);
  });

  it('stays when its recipient is removed, and is delivered when that joins again', async () => {
    machines.network.cut.add(ben);
    const waiting = failureOf(here.send(ben, 'late', { waitsIndefinitely: true }));
    await machines.until('it to wait', () => here.store.state.outgoing.size === 1);
    machines.roles.set(ben, null);
    expect(english(await waiting)).toMatchObject({ code: 'not-found', hint: expect.stringContaining('stays') });
    await here.restart();
    machines.network.cut.clear();
    machines.roles.delete(ben);
    for (const listener of machines.memberListeners) listener();
    await machines.until('it to arrive', () => there.bodies().length === 1);
    expect(there.bodies()).toEqual(['late']);
  });

  it('is not sent without its text if an earlier release gave up on it', async () => {
    const letter = { id: 1, key: randomUUID(), to: ben, box: 'box', body: '', at: wallTime(0), isGivenUp: true };
    await machines.result(here.store.commit({ type: 'sending', ...letter }));
    await here.restart();
    await here.send(ben, 'new');
    expect(there.bodies()).toEqual(['new']);
    expect([...here.store.state.outgoing.values()]).toEqual([letter]);
  });

  it('waits while its recipient has a copy, and the sender gets the reason', async () => {
    machines.cloned.add(ben);
    expect(await here.send(ben, 'hello')).toMatchObject({ arrived: false, reason: 'It has a copy.' });
    expect(there.bodies()).toEqual([]);
    machines.cloned.clear();
    await machines.until('it to arrive', () => there.bodies().length === 1);
  });

  it('can be withdrawn while it is queued', async () => {
    machines.network.cut.add(ben);
    const { id } = await here.send(ben, 'a slip');
    await here.outgoing.withdraw(id);
    expect(here.store.state.outgoing.size).toBe(0);
    machines.network.cut.clear();
    await here.send(ben, 'the right one');
    expect(there.bodies()).toEqual(['the right one']);
  });

  it('waits while the recipient breaks off every request, and the sender gets the reason', async () => {
    machines.network.of(ben).handle('mail', async (stream) => stream.abort('no such service'));
    const { arrived: isThere, reason } = await here.send(ben, 'hello');
    expect(english([isThere, reason])).toEqual([false, 'ben does not answer.']);
    await there.restart();
    await machines.until('it to arrive', () => there.bodies().length === 1);
    expect(there.bodies()).toEqual(['hello']);
  });

  it('is not acknowledged while the disk of the recipient fails, and arrives once after it recovers', async () => {
    there.disk.fault = ({ type }) => (type === 'sync' ? { code: 'EIO' } : null);
    expect(await here.send(ben, 'hello')).toMatchObject({ arrived: false });
    there.disk.fault = () => null;
    await machines.until('it to arrive', () => here.store.state.outgoing.size === 0);
    expect(there.bodies()).toEqual(['hello']);
  });

  it('has an unknown outcome if the disk of the sender fails while it is on its way', async () => {
    here.disk.fault = ({ type }) => (type === 'sync' ? { code: 'EIO' } : null);
    expect(await failureOf(here.send(ben, 'hello'))).toMatchObject({ code: 'unknown-outcome' });
    here.disk.fault = () => null;
    await machines.until('it to arrive', () => there.bodies().length === 1);
  });

  it('that was queued is sent automatically when a disk that failed at start-up recovers', async () => {
    machines.network.cut.add(ben);
    await here.send(ben, 'hello');
    await here.restart(() => ({ code: 'EIO' }));
    machines.network.cut.clear();
    here.disk.fault = () => null;
    await machines.until('it to arrive', () => there.bodies().length === 1);
    expect(there.bodies()).toEqual(['hello']);
  });

  it('may be addressed to the same machine', async () => {
    expect(await here.send(ada, 'to myself')).toEqual(arrived);
    expect(here.bodies()).toEqual(['to myself']);
  });
});

describe('rejected messages', () => {
  it('a full mailbox rejects a message and names the limit, and nothing stays queued', async () => {
    const letter = { type: 'came', key: '', from: ada, box: 'box', body: 'x'.repeat(65_536), at: wallTime(0) } as const;
    for (let id = 1; id <= 128; id++) there.store.state.apply({ ...letter, id });
    expect(english(await failureOf(here.send(ben, 'more')))).toMatchObject({
      code: 'limit-reached',
      message: 'There is no space for it: the mailbox “box” holds 5,000 messages or 8.0 MiB from one machine.',
    });
    expect(here.store.state.outgoing.size).toBe(0);
    expect(await here.send(ben, 'more', { box: 'another' })).toEqual(arrived);
  });

  it('messages that pile up for one mailbox of a machine that is away block no other mailbox or machine', async () => {
    machines.network.cut.add(ben);
    const letter = { type: 'sending', key: '', to: ben, body: 'x', at: wallTime(0), isGivenUp: false } as const;
    const fill = (box: string): void => {
      const { state } = here.store;
      for (let count = 0; count < 5_000; count++) state.apply({ ...letter, box, id: state.nextId });
    };
    const refusal = { code: 'limit-reached', hint: expect.stringMatching(/skein mail withdraw --to ben$/) };
    fill('box');
    expect(english(await failureOf(here.send(ben, 'more')))).toMatchObject(refusal);
    expect(await here.send(ben, 'more', { box: 'another' })).toMatchObject({ arrived: false });
    for (const box of ['second', 'third', 'fourth']) fill(box);
    expect(english(await failureOf(here.send(ben, 'more', { box: 'another' })))).toMatchObject(refusal);
    expect(await here.send(ada, 'more')).toEqual(arrived);
  });

  it('the error names the disk failure when the node has stopped because of one', async () => {
    here.stop();
    expect(await failureOf(here.send(ben, 'hello'))).toMatchObject({ code: 'not-running' });
    here.diskRefusal = { code: 'disk-failed', message: 'The disk failed.' };
    expect(await failureOf(here.send(ben, 'hello'))).toEqual(here.diskRefusal);
  });

  it('an observer or a removed machine cannot send, and the recipient checks that too', async () => {
    for (const role of ['observer', null] as const) {
      machines.roles.set(ada, role);
      expect(await failureOf(here.send(ben, 'hello'))).toMatchObject({ code: 'not-authorised' });
      const letters = [{ key: randomUUID(), box: 'box', body: 'hello' }];
      const { answers } = await machines.network.rpcOf(ada).ask(requests.deliverMail, ben, { letters });
      expect(answers).toMatchObject([{ code: 'not-authorised' }]);
    }
    expect(there.bodies()).toEqual([]);
  });
});

describe('reading', () => {
  const reading = (box = 'box') => {
    const leaving = new AbortController();
    const frames = there.mailboxes.read(box, leaving.signal);
    const next = async () => {
      const frame = await machines.result(frames.next());
      return frame.done === true ? 'over' : typeof frame.value === 'string' ? frame.value : frame.value.body;
    };
    return { next, leave: () => frames.return(undefined), leaving };
  };
  const confirm = async (): Promise<void> => {
    const [first] = there.store.state.letters.values();
    await machines.result(there.mailboxes.remove(first === undefined ? [] : [first]));
  };

  it('advances when a message is confirmed, and redelivers an unconfirmed one after a restart', async () => {
    await here.send(ben, 'one');
    await here.send(ben, 'two');
    const first = reading();
    expect(await first.next()).toBe('one');
    await confirm();
    expect(await first.next()).toBe('two');
    await there.restart();
    const second = reading();
    expect(await second.next()).toBe('two');
    await confirm();
    expect(await second.next()).toBe('empty');
  });

  it('waits until a message is on disk, because its number could otherwise be reused', async () => {
    const { next } = reading();
    expect(await next()).toBe('empty');
    there.disk.fault = ({ type }) => (type === 'write' ? { code: 'ENOSPC' } : null);
    const given = next();
    let isGiven = false;
    void given.then(() => (isGiven = true));
    expect(await here.send(ben, 'hello')).toMatchObject({ arrived: false });
    expect(isGiven).toBe(false);
    there.disk.fault = () => null;
    expect(await given).toBe('hello');
  });

  it('serves one reader at a time; the next is told to wait and continues where the first left off', async () => {
    await here.send(ben, 'one');
    const first = reading();
    const second = reading();
    expect(await first.next()).toBe('one');
    expect(await second.next()).toBe('behind');
    const next = second.next();
    await first.leave();
    expect(await next).toBe('one');
  });

  it('keeps messages that are unread for years', async () => {
    await here.send(ben, 'old');
    machines.clock.moveWall(29 * dayMs);
    await here.send(ben, 'new');
    machines.clock.moveWall(1_000 * dayMs);
    await machines.clock.advance(2 * 3_600_000);
    expect(there.bodies()).toEqual(['old', 'new']);
  });
});

describe('under random faults', () => {
  const boxes = ['a', 'b'] as const;
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.record({ do: fc.constant('send'), box: fc.constantFrom(...boxes) }) },
    {
      weight: 4,
      arbitrary: fc.record({ do: fc.constant('read'), box: fc.constantFrom(...boxes), confirms: fc.nat(4) }),
    },
    { weight: 2, arbitrary: fc.record({ do: fc.constant('lose'), what: fc.constantFrom('question', 'answer') }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('cut', 'join', 'restart here', 'restart there') }) },
    { weight: 2, arbitrary: fc.record({ do: fc.constant('pass'), ms: fc.nat(3_000) }) },
  );

  it('messages are read in sender order, at least once after acceptance, and never after confirmation', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
        machines = new MailMachines();
        here = await machines.start(ada);
        there = await machines.start(ben);
        const promised = new Set<string>();
        const confirmed = new Set<string>();
        const newest = new Map<string, number>();
        let count = 0;

        const read = async (box: string, confirms: number): Promise<void> => {
          const leaving = new AbortController();
          for await (const letter of there.mailboxes.read(box, leaving.signal)) {
            if (typeof letter === 'string') break;
            const number = Number(letter.body);
            expect(confirmed).not.toContain(letter.body);
            expect(number).toBeGreaterThanOrEqual(newest.get(box) ?? 0);
            newest.set(box, number);
            if (confirms-- <= 0) break;
            await there.mailboxes.remove([letter]);
            confirmed.add(letter.body);
          }
        };

        for (const now of steps) {
          if ('confirms' in now) await read(now.box, now.confirms);
          else if ('box' in now) {
            const body = String(++count);
            const letter = { key: randomUUID(), box: now.box, body };
            const options = { waitsIndefinitely: false, signal: new AbortController().signal };
            const { runs } = here;
            // Either response (arrived or queued) promises delivery.
            here.outgoing.send(ben, letter, options).then(
              () => (here.runs === runs ? promised.add(body) : null),
              () => undefined,
            );
          } else if ('what' in now) machines.loses = now.what;
          else if ('ms' in now) await machines.clock.advance(now.ms);
          else if (now.do === 'cut') machines.network.cut.add(ben);
          else if (now.do === 'join') machines.network.cut.clear();
          else await (now.do === 'restart here' ? here : there).restart();
        }
        machines.network.cut.clear();
        await here.restart();
        await machines.until('all to be there', () => here.store.state.outgoing.size === 0);
        for (const box of boxes) await read(box, Infinity);
        expect([...promised].filter((body) => !confirmed.has(body))).toEqual([]);
        here.stop();
        there.stop();
      }),
      { numRuns: 60 },
    );
  });
});
