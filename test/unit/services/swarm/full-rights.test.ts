import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { AcceptPolicy } from '../../../../shared/domain/member.ts';
import type { SandboxFlaw } from '../../../../src-main/ports/sandbox.ts';
import { SandboxPolicy, strictnessOf } from '../../../../src-main/services/jobs/run/admit/sandbox-policy.ts';
import { prepareConsent } from '../../../../src-main/services/swarm/full-rights.ts';
import { PolicyFile } from '../../../../src-main/services/swarm/owner-policy.ts';

const self = nodeId('self');
const anna = nodeId('anna');
const ben = nodeId('ben');
const everyone = { from: 'everyone' } as const;
const listed = (...members: NodeId[]): AcceptPolicy => ({ from: 'listed', members });

let home: string;
let flaw: SandboxFlaw | null;
let policy: PolicyFile;
let sandbox: SandboxPolicy;

async function start(): Promise<void> {
  policy = await PolicyFile.open(home, 2);
  await policy.bindTo('home');
  const system = {
    flaw: async () => flaw,
    prepare: () => undefined,
    blocks: async () => false,
    unusablePrograms: () => [],
    freePaths: async () => [],
    mountPoints: async () => new Map(),
    lendNetwork: async () => ({
      flaw: null,
      entry: [],
      resolver: null,
      pastaNeed: null,
      isClosed: false,
      use: () => expect.unreachable('no process starts'),
      connect: () => expect.unreachable('no process listens'),
      [Symbol.dispose]: () => undefined,
    }),
    confine: () => expect.unreachable('no process starts'),
    hasStarted: () => expect.unreachable('no process starts'),
  };
  sandbox = await SandboxPolicy.open(home, system, { self, policy: () => policy.current });
}

const accept = (accepts: AcceptPolicy, fullRights?: NodeId[]) =>
  policy.set(async () => ({
    accepts,
    fullRights: await prepareConsent(policy.current, { accepts, fullRights }, sandbox),
  }));

const sandboxed = (): NodeId[] => [self, anna, ben].filter((submitter) => sandbox.appliesTo(submitter));

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-rights-'));
  flaw = null;
  await start();
});
afterEach(() => rm(home, { recursive: true, force: true }));

describe('a first yes', () => {
  it('turns the sandbox on for the others, with the network, as was announced', async () => {
    const announced = await sandbox.state();
    await accept(everyone);
    await start();
    expect(sandboxed()).toEqual([anna, ben]);
    expect([announced, await sandbox.state()]).toEqual(Array(2).fill({ on: true, network: true, flaw: null }));
  });

  it('leaves it off where it does not work, and refuses no task', async () => {
    flaw = { reason: 'It needs bubblewrap.', isAbsent: true };
    expect(await sandbox.state()).toMatchObject({ on: false });
    await accept(everyone);
    expect([sandboxed(), sandbox.refusal(anna)]).toEqual([[], null]);
  });

  it('turns it on if its test does not finish, and refuses tasks until a test passes', async () => {
    flaw = { reason: 'Its test did not finish.', isAbsent: false };
    await accept(everyone);
    expect(sandboxed()).toEqual([anna, ben]);
    flaw = null;
    expect(sandbox.refusal(anna)).not.toBeNull();
    await expect.poll(() => sandbox.refusal(anna)).toBeNull();
  });

  it('turns it on if it was announced, whatever a later test says', async () => {
    expect(await sandbox.state()).toMatchObject({ on: true });
    flaw = { reason: 'No namespace is left.', isAbsent: true };
    await accept(everyone);
    await start();
    expect(sandboxed()).toEqual([anna, ben]);
    expect(sandbox.refusal(anna)).not.toBeNull();
  });

  it('respects an owner who has turned it off', async () => {
    await sandbox.set({ on: false });
    await accept(everyone);
    expect(sandboxed()).toEqual([]);
  });

  it('keeps it on for an owner who has only blocked its network', async () => {
    await sandbox.set({ network: false });
    await accept(everyone);
    expect([sandboxed(), sandbox.allowsNetwork(anna)]).toEqual([[anna, ben], false]);
  });
});

describe('an owner of 0.8', () => {
  async function startWith(accepts: AcceptPolicy): Promise<void> {
    await writeFile(join(home, 'policy.json'), JSON.stringify({ accepts, slots: 2, swarm: 'home' }));
    await start();
  }

  it('keeps running without a sandbox, also after repeating or narrowing the yes', async () => {
    await startWith(everyone);
    expect(await sandbox.state()).toMatchObject({ on: false });
    for (const accepts of [everyone, listed(anna, ben), listed(anna)]) await accept(accepts);
    expect(sandboxed()).toEqual([]);
  });

  it.each([listed(anna, ben), everyone])('sandboxes only the further machines of a yes to %j', async (accepts) => {
    await startWith(listed(anna));
    await accept(accepts);
    await start();
    expect(sandboxed()).toEqual([ben]);
  });

  it('gets the sandbox with a yes that follows a no', async () => {
    await startWith({ from: 'nobody' });
    await accept(listed(anna));
    expect(sandboxed()).toEqual([anna, ben]);
  });
});

describe('full rights', () => {
  beforeEach(() => accept(everyone, [anna]));

  it('lift every rule of the sandbox for that machine alone', async () => {
    await sandbox.set({ network: false });
    flaw = { reason: 'It broke.', isAbsent: true };
    await sandbox.state();
    const rulesFor = (id: NodeId) => [
      strictnessOf(sandbox.rightsFor(id)),
      sandbox.allowsNetwork(id),
      sandbox.mayProbeVersion(id, './tool'),
      sandbox.refusal(id) === null,
    ];
    expect([rulesFor(anna), rulesFor(ben)]).toEqual([
      [0, true, true, true],
      [3, false, false, false],
    ]);
  });

  it('do not come back with a later yes once the machine was not accepted', async () => {
    await accept(listed(anna));
    expect(sandboxed()).toEqual([ben]);
    await accept(listed(ben));
    await accept(everyone);
    expect(sandboxed()).toEqual([anna, ben]);
  });

  it('end with the swarm', async () => {
    await policy.bindTo('office');
    await accept(everyone);
    expect(sandboxed()).toEqual([anna, ben]);
  });
});

describe('a departure', () => {
  it('ends what the machine was allowed, keeps a refusal, and does not end a later yes', async () => {
    await accept(listed(anna, ben), [anna, ben]);
    const refusal = { about: 'machine', value: 'cleo', yes: false } as const;
    const answers = [{ about: 'machine', value: anna, yes: true } as const, refusal];
    await policy.set({ limits: { only: [], asks: true, answers } });
    await policy.endRights({ anna: 2, cleo: 2 });
    await start();
    expect(policy.current).toMatchObject({ accepts: listed(ben), fullRights: [ben], limits: { answers: [refusal] } });

    await accept(listed(anna, ben), [anna]);
    await start();
    await policy.endRights({ anna: 2, cleo: 2 });
    expect(sandboxed()).toEqual([ben]);
  });

  it('of the only accepted machine leaves nobody accepted, even if a change is being saved', async () => {
    await accept(listed(anna), [anna]);
    await Promise.all([accept(listed(anna), [anna]), policy.endRights({ anna: 2 })]);
    await start();
    expect(policy.current).toMatchObject({ accepts: { from: 'nobody' }, fullRights: [] });
  });
});
