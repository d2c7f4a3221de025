import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { slot, wallTime, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import { english } from '../../../../shared/language/message.ts';
import type { NodeInput } from '../../../../src-main/core/node/messages.ts';
import type { VoterConfig } from '../../../../src-main/core/paxos/voters.ts';
import { createState } from '../../../../src-main/core/state-machine/state.ts';
import { QuorumRecovery } from '../../../../src-main/services/recovery/quorum-recovery.ts';
import { RecoveryOrderStore } from '../../../../src-main/services/recovery/recovery-order-store.ts';
import { describeLostVotes } from '../../../../src-main/services/recovery/recovery-view.ts';
import { decodeMembership, type MembershipSet } from '../../../../src-main/swarm/membership-set.ts';
import type { SignedOrder } from '../../../../src-main/swarm/recovery-order.ts';
import type { Signer } from '../../../../src-main/swarm/signature.ts';
import { foundSwarm } from '../../../../src-main/swarm/membership-file.ts';
import { createSigner } from '../../swarm/signers.ts';
import { ManualClock, silentLogger } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';

export const incarnationOf = (node: NodeId): string => `i-${node.slice(-4)}`;

export interface RecoveryTestMachine {
  readonly id: NodeId;
  readonly signer: Signer;
  readonly membership: MembershipSet;
  readonly clock: ManualClock;
  readonly inputs: NodeInput[];
  readonly news: SignedOrder[];
  recovery: QuorumRecovery;
  /** Restarts the machine's process on the same disk. */
  restart(): Promise<void>;
}

/**
 * A swarm for recovery tests, in which the first three machines vote and each has its own clock, disk and membership
 * list. Epochs are promised and opened instantly; everything else is the real code.
 */
export class RecoveryTestSwarm {
  readonly #folder: string;
  readonly #signers: ReadonlyMap<string, Signer>;
  readonly #founded: MembershipSet;
  readonly #machines = new Map<string, RecoveryTestMachine>();
  readonly wire = new StreamSwitch();
  /** Machines whose disk is no longer the one that holds their votes. */
  readonly renewed = new Set<NodeId>();
  config: VoterConfig;
  coordinator: NodeId | null = null;

  private constructor(folder: string, signers: ReadonlyMap<string, Signer>, founded: MembershipSet) {
    this.#folder = folder;
    this.#signers = signers;
    this.#founded = founded;
    const voters = [...signers.values()]
      .slice(0, 3)
      .map(({ id }) => ({ node: id, incarnation: incarnationOf(id), rank: 100 }));
    this.config = { epoch: 0, id: 4, firstSlot: slot(40), voters, cuts: [] };
  }

  /** The first machine founds the swarm and must be an admin. */
  static async found(roles: Readonly<Record<string, Role>>): Promise<RecoveryTestSwarm> {
    const signers = new Map(Object.keys(roles).map((name) => [name, createSigner()]));
    const [[founderName, founder] = []] = signers;
    if (founder === undefined || founderName === undefined) throw new Error('somebody must found the swarm');
    const founded = foundSwarm(founder, { name: 'home', founderName, now: wallTime(1) });
    if (!founded.ok) throw new Error(english(founded.failure.message));
    for (const [name, { id }] of [...signers].slice(1))
      founded.value.grant(founder, { member: id, name, role: roles[name] ?? 'worker', now: wallTime(2) });
    const folder = await mkdtemp(join(tmpdir(), 'skein-household-'));
    const household = new RecoveryTestSwarm(folder, signers, founded.value);
    for (const name of signers.keys()) await household.#start(name);
    return household;
  }

  of(name: string): RecoveryTestMachine {
    const machine = this.#machines.get(name);
    if (machine === undefined) throw new Error(`there is no ${name}`);
    return machine;
  }

  /** What the status of this machine says about voters that cannot vote; null if nothing. */
  adviceOf(name: string): string | null {
    const { id: self, membership, recovery } = this.of(name);
    const links = [...this.#signers.values()].map(({ id }) => ({ id, connected: !this.wire.cut.has(id) }));
    const replica = { status: () => ({ config: this.config }) };
    return english(
      describeLostVotes({ self, membership, recovery, replica, network: { peers: () => links } } as never),
    );
  }

  /** Makes these machines unreachable, and leaves the others without a coordinator. */
  disconnect(...names: readonly string[]): void {
    this.coordinator = null;
    for (const name of names) this.wire.cut.add(this.of(name).id);
  }

  reconnect(...names: readonly string[]): void {
    for (const name of names) this.wire.cut.delete(this.of(name).id);
  }

  /** Simulates a majority committing an entry that every machine applies. */
  decide(): void {
    this.coordinator = this.config.voters[0]?.node ?? null;
    for (const { recovery } of this.#machines.values()) {
      const result = { type: 'done' } as const;
      recovery.onEvent({ type: 'applied', slot: slot(50), request: null, result, events: [] });
    }
  }

  async dispose(): Promise<void> {
    for (const { recovery } of this.#machines.values()) await recovery.stop();
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  async #start(name: string): Promise<void> {
    const signer = this.#signers.get(name);
    const copy = decodeMembership(this.#founded.encode());
    if (signer === undefined || !copy.ok) throw new Error(`${name} cannot start`);
    const base = {
      id: signer.id,
      signer,
      membership: copy.value,
      clock: new ManualClock(),
      inputs: [] as NodeInput[],
      news: [] as SignedOrder[],
    };
    const promised: { epoch: number; to: NodeId | null } = { epoch: 0, to: null };
    const run = async (): Promise<QuorumRecovery> => {
      const recovery = new QuorumRecovery({
        signer,
        membership: base.membership,
        replica: {
          status: () => ({ config: this.config, coordinator: this.coordinator }),
          state: createState,
        } as never,
        orders: await RecoveryOrderStore.open({
          home: join(this.#folder, name),
          membership: base.membership,
          voters: () => this.config.voters.map(({ node }) => node),
          clock: base.clock,
          logger: silentLogger,
          onOrderChanged: (order) => base.news.push(order),
        }),
        rpc: this.wire.rpcOf(signer.id),
        clock: base.clock,
        logger: silentLogger,
        connected: () =>
          [...this.#signers.values()].map(({ id }) => id).filter((id) => id !== signer.id && !this.wire.cut.has(id)),
        advance: () => ({
          incarnation: `${incarnationOf(signer.id)}${this.renewed.has(signer.id) ? ' anew' : ''}`,
          config: this.config,
          promised: null,
          epochPromised: Math.max(promised.epoch, this.config.epoch),
          epochPromisedTo: promised.to,
          committed: slot(50),
          votedThrough: slot(50),
        }),
        setAside: () => [],
        changed: () => undefined,
        input: (input) => {
          base.inputs.push(input);
          if (input.type === 'promise-epoch') Object.assign(promised, { epoch: input.epoch, to: input.to });
          if (input.type !== 'open-epoch') return;
          this.config = { ...this.config, epoch: input.epoch, voters: input.voters };
          this.coordinator = signer.id;
        },
      });
      recovery.start();
      return recovery;
    };
    const machine: RecoveryTestMachine = {
      ...base,
      recovery: await run(),
      restart: async () => {
        await machine.recovery.stop();
        machine.recovery = await run();
      },
    };
    this.#machines.set(name, machine);
  }
}
