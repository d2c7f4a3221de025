import { afterEach, expect, it } from 'vitest';
import { wallTime } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { requests } from '../../../../src-main/formats/requests.ts';
import type { VoteCount } from '../../../../src-main/services/recovery/survivors.ts';
import { confirmRecovery, signRecovery } from '../../../../src-main/swarm/recovery-order.ts';
import { RecoveryTestSwarm, incarnationOf, type RecoveryTestMachine } from './recovery-swarm.ts';
import { waitFor } from '../../../wait-for.ts';

const hourMs = 3_600_000;

let household: RecoveryTestSwarm;
afterEach(() => household.dispose());

const promises = ({ inputs }: RecoveryTestMachine): unknown[] => inputs.filter(({ type }) => type === 'promise-epoch');

it('recovery is refused while a majority of the voters is reachable', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker' });
  household.disconnect('chloe');
  const { recovery, inputs } = household.of('anna');
  expect((await recovery.plan()).obstacle?.code).toBe('precondition-failed');
  await expect(recovery.recover(['chloe'])).rejects.toThrow('nothing to recover');
  expect(inputs).toEqual([]);
});

it('recovery requires naming exactly the unreachable machines, and gathers promises before it opens the epoch', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker' });
  household.disconnect('boris', 'chloe');
  const { id, recovery, inputs } = household.of('anna');
  await expect(recovery.recover(['boris'])).rejects.toThrow('chloe must be abandoned');
  await expect(recovery.recover(['anna'])).rejects.toThrow('can be reached');
  expect((await recovery.recover(['boris', 'chloe'])).config?.epoch).toBe(1);
  expect(inputs).toEqual([
    { type: 'promise-epoch', epoch: 1, to: id },
    { type: 'open-epoch', epoch: 1, voters: [{ node: id, incarnation: incarnationOf(id), rank: 100 }], from: [id] },
  ]);
});

it('recovery readmits voters with new incarnations when they are all reachable and form a majority', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker' });
  household.coordinator = null;
  const boris = household.of('boris').id;
  const chloe = household.of('chloe').id;
  household.renewed.add(boris);
  const { id, recovery } = household.of('anna');
  expect(await recovery.plan()).toMatchObject({
    abandon: [],
    renewed: [boris],
    obstacle: { code: 'precondition-failed' },
  });
  household.renewed.add(chloe);
  expect(await recovery.plan()).toMatchObject({ abandon: [], renewed: [boris, chloe], obstacle: null });
  const { order, config } = await recovery.recover(['boris', 'chloe']);
  expect(order.order.abandoned).toEqual([]);
  expect(config?.voters).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ node: id, incarnation: incarnationOf(id) }),
      expect.objectContaining({ node: boris, incarnation: `${incarnationOf(boris)} anew` }),
    ]),
  );
});

it('without a coordinator, every machine finds out who has lost a vote, and says what helps', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker' });
  const advice = async (name: string, until: (votes: VoteCount) => boolean): Promise<string | null> => {
    const machine = household.of(name);
    machine.recovery.onPeersChanged();
    await machine.clock.advance(1_000);
    await waitFor(() => expect(until(machine.recovery.votes)).toBe(true));
    return household.adviceOf(name);
  };
  household.renewed.add(household.of('boris').id);
  expect(await advice('anna', ({ renewed }) => renewed.length === 1)).toBeNull();

  household.disconnect('chloe');
  expect(await advice('anna', ({ abandon }) => abandon.length === 1)).toMatch(
    /boris can no longer vote.*Turn on chloe/,
  );

  household.reconnect('chloe');
  household.renewed.add(household.of('chloe').id);
  for (const name of ['anna', 'boris', 'chloe'])
    expect(await advice(name, ({ renewed }) => renewed.length === 2)).toMatch(
      /boris and chloe can no longer vote.*skein recover/,
    );

  household.decide();
  expect(household.adviceOf('anna')).toBeNull();
});

it('only an admin may recover', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker' });
  household.disconnect('anna', 'chloe');
  await expect(household.of('boris').recovery.recover(['anna', 'chloe'])).rejects.toThrow('Only an admin');
});

/**
 * Two of three voters are lost. Of the remaining machines, anna is a voter and an admin, dora is another admin, and
 * emil is a worker.
 */
async function twoAdmins(): Promise<{
  anna: RecoveryTestMachine;
  dora: RecoveryTestMachine;
  emil: RecoveryTestMachine;
}> {
  household = await RecoveryTestSwarm.found({
    anna: 'admin',
    boris: 'worker',
    chloe: 'worker',
    dora: 'admin',
    emil: 'worker',
  });
  household.decide();
  household.disconnect('boris', 'chloe');
  return { anna: household.of('anna'), dora: household.of('dora'), emil: household.of('emil') };
}
const lost = ['boris', 'chloe'];

