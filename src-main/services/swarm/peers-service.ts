import { savedIn } from '../../../shared/domain/accept-limits.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { nodeId, wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { tagOf, tagsMax } from '../../../shared/domain/machine-facts.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Changes } from '../common/live-view.ts';
import { memberNamed, nodeRef } from '../common/names.ts';
import type { ProgramQuestions } from '../jobs/program-questions.ts';
import type { Executor } from '../jobs/run/executor.ts';
import type { LoadQuestions } from '../load/load-questions.ts';
import type { SelfDescription } from '../log/self-description.ts';
import type { SessionKeeper } from '../log/session-keeper.ts';
import type { Activity } from './activity.ts';
import type { Hints } from './hints.ts';
import { peersView, type PeersViewDependencies } from './peers-view.ts';
import { pinMachine } from '../consensus/pins.ts';
import type { Lending } from './lending.ts';
import { choicesIn, limitsAsked, standingAnswers } from './accept-terms.ts';
import { questionsOf, withAnswer, type QuestionDependencies } from './owner-questions.ts';
import { inForce, type OwnerPolicy, type PolicyFile } from './policy.ts';
import { commandsAsked, savedChoices, savedOffers } from './saved-choices.ts';
import { provenanceOf } from '../common/provenance.ts';
import { restWords } from '../common/rest-words.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';

type PeersFrame = Awaited<ReturnType<SkeinServices['peers']['list']>>;

export interface PeersDependencies extends PeersViewDependencies {
  readonly programs: ProgramQuestions;
  readonly loads: LoadQuestions;
}

/** Who is here, and how far away. */
export function createPeersService(holder: PeerHolder<PeersDependencies>, changes: Changes): SkeinServices['peers'] {
  const listed = (): PeersFrame => {
    const peer = holder.current;
    return {
      sequence: changes.sequence,
      provenance: provenanceOf(peer),
      view: peer === null ? { peers: [], versions: null } : peersView(peer),
    };
  };
  return {
    list: async () => listed(),
    watch: (call) => changes.watch(listed, call.signal),
    ping: async ({ id }) => {
      const peer = requirePeer(holder);
      const node = valueOf(memberNamed(peer.membership, id));
      return { rttMs: node === peer.self ? 0 : valueOf(await peer.network.ping(node)) };
    },
    connect: async ({ address }) => {
      const peer = requirePeer(holder);
      return nodeRef(peer.membership, valueOf(await peer.network.connect(address)));
    },
    loads: async ({ machines, minutes, step }) => {
      const { membership, loads } = requirePeer(holder);
      const nodes =
        machines?.map((machine) => valueOf(memberNamed(membership, machine))) ??
        membership.members().map(({ id }) => id);
      const answers = await loads.ask(nodes, { minutes, step });
      return {
        machines: answers.map((answer, at) => ({ ...nodeRef(membership, nodes[at] ?? holder.self), ...answer })),
      };
    },
    programs: async ({ id, programs }) => {
      const peer = requirePeer(holder);
      const node = valueOf(memberNamed(peer.membership, id));
      const answers = programs.map(async (program) => ({
        program,
        ...(await peer.programs.askVersion(program, node)),
      }));
      return { programs: await Promise.all(answers) };
    },
    pin: async ({ id, pin }) => {
      const peer = requirePeer(holder);
      await pinMachine(peer, valueOf(memberNamed(peer.membership, id)), pin);
      return { pin };
    },
    wake: async ({ id }) => {
      const peer = requirePeer(holder);
      const callers = await peer.waker.wake(valueOf(memberNamed(peer.membership, id)));
      return { by: callers.map((caller) => nodeRef(peer.membership, caller)) };
    },
    closest: async ({ key }) => {
      const peer = requirePeer(holder);
      const found = await peer.network.closestPeers(Buffer.from(key, 'utf8'));
      return {
        keyHash: found.keyHash,
        peers: found.peers.map((near) => ({ ...nodeRef(peer.membership, near.id), commonBits: near.commonBits })),
      };
    },
  };
}

export interface PolicyDependencies extends QuestionDependencies {
  readonly keeper: SessionKeeper;
  readonly description: SelfDescription;
  readonly executor: Executor;
  readonly hints: Hints;
  readonly activity: Activity;
}

export interface PolicyServiceOptions {
  readonly holder: PeerHolder<PolicyDependencies>;
  readonly policy: PolicyFile;
  readonly lending: Pick<Lending, 'look' | 'onChange' | 'check'>;
  readonly changes: Changes;
  readonly clock: Clock;
}

