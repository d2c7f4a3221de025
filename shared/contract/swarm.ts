import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { roles } from '../domain/member.ts';
import {
  failureSchema,
  fencedFields,
  nodeRefSchema,
  procedure,
  textSchema,
  viewOf,
  wallTimeSchema,
} from './common-schemas.ts';
import { diagnosis } from './diagnosis.ts';
import { diskUsageSchema } from './disk.ts';
import { machineStatusSchema } from './machine-status.ts';
import { consentRequestSchema, pauseSchema, versionSkewSchema } from './peers.ts';
import { recovery } from './recovery.ts';
import { questionSchema, taskQuestionSchema } from './questions.ts';
import { jobStatusSchema } from './task-status.ts';
import { jobSchema } from './job-views.ts';

/**
 * `none`: the machine has no swarm yet. `alone`: it is the only member. The other states are as shown in the status
 * bar.
 */
export const swarmStates = ['none', 'alone', 'healthy', 'degraded', 'electing', 'no-quorum'] as const;

const voterSchema = z.object({
  node: nodeRefSchema,
  rank: z.number(),
  reachable: z.boolean(),
  /** Set if the machine is reachable but has lost the journal that held its vote. The quorum does not count it. */
  lostVote: z.optional(z.boolean()),
});

export const pairingRequestSchema = z.object({
  id: z.string(),
  name: z.string(),
  os: z.string(),
  /** The verification words, which both screens show. */
  words: z.array(z.string()),
  /** Why matching words prove less than usual; normally absent. */
  caution: z.optional(textSchema),
  role: z.enum(roles),
  at: wallTimeSchema,
  /** The swarm that this machine would join; absent if the other machine asks to join this swarm. */
  swarm: z.optional(z.string()),
  /** Set if this machine would give up a swarm of its own. Show `notice` before asking for approval. */
  leaves: z.optional(z.object({ notice: textSchema, losesData: z.boolean() })),
  /** The other machine came with a link, so only the local user is asked. */
  hasLink: z.optional(z.boolean()),
  /** The local user has approved, and the machine has not joined yet. */
  agreed: z.optional(z.boolean()),
});
export type PairingRequest = z.infer<typeof pairingRequestSchema>;

/** `failure` is absent if the machine has joined, or the local user has declined. */
const endedPairingSchema = z.object({ id: z.string(), failure: z.optional(failureSchema) });
export type EndedPairing = z.infer<typeof endedPairingSchema>;

/** A machine on the same network with which pairing can be started in one click. */
export const nearbyMachineSchema = z.object({
  id: z.string(),
  name: z.string(),
  os: z.string(),
  /** The swarm that it could admit this machine to; null if it belongs to none. */
  swarm: z.nullable(z.string()),
  /** Set if it is the only member of that swarm, which it can give up to join another. */
  alone: z.optional(z.boolean()),
});
export type NearbyMachine = z.infer<typeof nearbyMachineSchema>;

/** `total` is 0 while the packages are being solved. */
const packageDownloadSchema = z.object({ name: z.string(), bytes: z.number(), total: z.number() });
export type PackageDownload = z.infer<typeof packageDownloadSchema>;

