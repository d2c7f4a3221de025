import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Result } from '../../shared/domain/failure.ts';
import { wallTime } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { createIdentity } from '../../src-main/adapters/libp2p/identity.ts';
import type { Identity } from '../../src-main/adapters/libp2p/identity.ts';
import { SimulatedCable } from '../../src-main/adapters/libp2p/simulated-cable.ts';
import { createSkeinNetwork } from '../../src-main/adapters/libp2p/network.ts';
import type { SkeinNetwork } from '../../src-main/adapters/libp2p/network.ts';
import type { Logger } from '../../src-main/ports/logger.ts';
import { decodeMembership } from '../../src-main/swarm/membership-set.ts';
import type { MembershipSet } from '../../src-main/swarm/membership-set.ts';
import { foundSwarm } from '../../src-main/swarm/membership-file.ts';

export const quiet: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

export interface TestMember {
  readonly identity: Identity;
  readonly membership: MembershipSet;
  readonly home: string;
  readonly network: SkeinNetwork;
  readonly cable: SimulatedCable;
}

/** Returns the value of a result, or throws if it is a failure. */
export function must<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new Error(`${result.failure.code}: ${english(result.failure.message)}`);
  return result.value;
}

/** Polls until the condition holds, and throws after `timeoutMs`. */
export async function until(condition: () => boolean, what: string, timeoutMs = 10_000): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`not within ${String(timeoutMs)} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** The libp2p networks and folders of one test. `stop` removes them all. */
export class TestSwarm {
  readonly members: TestMember[] = [];
  readonly #homes: string[] = [];

  async identities(count: number): Promise<readonly [Identity, ...Identity[]]> {
    const made = await Promise.all(Array.from({ length: count }, createIdentity));
    // Sorted by id, so that a test knows which side opens streams.
    const [first, ...rest] = made.sort((left, right) => (left.id < right.id ? -1 : 1));
    if (first === undefined) throw new Error('a swarm needs a founder');
    return [first, ...rest];
  }

  /** Returns a membership set that contains all these identities, with the first as founder. */
  createMembership(identities: readonly [Identity, ...Identity[]]): MembershipSet {
    const [founder, ...others] = identities;
    const set = must(foundSwarm(founder, { name: 'home', founderName: 'founder', now: wallTime(1_000) }));
    for (const [index, { id }] of others.entries()) {
      must(set.grant(founder, { member: id, name: `machine ${String(index)}`, role: 'worker', now: wallTime(2_000) }));
    }
    return set;
  }

  async add(
    identity: Identity,
    membership: MembershipSet,
    options: { readonly port?: number; readonly home?: string; readonly listenHost?: string } = {},
  ): Promise<TestMember> {
    const home = options.home ?? (await mkdtemp(join(tmpdir(), 'skein-net-')));
    this.#homes.push(home);
    // Each machine gets its own copy, or they would agree without using the network.
    const own = must(decodeMembership(membership.encode()));
    const cable = new SimulatedCable();
    const network = createSkeinNetwork({
      home,
      identity,
      membership: own,
      listenHost: options.listenHost ?? '127.0.0.1',
      mdns: false,
      topics: ['news', 'load'],
      resumableServices: ['resumable'],
      logger: quiet,
      cable,
      ...(options.port === undefined ? {} : { port: options.port }),
    });
    const member = { identity, membership: own, home, network, cable };
    this.members.push(member);
    return member;
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map(({ network }) => network.stop()));
    await Promise.all(this.#homes.map((home) => rm(home, { recursive: true, force: true })));
  }
}

/** Two machines of one swarm, running and connected. */
export async function connectedPair(swarm: TestSwarm): Promise<readonly [TestMember, TestMember]> {
  const identities = await swarm.identities(2);
  const set = swarm.createMembership(identities);
  for (const identity of identities) await swarm.add(identity, set);
  for (const { network } of swarm.members) must(await network.start());
  const [first, second] = swarm.members;
  if (first === undefined || second === undefined) throw new Error('two machines');
  must(await second.network.connect(first.network.addresses()[0] ?? ''));
  await until(() => swarm.members.every(({ network }) => network.transport.connected().length === 1), 'both connected');
  return [first, second];
}
