import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import type { Skein } from '../../../src-main/hosts/client/main.ts';
import type { Program } from './clients.ts';

export interface Scene {
  /** Unique for this operation, client and fault. */
  readonly name: string;
  readonly folder: string;
  /** Clients of the node that the program uses, and of the other machine. */
  readonly own: Skein;
  readonly other: Skein;
  start(operation: string, name?: string): Program;
}

/** An operation that has begun. */
export interface Running {
  readonly program: Program;
  /** It holds a lock, so it ends with the outage instead of waiting. */
  readonly ends?: boolean;
  /** Lets the program finish the message in hand, at the start of the outage. */
  finishWork?(): void;
  finishRound?(): void;
  /** What the other machine does during the outage, or right afterwards if it is off itself. */
  meanwhile?(): Promise<unknown>;
  expectToGoOn(): Promise<unknown>;
  /** For a program that was interrupted. */
  expectNothingLeft(): Promise<unknown>;
}

export const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 45_000, interval: 200 });
const goFile = ({ folder, name }: Scene) => join(folder, `${name}.go`);
const go = (scene: Scene) => writeFileSync(goFile(scene), '');
const prints = (program: Program, ...lines: string[]) => eventually(() => expect(program.lines()).toEqual(lines));
const succeeds = (program: Program) => eventually(() => expect(program.exit()).toBe(0));

const waiter = (operation: string, mode: 'exclusive' | 'permit') =>
  async function ({ name, other, start }: Scene): Promise<Running> {
    const { locks } = other.api;
    const { token } = await locks.acquire({ name, mode });
    const program = start(operation);
    const hasWaiters = (count: number) =>
      eventually(async () => expect((await locks.show({ name })).view.waiters).toHaveLength(count));
    await hasWaiters(1);
    return {
      program,
      async expectToGoOn() {
        await hasWaiters(1);
        expect(program.lines()).toEqual([]);
        await locks.release({ names: [name], token });
        await Promise.all([succeeds(program), prints(program, 'ran')]);
      },
      expectNothingLeft: () => hasWaiters(0),
    };
  };

const holder = (operation: 'hold' | 'latch') =>
  async function ({ name, other, start }: Scene): Promise<Running> {
    const program = start(operation);
    await eventually(() => expect(program.lines()).toHaveLength(1));
    return {
      program,
      ends: operation === 'hold',
      expectToGoOn: () =>
        eventually(() => {
          expect(program.errors()).toMatch(/(is|was) lost/);
          if (operation === 'hold') expect(program.exit()).toBe(name.startsWith('cli') ? 5 : 1);
          else expect(Number(program.lines()[1])).toBeGreaterThan(Number(program.lines()[0]));
        }),
      expectNothingLeft: () => other.lock(name, () => null, { waitMs: 45_000 }),
    };
  };

const barrier = (isOpen: boolean) =>
  async function (scene: Scene): Promise<Running> {
    const { name, other, start } = scene;
    const program = start('barrier');
    const hasKeys = (count: number) =>
      eventually(async () => expect((await other.api.kv.range({ prefix: `barrier/${name}/` })).total).toBe(count));
    await hasKeys(1);
    let partner: Promise<unknown> | undefined;
    const arrive = async () => {
      partner ??= other
        .barrier(name, 2, () => null)
        .then(() => (existsSync(goFile(scene)) ? 'waited' : 'left'), String);
    };
    if (isOpen) await arrive().then(() => prints(program, 'ran'));
    return {
      program,
      meanwhile: arrive,
      finishRound: () => go(scene),
      async expectToGoOn() {
        await prints(program, 'ran');
        go(scene);
        await succeeds(program);
        expect(await partner).toBe('waited');
        await hasKeys(0);
      },
      async expectNothingLeft() {
        await hasKeys(0);
        await partner;
        go(scene);
      },
    };
  };

/** Gets 1 before the outage, 2 during it and 3 afterwards. */
async function reader(program: Program, send: (text: string) => Promise<unknown>, mayRepeat = false) {
  const hasRead = (...lines: string[]) =>
    eventually(() => {
      const read = program.lines().filter((line) => line !== 'ready');
      expect(mayRepeat ? [...new Set(read)] : read).toEqual(lines);
    });
  await send('1').then(() => hasRead('1'));
  return { program, meanwhile: () => send('2'), expectToGoOn: () => send('3').then(() => hasRead('1', '2', '3')) };
}

