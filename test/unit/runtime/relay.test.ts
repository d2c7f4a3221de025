import { describe, expect, it } from 'vitest';
import { nodeId, sessionId, slot, type NodeId } from '../../../shared/domain/ids.ts';
import { relayLevel, tallyLevel } from '../../../src-main/core/levels/feature-levels.ts';
import type { Passable, RelayMessage } from '../../../src-main/wire/relayed.ts';
import { put } from '../core/node/cluster.ts';
import { DrivenSwarm, type Packet } from './driven-swarm.ts';

const roundMs = 4_200;
const [relay, otherVoter, member, otherMember] = [0, 1, 5, 6].map((index) => nodeId(`node-${index}`)) as [
  NodeId,
  NodeId,
  NodeId,
  NodeId,
];

/** Packets that each machine sends and gets in one round of the crowd, over ten rounds. */
function packetsPerRound(swarm: DrivenSwarm): (id: NodeId) => number {
  const counts = new Map<NodeId, number>();
  swarm.passes = ({ from, to }) => {
    for (const id of [from, to]) counts.set(id, (counts.get(id) ?? 0) + 1);
    return true;
  };
  swarm.pass(10 * roundMs);
  return (id) => (counts.get(id) ?? 0) / 10;
}

/** No lease has aged beyond two rounds and the coordinator's patience, and nobody has missed the coordinator. */
function expectUndisturbed(swarm: DrivenSwarm, ids = swarm.ids): void {
  expect(Math.max(...ids.map((id) => swarm.at(id).oldestLeaseMs))).toBeLessThan(2 * roundMs + 500);
  expect(ids.flatMap((id) => swarm.at(id).events.filter(({ type }) => type === 'coordinator-changed'))).toEqual([]);
}

const has = ({ messages }: Packet, type: string): boolean => messages.some((message) => message.type === type);
const isBetween = ({ from, to }: Packet, ...pair: NodeId[]): boolean => pair.includes(from) && pair.includes(to);

describe('a calm crowd', () => {
  it('costs the coordinator as many packets whether it is of 8 machines or of 45, and each other voter its share', () => {
    const [small, large] = [new DrivenSwarm(13), new DrivenSwarm(50)];
    const [few, many] = [packetsPerRound(small), packetsPerRound(large)];
    expect(many(large.coordinator)).toBe(few(small.coordinator));
    expect(many(relay) - few(relay)).toBe(2 * (12 - 2));
    expect(large.crowd.map(many)).toEqual(large.crowd.map(() => 2));
    expectUndisturbed(large);
    expect(large.at(large.coordinator).node.progress.size).toBe(49);
    expect(large.at(large.coordinator).logged).toEqual([]);
  });

  it('is told directly as long as there may be programs that pass nothing on', () => {
    const swarm = new DrivenSwarm(13, relayLevel - 1);
    const packets: Packet[] = [];
    swarm.passes = (packet) => packets.push(packet) > 0;
    swarm.pass(2 * roundMs);
    expect(packets.filter((packet) => has(packet, 'pass-on'))).toEqual([]);
    expectUndisturbed(swarm);
  });

  /** The kinds of messages in each packet that one voter sends the coordinator in a round. */
  function saidByRelay(swarm: DrivenSwarm): string[] {
    const said: string[] = [];
    swarm.passes = (packet) => {
      if (packet.from === relay && packet.to === swarm.coordinator)
        said.push(packet.messages.map(({ type }) => type).join(' '));
      return true;
    };
    swarm.pass(roundMs);
    expectUndisturbed(swarm);
    return said;
  }

  it('answers in a tally, in one packet with its voter', () => {
    expect(saidByRelay(new DrivenSwarm(13))).toContain('heartbeat-ack tally');
  });

  it('answers in parcels as long as a coordinator may read no tally', () => {
    expect(saidByRelay(new DrivenSwarm(13, tallyLevel - 1))).toContain('heartbeat-ack passed-on');
  });

  it.each(['read', 'write'])('holds up no %s while voters wait for its answers', (kind) => {
    const swarm = new DrivenSwarm(13);
    const coordinator = swarm.at(swarm.coordinator);
    let isAwaited = false;
    swarm.passes = (packet) => {
      isAwaited ||= swarm.crowd.includes(packet.from);
      return !swarm.crowd.includes(packet.from);
    };
    while (!isAwaited) swarm.pass(1);
    coordinator.events.length = 0;
    if (kind === 'read') coordinator.read();
    else coordinator.ask(put(swarm.coordinator, 0).command);
    swarm.pass(10);
    expect(coordinator.events.map(({ type }) => type)).toContain(kind === 'read' ? 'read-ready' : 'applied');
  });

  it('is told directly and at once when somebody waits', () => {
    const swarm = new DrivenSwarm(13);
    swarm.passes = (packet) => !has(packet, 'passed-on');
    swarm.at(member).ask(put(member, 0).command);
    swarm.pass(120);
    const { committed } = swarm.at(swarm.coordinator).node;
    expect(swarm.at(member).node.state.kv.size).toBe(1);
    expect(swarm.crowd.map((id) => swarm.at(id).node.committed)).toEqual(swarm.crowd.map(() => committed));
  });

  it.each<[string, (packet: Packet, coordinator: NodeId) => boolean]>([
    ['hears nothing and says nothing', ({ from, to }) => from === relay || to === relay],
    ['does not reach one of its share', (packet) => isBetween(packet, relay, member)],
    ['does not hear their answers', (packet) => packet.to === relay && packet.from === member],
    ['is not heard with their answers', (packet, coordinator) => packet.to === coordinator && has(packet, 'tally')],
  ])('does not notice a voter that %s', (_, isLost) => {
    const swarm = new DrivenSwarm(13);
    const { coordinator } = swarm;
    let lost = 0;
    swarm.passes = (packet) => !isLost(packet, coordinator) || ++lost < 0;
    swarm.pass(10 * roundMs);
    expect(lost).toBeGreaterThanOrEqual(10);
    expectUndisturbed(swarm, swarm.crowd);
  });

  it('is named in the log where a voter does not reach it: at once, and then every ten minutes', () => {
    const swarm = new DrivenSwarm(13);
    swarm.passes = (packet) => !isBetween(packet, relay, member);
    swarm.pass(145 * roundMs);
    const message = 'no answer through a voter: told directly';
    expect(swarm.at(swarm.coordinator).logged).toEqual([
      { message, machines: [member], times: 1 },
      { message, machines: [member], times: 143 },
    ]);
  });

  it('does not wait for one of it that sleeps, nor is the rest told twice', () => {
    const swarm = new DrivenSwarm(20);
    const { coordinator } = swarm;
    const told = new Set<NodeId>();
    swarm.passes = ({ from, to }) => {
      if (from === coordinator && swarm.crowd.includes(to)) told.add(to);
      return from !== member && to !== member;
    };
    swarm.pass(3 * roundMs);
    expect([...told]).toEqual([member]);
    expectUndisturbed(
      swarm,
      swarm.ids.filter((id) => id !== member),
    );
  });

  it('keeps every lease trusted when the coordinator falls silent, at whichever moment', () => {
    for (let afterMs = 0; afterMs < roundMs; afterMs += 600) {
      const swarm = new DrivenSwarm(13);
      const { coordinator } = swarm;
      swarm.pass(afterMs);
      swarm.passes = ({ from, to }) => from !== coordinator && to !== coordinator;
      swarm.pass(20_000);
      const survivors = swarm.ids.filter((id) => id !== coordinator);
      expect(Math.max(...survivors.map((id) => swarm.at(id).oldestLeaseMs))).toBeLessThan(12_000);
    }
  });

  it('keeps no session alive for a machine that asks the coordinator in vain', () => {
    const swarm = new DrivenSwarm(13);
    const { coordinator } = swarm;
    const session = () => swarm.at(coordinator).node.state.sessions.ofNode(member);
    swarm.passes = (packet) => !isBetween(packet, coordinator, member);
    swarm.pass(30_000);
    expect(session()).not.toBeNull();
    swarm.at(member).ask(put(member, 0).command);
    swarm.pass(30_000);
    expect(session()).toBeNull();
  });
});

