import { spawnSync } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Network, whyNoLan, type Host } from '../../../scripts/lan/network.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';

const commandLine = join(import.meta.dirname, '../../../scripts/skein.cjs');

describe.skipIf(whyNoLan() !== null)('two machines in one network', () => {
  let network: Network;
  let folder: string;
  let atDesk: readonly string[];
  let laptopHost: Host;
  let nodes: NodeProcess[];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-nearby-'));
    network = await Network.create();
    atDesk = (await network.addHost()).namespace.inside;
    laptopHost = await network.addHost();
    nodes = [
      { name: 'desk', inside: atDesk },
      { name: 'laptop', inside: laptopHost.namespace.inside },
    ].map((machine) => new NodeProcess({ ...machine, home: join(folder, machine.name), discovers: true }));
    await Promise.all(nodes.map((node) => node.start()));
  });
  afterAll(async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await network.dispose();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it('discover each other, and form one swarm after one side asks and both approve', async () => {
    const [desk, laptop] = nodes;
    if (desk === undefined || laptop === undefined) throw new Error('two machines');
    const seenBy = async (node: NodeProcess) => (await node.api.swarm.overview()).view.nearby[0] ?? null;
    await until('each sees the other', 10_000, async () => (await seenBy(desk)) && (await seenBy(laptop)));
    await desk.api.swarm.create({ name: 'Home' });
    const home = await until('the new swarm is seen', 10_000, async () => {
      const seen = await seenBy(laptop);
      return seen?.swarm === 'Home' ? seen : null;
    });
    await laptop.api.swarm.meet({ id: home.id });
    const asked = await until('both are asked', 10_000, async () => {
      const [here] = await desk.api.swarm.requests();
      const [there] = await laptop.api.swarm.requests();
      return here === undefined || there === undefined ? null : { here, there };
    });
    expect(asked.there.words).toEqual(asked.here.words);
    await Promise.all([
      desk.api.swarm.decide({ id: asked.here.id, admit: true }),
      laptop.api.swarm.decide({ id: asked.there.id, admit: true }),
    ]);
    await until('both are reachable members', 20_000, async () => {
      const { swarm, members } = (await laptop.api.swarm.overview()).view;
      return swarm?.name === 'Home' && members.reachable === 2 ? true : null;
    });
    const isAsked = async (): Promise<boolean> => (await laptop.api.swarm.overview()).view.self.undecided;
    expect(await isAsked()).toBe(true);
    await laptop.api.policy.set({ accepts: { from: 'nobody' } });
    expect(await isAsked()).toBe(false);
  });

  it('are diagnosed as healthy, and report a cloned identity until the clone renews its key', async () => {
    const [desk, laptop] = nodes;
    if (desk === undefined || laptop === undefined) throw new Error('two machines');
    const found = async (): Promise<readonly string[]> =>
      (await laptop.api.swarm.diagnose()).findings
        .filter(({ about }) => about !== 'files')
        .map(({ about, state }) => `${about} ${state}`);
    expect(await found()).toEqual(['network good', 'network good', 'discovery good', 'swarm good', 'reach good']);
    const home = join(folder, 'copy');
    await mkdir(home);
    await copyFile(join(folder, 'laptop', 'identity.key'), join(home, 'identity.key'));
    const copy = new NodeProcess({ name: 'copy', home, inside: atDesk, discovers: true });
    nodes.push(copy);
    await copy.start();
    expect(await found()).toContain('identity bad');
    await copy.api.swarm.renew();
    await until('the copy is a machine that could join', 10_000, async () => {
      const { nearby } = (await desk.api.swarm.overview()).view;
      return nearby.some(({ name }) => name === 'copy') ? true : null;
    });
    expect(await found()).not.toContain('identity bad');
    await copy.stop();
  });

  it('take in a machine that is alone in a swarm, which is told what it leaves and keeps no permission', async () => {
    const [desk] = nodes;
    if (desk === undefined) throw new Error('a machine');
    const home = join(folder, 'attic');
    const attic = new NodeProcess({ name: 'attic', home, inside: atDesk, discovers: true });
    nodes.push(attic);
    await attic.start();
    const { api } = attic;
    await api.swarm.create({ name: 'Garden' });
    await api.policy.set({ accepts: { from: 'everyone' }, management: true, wakes: true, only: ['echo'] });
    await api.kv.put({ key: 'colour', value: 'green' });
    await api.queues.put({ queue: 'photos', messages: [{ body: 'a.jpg' }] });
    await api.mail.send({ to: 'attic', box: 'orders', body: 'coffee' });
    await api.table.put({ name: 'menu', value: 'soup' });
    await api.jobFiles.save({ name: 'greet', text: 'command: echo hello' });
    const skein = (...args: string[]) =>
      spawnSync(process.execPath, [commandLine, '--home', home, ...args], { encoding: 'utf8' });

    const asked = skein('join', 'desk');
    const id = asked.stdout.trim();
    const notice =
      'leaves its own swarm “Garden”, which then ends. All that is in it is left behind: saved jobs (1), values (1), queues (1), records in the hash table (1).';
    for (const { stdout, stderr } of [asked, skein('requests'), skein('status'), skein('approve', id)])
      expect(stdout + stderr).toContain(notice);
    expect((await api.swarm.requests())[0]?.agreed).toBeUndefined();

    const admitted = desk.api.swarm.decide({ id: (await desk.api.swarm.requests())[0]?.id ?? '', admit: true });
    await until('the desk has agreed', 10_000, async () => (await desk.api.swarm.requests())[0]?.agreed ?? null);
    expect(skein('approve', id, '--force').stderr).toContain('Joined the swarm “Home”');
    await admitted;
    expect(await api.policy.get()).toMatchObject({
      accepts: { from: 'nobody' },
      management: false,
      wakes: false,
      only: ['echo'],
    });
    expect((await api.swarm.overview()).view.self.undecided).toBe(true);
    expect((await api.kv.get({ key: 'colour' })).entry).toBeNull();
    expect((await api.mail.show({ box: 'orders' })).messages).toMatchObject([{ body: 'coffee' }]);
    await attic.stop();
  });

  it('reconnect within ten seconds after the address of one has changed', async () => {
    const [desk, laptop] = nodes;
    if (desk === undefined || laptop === undefined) throw new Error('two machines');
    const { id } = (await laptop.api.swarm.overview()).view.self;
    laptopHost.readdress(77);
    const answers = async (): Promise<true> => {
      await desk.api.peers.ping({ id });
      return true;
    };
    // A ping sent over the old connection is never answered, so each try has a timeout.
    const soon = (): Promise<null> => new Promise((resolve) => setTimeout(() => resolve(null), 500));
    await expect.poll(() => Promise.race([answers(), soon()]), { timeout: 10_000 }).toBe(true);
  });
});
