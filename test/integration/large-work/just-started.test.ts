import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { household } from './household.ts';

const { machine, folder } = household(['laptop', 'desk', 'nas']);

it('a machine that has just started waits for its session instead of refusing locks, ephemeral keys and queue jobs', async () => {
  const { sh, cwd } = await folder();
  await sh('skein queue put photos a.jpg');
  const freezeOthers = (frozen: boolean) => ['desk', 'nas'].forEach((name) => machine(name).freeze(frozen));
  await machine().kill();
  freezeOthers(true);
  await machine().start();
  const { api } = machine();
  const answers = await Promise.all([
    api.locks.acquire({ name: 'door' }),
    api.kv.put({ key: 'present', value: 'yes', withSession: true }),
    api.tasks.submit({ argv: ['cat'], cwd, each: { type: 'messages', queue: 'photos' } }),
    sh('skein lock window -- echo held'),
    sleep(500).then(() => freezeOthers(false)),
  ]);
  expect(answers.slice(0, 4)).toMatchObject([{ names: ['door'] }, { version: 1 }, { taskCount: 1 }, 'held']);
});
