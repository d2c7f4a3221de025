import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { roles } from '../domain/member.ts';
import { nodeRefSchema, procedure, viewOf, wallTimeSchema } from './base.ts';
import { diagnosis } from './diagnosis.ts';
import { keptSchema } from './disk.ts';
import { ownerQuestionSchema, pauseSchema, versionsSchema } from './peers.ts';
import { recovery } from './recovery.ts';
import { jobSchema } from './tasks.ts';

/** `founding`: has no swarm yet. `alone`: the only member. Others as in the status bar. */
export const swarmStates = ['none', 'alone', 'healthy', 'degraded', 'electing', 'no-quorum'] as const;

const voterSchema = z.object({ node: nodeRefSchema, rank: z.number(), reachable: z.boolean() });

export const pairingRequestSchema = z.object({
  id: z.string(),
  name: z.string(),
  os: z.string(),
  /** The same short words both screens show. */
  words: z.array(z.string()),
  /** Why words that agree prove less than they should; absent as a rule. */
  caution: z.optional(z.string()),
  role: z.enum(roles),
  at: wallTimeSchema,
  /** The swarm that this machine would join; absent where the other machine asks to be let in here. */
  swarm: z.optional(z.string()),
  /** Somebody here has said yes, and the other side has not yet. */
  agreed: z.optional(z.boolean()),
});
export type PairingRequest = z.infer<typeof pairingRequestSchema>;

/** A machine in the same network with which joining can begin by a click. */
export const nearbyMachineSchema = z.object({
  id: z.string(),
  name: z.string(),
  os: z.string(),
  /** The swarm that it could let this machine into; null while it belongs to none itself. */
  swarm: z.nullable(z.string()),
});
export type NearbyMachine = z.infer<typeof nearbyMachineSchema>;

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
    /** This machine takes no new tasks now. */
    paused: z._default(pauseSchema, null),
    /** Why it does not work for others just now, such as “rests until 22:00”; absent while it does. */
    rests: z.optional(z.string()),
    /** Others are here, and nobody has said yet whether they may run work on this machine. */
    undecided: z._default(z.boolean(), false),
  }),
  swarm: z.nullable(z.object({ id: z.string(), name: z.string() })),
  /** This machine has no swarm because an admin removed it; `message` says who and why. */
  removed: z.optional(z.boolean()),
  state: z.enum(swarmStates),
  /** One sentence for the banner or the chip: what is the matter, since when, what waits. Empty when all is well. */
  message: z.string(),
  members: z.object({ total: z.number(), reachable: z.number() }),
  /** Null as a rule. */
  versions: z._default(z.nullable(versionsSchema), null),
  coordinator: z.nullable(
    z.object({ node: nodeRefSchema, ballot: z.string(), since: wallTimeSchema, reason: z.string() }),
  ),
  quorum: z.object({ voters: z.array(voterSchema), reachable: z.number(), needed: z.number(), mayFail: z.number() }),
  log: z.object({
    committed: z.number(),
    applied: z.number(),
    configId: z.number(),
    /** With one voter: entries that no second disk is known to hold, the newest ones. Told by the coordinator only. */
    singleCopies: z.optional(z.nullable(z.object({ firstSlot: z.number(), count: z.number() }))),
  }),
  tasks: z.object({
    waiting: z.number(),
    running: z.number(),
    succeeded: z.number(),
    failed: z.number(),
    /** Slots of all machines: in use and in all. */
    slotsUsed: z.number(),
    slotsTotal: z.number(),
  }),
  /** The newest jobs, first those that are not over. A node of before this has none. */
  latest: z.optional(z.array(jobSchema)),
  locks: z.object({ held: z.number(), waiting: z.number() }),
  /** Files that work has left on this machine; null where it has not said. */
  kept: z._default(z.nullable(keptSchema), null),
  /** What people at other machines have sent and nobody here has looked at, in words. A node of before this has none. */
  inbox: z.optional(z.array(z.string())),
  /** Work of others that waits until the owner of this machine says yes. */
  questions: z.optional(z.array(ownerQuestionSchema)),
  /** Machines that wait for a person here: to be let in, or to let this one in. */
  requests: z._default(z.array(pairingRequestSchema), []),
  /** Machines that could join this swarm, or let this machine into theirs. Empty where that is not to be decided here. */
  nearby: z._default(z.array(nearbyMachineSchema), []),
  /** Why work waits although machines are idle, in one sentence; empty when it is not so. */
  insight: z.string(),
  activity: z.array(
    z.object({
      id: z.number(),
      at: wallTimeSchema,
      kind: z.enum(['coordinator', 'member', 'task', 'lock', 'config', 'refused', 'policy']),
      text: z.string(),
    }),
  ),
});
export type Overview = z.infer<typeof overviewSchema>;