const follower = (operation: string, send: (scene: Scene, text: string) => Promise<unknown>, topic?: string) =>
  async function (scene: Scene): Promise<Running> {
    const program = scene.start(operation);
    await eventually(() => send(scene, 'ready').then(() => expect(program.lines()).toContain('ready')));
    const hasNoListener = async () =>
      expect((await scene.own.api.topics.listeners({ topic: topic ?? scene.name })).machines).toEqual([]);
    return {
      ...(await reader(program, (text) => send(scene, text))),
      expectNothingLeft: () => eventually(hasNoListener),
    };
  };

export const operations: Record<string, (scene: Scene) => Promise<Running>> = {
  'waiting for a lock': waiter('lock', 'exclusive'),
  'waiting for a semaphore': waiter('semaphore', 'permit'),
  'holding a lock': holder('hold'),
  'a latch': holder('latch'),
  'waiting at a barrier': barrier(false),
  'working inside a barrier': barrier(true),
  'watching values': follower('watch', ({ other, name }, text) => other.put(name, text)),
  'subscribing to a topic': follower('subscribe', ({ other, name }, text) => other.publish(name, text)),
  async 'following a family of topics'(scene) {
    // Each post is the first of a new topic, and has a twin outside the family.
    const running = await follower(
      'family',
      async ({ other, name }, text) => {
        await other.publish(`${name}-${text}`, 'outside');
        await other.publish(`${name}/${text}`, text);
      },
      `${scene.name}/1`,
    )(scene);
    expect(running.program.output()).toContain(`${scene.name}/1\tbase\t1\n`);
    return running;
  },
  async 'subscribing to a name that looks like a pattern'(scene) {
    const name = `${scene.name}/#`;
    const literal = follower('subscribe', ({ other }, text) => other.publish(name, text), name);
    const running = await literal({ ...scene, start: (operation) => scene.start(operation, name) });
    await eventually(() => expect(running.program.errors()).toMatch(/no wildcards.*--prefix/));
    return running;
  },
  async 'taking messages'(scene) {
    const { name, other, start } = scene;
    const running = await reader(start('take'), (text) => other.enqueue(name, text), true);
    const has = (counts: object) =>
      eventually(async () => expect((await other.api.queues.show({ queue: name })).queue).toMatchObject(counts));
    return {
      ...running,
      finishWork: () => go(scene),
      expectToGoOn: () => running.expectToGoOn().then(() => has({ done: 3, failed: 0 })),
      expectNothingLeft: () => has({ ready: 1, done: 0, waiting: 0 }),
    };
  },
  async 'reading mail'(scene) {
    const { name, own, other, start } = scene;
    return {
      ...(await reader(start('mail'), (text) => other.send('laptop', name, text))),
      finishWork: () => go(scene),
      async expectNothingLeft() {
        for await (const { body } of own.receive(name)) return expect(body).toBe('1');
      },
    };
  },
  async serving({ name, other, start }) {
    const program = start('serve');
    const answers = () => eventually(async () => expect(await (await other.call(name)).text()).toBe('served\n'));
    await answers();
    const offered = async () => (await other.api.services.list()).view.services.map((service) => service.name);
    return {
      program,
      expectToGoOn: answers,
      expectNothingLeft: () => eventually(async () => expect(await offered()).not.toContain(name)),
    };
  },
  async 'following a job'(scene) {
    const command = ['sh', '-c', `until [ -e '/.${goFile(scene)}' ]; do sleep 0.2; done`];
    const job = await scene.own.submit(command, { cwd: scene.folder, onlyNamed: true, repeatable: true });
    const program = scene.start('job', String(job.id));
    return {
      program,
      async expectToGoOn() {
        expect(program.exit()).toBeNull();
        go(scene);
        await succeeds(program);
      },
      async expectNothingLeft() {
        go(scene);
        expect(await job.done()).toMatchObject({ state: 'succeeded' });
      },
    };
  },
};