describe('what is said to be passed on', () => {
  /** Whether the coordinator acts on it: `otherMember` is cut off, so nothing else moves its session. */
  function isActedOn(by: NodeId, say: (renewal: number) => RelayMessage): boolean {
    const swarm = new DrivenSwarm(13);
    const { coordinator } = swarm;
    const session = () => swarm.at(coordinator).node.state.sessions.ofNode(otherMember);
    swarm.passes = ({ from }) => from !== otherMember;
    swarm.pass(roundMs);
    const renewal = session()?.renewal ?? 0;
    swarm.send({ from: by, to: coordinator, messages: [say(renewal + 1)] });
    swarm.pass(roundMs);
    return session()?.renewal !== renewal;
  }

  const session = sessionId(`${otherMember}#i1.1`);
  const asks = (command: ReturnType<typeof put>['command']): RelayMessage => ({
    type: 'passed-on',
    parcels: [
      { from: otherMember, messages: [{ type: 'propose', requests: [{ ...put(otherMember, 1_000), command }] }] },
    ],
  });
  const inParcel = (renewal: number): RelayMessage => asks({ type: 'session-renewed', session, renewal });
  const inTally = (renewal: number): RelayMessage => ({
    type: 'tally',
    ballot: { epoch: 0, config: 1, round: 1, rank: 100, voter: relay },
    beat: 1,
    committed: slot(1),
    lines: [{ client: session, sequence: 1_000, answeredBelow: 1, renewal }],
  });

  it.each(Object.entries({ parcel: inParcel, tally: inTally }))('is believed of a voter only, in a %s', (_, renews) => {
    expect([isActedOn(otherVoter, renews), isActedOn(member, renews)]).toEqual([true, false]);
  });

  it('asks for nothing but a renewal', () => {
    expect(isActedOn(otherVoter, () => asks({ type: 'session-closed', session }))).toBe(false);
  });

  it('is passed on for the coordinator only', () => {
    const swarm = new DrivenSwarm(13);
    const messages = [{ type: 'learn-reply', firstSlot: 1, entries: [], committed: 0 } as unknown as Passable];
    const packets: Packet[] = [];
    swarm.passes = (packet) => packets.push(packet) > 0;
    const passedOn = (from: NodeId): boolean => {
      swarm.send({ from, to: relay, messages: [{ type: 'pass-on', to: [otherMember], messages }] });
      swarm.pass(2);
      return packets.some((packet) => isBetween(packet, relay, otherMember));
    };
    expect([passedOn(member), passedOn(swarm.coordinator)]).toEqual([false, true]);
  });
});
