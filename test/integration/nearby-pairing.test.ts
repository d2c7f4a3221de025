import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { fail, ok } from '../../shared/domain/failure.ts';
import type { Result } from '../../shared/domain/failure.ts';
import { wallTime } from '../../shared/domain/ids.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { createIdentity } from '../../src-main/adapters/libp2p/identity.ts';
import { NearbyPairing } from '../../src-main/adapters/libp2p/nearby-pairing.ts';
import { createPairingNode } from '../../src-main/adapters/libp2p/pairing-node.ts';
import { PairingRequests } from '../../src-main/services/swarm/pairing-requests.ts';
import type { MembershipSet } from '../../src-main/swarm/membership-set.ts';
import { foundSwarm } from '../../src-main/swarm/membership-file.ts';
import { must, quiet } from './libp2p-swarm.ts';

/** A machine under test, with the pairing requests that its user would see. */
interface Machine {
  readonly id: NodeId;
  readonly near: NearbyPairing;
  readonly requests: PairingRequests;
  membership: MembershipSet | null;
  isDiskFull?: boolean;
}

let desk: Machine;
let laptop: Machine;

async function machine(name: string, inSwarm: boolean): Promise<Machine> {
  const identity = await createIdentity();
  const founded = foundSwarm(identity, { name: 'Home', founderName: name, now: wallTime(1_000) });
  const requests = new PairingRequests(() => undefined);
  const made: Machine = {
    id: identity.id,
    requests,
    membership: inSwarm ? must(founded) : null,
    near: new NearbyPairing({
      identity,
      name,
      os: 'linux x64',
      listenHost: '127.0.0.1',
      membership: () => made.membership,
      memberAddresses: () => [],
      confirm: (request, signal) => requests.confirm(request, signal),
      enter: async ({ membership }) => {
        if (made.isDiskFull === true) return fail('disk-full', 'The disk of this machine is full.');
        made.membership = membership;
        return ok(null);
      },
      changed: () => undefined,
      logger: quiet,
    }),
  };
  must(await made.near.start(0));
  return made;
}

beforeEach(async () => {
  [desk, laptop] = await Promise.all([machine('desk', true), machine('laptop', false)]);
  desk.near.receiveTexts(laptop.near.texts());
  laptop.near.receiveTexts(desk.near.texts());
});
afterEach(async () => {
  await Promise.all([desk.near.stop(), laptop.near.stop()]);
});

const decide = async (at: Machine, says: boolean): Promise<Result<null>> => {
  await expect.poll(() => at.requests.list()).toHaveLength(1);
  return at.requests.decide(at.requests.list()[0]?.id ?? '', says);
};
const codeOf = (result: Result<unknown>): string => (result.ok ? 'done' : result.failure.code);

test('machines discover each other, with the name of the swarm that each is an admin of', () => {
  expect(desk.near.list()).toEqual([{ id: laptop.id, name: 'laptop', os: 'linux x64', swarm: null }]);
  expect(laptop.near.list()).toEqual([{ id: desk.id, name: 'desk', os: 'linux x64', swarm: 'Home', alone: true }]);
});

test.each(['desk', 'laptop'])(
  'started on %s, both screens show the same words, and approval on both admits the machine',
  async (first) => {
    const [from, to] = first === 'desk' ? [desk, laptop] : [laptop, desk];
    const shown = must(await from.near.meet(to.id));
    await expect.poll(() => to.requests.list()).toHaveLength(1);
    const [atDesk] = desk.requests.list();
    const [atLaptop] = laptop.requests.list();
    expect(from.requests.list()[0]?.id).toBe(shown);
    expect(atDesk?.words).toHaveLength(4);
    expect(atLaptop?.words).toEqual(atDesk?.words);
    expect([atDesk?.name, atDesk?.swarm, atLaptop?.name, atLaptop?.swarm]).toEqual([
      'laptop',
      undefined,
      'desk',
      'Home',
    ]);

    const admitted = decide(desk, true);
    await expect.poll(() => desk.requests.list()[0]?.agreed).toBe(true);
    expect(desk.membership?.isMember(laptop.id)).toBe(false);
    expect([codeOf(await decide(laptop, true)), codeOf(await admitted)]).toEqual(['done', 'done']);
    expect(laptop.membership?.encode()).toBe(desk.membership?.encode());
    expect(desk.membership?.member(laptop.id)).toMatchObject({ name: 'laptop', role: 'worker' });
    expect([desk, laptop].flatMap(({ near, requests }) => [...near.list(), ...requests.list()])).toEqual([]);
  },
);