/** The word of this machine's owner. Only people at this machine can change it. */
export function createPolicyService(options: PolicyServiceOptions): SkeinServices['policy'] {
  const { holder, policy, lending, changes, clock } = options;
  type Shown = Awaited<ReturnType<SkeinServices['policy']['get']>>;
  const shown = async (): Promise<Shown> => {
    const { accepts, limits, slots, when, wakes, staysAwake, keepBytes, filesPerSecond, tags } = policy.current;
    const { paused } = inForce(policy.current, clock.wall());
    return {
      accepts: accepts.from === 'listed' ? { from: 'listed', members: [...accepts.members] } : accepts,
      only: [...limits.only],
      saved: await savedChoices(holder.current, limits),
      asks: limits.asks,
      answers: standingAnswers(limits, holder.current),
      cores: limits.cores ?? null,
      memoryBytes: limits.memoryBytes ?? null,
      slots,
      when: { ...when },
      wakes,
      staysAwake,
      paused,
      keepBytes,
      filesPerSecond,
      tags: [...tags],
    };
  };
  const changed = async (change: Partial<OwnerPolicy>, what: string): Promise<Shown> => {
    await policy.set(change);
    await lending.look();
    announce(what);
    void holder.current?.description.tell();
    return shown();
  };
  // It is in force here already; telling the others only spares them useless assignments.
  const announce = (what: string): void => {
    changes.changed();
    void holder.current?.keeper.announceCapacity();
    holder.current?.jobs.logs.announce();
    holder.current?.activity.note('policy', what);
  };
  lending.onChange((rest) => {
    holder.current?.executor.attendGuests();
    holder.current?.hints.noteRest(rest);
    announce(
      rest === null
        ? 'This machine works for others again'
        : `This machine does not work for others now: it ${restWords(rest, clock.wall())}`,
    );
  });
  // A machine may sleep through the end of its pause, so the wall clock is looked at now and then.
  const pauseLookMs = 60_000;
  let cancelLook = (): void => undefined;
  const awaitPauseEnd = (): void => {
    cancelLook();
    const until = policy.current.paused?.until ?? null;
    if (until === null) return;
    const leftMs = until - clock.wall();
    cancelLook = clock.setTimer(Math.max(0, Math.min(leftMs, pauseLookMs)), () => {
      if (clock.wall() < until) return awaitPauseEnd();
      // Written or not, the pause is over: it ends by the clock, and only the news of it could not be kept.
      changed({ paused: null }, 'The pause of this machine is over').catch(() => changes.changed());
    });
  };
  awaitPauseEnd();
  const paused = async (pause: OwnerPolicy['paused'], what: string): Promise<Shown> => {
    const answer = await changed({ paused: pause }, what);
    awaitPauseEnd();
    return answer;
  };
  /** Of the saved jobs that are chosen. */
  const commandsFor = async (
    only: readonly string[] | undefined,
    anew: Parameters<typeof commandsAsked>[3] = [],
  ): ReturnType<typeof commandsAsked> => {
    const { limits } = policy.current;
    const choices = only === undefined ? limits.only : choicesIn(only);
    if (!choices.some((choice) => savedIn(choice) !== null)) return [];
    return commandsAsked(requirePeer(holder), limits, choices, anew);
  };
  return {
    get: async () => shown(),
    set: async ({ accepts, slots, when, wakes, staysAwake, keepBytes, filesPerSecond, tags, anew, ...limited }) => {
      if (slots !== undefined && !Number.isInteger(slots))
        throw new FailureError(fail('bad-input', 'Slots are whole numbers.').failure);
      if (when !== undefined) await lending.check(when);
      const accepted = accepts === undefined ? undefined : acceptedOf(holder, accepts);
      const saved =
        limited.only === undefined && anew === undefined ? undefined : await commandsFor(limited.only, anew);
      const limits = limitsAsked(policy.current.limits, { ...limited, saved }, holder.current);
      return changed(
        {
          ...(accepted === undefined ? {} : { accepts: accepted }),
          ...(limits === null ? {} : { limits }),
          ...(slots === undefined ? {} : { slots }),
          ...(when === undefined ? {} : { when }),
          ...(wakes === undefined ? {} : { wakes }),
          ...(staysAwake === undefined ? {} : { staysAwake }),
          ...(keepBytes === undefined ? {} : { keepBytes }),
          ...(filesPerSecond === undefined ? {} : { filesPerSecond }),
          ...(tags === undefined ? {} : { tags: tagsAsked(tags) }),
        },
        [accepts, slots, when, wakes, staysAwake, limits ?? undefined].some((said) => said !== undefined)
          ? 'The owner of this machine changed what it runs'
          : keepBytes !== undefined
            ? 'The owner of this machine changed how much it keeps'
            : filesPerSecond !== undefined
              ? 'The owner of this machine changed how fast files travel'
              : 'The owner of this machine changed its tags',
      );
    },
    pause: async ({ forMs }) =>
      paused(
        { until: forMs === null ? null : wallTime(clock.wall() + forMs) },
        'This machine is paused: it takes no new tasks',
      ),
    resume: async () => paused(null, 'This machine takes tasks again'),
    offers: async () => savedOffers(requirePeer(holder)),
    questions: async () => questionsOf(requirePeer(holder), policy.current, clock.wall()),
    answer: async (word) => {
      const limits = withAnswer(requirePeer(holder), policy.current, word, clock.wall());
      return changed({ limits }, `The owner of this machine said ${word.yes ? 'yes' : 'no'} to job ${word.job}`);
    },
  };
}

function tagsAsked(typed: readonly string[]): readonly string[] {
  const tags = [...new Set(typed.map((tag) => valueOf(tagOf(tag))))].sort();
  if (tags.length <= tagsMax) return tags;
  throw new FailureError(fail('limit-reached', `A machine has up to ${tagsMax} tags.`, 'Leave some out.').failure);
}

/** Members may be listed by name; what is kept is their id, so that nobody can take over a name. */
function acceptedOf(
  holder: PeerHolder<PolicyDependencies>,
  accepts: { from: 'nobody' } | { from: 'everyone' } | { from: 'listed'; members: string[] },
): AcceptPolicy {
  if (accepts.from !== 'listed') return accepts;
  const { current } = holder;
  // The window sends the stored list back, which may hold machines that have been removed since.
  const members: NodeId[] = accepts.members
    .filter((member) => current?.membership.formerMember(nodeId(member)) === undefined)
    .map((member) => (current === null ? nodeId(member) : valueOf(memberNamed(current.membership, member))));
  return { from: 'listed', members };
}
