import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { joinSwarm } from '../../shared/contract/client.ts';
import { connect } from '../../src-main/hosts/client/main.ts';
import { launcher } from '../launcher.ts';

let swarm: LocalSwarm;
let ada: NodeProcess;
let ben: NodeProcess;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
  const [first, second] = swarm.nodes;
  if (first === undefined || second === undefined) throw new Error('two machines were asked for');
  ada = first;
  ben = second;
}, 90_000);
afterAll(() => swarm.dispose(), 30_000);

async function mail(node: NodeProcess, ...args: string[]): Promise<[number, string, string]> {
  const child = spawn(process.execPath, [launcher, 'mail', ...args], {
    env: { ...process.env, SKEIN_HOME: node.home },
  });
  child.stdin.end();
  const [exit, out, error] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return [Number(exit[0]), out, error];
}

it('messages for an offline machine are queued without a majority, arrive in order, and stay until a command has handled them', async () => {
  expect((await mail(ada, 'send', 'ben', 'orders', 'one'))[0]).toBe(0);
  await ben.kill();
  const [code, , said] = await mail(ada, 'send', 'ben', 'orders', 'two');
  expect([code, said]).toEqual([8, expect.stringMatching(/^ben is away\. The message stays in the outbox/)]);
  await ada.kill();
  await ada.start();
  const patient = mail(ada, 'send', 'ben', 'orders', 'three', '--wait');
  await ben.start();
  expect((await patient)[0]).toBe(0);
  const failing = ['read', 'orders', '--', process.execPath, '-e', 'process.exit(3)'];
  expect(await mail(ben, ...failing)).toEqual([1, '', expect.stringContaining('from ada: exit code 3. It stays')]);
  expect(await mail(ben, 'read', 'orders')).toEqual([0, 'ada\tone\nada\ttwo\nada\tthree\n', '']);
  expect((await mail(ben, 'peek', 'orders'))[0]).toBe(3);
}, 90_000);

it('a client resumes reading after its node restarts, and never receives a confirmed message twice', async () => {
  const [sender, reader] = await Promise.all([connect({ home: ada.home }), connect({ home: ben.home })]);
  const sent = ['one', 'two', 'three'];
  for (const body of sent) expect(await sender.send('ben', 'letters', body)).toMatchObject({ arrived: true });
  const read: string[] = [];
  for await (const { from, body, confirm } of reader.receive('letters')) {
    expect(from).toBe('ada');
    read.push(body);
    if (body === 'two') {
      await ben.kill();
      await ben.start();
    }
    await confirm();
    if (read.length === sent.length) break;
  }
  expect(read).toEqual(sent);
  expect((await ben.api.mail.list()).view.boxes).toEqual([]);
  await sender.send('ben', 'letters', 'four');
  await sender.send('ben', 'letters', 'five');
  const forgetful = async (): Promise<void> => {
    for await (const _message of reader.receive('letters'));
  };
  await expect(forgetful()).rejects.toMatchObject({ code: 'precondition-failed' });
  await Promise.all([sender.close(), reader.close()]);
}, 90_000);

it('all mail for a machine that is away can be withdrawn at once', async () => {
  await ada.stop();
  for (const box of ['drafts', 'notes']) await ben.api.mail.send({ to: 'ada', box, body: 'a slip' });
  expect((await ben.api.mail.list()).view.outbox).toHaveLength(2);
  const [code] = await mail(ben, 'withdraw', '--to', 'ada');
  expect([code, (await ben.api.mail.list()).view.outbox]).toEqual([0, []]);
});

it('mail stays on a machine that leaves, and is sent when it joins again', async () => {
  await ada.stop();
  const send = (body: string) => ben.api.mail.send({ to: 'ada', box: 'replies', body });
  await send('a slip');
  await send('thanks');
  const { notice } = await ben.api.swarm.leave({ force: true });
  expect(notice).toMatch(/^Unread mail stays .* \(2\)\. Undelivered mail stays in the outbox \(2\)/);

  await ben.stop();
  await Promise.all([ada.start(), ben.start()]);
  expect(await mail(ben, 'read', 'letters')).toEqual([0, 'ada\tfour\nada\tfive\n', '']);
  const { outbox } = (await ben.api.mail.list()).view;
  expect(outbox[0]).toMatchObject({ to: { name: 'ada' }, reason: 'ada is not in a swarm with this machine.' });
  await ben.api.mail.withdraw({ id: outbox[0]?.id ?? 0 });

  await ada.api.swarm.revoke({ member: 'ben', force: true });
  await joinSwarm(ben.api, (await ada.api.swarm.invite({ autoApprove: true })).link);
  await expect.poll(async () => (await ben.api.mail.list()).view.outbox, { timeout: 30_000 }).toEqual([]);
  expect((await ada.api.mail.show({ box: 'replies' })).messages).toMatchObject([{ body: 'thanks' }]);
}, 90_000);

it('a machine that gets a new key neither reads nor sends the mail that it had, and says where that is', async () => {
  await ada.api.mail.send({ to: 'ben', box: 'orders', body: 'a tea', wait: true });
  await ada.stop();
  await ben.api.mail.send({ to: 'ada', box: 'orders', body: 'a coffee' });
  const { notice = '' } = await ben.api.swarm.renew();
  const [, path = ''] = /is now in (.*\.json),/.exec(notice) ?? [];
  expect(JSON.parse(await readFile(path, 'utf8'))).toMatchObject({
    unread: [{ machine: 'ada', box: 'orders', body: 'a tea' }],
    undelivered: [{ machine: 'ada', box: 'orders', body: 'a coffee' }],
  });
  await ben.kill();
  await ben.start();
  expect((await ben.api.mail.list()).view).toEqual({ boxes: [], outbox: [] });
}, 90_000);