/** How many machines one invitation can be for. */
export const invitationMachinesMax = 100;

export const invitationSchema = z.object({
  id: z._default(z.string(), ''),
  link: z.string(),
  expiresAt: wallTimeSchema,
  role: z.enum(roles),
  addresses: z.array(z.string()),
  machines: z._default(z.number(), 1),
  /** Machines that were let in with it or turned away. */
  used: z._default(z.number(), 0),
});
export type Invitation = z.infer<typeof invitationSchema>;

/** What happens while a machine asks to be let in. The stream ends after `joined`; a refusal is a failure. */
export const joinEventSchema = z.discriminatedUnion('type', [
  /** The inviting side shows the same words and may still have to say yes: people compare them meanwhile. */
  z.object({ type: z.literal('compare'), words: z.array(z.string()), caution: z.optional(z.string()) }),
  z.object({
    type: z.literal('joined'),
    id: z.string(),
    name: z.string(),
    role: z.enum(roles),
    words: z.array(z.string()),
  }),
]);
export type JoinEvent = z.infer<typeof joinEventSchema>;

export const swarm = {
  overview: procedure.output(viewOf(overviewSchema)),
  watch: procedure.output(eventIterator(viewOf(overviewSchema))),
  /** Founds a swarm with this machine as its only member. */
  create: procedure
    .input(z.object({ name: z.string().check(z.minLength(1), z.maxLength(60)) }))
    .output(z.object({ id: z.string(), name: z.string() })),
  /** An invitation for so many machines. With `autoApprove` whoever shows the secret is admitted without a question. */
  invite: procedure
    .input(
      z.object({
        role: z._default(z.enum(roles), 'worker'),
        ttlMs: z._default(z.number().check(z.gte(1_000), z.lte(86_400_000)), 600_000),
        autoApprove: z._default(z.boolean(), false),
        machines: z._default(z.int().check(z.gte(1), z.lte(invitationMachinesMax)), 1),
      }),
    )
    .output(invitationSchema),
  /** Invitations of this machine whose time is not over, used ones too. */
  invitations: procedure.output(z.array(invitationSchema)),
  /** Takes an invitation back: from then on nobody gets in with it. */
  uninvite: procedure.input(z.object({ id: z.string() })).output(z.object({ withdrawn: z.boolean() })),
  /** Asks to join with a link: first the words to compare, then, once the inviter has decided, the membership. */
  join: procedure
    .input(z.object({ link: z.string().check(z.maxLength(4_096)) }))
    .output(eventIterator(joinEventSchema)),
  /** Begins with a machine nearby. Both screens then show the same words, and `decide` is asked on both. */
  meet: procedure.input(z.object({ id: z.string() })).output(z.object({ request: z.string() })),
  /** The same with a machine that is not seen: its address or host name. */
  meetAt: procedure
    .input(z.object({ host: z.string().check(z.minLength(1), z.maxLength(253)) }))
    .output(z.object({ request: z.string() })),
  leave: procedure.output(z.object({ left: z.boolean() })),
  /** Machines that wait for a person here. */
  requests: procedure.output(z.array(pairingRequestSchema)),
  /** A person's word. With a machine nearby a yes is answered once the other side has decided, too. */
  decide: procedure.input(z.object({ id: z.string(), admit: z.boolean() })).output(z.object({ decided: z.boolean() })),
  /** Signs that a member no longer belongs. Needs the admin role. */
  revoke: procedure
    .input(z.object({ member: z.string(), reason: z.string().check(z.maxLength(200)) }))
    .output(z.object({ revoked: z.boolean() })),
  ...recovery,
  ...diagnosis,
};