export const overviewSchema = z.object({
  version: z.string(),
  self: z.object({
    id: z.string(),
    name: z.string(),
    role: z.enum(['learner', 'voter', 'candidate', 'coordinator']),
    addresses: z.array(z.string()),
    home: z.string(),
    startedAt: wallTimeSchema,
    slots: z.number(),
    running: z.number(),
    status: machineStatusSchema,
    /** Set while this machine takes no new tasks. */
    paused: pauseSchema,
    /**
     * Why the machine is unavailable for other members' tasks, such as “is unavailable until 22:00”; absent while it is
     * available.
     */
    rests: z.optional(textSchema),
    /** The swarm has other members, and the owner has not yet decided whether they may run tasks on this machine. */
    undecided: z.boolean(),
    /** Whether admins may manage this machine from theirs. */
    managed: z.optional(z.boolean()),
  }),
  /** Whether other members' tasks run in the sandbox here, and whose do not. Absent while none are accepted. */
  rights: z.optional(z.object({ sandboxed: z.boolean(), fullRights: z.array(nodeRefSchema) })),
  /** Who can see this machine's new jobs, unless a job says otherwise. Absent outside a swarm. */
  jobVisibility: z.optional(textSchema),
  /** Whether tasks here fetch the files that they open. Absent during the test at start-up, and on a machine that runs no tasks. */
  filesOnDemand: z.optional(
    z.object({ isOn: z.boolean(), reason: z.optional(textSchema), remedy: z.optional(textSchema) }),
  ),
  swarm: z.nullable(z.object({ id: z.string(), name: z.string() })),
  /** Set if this machine has no swarm because an admin removed it; `message` says who and why. */
  removed: z.optional(z.boolean()),
  state: z.enum(swarmStates),
  /** One sentence for the status banner: the problem, since when, and what is blocked. Empty when all is well. */
  message: textSchema,
  /** Set if `message` starts with a problem of this machine rather than of the swarm. */
  localProblem: z.optional(z.enum(['disk', 'fault', 'outdated', 'unplugged'])),
  /** Set if `message` reports a copy of a member; `this-machine` if this one is, or may be, that copy. */
  clone: z.optional(z.enum(['this-machine', 'other-machine'])),
  /** Set if this machine is the only connected one of those with its key, so that `swarm/keepKey` may be the remedy. */
  mayKeepKey: z.optional(z.boolean()),
  /** Set if `state` and `message` only mean that some machines are away, which does not stop jobs. */
  routine: z.optional(z.boolean()),
  members: z.object({ total: z.number(), reachable: z.number() }),
  /** Null unless the machines run different versions. */
  versions: z.nullable(versionSkewSchema),
  coordinator: z.nullable(
    z.object({ node: nodeRefSchema, ballot: z.string(), since: wallTimeSchema, reason: textSchema }),
  ),
  quorum: z.object({ voters: z.array(voterSchema), reachable: z.number(), needed: z.number(), mayFail: z.number() }),
  log: z.object({
    committed: z.number(),
    applied: z.number(),
    configId: z.number(),
    /** With a single voter: the newest entries that no second disk is known to hold. Reported only by the coordinator. */
    singleCopies: z.optional(z.nullable(z.object({ firstSlot: z.number(), count: z.number() }))),
  }),
  tasks: z.object({
    /** The unfinished tasks by what they are doing now. Absent outside a swarm. */
    byStatus: z.optional(jobStatusSchema.shape.counts),
    /** `waiting` tasks are on no machine; `running` ones are on a reachable one, whatever they do there. */
    waiting: z.number(),
    running: z.number(),
    succeeded: z.number(),
    failed: z.number(),
    /** Used and total task slots across all machines. */
    slotsUsed: z.number(),
    slotsTotal: z.number(),
    /** The free slots of the machines that accept this machine's jobs now. */
    slotsFree: z.optional(z.number()),
    /** Tasks that were active on machines that are now unreachable. They do not count as running. */
    unconfirmed: z.optional(z.number()),
  }),
  /** The newest jobs, unfinished ones first. Absent outside a swarm. */
  latest: z.optional(z.array(jobSchema)),
  locks: z.object({ held: z.number(), waiting: z.number() }),
  /** Disk usage of the files retained from jobs on this machine; null if not reported. */
  kept: z.nullable(diskUsageSchema),
  /** The programs that this machine is getting for its jobs; absent if there are none. */
  downloads: z.optional(z.array(packageDownloadSchema)),
  /** Descriptions of incoming transfers that the user has not seen yet. */
  inbox: z.array(textSchema),
  /** Other members' work that awaits the consent of this machine's owner. */
  questions: z.optional(z.array(consentRequestSchema)),
  /** The questions about files for which this machine's jobs wait. */
  taskQuestions: z.optional(z.array(taskQuestionSchema)),
  /** The same for its schedules, watches and workflow steps that are not paused. */
  planQuestions: z.optional(z.array(z.object({ plan: z.number(), name: z.string(), question: questionSchema }))),
  /** Pairing requests that await the local user, whether to admit another machine or to join its swarm. */
  requests: z.array(pairingRequestSchema),
  /** How the latest pairing requests have ended. */
  endedRequests: z.optional(z.array(endedPairingSchema)),
  /** Machines that could join this swarm, or admit this machine to theirs. Empty if this machine may not decide that. */
  nearby: z.array(nearbyMachineSchema),
  /** One sentence on why tasks wait although machines are idle; otherwise empty. */
  insight: textSchema,
  /** This machine's schedules and watches that cannot run. */
  stuckPlans: z.optional(z.array(z.object({ id: z.number(), name: z.string(), reason: textSchema }))),
  activity: z.array(
    z.object({
      id: z.number(),
      at: wallTimeSchema,
      kind: z.enum(['coordinator', 'member', 'task', 'lock', 'config', 'refused', 'policy']),
      text: textSchema,
      /** For an election, its ballot. */
      details: z.optional(textSchema),
    }),
  ),
});
export type Overview = z.infer<typeof overviewSchema>;

/** The maximum number of machines per invitation. */
export const invitationMachinesMax = 100;

export const invitationSchema = z.object({
  id: z.string(),
  link: z.string(),
  expiresAt: wallTimeSchema,
  role: z.enum(roles),
  addresses: z.array(z.string()),
  machines: z.number(),
  /** How many machines were admitted or rejected with this invitation. */
  used: z.number(),
});
export type Invitation = z.infer<typeof invitationSchema>;

/** Progress of a request to join. The stream ends after `joined`; a rejection is a failure. */
export const joinEventSchema = z.discriminatedUnion('type', [
  /** The verification words, for users to compare while the inviter, who sees the same words, decides. */
  z.object({ type: z.literal('compare'), words: z.array(z.string()), caution: z.optional(textSchema) }),
  z.object({
    type: z.literal('joined'),
    id: z.string(),
    name: z.string(),
    role: z.enum(roles),
    /** This machine's name in the swarm, which has a number at its end if a member already had the name. */
    machine: z.optional(z.string()),
    words: z.array(z.string()),
  }),
]);
export type JoinEvent = z.infer<typeof joinEventSchema>;

