import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import * as z from 'zod/mini';
import { submissionSchema } from '../../shared/contract/submission.ts';
import { english } from '../../shared/language/message.ts';
import { createSkein, type Skein } from '../../src-main/compose/compose.ts';
import type { Call } from '../../src-main/api/service-interfaces.ts';
import { until } from '../../scripts/swarm/node-process.ts';

const count = 12;
const waitMs = 50_000;
const call: Call = { signal: new AbortController().signal };

let folder = '';
let machines: Skein[] = [];
afterEach(async () => {
  await Promise.all(machines.map((machine) => machine.stop()));
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
});

it('a dozen machines join with one invitation, run a job together, and share their state', async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-many-'));
  // The nodes share one process, because a dozen processes would spend most of their time compiling.
  machines = await Promise.all(
    Array.from({ length: count }, (_, index) =>
      createSkein({
        home: join(folder, String(index)),
        name: `machine-${index}`,
        listenHost: '127.0.0.1',
        mdns: false,
        slots: 1,
        reserveBytes: 0,
      }),
    ),
  );
  for (const machine of machines) await machine.start();
  const [founder, ...others] = machines as [Skein, ...Skein[]];
  await founder.services.swarm.create({ name: 'room' }, call);
  const wish = { role: 'worker', ttlMs: 3_600_000, autoApprove: true, machines: others.length } as const;
  const { id, link = '' } = await founder.services.swarm.invite(wish, call);
  await Promise.all(
    others.map(async ({ services }) => {
      for await (const event of services.swarm.join({ link }, call)) void event;
    }),
  );
  expect(await founder.services.swarm.invitations(call)).toMatchObject([{ id, used: others.length }]);
  for (const { services } of machines)
    await until('all to see all', waitMs, async () => {
      const { view } = await services.swarm.overview(call);
      return view.coordinator !== null && view.members.reachable === count ? view : null;
    });

  for (const { services } of machines) await services.policy.set({ accepts: { from: 'everyone' } }, call);
  const cwd = join(folder, 'work');
  await mkdir(cwd);
  const submission = z.parse(submissionSchema, { argv: ['true'], cwd, each: { type: 'range', from: 1, to: 24 } });
  const { job } = await founder.services.tasks.submit(submission, call);
  const ended = await until('the job to end', waitMs, async () => {
    const { view } = await founder.services.tasks.show({ selector: String(job), offset: 0, limit: 1 }, call);
    return view.job.endedAt === null ? null : view.job;
  });
  expect(ended.counts.succeeded).toBe(24);
  expect(ended.where.length).toBeGreaterThan(1);

  // An owner's sharing hours suspend another member's running task, and clearing the hours resumes it.
  const [, lender] = machines as [Skein, Skein];
  const long = await founder.services.tasks.submit(
    z.parse(submissionSchema, { argv: ['sleep', '60'], cwd, on: 'machine-1' }),
    call,
  );
  const reason = (words: RegExp): Promise<unknown> =>
    until(String(words), waitMs, async () => {
      const { view } = await founder.services.tasks.show({ selector: String(long.job), offset: 0, limit: 1 }, call);
      return words.test(english(view.job.reason)) ? view : null;
    });
  await reason(/^running on machine-1/);
  const from = (new Date().getHours() + 2) % 24;
  const when = { hours: `${from}:00-${from}:30`, onMains: false, nobodyHere: false };
  await lender.services.policy.set({ when }, call);
  await reason(/^suspended on machine-1: is unavailable until \d\d:00$/);
  await lender.services.policy.set({ when: { ...when, hours: '' } }, call);
  await reason(/^running on machine-1/);
  await founder.services.tasks.cancel({ selector: String(long.job), reason: '' }, call);
}, 180_000);