test('inviting a machine that does not know invitations asks to update it', async () => {
  const node = await createPairingNode(await createIdentity(), { listen: { host: '127.0.0.1', port: 0 } });
  await node.start();
  onTestFinished(() => node.stop());
  const port = /tcp\/(\d+)/.exec(String(node.getMultiaddrs()[0]))?.[1];
  expect(english(await desk.near.meetAt(`127.0.0.1:${port}`))).toMatchObject({
    failure: { code: 'unsupported-version', hint: 'Update Skein on that machine, then invite again.' },
  });
});

test('a denial on either side admits nobody, and the other side is notified', async () => {
  must(await laptop.near.meet(desk.id));
  const waiting = decide(laptop, true);
  await decide(desk, false);
  expect(codeOf(await waiting)).toBe('invitation-denied');
  await expect.poll(() => laptop.requests.list()).toEqual([]);

  must(await desk.near.meet(laptop.id));
  const admitting = decide(desk, true);
  await decide(laptop, false);
  expect(codeOf(await admitting)).toBe('peer-unreachable');
  expect([laptop.membership, desk.membership?.members().length]).toEqual([null, 1]);
});

test('the inviter does not report a join that the joiner could not complete', async () => {
  laptop.isDiskFull = true;
  must(await desk.near.meet(laptop.id));
  expect(english(await Promise.all([decide(desk, true), decide(laptop, true)]))).toMatchObject([
    { failure: { message: 'laptop reports: “The disk of this machine is full.”' } },
    { failure: { message: 'The disk of this machine is full.' } },
  ]);
});

test('a request whose machine has gone ends with the reason', async () => {
  must(await desk.near.meet(laptop.id));
  await expect.poll(() => laptop.requests.list()).toHaveLength(1);
  await desk.near.stop();
  await expect
    .poll(() => english(laptop.requests.ended()[0]?.failure?.message))
    .toMatch(/^The inviting machine has stopped/);
});

test('started on both sides at once, pairing gives one request with one set of words', async () => {
  const [here, there] = await Promise.all([desk.near.meet(laptop.id), laptop.near.meet(desk.id)]);
  expect([codeOf(here), codeOf(there)]).toEqual(['done', 'done']);
  expect(desk.requests.list().map(({ words }) => words)).toEqual(laptop.requests.list().map(({ words }) => words));
  expect(desk.requests.list()).toHaveLength(1);
});

test('an undiscovered machine can be paired by its address', async () => {
  const port = Number(/\/tcp\/(\d+)/.exec(desk.near.texts().join())?.[1]);
  const tablet = await machine('tablet', false);
  must(await tablet.near.meetAt(`127.0.0.1:${port}`));
  await expect.poll(() => desk.requests.list()).toHaveLength(1);
  expect(tablet.requests.list()[0]).toMatchObject({ swarm: 'Home', words: desk.requests.list()[0]?.words });
  await tablet.near.stop();
  expect(codeOf(await laptop.near.meetAt('localhost:1'))).toBe('peer-unreachable');
  expect(codeOf(await laptop.near.meetAt('the desk'))).toBe('bad-input');
});

test('a member that is not an admin cannot pair, and does not announce itself', async () => {
  const other = await machine('attic', false);
  other.membership = desk.membership;
  expect([other.near.texts(), other.near.list()]).toEqual([[], []]);
  laptop.near.receiveTexts(desk.near.texts());
  expect(codeOf(await other.near.meet(laptop.id))).toBe('not-found');
  await other.near.stop();
  await other.near.stop();
});

test('a program that approves every request cannot give up even an empty swarm by accident', async () => {
  const requests = new PairingRequests(
    () => undefined,
    () => ({ notice: 'It leaves “Home”.', losesData: false }),
  );
  must(await desk.near.meet(laptop.id));
  await expect.poll(() => laptop.requests.list()).toHaveLength(1);
  const [request] = laptop.requests.list();
  const answer = requests.confirm(
    { ...request, outcome: Promise.withResolvers().promise } as never,
    new AbortController().signal,
  );
  expect(codeOf(await requests.decide(request?.id ?? '', true))).toBe('precondition-failed');
  void requests.decide(request?.id ?? '', true, true);
  expect(await answer).toBe(true);
});

test('pairing with a stopped machine fails with a message for the user', async () => {
  await desk.near.stop();
  expect(english(await laptop.near.meet(desk.id))).toMatchObject({
    failure: { code: 'peer-unreachable', message: 'desk does not answer or has disconnected.' },
  });
});

