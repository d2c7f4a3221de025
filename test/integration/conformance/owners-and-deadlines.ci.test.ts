/** Nothing outlives its owner or its deadline, in each client. The node is frozen, so that it cannot do the client's part. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { liveProcesses } from '../../../src-main/adapters/process/process-tree.ts';
import { connect, type Skein } from '../../../src-main/hosts/client/main.ts';
import { household } from '../large-work/household.ts';
import { clients, prepareClients } from './clients.ts';
import { eventually, operations } from './operations.ts';

const { machine, folder } = household(['laptop']);
let skein: Skein;
let cwd: string;
let launch: Awaited<ReturnType<typeof prepareClients>>;
let names = 0;

beforeAll(async () => {
  skein = await connect({ home: machine().home });
  ({ cwd } = await folder());
  launch = await prepareClients(cwd, machine().home);
}, 120_000);
afterAll(() => skein.close());

function start(...args: Parameters<typeof launch>) {
  const program = launch(...args);
  onTestFinished(() => void program.kill('SIGKILL'));
  return program;
}

async function whileFrozen(step: () => Promise<unknown>): Promise<void> {
  machine().freeze(true);
  await step().finally(() => machine().freeze(false));
}

const living = (pids: readonly number[]) => liveProcesses().flatMap(({ pid }) => (pids.includes(pid) ? [pid] : []));

describe.each(clients)('in %s', { timeout: 120_000 }, (client) => {
  it.each(['get', 'put', 'send', 'lock', 'barrier', 'subscribe', 'call', 'job'])('a timeout ends %s', async (call) => {
    const name = `${client}-${++names}`;
    // The libraries connect first. The command line finds the node frozen, so it sends nothing.
    const connected = client === 'cli' ? null : start(client, `frozen_${call}`, name);
    if (connected !== null) await eventually(() => expect(connected.lines()).toEqual(['ready']));
    const isSentWrite = connected !== null && ['put', 'send'].includes(call);
    await whileFrozen(async () => {
      writeFileSync(join(cwd, `${name}.go`), '');
      const program = connected ?? start(client, `frozen_${call}`, name);
      await eventually(() => expect(program.exit()).not.toBeNull());
      const unsent = call === 'send' ? /"NOT_RUNNING"/ : /"TIMED_OUT"|^(timed-out|TimeoutError)$/m;
      expect(program.errors()).toMatch(isSentWrite ? /^unknown-outcome$/m : unsent);
      expect(program.lines()).not.toContain('ran');
      if (call === 'lock' || call === 'barrier') expect(program.errors()).toMatch(/node (does|did) not answer/);
      if (call === 'call' && client === 'cli') expect(program.errors()).toContain('"retryable":false');
    });
    // The node reads the request only now.
    if (call === 'lock') await skein.lock(name, () => null, { waitMs: 45_000 });
    if (!isSentWrite) expect(await skein.get(name)).toBeNull();
  });

  it.each(['holding a lock', 'a latch', 'working inside a barrier', 'taking messages', 'reading mail', 'serving'])(
    '%s ends with a killed program that has a child',
    async (operation) => {
      const name = `${client}-${++names}`;
      const file = join(cwd, `${name}.pids`);
      writeFileSync(file, '');
      const pids = () => (readFileSync(file, 'utf8').match(/\d+/g) ?? []).map(Number);
      onTestFinished(() => living(pids()).forEach((pid) => process.kill(pid, 'SIGKILL')));
      const scene = { name, folder: cwd, own: skein, other: skein, start: (what: string) => start(client, what, name) };
      const { program, expectNothingLeft } = await operations[operation]!(scene);
      if (operation === 'serving') skein.call(name, { path: '/slow' }).catch(() => undefined);
      await eventually(() => expect(living(pids())).toHaveLength(2));
      await whileFrozen(async () => {
        program.kill('SIGKILL');
        // The child of a program that uses a library is that program's own business, and lives on.
        await eventually(() => expect(living(pids())).toHaveLength(client === 'cli' ? 0 : 1));
      });
      await expectNothingLeft();
    },
  );

  it('a redirect is no success', async () => {
    const name = `${client}-${++names}`;
    await skein.offer(name, () => new Response(null, { status: 307, headers: { location: '/orders/' } }));
    const program = start(client, 'redirected', name);
    await eventually(() => expect(program.exit()).not.toBeNull());
    expect([program.exit(), program.errors()]).toEqual([1, expect.stringMatching(/307.*\/orders\//s)]);
    await expect(skein.api.services.call({ name, path: '/orders', body: 'tea' })).rejects.toThrow(/307.*\/orders\//);
  });
});

it('a write that the command line has sent has an unknown outcome after its timeout', async () => {
  const { sh } = await folder();
  const output = sh(
    'mkfifo in; (echo a; exec sleep 600) > in 2> /dev/null & skein queue put w --each-line --timeout 5s --json < in 2>&1 || kill $!',
  );
  await eventually(async () => expect((await skein.api.queues.show({ queue: 'w' })).queue.ready).toBe(1));
  await whileFrozen(async () => expect(await output).toContain('"UNKNOWN_OUTCOME"'));
}, 120_000);

it('a persistent lock that is granted after its caller gave up is released', async () => {
  await whileFrozen(async () => {
    const acquiring = skein.api.locks.acquire({ name: 'late' }, { signal: AbortSignal.timeout(200) });
    await expect(acquiring).rejects.toMatchObject({ code: 'unknown-outcome', name: 'TimeoutError' });
  });
  await skein.lock('late', () => null, { waitMs: 45_000 });
}, 120_000);

it('a barrier whose node answers names the missing participants', async () => {
  await expect(skein.barrier('lonely', 2, () => null, { waitMs: 500 })).rejects.toThrow(/2 participants/);
}, 120_000);

it('any command can have a timeout', async () => {
  const { sh } = await folder();
  await whileFrozen(async () =>
    expect(await sh('for c in plans "peer list" "lock list"; do skein $c --timeout 1s || echo $?; done')).toBe(
      '8\n8\n8',
    ),
  );
}, 120_000);

it('a call during which the node dies has an unknown outcome', async () => {
  const { sh } = await folder();
  await skein.offer('pay', () =>
    machine()
      .kill()
      .then(() => new Response('paid')),
  );
  expect(await sh('skein call pay --json < /dev/null 2>&1 || true')).toContain('"UNKNOWN_OUTCOME"');
}, 120_000);
