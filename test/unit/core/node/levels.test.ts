import { describe, expect, it } from 'vitest';
import { contentHash, nodeId, queueName, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { tasksPerJobMax } from '../../../../src-main/core/machine/limits.ts';
import { foundingSnapshot } from '../../../../src-main/core/node/founding-snapshot.ts';
import { createNode } from '../../../../src-main/core/node/node.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { requiredLevelOf } from '../../../../src-main/core/state-machine/command-table.ts';
import { added, flag, requiredLevelIn } from '../../../../src-main/core/state-machine/schema.ts';
import type { NewMessage } from '../../../../src-main/core/queues/commands.ts';
import { takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { createState } from '../../../../src-main/core/state-machine/state.ts';
import { firstJobLogLevel, level32, level40 } from '../../../released-levels.ts';
import { capacity, Log, spec } from '../state-machine/harness.ts';
import { admins, Cluster } from './cluster.ts';

const urgent = (submitter: NodeId): Command => ({
  type: 'job-submitted',
  submitter,
  spec: spec({ priority: 'high' }),
  taskCount: 1,
  manifest: contentHash('ab'.repeat(32)),
});

/**
 * Three voters of a swarm founded by an older version. Each reports its supported feature level when it opens a
 * session.
 */
class Swarm extends Cluster {
  readonly #sequences = new Map<NodeId, number>();

  constructor(programs: { readonly supports?: readonly number[]; readonly learners?: number } = {}) {
    super([300, 200, 100], programs.learners ?? 0, { level: 1, supports: programs.supports ?? [] });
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

describe('a job for one of several machines', () => {
  it('requires the level of Skein 0.2', () => {
    const command = urgent(nodeId('a'));
    if (command.type !== 'job-submitted') throw new Error('no job');
    expect(requiredLevelOf({ ...command, spec: spec({ among: [nodeId('a')] }) }).level).toBe(19);
    expect(requiredLevelOf(command).level).toBe(3);
  });
});

describe('a command that uses several features unknown to older versions', () => {
  it('requires the level of the newest feature, wherever in the command it is', () => {
    const job = urgent(nodeId('a'));
    if (job.type !== 'job-submitted') throw new Error('no job');
    const long = { ...job, taskCount: tasksPerJobMax + 1 };
    expect(requiredLevelOf(long).level).toBe(level32);
    expect(requiredLevelOf({ ...long, spec: spec({ outputs: ['*.png'] }) }).level).toBe(level32);
    expect(requiredLevelOf({ ...long, spec: spec({ policy: 'pack' }) }).level).toBe(level32);

    const plain = { body: 'x', priority: 0, key: '', retries: 0, delayMs: 0 };
    const large = { ...plain, large: { hash: contentHash('ab'.repeat(32)), bytes: 1, ticket: 't', at: [nodeId('a')] } };
    const shared = { ...plain, large: { ...large.large, from: 0 } };
    const put = (messages: readonly NewMessage[]) =>
      requiredLevelOf({ type: 'messages-put', queue: queueName('work'), by: nodeId('a'), messages }).level;
    expect([put([plain]), put([plain, large, shared]), put([shared, large])]).toEqual([level32, level32, level32]);
  });
});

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
  it('requires the level of Skein 0.2, and is mandatory from that level on', () => {
    const log = new Log();
    const job = { submitter: nodeId('a'), spec: spec(), taskCount: 1, manifest: contentHash('ab'.repeat(32)) };
    const unsigned = { type: 'job-submitted', ...job } as const;
    const signed = { ...unsigned, signature: 'ab'.repeat(64) };
    expect([requiredLevelOf(unsigned).level, requiredLevelOf(signed).level]).toEqual([1, firstJobLogLevel]);
    // The newest feature in the command determines the level.
    expect(requiredLevelOf({ ...signed, spec: spec({ private: true }) }).level).toBe(firstJobLogLevel);
    expect(requiredLevelOf({ ...signed, lacking: [nodeId('a')] }).level).toBe(firstJobLogLevel);
    expect(log.do(unsigned).type).toBe('job-accepted');
    log.state.levels.initialize(firstJobLogLevel);
    expect(log.do(unsigned)).toMatchObject({ type: 'refused', failure: { code: 'precondition-failed' } });
    expect(log.do(signed).type).toBe('job-accepted');
  });
});

describe('the feature level of a swarm', () => {
  it('is the level of the founder in a new swarm', () => {
    const { state } = foundingSnapshot({ node: nodeId('a'), incarnation: 'i1' }, 100);
    expect(JSON.parse(state.toString())).toMatchObject({ levels: { level: level40, machines: [] } });
  });

  it('rises once every member, voter or not, has reported support for a higher one', () => {
    const swarm = new Swarm({ learners: 1 });
    const coordinator = swarm.settle();
    for (const id of swarm.ids.slice(0, 3)) swarm.open(id, 3);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([1, 1, 1, 1]);
    const [learner] = swarm.ids.slice(3);
    if (learner === undefined) throw new Error('no learner');
    swarm.open(learner, 2);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([2, 2, 2, 2]);
    expect(swarm.events(coordinator, 'applied').flatMap(({ events }) => events)).toContainEqual({
      type: 'level-raised',
      level: 2,
    });
  });

  it('does not wait for a machine that is no longer a member', () => {
    const swarm = new Swarm({ learners: 1 });
    swarm.settle();
    const [a, b, c] = swarm.ids;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three voters');
    for (const id of [a, b, c]) swarm.open(id, 3);
    for (const id of [a, b, c]) swarm.input(id, { type: 'members-changed', members: admins(a, b, c) });
    swarm.advance(5_000);
    expect(swarm.levels().slice(0, 3)).toEqual([3, 3, 3]);
  });

  it('stays while one machine runs an older version, and rises when that machine is updated', () => {
    const swarm = new Swarm();
    swarm.settle();
    const [a, b, c] = swarm.ids;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three voters');
    swarm.open(a, 2);
    swarm.open(b, 1);
    swarm.open(c, 2);
    swarm.advance(10_000);
    expect(swarm.levels()).toEqual([1, 1, 1]);
    swarm.open(b, 2, 2);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual([2, 2, 2]);
  });

  it('is raised no higher than the coordinator itself supports', () => {
    const swarm = new Swarm();
    swarm.settle();
    for (const id of swarm.ids) swarm.open(id, supportedLevel + 1);
    swarm.advance(5_000);
    expect(swarm.levels()).toEqual(swarm.ids.map(() => supportedLevel));
  });
});

describe('a command above the feature level', () => {
  it('is refused on the requesting node, naming the machines that hold the level back', () => {
    const swarm = new Swarm();
    swarm.settle();
    const [a, b, c] = swarm.ids;
    if (a === undefined || b === undefined || c === undefined) throw new Error('three voters');
    swarm.open(a, 2);
    swarm.open(b, 1);
    const sequence = swarm.ask(c, urgent(c));
    const [refused] = swarm.events(c, 'request-refused');
    expect(refused).toMatchObject({ sequence, failure: { code: 'unsupported-version' } });
    expect(english(refused?.failure.message)).toContain('machine node-b, node-c');
    expect(swarm.at(c).outstandingCount).toBe(0);
  });

  it('is also refused by the coordinator, with a reason, and accepted once the level allows it', () => {
    const swarm = new Swarm();
    const coordinator = swarm.settle();
    const [other] = swarm.others(coordinator);
    if (other === undefined) throw new Error('nobody else');
    const said: unknown[] = [];
    swarm.shouldDeliver = ({ message }) => {
      if (message.type === 'propose-refused') said.push(message.failure.code);
      return true;
    };
    const request = { client: `${other}#i1.9`, sequence: 1, answeredBelow: 1, command: urgent(other) };
    const propose = { type: 'propose', requests: [request] } as const;
    swarm.input(coordinator, { type: 'received', from: other, message: propose });
    swarm.advance(2_000);
    expect(said).toEqual(['unsupported-version']);
    expect([...swarm.at(coordinator).state.tasks.jobs()]).toEqual([]);
    for (const id of swarm.ids) swarm.open(id, 3);
    swarm.advance(3_000);
    swarm.input(coordinator, { type: 'received', from: other, message: propose });
    swarm.advance(2_000);
    expect([...swarm.at(coordinator).state.tasks.jobs()]).toHaveLength(1);
  });
});

describe('a machine whose version is too old', () => {
  /** `node-c` reported support for level 2 and was then started with an older version. */
  const downgraded = (): Swarm => {
    const swarm = new Swarm({ supports: [2, 2, 1] });
    swarm.settle();
    for (const id of swarm.ids) swarm.open(id, 3);
    swarm.advance(5_000);
    return swarm;
  };
  const old = nodeId('node-c');

  it('stops when the level is raised, reports that once, and sends nothing more', () => {
    const swarm = downgraded();
    expect(swarm.at(old).outdated).toEqual({ level: 2, supports: 1 });
    expect(swarm.events(old, 'outdated')).toHaveLength(1);
    expect(swarm.at(old).role).toBe('learner');
    const silent: NodeId[] = [];
    swarm.shouldDeliver = ({ from }) => {
      silent.push(from);
      return true;
    };
    swarm.advance(10_000);
    expect(silent).not.toContain(old);
    expect(swarm.levels().slice(0, 2)).toEqual([2, 2]);
  });

  it('stops at the first heartbeat of a coordinator, however far behind its log is', () => {
    const swarm = new Swarm({ supports: [2, 2, 1] });
    const coordinator = swarm.settle();
    swarm.shouldDeliver = ({ to, message }) => to !== old || message.type === 'heartbeat';
    for (const id of swarm.ids) swarm.open(id, 3);
    swarm.advance(5_000);
    expect(swarm.at(coordinator).state.levels.level).toBe(2);
    expect(swarm.at(old).committed).toBeLessThan(swarm.at(coordinator).committed);
    expect(swarm.at(old).outdated).toEqual({ level: 2, supports: 1 });
  });

  it('persists nothing in the step in which it stops, so data it cannot fully read is not stored', () => {
    const state = createState();
    state.levels.initialize(2);
    const machine = createNode({
      self: { node: old, incarnation: 'i1' },
      recovered: { snapshot: null, facts: [] },
      seed: 1,
      members: admins(nodeId('node-a'), old),
      supports: 1,
      wall: () => 0 as never,
    });
    const founding = foundingSnapshot({ node: nodeId('node-a'), incarnation: 'i1' }, 100, 1);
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
    state.levels.initialize(2);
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
    expect(start(1)).toEqual(['outdated']);
    expect(start(2)).not.toContain('outdated');
  });
});
