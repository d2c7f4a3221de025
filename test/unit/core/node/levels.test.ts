import { describe, expect, it } from 'vitest';
import { contentHash, nodeId, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { foundingSnapshot } from '../../../../src-main/core/node/founding-snapshot.ts';
import { requiredLevelOf } from '../../../../src-main/core/state-machine/command-table.ts';
import { levelToRaiseTo } from '../../../../src-main/core/node/level-gate.ts';
import { createNode } from '../../../../src-main/core/node/node.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { added, flag, requiredLevelIn } from '../../../../src-main/core/state-machine/schema.ts';
import { takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { createState } from '../../../../src-main/core/state-machine/state.ts';
import { firstJobLogLevel, level39, level40, level41 } from '../../../released-levels.ts';
import { capacity, Log, spec } from '../state-machine/harness.ts';
import { admins, Cluster } from './cluster.ts';

const urgent = (submitter: NodeId): Command => ({
  type: 'job-submitted',
  submitter,
  spec: spec({ priority: 'high' }),
  taskCount: 1,
  manifest: contentHash('ab'.repeat(32)),
  signature: 'ab'.repeat(64),
});

/**
 * Three voters of a swarm founded by an older version. Each reports its supported feature level when it opens a
 * session.
 */
class Swarm extends Cluster {
  readonly #sequences = new Map<NodeId, number>();

  constructor(
    programs: { readonly supports?: readonly number[]; readonly learners?: number; readonly level?: number } = {},
  ) {
    super([300, 200, 100], programs.learners ?? 0, {
      level: programs.level ?? level40,
      supports: programs.supports ?? [],
    });
  }

  ask(node: NodeId, command: Command): number {
    const sequence = (this.#sequences.get(node) ?? 0) + 1;
    this.#sequences.set(node, sequence);
    const request = { client: `${node}#i1.1`, sequence, answeredBelow: 1, command };
    this.input(node, { type: 'requested', requests: [request] });
    return sequence;
  }

  /** Opens a session, as a newly started node process on that machine would. */
  open(node: NodeId, supports: number, boot = 1): void {
    const session = sessionId(`${node}#i1.${boot}`);
    const program = { version: `0.${supports}`, supports };
    this.ask(node, {
      type: 'session-opened',
      session,
      node,
      name: `machine ${node}`,
      ttlMs: 600_000,
      capacity: capacity(1),
      program,
    });
    this.advance(1_000);
  }

  levels(): number[] {
    return this.ids.map((id) => this.at(id).state.levels.level);
  }
}

describe('a field that is gated by a bare level', () => {
  it('requires that level only when it is set, and is named in the error message', () => {
    const fields = { trace: added(1, flag, 7) };
    expect(requiredLevelIn<{ trace?: boolean | undefined }>(fields, { trace: true })).toEqual({
      level: 7,
      what: '“trace”',
    });
    expect(requiredLevelIn<{ trace?: boolean | undefined }>(fields, {})).toBeNull();
  });
});

describe('the signature of a job', () => {
  it('is mandatory in entries since Skein 0.2', () => {
    const log = new Log();
    const job = { submitter: nodeId('a'), spec: spec(), taskCount: 1, manifest: contentHash('ab'.repeat(32)) };
    const unsigned = { type: 'job-submitted', ...job } as const;
    const signed = { ...unsigned, signature: 'ab'.repeat(64) };
    expect(log.do(unsigned).type).toBe('job-accepted');
    log.state.levels.initialize(firstJobLogLevel);
    expect(log.do(unsigned)).toMatchObject({ type: 'refused', failure: { code: 'precondition-failed' } });
    expect(log.do(signed).type).toBe('job-accepted');
  });
});

describe('the feature level of a swarm', () => {
  it('is the level of the founder in a new swarm', () => {
    const { state } = foundingSnapshot({ node: nodeId('a'), incarnation: 'i1' }, 100);
    expect(JSON.parse(state.toString())).toMatchObject({ levels: { level: level41, machines: [] } });
  });

  it('rises once every member, voter or not, has reported support for a higher one', () => {
    const swarm = new Swarm({ learners: 1 });
    const coordinator = swarm.settle();
    for (const id of swarm.ids.slice(0, 3)) swarm.open(id, level41);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([level40, level40, level40, level40]);
    const [learner] = swarm.ids.slice(3);
    if (learner === undefined) throw new Error('no learner');
    swarm.open(learner, level41);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([level41, level41, level41, level41]);
    expect(swarm.events(coordinator, 'applied').flatMap(({ events }) => events)).toContainEqual({
      type: 'level-raised',
      level: level41,
    });
  });

  it('does not wait for a machine that is no longer a member', () => {
    const swarm = new Swarm({ learners: 1 });
    swarm.settle();
    const [a, b, c] = swarm.ids;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three voters');
    for (const id of [a, b, c]) swarm.open(id, level41);
    for (const id of [a, b, c]) swarm.input(id, { type: 'members-changed', members: admins(a, b, c) });
    swarm.advance(5_000);
    expect(swarm.levels().slice(0, 3)).toEqual([level41, level41, level41]);
  });

  it('stays while one machine runs an older version, and rises when that machine is updated', () => {
    const swarm = new Swarm();
    swarm.settle();
    const [a, b, c] = swarm.ids;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three voters');
    swarm.open(a, level41);
    swarm.open(b, level40);
    swarm.open(c, level41);
    swarm.advance(10_000);
    expect(swarm.levels()).toEqual([level40, level40, level40]);
    swarm.open(b, level41, 2);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([level41, level41, level41]);
  });

  it('is raised no higher than the coordinator itself supports', () => {
    const swarm = new Swarm();
    swarm.settle();
    for (const id of swarm.ids) swarm.open(id, supportedLevel + 1);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual(swarm.ids.map(() => supportedLevel));
  });
});

describe('a swarm below the base level', () => {
  const nodesOf = (swarm: Swarm) => swarm.ids as [NodeId, NodeId, NodeId];
  function stop(swarm: Swarm, node: NodeId): void {
    swarm.ask(node, { type: 'session-closed', session: sessionId(`${node}#i1.1`) });
    swarm.advance(1_000);
    for (const other of swarm.others(node)) swarm.input(other, { type: 'peer-disconnected', peer: node });
  }
  const raises = (swarm: Swarm) =>
    swarm.events(swarm.ids[0]!, 'applied').filter(({ request }) => request?.command.type === 'level-raised');

  /** Two updated machines, and a third that runs Skein 0.7. */
  function withOldMachine(): Swarm {
    const swarm = new Swarm({ level: level39 });
    swarm.settle();
    for (const [at, id] of swarm.ids.entries()) swarm.open(id, at < 2 ? level41 : level39);
    swarm.advance(10_000);
    return swarm;
  }

  it('stays there while an old machine runs, without proposing a raise', () => {
    const swarm = withOldMachine();
    expect([swarm.levels()[0], raises(swarm)]).toEqual([level39, []]);
  });

  it('is raised to the base level, and no further, once the old machine is absent', () => {
    const swarm = withOldMachine();
    stop(swarm, nodesOf(swarm)[2]);
    swarm.advance(20_000);
    expect([swarm.levels()[0], raises(swarm).length]).toEqual([level40, 1]);
  });

  it.each([
    [['a', 'b', 'c'], null],
    [['a', 'b'], null],
    [['a'], level40],
  ])('whose voters are %j, of which only a is updated and running, is raised to %s', (voters, level) => {
    const state = createState();
    state.levels.initialize(level39);
    const members = new Set(['a', 'b', 'c'].map(nodeId));
    for (const node of members)
      state.levels.record(node, node, { version: '', supports: node === 'a' ? level41 : level39 }, () => true);
    const config = { voters: voters.map((node) => ({ node })) } as never;
    expect(levelToRaiseTo({ state, members, config, connected: new Set() }, level41)).toBe(level);
  });

  it('refuses a command of the base level on the requesting node, naming the old machine', () => {
    const swarm = withOldMachine();
    const [a] = nodesOf(swarm);
    const sequence = swarm.ask(a, urgent(a));
    const [refused] = swarm.events(a, 'request-refused');
    expect(refused).toMatchObject({ sequence, failure: { code: 'unsupported-version' } });
    expect(english(refused?.failure.message)).toBe('This needs an update of Skein on machine node-c.');
    expect(swarm.at(a).outstandingCount).toBe(0);
  });

  it.each([
    { type: 'lock-force-released', name: 'disk', expectedToken: 1, by: 'me', reason: '' },
    { type: 'job-lock-queued', job: 1, queued: false },
  ])('still takes $type, which frees a lock', (command) => {
    expect(requiredLevelOf(command as Command).level).toBeLessThanOrEqual(level39);
  });

  it('lets the old machine go on under an updated coordinator', () => {
    const swarm = withOldMachine();
    const coordinator = swarm.settle();
    const [, , old] = nodesOf(swarm);
    const request = { client: `${old}#i1.9`, sequence: 1, answeredBelow: 1, command: urgent(old) };
    swarm.input(coordinator, { type: 'received', from: old, message: { type: 'propose', requests: [request] } });
    swarm.advance(2_000);
    expect([...swarm.at(coordinator).state.tasks.jobs()]).toHaveLength(1);
  });
});

it('the coordinator refuses a command that needs a level above the swarm’s', () => {
  const swarm = new Swarm();
  const coordinator = swarm.settle();
  const other = swarm.others(coordinator)[0]!;
  const said: unknown[] = [];
  swarm.shouldDeliver = ({ message }) => {
    if (message.type === 'propose-refused') said.push(message.failure.code);
    return true;
  };
  const command = { ...urgent(other), spec: spec({ assign: 'balanced' }) } as Command;
  const request = { client: `${other}#i1.9`, sequence: 1, answeredBelow: 1, command };
  swarm.input(coordinator, { type: 'received', from: other, message: { type: 'propose', requests: [request] } });
  swarm.advance(2_000);
  expect(said).toEqual(['unsupported-version']);
  expect([...swarm.at(coordinator).state.tasks.jobs()]).toEqual([]);
});

describe('a machine whose version is too old', () => {
  /** `node-c` reported support for level 40 and was then started with an older version. */
  const downgraded = (): Swarm => {
    const swarm = new Swarm({ supports: [level41, level41, level40] });
    swarm.settle();
    for (const id of swarm.ids) swarm.open(id, level41);
    swarm.advance(5_000);
    return swarm;
  };
  const old = nodeId('node-c');

  it('stops when the level is raised, reports that once, and sends nothing more', () => {
    const swarm = downgraded();
    expect(swarm.at(old).outdated).toEqual({ level: level41, supports: level40 });
    expect(swarm.events(old, 'outdated')).toHaveLength(1);
    expect(swarm.at(old).role).toBe('learner');
    const silent: NodeId[] = [];
    swarm.shouldDeliver = ({ from }) => {
      silent.push(from);
      return true;
    };
    swarm.advance(10_000);
    expect(silent).not.toContain(old);
    expect(swarm.levels().slice(0, 2)).toEqual([level41, level41]);
  });

  it('stops at the first heartbeat of a coordinator, however far behind its log is', () => {
    const swarm = new Swarm({ supports: [level41, level41, level40] });
    const coordinator = swarm.settle();
    swarm.shouldDeliver = ({ to, message }) => to !== old || message.type === 'heartbeat';
    for (const id of swarm.ids) swarm.open(id, level41);
    swarm.advance(5_000);
    expect(swarm.at(coordinator).state.levels.level).toBe(level41);
    expect(swarm.at(old).committed).toBeLessThan(swarm.at(coordinator).committed);
    expect(swarm.at(old).outdated).toEqual({ level: level41, supports: level40 });
  });

  it('persists nothing in the step in which it stops, so data it cannot fully read is not stored', () => {
    const state = createState();
    state.levels.initialize(level41);
    const machine = createNode({
      self: { node: old, incarnation: 'i1' },
      recovered: { snapshot: null, facts: [] },
      seed: 1,
      members: admins(nodeId('node-a'), old),
      supports: level40,
      wall: () => 0 as never,
    });
    const founding = foundingSnapshot({ node: nodeId('node-a'), incarnation: 'i1' }, 100, level40);
    const text = takeSnapshot(state);
    machine.step(instant(0), { type: 'started' });
    const effects = machine.step(instant(1), {
      type: 'received',
      from: nodeId('node-a'),
      message: {
        type: 'snapshot-part',
        slot: 9 as never,
        config: founding.config,
        chain: null,
        offsetChars: 0,
        totalChars: text.length,
        text,
      },
    });
    expect(effects.flatMap((effect) => (effect.type === 'emit' ? effect.event.type : effect.type))).toEqual([
      'outdated',
    ]);
    expect(machine.durableRecords().filter(({ type }) => type === 'learned')).toEqual([]);
  });

  it('detects this from its disk at the next start, and resumes with a newer version', () => {
    const state = createState();
    state.levels.initialize(level41);
    const founding = foundingSnapshot({ node: old, incarnation: 'i1' }, 100);
    const recovered = { snapshot: { ...founding, state: takeSnapshot(state) }, facts: [] };
    const start = (supports: number): string[] => {
      const machine = createNode({
        self: { node: old, incarnation: 'i1' },
        recovered,
        seed: 1,
        members: admins(old),
        supports,
        wall: () => 0 as never,
      });
      const effects = machine.step(instant(0), { type: 'started' });
      return effects.flatMap((effect) => (effect.type === 'emit' ? effect.event.type : effect.type));
    };
    expect(start(level40)).toEqual(['outdated']);
    expect(start(level41)).not.toContain('outdated');
  });
});