export const swarm = {
  /** Returns the state of the swarm as this machine sees it: coordinator, quorum, tasks and locks. */
  overview: procedure.output(viewOf(overviewSchema)),
  /** Streams the overview whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(overviewSchema))),
  /** Sets the name under which a machine without a swarm is seen nearby, and founds or joins one. */
  nameSelf: procedure.input(z.object({ name: z.string() })).output(z.object({ name: z.string() })),
  /** Founds a swarm with this machine as its only member. */
  create: procedure
    .input(z.object({ name: z.string().check(z.minLength(1), z.maxLength(60)) }))
    .output(z.object({ id: z.string(), name: z.string() })),
  /**
   * Creates an invitation for up to `machines` machines. With `autoApprove`, anyone who presents its secret is admitted
   * without confirmation.
   */
  invite: procedure
    .input(
      z.object({
        role: z._default(z.enum(roles), 'worker'),
        ttlMs: z._default(z.number().check(z.gte(1_000), z.lte(86_400_000)), 600_000),
        autoApprove: z._default(z.boolean(), false),
        machines: z._default(z.int().check(z.gte(1), z.lte(invitationMachinesMax)), 1),
        ...fencedFields,
      }),
    )
    .output(invitationSchema),
  /** Lists this machine's unexpired invitations, including used ones. */
  invitations: procedure.output(z.array(invitationSchema)),
  /** Withdraws an invitation so that nobody else can join with it. */
  uninvite: procedure.input(z.object({ id: z.string(), ...fencedFields })).output(z.object({ withdrawn: z.boolean() })),
  /** Finds an invitation link in a text, also one that a mail program has wrapped. Null if there is no complete one. */
  findLink: procedure.input(z.object({ text: z.string() })).output(z.object({ link: z.nullable(z.string()) })),
  /** Requests to join with a link. Emits the verification words, then the membership once the inviter has approved. */
  join: procedure
    .input(z.object({ link: z.string().check(z.maxLength(4_096)) }))
    .output(eventIterator(joinEventSchema)),
  /**
   * Starts pairing with a nearby machine. Both screens then show the same words, and both sides must call `decide`. A
   * member invites the other machine; with `join`, one that is alone in its swarm asks to join the other's instead.
   */
  meet: procedure
    .input(z.object({ id: z.string(), join: z.optional(z.boolean()) }))
    .output(z.object({ request: z.string() })),
  /** Like `meet`, for a machine that was not discovered, given its address or host name. */
  meetAt: procedure
    .input(z.object({ host: z.string().check(z.minLength(1), z.maxLength(253)), join: z.optional(z.boolean()) }))
    .output(z.object({ request: z.string() })),
  /**
   * Puts first the copies that let this machine be turned off, and waits for them. Returns a sentence for everything
   * that still needs the machine.
   */
  handOver: procedure.output(z.object({ neededFor: z.array(textSchema) })),
  /**
   * Passes on the results, checkpoints and messages that this machine keeps, and leaves. Without `force`, fails with
   * `precondition-failed` if an only copy would be lost, or the other voters would have no majority.
   */
  leave: procedure
    .input(z.nullish(z.object({ force: z.optional(z.boolean()) })))
    .output(z.object({ left: z.boolean(), notice: z.optional(textSchema) })),
  /**
   * Leaves the swarm and founds another, with this machine's schedules, watched folders and the saved jobs. Delivered results
   * stay in their folders. Without `force`, fails with `precondition-failed` if work of this machine would be lost.
   */
  startOver: procedure
    .input(z.object({ name: z.string().check(z.minLength(1), z.maxLength(60)), force: z.optional(z.boolean()) }))
    .output(z.object({ id: z.string(), name: z.string(), schedules: z.number(), savedJobs: z.number() })),
  /** Lists the pairing requests that await the local user. */
  requests: procedure.output(z.array(pairingRequestSchema)),
  /**
   * Records the user's decision on a pairing request. An approval returns once the machine has joined, and fails
   * if it has not. `asAdmin` admits the other machine as an admin, whatever it was invited as. With
   * `fullRights`, its tasks run outside the sandbox here, once they are accepted. Approving a request with `leaves` needs
   * `force`.
   */
  decide: procedure
    .input(
      z.object({
        id: z.string(),
        admit: z.boolean(),
        asAdmin: z.optional(z.boolean()),
        fullRights: z.optional(z.boolean()),
        force: z.optional(z.boolean()),
        ...fencedFields,
      }),
    )
    .output(z.object({ decided: z.boolean() })),
  /**
   * Moves a member's vote to other machines, and signs its revocation. Requires the admin role. Without `force`, fails with
   * `precondition-failed` if the other voters would have no majority.
   */
  revoke: procedure
    .input(
      z.object({
        member: z.string(),
        reason: z.optional(z.string().check(z.maxLength(200))),
        force: z.optional(z.boolean()),
        ...fencedFields,
      }),
    )
    .output(z.object({ revoked: z.boolean() })),
  ...recovery,
  ...diagnosis,
};