describe('a machine that is alone in its swarm', () => {
  let attic: Machine;
  const introduce = (...all: Machine[]): void =>
    all.forEach((one) => all.forEach((other) => one.near.receiveTexts(other.near.texts())));
  const answer = async (at: Machine, name: string): Promise<string> => {
    const request = () => at.requests.list().find((each) => each.name === name);
    await expect.poll(request).toBeDefined();
    return codeOf(await at.requests.decide(request()?.id ?? '', true));
  };
  const names = ({ membership }: Machine) =>
    membership
      ?.members()
      .map(({ name }) => name)
      .sort();
  const giveDeskCompany = async (): Promise<void> => {
    must(await desk.near.meet(laptop.id));
    await Promise.all([answer(desk, 'laptop'), answer(laptop, 'desk')]);
    introduce(desk, attic);
  };

  beforeEach(async () => {
    attic = await machine('attic', true);
    introduce(desk, attic);
  });
  afterEach(() => attic.near.stop());

  test.each([
    ['invited', () => desk.near.meet(attic.id)],
    ['asking to join', () => attic.near.meet(desk.id, true)],
  ])('moves to another lone machine’s swarm when %s, and only after both have agreed', async (_how, meet) => {
    const kept = desk.membership?.swarm;
    const own = attic.membership;
    must(await meet());
    const admitted = answer(desk, 'attic');
    await expect.poll(() => desk.requests.list()[0]?.agreed).toBe(true);
    await expect
      .poll(() => attic.requests.list())
      .toMatchObject([{ swarm: 'Home', words: desk.requests.list()[0]?.words }]);
    expect(attic.membership).toBe(own);
    expect([await answer(attic, 'desk'), await admitted]).toEqual(['done', 'done']);
    expect([attic.membership?.swarm, names(attic)]).toEqual([kept, ['attic', 'desk']]);
  });

  test.each([
    [false, false],
    [true, true],
    [true, false],
  ])('ends in one swarm with another if both start at once (join: %s, %s)', async (one, other) => {
    await Promise.all([desk.near.meet(attic.id, one), attic.near.meet(desk.id, other)]);
    expect(await Promise.all([answer(desk, 'attic'), answer(attic, 'desk')])).toEqual(['done', 'done']);
    expect([names(desk), names(attic)]).toEqual([
      ['attic', 'desk'],
      ['attic', 'desk'],
    ]);
  });

  test.each(['desk', 'attic'])('joins a larger swarm, never the reverse, when %s starts', async (first) => {
    await giveDeskCompany();
    expect(desk.near.list()).toMatchObject([{ name: 'attic', alone: true }]);
    expect(codeOf(await desk.near.meet(attic.id, true))).toBe('already-exists');
    must(await (first === 'desk' ? desk.near.meet(attic.id) : attic.near.meet(desk.id)));
    await Promise.all([answer(desk, 'attic'), answer(attic, 'desk')]);
    expect(names(attic)).toEqual(['attic', 'desk', 'laptop']);
  });

  test('cannot be invited away once it has company, even by a machine that saw it alone', async () => {
    const seenAlone = desk.near.texts();
    await giveDeskCompany();
    attic.near.receiveTexts(seenAlone);
    expect(codeOf(await attic.near.meet(desk.id))).toBe('already-exists');
    expect([desk.requests.list(), names(desk)]).toEqual([[], ['desk', 'laptop']]);
  });

  test.each([
    ['joins', 'cellar', 'desk'],
    ['admits', 'desk', 'cellar'],
  ])('strands no third machine if its last yes %s', async (_what, first, last) => {
    const cellar = await machine('cellar', true);
    onTestFinished(() => cellar.near.stop());
    introduce(desk, attic, cellar);
    const start = (name: string) =>
      name === 'desk' ? attic.near.meet(desk.id, true) : cellar.near.meet(attic.id, true);
    must(await start(first));
    const superseded = answer(attic, first);
    await expect.poll(() => attic.requests.list().some(({ agreed }) => agreed)).toBe(true);
    must(await start(last));
    const chosen = answer(attic, last);
    expect(await superseded).not.toBe('done');
    const [partner, third] = last === 'desk' ? [desk, cellar] : [cellar, desk];
    await expect.poll(() => third.requests.list()).toEqual([]);
    expect([await answer(partner, 'attic'), await chosen]).toEqual(['done', 'done']);
    expect([names(attic), names(third)]).toEqual([['attic', last], [first]]);
  });

  test('is asked again, with words on both screens, if it was admitted before but missed the answer', async () => {
    const own = attic.membership;
    must(await desk.near.meet(attic.id));
    await Promise.all([answer(desk, 'attic'), answer(attic, 'desk')]);
    attic.membership = own;
    must(await attic.near.meet(desk.id, true));
    const admitted = answer(desk, 'attic');
    await expect.poll(() => desk.requests.list()[0]?.agreed).toBe(true);
    expect(attic.membership).toBe(own);
    expect([await answer(attic, 'desk'), await admitted]).toEqual(['done', 'done']);
    expect(names(attic)).toEqual(['attic', 'desk']);
  });
});