it('recovery waits for a second admin if there is one, who confirms by making the same request', async () => {
  const { anna, dora, emil } = await twoAdmins();
  const asked = await anna.recovery.recover(lost);
  expect(asked).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  expect([anna, dora, emil].map(promises)).toEqual([[], [], []]);
  expect(emil.news.map(({ order }) => order.admin)).toEqual([anna.id]);

  const confirmed = await dora.recovery.recover(lost);
  expect(confirmed.order.order).toMatchObject({ admin: anna.id, opener: anna.id });
  expect(confirmed.config?.epoch).toBe(1);
  const promise = { type: 'promise-epoch', epoch: 1, to: anna.id };
  expect([anna, dora, emil].map(promises)).toEqual([[promise], [promise], [promise]]);
  expect(anna.inputs.at(-1)).toMatchObject({ type: 'open-epoch', epoch: 1 });
});

/** Advances the clocks of the machines hour by hour, and polls their pending orders after each hour. */
async function pass(hours: number, ...machines: readonly RecoveryTestMachine[]): Promise<void> {
  for (let left = hours; left > 0; left -= 1) {
    for (const { clock } of machines) await clock.advance(Math.min(1, left) * hourMs);
    for (const { recovery } of machines) recovery.pending();
  }
}

it('no machine promises on a single signature, whatever the requester has checked', async () => {
  const { anna, dora, emil } = await twoAdmins();
  const { swarm } = anna.membership;
  const abandoned = lost.map((name) => household.of(name).id);
  const record = signRecovery(anna.signer, { swarm, epoch: 1, opener: anna.id, abandoned, issuedAt: wallTime(9) });
  const rpc = household.wire.rpcOf(anna.id);
  // A request without any confirmation.
  const old = { text: record.text, signature: record.signature };
  for (const { id } of [dora, emil])
    expect(english(await rpc.ask(requests.recoveryOrder, id, { ask: 'promise', record: old }))).toMatchObject({
      promised: false,
      message: 'A second admin must confirm it, or 24 h must pass.',
    });
  // The same signature twice does not count as two.
  const twice = { ...record, confirmations: [{ by: anna.id, signature: record.signature }] };
  expect(await rpc.ask(requests.recoveryOrder, emil.id, { ask: 'promise', record: twice })).toMatchObject({
    promised: false,
  });
  expect([dora, emil].map(promises)).toEqual([[], []]);
});

it('a single admin can recover after a day, which each machine counts from when it learned of the order', async () => {
  const { anna, dora, emil } = await twoAdmins();
  household.disconnect('dora');
  await anna.recovery.recover(lost);
  await pass(23.5, anna, emil);
  expect(await anna.recovery.recover(lost)).toMatchObject({ config: null, order: { waitMs: 0.5 * hourMs } });
  expect([anna, emil].map(promises)).toEqual([[], []]);

  // An admin who comes back late has had no time to object.
  household.reconnect('dora');
  await pass(2, anna, emil);
  expect(await anna.recovery.recover(lost)).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  await pass(24, dora);
  expect((await anna.recovery.recover(lost)).config?.epoch).toBe(1);
});

it('the waiting period counts downtime, but never a clock jump as a whole day', async () => {
  const { anna } = await twoAdmins();
  household.disconnect('dora', 'emil');
  const waits = async (): Promise<number | null> => (await anna.recovery.recover(lost)).order.waitMs;
  expect(await waits()).toBe(24 * hourMs);
  anna.clock.moveWall(30 * 365 * 24 * hourMs);
  await anna.restart();
  expect(await waits()).toBe(4 * hourMs);
  anna.clock.moveWall(-365 * 24 * hourMs);
  expect(await waits()).toBe(4 * hourMs);
  anna.clock.moveWall(4 * hourMs);
  await anna.restart();
  expect((await anna.recovery.recover(lost)).config?.epoch).toBe(1);
});

it('any other admin can object, and learns of the order on coming back', async () => {
  const { anna, dora, emil } = await twoAdmins();
  household.disconnect('dora');
  await anna.recovery.recover(lost);
  await expect(emil.recovery.object()).rejects.toThrow('Only an admin');
  household.reconnect('dora');
  await anna.clock.advance(60_000);
  await waitFor(() =>
    expect(dora.recovery.pending()).toMatchObject([{ order: { admin: anna.id }, waitMs: 24 * hourMs }]),
  );
  expect(await dora.recovery.object()).toBe(1);
  expect(anna.recovery.pending()).toMatchObject([{ waitMs: null }]);
  await pass(48, anna, dora, emil);
  expect(anna.recovery.pending()).toMatchObject([{ waitMs: null }]);
  // Asking again creates a new order with a new waiting period.
  expect(await anna.recovery.recover(lost)).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  expect(await anna.recovery.object()).toBe(1);
  expect([anna, dora, emil].map(({ recovery }) => recovery.pending())).toEqual([[], [], []]);
});

