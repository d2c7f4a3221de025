import type { NodeId } from '../../../shared/domain/ids.ts';
import { majority } from '../../../src-main/core/machine/quorum.ts';
import type { NodeInput, NodeMessage } from '../../../src-main/core/node/messages.ts';
import type { VoterConfig } from '../../../src-main/core/paxos/voters.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { ReportViolation, Checker, NodeRun } from './checker.ts';

/** How long a coordinator may be unaware that a disk is lost, and still choose its machine as a voter. */
export const lossNoticedAfterMs = 10_000;

const voterKey = (node: NodeId, incarnation: string): string => `${node}/${incarnation}`;

/**
 * Checks M3: the identity of a lost state directory never promises or votes again. Checks M4: a machine that knows of
 * another's removal no longer acts on its messages. Also checks that there are always 1, 3 or 5 voters.
 */
export class ConfigurationChecker implements Checker {
  readonly name = 'configurations';
  readonly #fail: ReportViolation;
  /** Returns the members that a node starting now would be given. */
  readonly #membersNow: () => readonly NodeId[];
  readonly #knownMembers = new Map<NodeId, ReadonlySet<NodeId>>();
  readonly #now: () => number;
  /** Voters whose state directory was lost, with the time of the loss. */
  readonly #lost = new Map<string, number>();
  /** Voters whose machine was removed from the swarm, with the time. Such machines stop and rejoin under a new identity. */
  readonly #removed = new Map<string, number>();
  /** Configurations for which a stop-sign has been sent. They may have ended without any node knowing yet. */
  readonly #ending = new Set<number>();
  /** The nodes named by stop-signs of the newest configuration. Once a stop-sign is chosen, their disks are needed. */
  readonly #named = new Set<NodeId>();
  #newest: VoterConfig | null = null;
  /** Configurations whose stop-sign was sent just after a quorum of their disks was lost. */
  readonly #chosenTooLate = new Set<number>();
  /** Voters that have voted in the newest configuration, which means that their disks hold all earlier history. */
  readonly #votedInNewest = new Set<NodeId>();
  /** The previous configuration's voters, whose disks may hold the only copy of the earlier history. */
  #previousVoters: readonly NodeId[] = [];

  constructor(fail: ReportViolation, now: () => number, membersNow: () => readonly NodeId[]) {
    this.#fail = fail;
    this.#now = now;
    this.#membersNow = membersNow;
  }

  onBoot(run: NodeRun): void {
    this.#knownMembers.set(run.node, new Set(this.#membersNow()));
    this.#recordConfig(run);
  }

  onStep(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void {
    this.#recordConfig(run);
    if (input.type === 'members-changed') this.#knownMembers.set(run.node, new Set(input.members.map(({ id }) => id)));
    if (input.type !== 'received' || input.from === run.node) return;
    if (effects.length > 0 && this.#knownMembers.get(run.node)?.has(input.from) === false) {
      this.#fail('removed members', `${run.node} acts on ${input.message.type} of ${input.from}, which was removed`);
    }
  }

  onSent(run: NodeRun, message: NodeMessage): void {
    for (const entry of message.type === 'accept' ? message.entries : []) {
      if (message.type !== 'accept' || entry.type !== 'stop-sign') continue;
      this.#ending.add(message.ballot.config);
      for (const { node } of entry.voters) this.#named.add(node);
      if (this.#lostQuorum(entry.voters)?.every((at) => this.#now() - at <= lossNoticedAfterMs) === true)
        this.#chosenTooLate.add(message.ballot.config + 1);
    }
    if (message.type === 'accepted' && message.ballot.config === this.#newest?.id) this.#votedInNewest.add(run.node);
    const votes = message.type === 'promise' || message.type === 'accepted';
    if (votes && this.#lost.has(voterKey(run.node, run.incarnation))) {
      this.#fail('voter identity', `${run.node} votes as ${run.incarnation}, whose state directory was lost`);
    }
  }

  /**
   * Whether the current voters were chosen moments after a quorum of them lost their disks or were removed. No node
   * could have known, and the swarm is unavailable until an admin forces a new quorum. Safety is still required,
   * progress is not.
   */
  get hasLostQuorumUnavoidably(): boolean {
    const newest = this.#newest;
    return newest !== null && this.#chosenTooLate.has(newest.id) && this.#lostQuorum(newest.voters) !== null;
  }

  /** Returns the times at which these voters were lost, or null while a quorum of them remains. */
  #lostQuorum(voters: VoterConfig['voters']): readonly number[] | null {
    const lostAt = voters.flatMap(({ node, incarnation }) => {
      const name = voterKey(node, incarnation);
      return this.#removed.get(name) ?? this.#lost.get(name) ?? [];
    });
    return voters.length - lostAt.length < majority(voters.length) ? lostAt : null;
  }

  /** Records that a machine was removed from the swarm. The coordinator may not know yet when it chooses voters. */
  removed(node: NodeId, incarnation: string): void {
    this.#removed.set(voterKey(node, incarnation), this.#now());
  }

  /** Records that this incarnation's state directory was lost. */
  lost(node: NodeId, incarnation: string): void {
    this.#lost.set(voterKey(node, incarnation), this.#now());
  }

  /**
   * Returns the voters that matter, and how many more may be lost permanently with a quorum left. None may be lost
   * during a reconfiguration, which lasts until a quorum of the new voters has voted: until then an observer cannot
   * tell whose disks hold the chosen entries.
   */
  losable(isLost: (node: NodeId, incarnation: string) => boolean): { voters: ReadonlySet<NodeId>; spare: number } {
    const config = this.#newest;
    if (config === null) return { voters: new Set(), spare: 0 };
    const quorum = majority(config.voters.length);
    const begun = this.#votedInNewest.size >= quorum;
    const lost = config.voters.filter(({ node, incarnation }) => isLost(node, incarnation)).length;
    const changing = this.#ending.has(config.id) || !begun;
    const spare = changing ? 0 : config.voters.length - quorum - lost;
    const needed = [...config.voters.map(({ node }) => node), ...this.#named, ...(begun ? [] : this.#previousVoters)];
    return { voters: new Set(needed), spare };
  }

  #recordConfig({ machine }: NodeRun): void {
    const { config } = machine;
    if (config === null || (this.#newest !== null && config.id <= this.#newest.id)) return;
    this.#previousVoters = this.#newest?.voters.map(({ node }) => node) ?? [];
    this.#votedInNewest.clear();
    this.#named.clear();
    this.#newest = config;
    const names = new Set(config.voters.map(({ node }) => node));
    if (![1, 3, 5].includes(config.voters.length) || names.size !== config.voters.length) {
      this.#fail('number of voters', `configuration ${config.id} has ${config.voters.length}: ${[...names].join()}`);
    }
  }
}
