import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { Bully } from '../election/bully.ts';
import { seededRandom, type Random } from '../machine/random.ts';
import { lanTiming, type NodeTiming } from '../machine/timing.ts';
import { Replica } from '../paxos/replica.ts';
import { Evidence } from '../ranks/evidence.ts';
import type { LoggedRequest } from '../state-machine/command.ts';
import { stateDigest } from '../state-machine/state-digest.ts';
import { Askers } from './askers.ts';
import { Audience } from './audience.ts';
import { CommitNews } from './commit-news.ts';
import { Comparing } from './comparing.ts';
import { CoordinatorDuties } from './coordinator-duties.ts';
import type { EffectBuffer } from './effect-buffer.ts';
import { supportedLevel } from '../levels/feature-levels.ts';
import { Leadership } from './leadership.ts';
import { tooEarly } from './level-gate.ts';
import type { NodeEvent, NodeMessage } from './messages.ts';
import { CoordinatorWork } from './coordinator-work.ts';
import { weigh, type NodeOptions } from './options.ts';
import { Proposals } from './proposals.ts';
import { Reading } from './reading.ts';
import { ReplicatedState } from './replicated-state.ts';
import { Requesting } from './requesting.ts';
import { RoleState } from './role-state.ts';

/** What a node consists of. */
export interface NodeParts {
  readonly timing: NodeTiming;
  readonly random: Random;
  readonly replica: Replica<LoggedRequest>;
  readonly replicated: ReplicatedState;
  readonly roleState: RoleState;
  readonly bully: Bully;
  readonly duties: CoordinatorDuties;
  readonly work: CoordinatorWork;
  readonly requesting: Requesting;
  readonly reading: Reading;
  readonly comparing: Comparing;
  readonly leadership: Leadership;
  readonly askers: Askers;
  readonly audience: Audience;
  readonly commitNews: CommitNews;
  readonly evidence: Evidence;
}

interface Surroundings {
  readonly effects: EffectBuffer;
  readonly connected: ReadonlySet<NodeId>;
  readonly members: () => ReadonlySet<NodeId>;
  readonly roleOf: (node: NodeId) => Role | null;
}

/** Makes the parts and shows each of them those it needs. The order of the draws is part of a seed's course. */
export function createParts(options: NodeOptions, { effects, connected, members, roleOf }: Surroundings): NodeParts {
  const { self, supports = supportedLevel } = options;
  const replicated = new ReplicatedState(supports);
  const roleState = new RoleState((event) => effects.emit(event));
  const timing = { ...lanTiming, ...options.timing };
  const random = seededRandom(options.seed);
  const askers = new Askers();
  const level = (): number => replicated.state.levels.level;
  const replica: Replica<LoggedRequest> = new Replica(self, weigh, {
    level,
    waits: (now, node) => askers.waits(now, node),
    pauseMs: (node) => audience.pauseMs(node),
  });
  const audience = new Audience({ timing, connected, config: () => replica.config, level, calm: () => work.calm });
  const bully = new Bully(self.node, timing, random);
  const duties = new CoordinatorDuties(self, timing);
  const proposals = new Proposals(self.node);
  const ways = {
    self: self.node,
    retryMs: timing.retryMs,
    replica,
    proposals,
    coordinator: () => roleState.coordinator?.node ?? null,
    send: (to: NodeId, message: NodeMessage) => effects.send(to, message),
    emit: (event: NodeEvent) => effects.emit(event),
  };
  const evidence = new Evidence(self.node, options.evidence);
  const work: CoordinatorWork = new CoordinatorWork({
    ...ways,
    timing,
    supports,
    duties,
    audience,
    state: () => replicated.state,
    members,
    roleOf,
    connected,
    wall: options.wall,
    evidence,
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  const requesting = new Requesting({
    ...ways,
    applied: () => replicated.state.clients,
    locks: () => replicated.state.locks,
    leading: () => replica.phase === 'leading',
    renewalMs: () => audience.renewalMs(bully.pauseMs),
    tooEarly: (request) => tooEarly(request, { state: replicated.state, members: members() }),
  });
  const reading = new Reading({ ...ways, firstAttempt: random.below(2 ** 30) * 2 ** 20 });
  const comparing = new Comparing({ ...ways, digest: (turn) => stateDigest(replicated.state, turn) });
  const leadership = new Leadership({
    ...ways,
    timing,
    random,
    bully,
    roleState,
    work,
    requesting,
    reading,
    comparing,
    audience,
    connected,
    ranks: () => replicated.state.ranks,
    push: (effect) => effects.push(effect),
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  const commitNews = new CommitNews({
    replica,
    askers,
    audience,
    connected,
    timing,
    calm: () => work.calm,
    arm: (timer, afterMs) => effects.arm(timer, afterMs),
  });
  return {
    timing,
    random,
    replica,
    replicated,
    roleState,
    bully,
    duties,
    work,
    requesting,
    reading,
    comparing,
    leadership,
    askers,
    audience,
    commitNews,
    evidence,
  };
}