it('an order lapses when a majority only extends leases', async () => {
  const { anna } = await twoAdmins();
  await anna.recovery.recover(lost);
  household.coordinator = anna.id;
  anna.recovery.onEvent({ type: 'leases-extended', sessions: [], isBatched: false });
  expect(anna.recovery.pending()).toEqual([]);
});

it('an order lapses when a majority is back', async () => {
  const { anna, emil } = await twoAdmins();
  await anna.recovery.recover(lost);
  household.reconnect('boris', 'chloe');
  household.decide();
  expect([anna, emil].map(({ recovery }) => recovery.pending())).toEqual([[], []]);
  const rpc = household.wire.rpcOf(anna.id);
  const { swarm } = anna.membership;
  const order = { swarm, epoch: 1, opener: anna.id, abandoned: [], issuedAt: wallTime(9) };
  const answer = await rpc.ask(requests.recoveryOrder, emil.id, {
    ask: 'promise',
    record: signRecovery(anna.signer, order),
  });
  expect(english(answer)).toMatchObject({
    promised: false,
    message: 'This machine is in contact with a coordinator: the swarm is working.',
  });
});

it('recovery counts the admins as of the last decision, so that nobody can add or remove admins without a quorum', async () => {
  const { anna, dora, emil } = await twoAdmins();
  const now = wallTime(99);
  anna.membership.revoke(anna.signer, { member: dora.id, reason: 'in the way', now });
  anna.membership.grant(anna.signer, { member: emil.id, name: 'emil', role: 'admin', now });
  emil.membership.merge(anna.membership.encode());
  household.disconnect('dora');
  await anna.restart();
  expect(await anna.recovery.recover(lost)).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  expect(await emil.recovery.recover(lost)).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  expect([anna, emil].map(promises)).toEqual([[], []]);
});

/** `name` revokes these machines, and every machine learns of it. */
function revoke(name: string, removed: readonly string[], others: readonly string[] = []): void {
  const { membership, signer } = household.of(name);
  for (const other of removed)
    membership.revoke(signer, { member: household.of(other).id, reason: '', now: wallTime(99) });
  for (const other of others) household.of(other).membership.merge(membership.encode());
  household.disconnect(...removed);
}

it('once a majority of the voters is removed, the status says what to run, and removed admins are not waited for', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'admin', chloe: 'worker', dora: 'admin' });
  household.decide();
  revoke('dora', ['anna']);
  expect(household.adviceOf('dora')).toBeNull();
  revoke('dora', ['boris']);
  household.disconnect('chloe');
  expect(household.adviceOf('dora')).toMatch(/removal of anna and boris.*skein recover --abandon anna boris chloe$/);
  expect((await household.of('dora').recovery.recover(['anna', 'boris', 'chloe'])).config?.epoch).toBe(1);
});

it('an admin who remains must still confirm the recovery from a removed majority', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'admin', dora: 'admin' });
  household.decide();
  revoke('dora', ['anna', 'boris'], ['chloe']);
  const recover = (name: string) => household.of(name).recovery.recover(['anna', 'boris']);
  expect(await recover('dora')).toMatchObject({ config: null, order: { waitMs: 24 * hourMs } });
  expect((await recover('chloe')).config?.epoch).toBe(1);
});

it('removing a minority of the voters does not end the wait for a second admin', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'admin', chloe: 'worker' });
  household.decide();
  revoke('anna', ['boris']);
  household.disconnect('chloe');
  expect(await household.of('anna').recovery.recover(['boris', 'chloe'])).toMatchObject({
    config: null,
    order: { waitMs: 24 * hourMs },
  });
});

it('a removed voter is abandoned by its name, also if a new machine has that name', async () => {
  household = await RecoveryTestSwarm.found({ anna: 'admin', boris: 'worker', chloe: 'worker', dora: 'worker' });
  revoke('anna', ['boris', 'chloe'], ['dora']);
  const { membership, signer, recovery } = household.of('anna');
  membership.grant(signer, { member: household.of('dora').id, name: 'boris', role: 'worker', now: wallTime(100) });
  const { order } = await recovery.recover(['boris', 'chloe']);
  expect(order.order.abandoned).toEqual([household.of('boris').id, household.of('chloe').id]);
});

it('recovery can be retried with the existing signatures when opening the epoch was interrupted', async () => {
  const { anna, dora, emil } = await twoAdmins();
  const { record } = (await anna.recovery.recover(lost)).order;
  const confirmed = confirmRecovery(dora.signer, record);
  const rpc = household.wire.rpcOf(anna.id);
  expect(await rpc.ask(requests.recoveryOrder, emil.id, { ask: 'promise', record: confirmed })).toMatchObject({
    promised: true,
  });
  const again = await anna.recovery.recover(lost);
  expect(again.config?.epoch).toBe(1);
  expect(again.order.record.text).toBe(record.text);
});
