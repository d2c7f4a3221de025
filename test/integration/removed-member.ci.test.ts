import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { failureOf, joinSwarm } from '../../shared/contract/client.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import { english } from '../../shared/language/message.ts';

let swarm: LocalSwarm;
let desk: NodeProcess;
let attic: NodeProcess;
beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'home', machines: ['desk', 'attic'] });
  [desk, attic] = swarm.nodes as [NodeProcess, NodeProcess];
}, 60_000);
afterAll(() => swarm.dispose());

const eventually = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 30_000 });
const statusOfAttic = async () => (await attic.api.swarm.overview()).view;
const gone = 'attic was removed from the swarm. The reason given was “sold”.';
const message = 'This machine was removed from “home” by desk. The reason given was “sold”.';

it('mail, transfers and plans stop waiting for a removed member', async () => {
  const cwd = swarm.folder;
  const transfers = async () => (await desk.api.sending.list()).view.parcels;
  const plan = (name: string, machines: Partial<Submission>) =>
    desk.api.plans.add({
      submission: { name, argv: ['true'], cwd, ...machines },
      when: { type: 'at', text: 'in 2 hours', timeZone: 'UTC' },
    });
  await writeFile(join(cwd, 'photo'), 'pixels');
  await attic.api.sending.send({ to: 'desk', content: { type: 'files', cwd, paths: ['photo'] }, wait: true });
  await eventually(transfers).toHaveLength(1);
  await plan('either', { on: ['attic', 'desk'], prefer: 'attic' });
  await plan('elsewhere', { notOn: 'attic' });
  await plan('only', { on: 'attic' });
  const { accepts } = await desk.api.policy.set({ accepts: { from: 'listed', members: ['attic'] } });
  await attic.stop();
  const mail = desk.api.mail.send({ to: 'attic', box: 'notes', body: 'hi', wait: true }).catch(failureOf);
  await desk.api.sending.send({ to: 'attic', content: { type: 'text', text: 'hi' }, wait: true });

  await desk.api.swarm.revoke({ member: 'attic', reason: 'sold' });

  expect(english(await mail)).toMatchObject({ message: gone });
  expect((await desk.api.mail.list()).view.outbox).toMatchObject([{ isGivenUp: true, reason: gone }]);
  await eventually(transfers).toMatchObject(Array(2).fill({ state: 'failed', note: gone }));
  const problems = async () => (await desk.api.plans.list()).view.plans.map(({ problem }) => problem);
  expect(await problems()).toEqual([undefined, undefined, expect.stringContaining(gone)]);
  expect((await desk.api.swarm.overview()).view.stuckPlans).toMatchObject([{ name: 'only' }]);
  for (const selector of ['either', 'elsewhere']) {
    const { job } = await desk.api.plans.now({ selector });
    await eventually(async () => (await desk.api.tasks.show({ selector: String(job) })).view.job.state).toBe(
      'succeeded',
    );
  }
  await expect(desk.api.plans.now({ selector: 'only' })).rejects.toThrow(gone);
  expect((await desk.api.plans.show({ selector: 'only' })).plan.runs).toMatchObject([
    { state: 'refused', reason: expect.stringContaining(gone) },
  ]);
  await desk.api.plans.edit({
    selector: 'only',
    submission: { name: 'only', argv: ['true'], cwd },
    when: { type: 'every', text: 'day at 02:00', timeZone: 'UTC' },
  });
  expect(await problems()).toEqual([undefined, undefined, undefined]);
  expect((await desk.api.policy.set({ accepts })).accepts).toEqual({ from: 'listed', members: [] });
});

it('a machine that was offline learns of its removal, and remembers it after a restart', async () => {
  await attic.start();
  await eventually(statusOfAttic).toMatchObject({ swarm: null, removed: true, message });
  await attic.stop();
  await attic.start();
  expect(english(await attic.api.tasks.list().catch(failureOf))).toMatchObject({ code: 'not-a-member', message });
  expect((await attic.api.swarm.diagnose()).findings).toContainEqual(
    expect.objectContaining({ state: 'bad', text: message }),
  );
});

it('a removed machine can join again, and a removal while it is connected ends its subscriptions', async () => {
  await joinSwarm(attic.api, (await desk.api.swarm.invite({ autoApprove: true })).link);
  await eventually(statusOfAttic).toMatchObject({ members: { reachable: 2 } });
  expect((await statusOfAttic()).removed).toBeUndefined();
  const box = await attic.api.mail.read({ box: 'notes' });
  let next = await box.next();
  if (next.done !== true && next.value.type === 'empty') next = await box.next();
  expect(next.value).toMatchObject({ from: { name: 'desk' }, body: 'hi' });
  await attic.api.mail.clear({ box: 'notes' });
  expect((await box.next()).value).toEqual({ type: 'empty' });
  const reading = box.next().catch(failureOf);
  await desk.api.swarm.revoke({ member: 'attic', reason: 'sold' });
  expect(english(await reading)).toMatchObject({ code: 'not-a-member', message });
});
