import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { answersMax, filesPerSecondMin, lentMemoryMin, onlyMax, programCharsMax } from '../domain/accept-limits.ts';
import { allowedNameCharsMax } from '../domain/allowed-commands.ts';
import { anyTime } from '../domain/lending.ts';
import { absences, coordinationPins, roles } from '../domain/member.ts';
import { nodeRefSchema, procedure, viewOf, wallTimeSchema } from './base.ts';
import { loads } from './machine-load.ts';

export const acceptSchema = z.discriminatedUnion('from', [
  z.object({ from: z.literal('nobody') }),
  z.object({ from: z.literal('everyone') }),
  z.object({ from: z.literal('listed'), members: z.array(z.string()) }),
]);

/** As `MachineFacts` describes it. */
export const machineFactsSchema = z.object({
  os: z.string(),
  arch: z.string(),
  processor: z.string(),
  cores: z.number(),
  memoryBytes: z.number(),
  diskBytes: z.number(),
  graphics: z.array(z.string()),
  tags: z.array(z.string()),
});

export const peerSchema = z.object({
  id: z.string(),
  name: z.string(),
  self: z.boolean(),
  role: z.enum(roles),
  state: z.enum(['online', 'unreachable', 'never-seen']),
  /** What an unreachable one said that it would be when it was last heard. */
  away: z.optional(z.enum(absences)),
  /** Seat in the present voter configuration. */
  voter: z.boolean(),
  coordinator: z.boolean(),
  /** How much it is wanted as coordinator, from the log; null while nothing was decided about a machine without a seat. */
  rank: z.nullable(z.number()),
  pin: z.enum(coordinationPins),
  os: z.string(),
  arch: z.string(),
  memoryBytes: z.nullable(z.number()),
  /** What it can do, as it last said, also while it is away; absent while it has not. */
  facts: z.optional(machineFactsSchema),
  slots: z.nullable(z.number()),
  running: z.number(),
  /** 0 to 1 of all cores, as the machine last said; null when it has not. */
  load: z.nullable(z.number()),
  loadAgeMs: z.nullable(z.number()),
  /** Of the Skein it runs, as it said when it last began a run; empty when it has not said. */
  version: z._default(z.string(), ''),
  /** The highest feature level of that; null when it has not said. */
  supports: z._default(z.nullable(z.number()), null),
  /** What it runs for others, in words. */
  accepts: z.string(),
  rttMs: z.nullable(z.number()),
  addresses: z.array(z.string()),
  /** The member that relays the connection to it; absent if that is direct, or there is none. */
  via: z.optional(nodeRefSchema),
  /** Absent for machines that are here, or that nobody may wake; otherwise how long ago it was woken, and how often, if it was. */
  wakeable: z.optional(z.object({ wokenAgoMs: z.nullable(z.number()), times: z.number() })),
  /** Slots of the log this machine is known to hold, for voters and learners the coordinator hears. */
  committed: z.nullable(z.number()),
  lastSeen: z.nullable(wallTimeSchema),
  joinedAt: wallTimeSchema,
});
export type Peer = z.infer<typeof peerSchema>;

/** Machines run different versions of Skein: what the newest one brought waits for all of them. */
export const versionsSchema = z.object({
  /** Feature levels: what the swarm uses, and the highest that this machine supports. */
  level: z.number(),
  supports: z.number(),
  /** Names of machines that run an older version, or have not said what they run. */
  waitsFor: z.array(z.string()),
  /** The same in a sentence. */
  words: z.string(),
});

export type Versions = z.infer<typeof versionsSchema>;

export const peersViewSchema = z.object({
  peers: z.array(peerSchema),
  /** Null as a rule. */
  versions: z._default(z.nullable(versionsSchema), null),
});
export type PeersView = z.infer<typeof peersViewSchema>;

export const peers = {
  list: procedure.output(viewOf(peersViewSchema)),
  watch: procedure.output(eventIterator(viewOf(peersViewSchema))),
  ping: procedure.input(z.object({ id: z.string() })).output(z.object({ rttMs: z.number() })),
  /** Connects to the member at `HOST[:PORT]` and remembers the address. Fails with `bad-input`, `not-a-member` or `peer-unreachable`. */
  connect: procedure.input(z.object({ address: z.string().check(z.maxLength(300)) })).output(nodeRefSchema),
  /** How busy machines were, in the last day at most. */
  loads,
  /** Whether a machine has these programs, and in which versions: null where it does not say. It answers those whose work it runs. */
  programs: procedure
    .input(
      z.object({
        id: z.string(),
        programs: z.array(z.string().check(z.minLength(1), z.maxLength(200))).check(z.minLength(1), z.maxLength(16)),
      }),
    )
    .output(
      z.object({
        programs: z.array(
          z.object({ program: z.string(), has: z.nullable(z.boolean()), version: z.nullable(z.string()) }),
        ),
      }),
    ),
  /** Says what is asked of a machine as coordinator; all members take it over. Needs the admin role. */
  pin: procedure
    .input(z.object({ id: z.string(), pin: z.enum(coordinationPins) }))
    .output(z.object({ pin: z.enum(coordinationPins) })),
  /**
   * Has a machine that sleeps woken by those that are in its network, and answers who that was. It takes a minute until it is here. Fails
   * with `not-authorised` where its owner does not allow it, and `peer-unreachable` where nobody is in its network.
   */
  wake: procedure.input(z.object({ id: z.string() })).output(z.object({ by: z.array(nodeRefSchema) })),
  /** Asks the distributed hash table which members are closest to a key, by XOR distance. */
  closest: procedure.input(z.object({ key: z.string().check(z.maxLength(200)) })).output(
    z.object({
      keyHash: z.string(),
      peers: z.array(z.object({ id: z.string(), name: z.string(), commonBits: z.number() })),
    }),
  ),
};

/** `until` null: until somebody at the machine says so. */
export const pauseSchema = z.nullable(z.object({ until: z.nullable(wallTimeSchema) }));

/** As `LendingTerms` describes it. */
const termsSchema = z.object({
  hours: z.string().check(z.maxLength(1_000)),
  onMains: z.boolean(),
  nobodyHere: z.boolean(),
});

/** What the owner has said for good about what is asked first: of all that a machine submits, or of a program. */
const standingAnswerSchema = z.object({
  about: z.enum(['machine', 'program']),
  value: z.string(),
  /** What people call it. */
  name: z.string(),
  yes: z.boolean(),
});
export type StandingAnswer = z.infer<typeof standingAnswerSchema>;

/** Work of another machine that waits for a yes of the owner: all that it submits to one program. */
export const ownerQuestionSchema = z.object({
  /** Its first job, by which it is answered. */
  id: z.number(),
  jobs: z.array(z.number()),
  name: z.string(),
  machine: nodeRefSchema,
  program: z.string(),
  command: z.string(),
  /** That wait. */
  tasks: z.number(),
  since: wallTimeSchema,
});
export type OwnerQuestion = z.infer<typeof ownerQuestionSchema>;

/** A command that an owner allows as it is, as people read it. */
const allowedCommandSchema = z.object({
  command: z.string(),
  /** Its blanks that others fill in: with a whole number, or with plain words. */
  numbers: z.array(z.string()),
  words: z.array(z.string()),
  /** Its program, where that is known to start whatever it is told to: the files of a job may tell it. */
  starter: z.nullable(z.string()),
});
export type AllowedCommandShown = z.infer<typeof allowedCommandSchema>;

const savedChoiceSchema = z.object({
  name: z.string(),
  commands: z.array(allowedCommandSchema),
  /** Whether the saved job still has these commands. If not, what is made from it now does not run. */
  state: z.enum(['same', 'changed', 'gone']),
});
export type SavedChoice = z.infer<typeof savedChoiceSchema>;

const savedOfferSchema = z.object({
  name: z.string(),
  about: z.string(),
  commands: z.array(allowedCommandSchema),
  /** Stands for these commands: `policy.set` takes it, and allows no others. */
  mark: z.string(),
  /** Why it cannot be allowed as it is; null where it can. */
  refusal: z.nullable(z.string()),
});
export type SavedOffer = z.infer<typeof savedOfferSchema>;

const ownerPolicySchema = z.object({
  accepts: acceptSchema,
  /** Of that only these programs, and saved jobs as `saved:NAME`; empty for any. */
  only: z._default(z.array(z.string()), []),
  /** What the saved jobs among them were when the owner allowed them. */
  saved: z._default(z.array(savedChoiceSchema), []),
  /** The owner is asked before anything of another machine runs. */
  asks: z._default(z.boolean(), false),
  answers: z._default(z.array(standingAnswerSchema), []),
  /** The work of others gets so many cores and so much memory, all together; null for all that there is. */
  cores: z._default(z.nullable(z.number()), null),
  memoryBytes: z._default(z.nullable(z.number()), null),
  slots: z.number(),
  /** When it runs them. Its own jobs always run. */
  when: z._default(termsSchema, anyTime),
  /** Other machines may wake this one when work waits for it. */
  wakes: z._default(z.boolean(), false),
  /** Prevents idle sleep while the machine runs tasks or transfers files on mains. Absent from older nodes, which cannot. */
  staysAwake: z.optional(z.boolean()),
  /** While it is paused the machine takes no new tasks, whatever else its owner allows. */
  paused: z._default(pauseSchema, null),
  /** Files that work has left here take at most this; null leaves it to the machine. */
  keepBytes: z._default(z.nullable(z.number()), null),
  /** Bytes of files that come here in a second at most, and that go from here; null for any number. */
  filesPerSecond: z._default(z.nullable(z.number()), null),
  /** Words by which jobs ask for this machine. */
  tags: z._default(z.array(z.string()), []),
});

export const policy = {
  get: procedure.output(ownerPolicySchema),
  set: procedure
    .input(
      z.object({
        accepts: z.optional(acceptSchema),
        only: z.optional(z.array(z.string().check(z.maxLength(programCharsMax))).check(z.maxLength(onlyMax))),
        /** Saved jobs among them that are allowed as they are now. Others stay as they were when they were chosen. */
        anew: z.optional(
          z
            .array(z.object({ name: z.string().check(z.maxLength(allowedNameCharsMax)), mark: z.optional(z.string()) }))
            .check(z.maxLength(onlyMax)),
        ),
        asks: z.optional(z.boolean()),
        /** Those that still hold. */
        answers: z.optional(
          z.array(z.pick(standingAnswerSchema, { about: true, value: true })).check(z.maxLength(answersMax)),
        ),
        cores: z.optional(z.nullable(z.int().check(z.gte(1), z.lte(1_024)))),
        memoryBytes: z.optional(z.nullable(z.int().check(z.gte(lentMemoryMin)))),
        slots: z.optional(z.number().check(z.gte(0), z.lte(1_024))),
        when: z.optional(termsSchema),
        wakes: z.optional(z.boolean()),
        staysAwake: z.optional(z.boolean()),
        keepBytes: z.optional(z.nullable(z.int().check(z.gte(0)))),
        filesPerSecond: z.optional(z.nullable(z.int().check(z.gte(filesPerSecondMin)))),
        tags: z.optional(z.array(z.string().check(z.maxLength(100))).check(z.maxLength(100))),
      }),
    )
    .output(ownerPolicySchema),
  /** Takes no new tasks for so long, or until `resume`; tasks that run go on. Kept across restarts. */
  pause: procedure
    .input(z.object({ forMs: z.nullable(z.number().check(z.gte(1_000), z.lte(31_536_000_000))) }))
    .output(ownerPolicySchema),
  resume: procedure.output(ownerPolicySchema),
  /** The saved jobs that an owner can choose, each with what that would allow. */
  offers: procedure.output(z.array(savedOfferSchema)),
  /** What waits until the owner of this machine says yes. */
  questions: procedure.output(z.array(ownerQuestionSchema)),
  /**
   * The word of the owner about a job that waits for it, or for good about whatever its machine submits, or about its program. Fails
   * with `not-found` for a job that waits for none.
   */
  answer: procedure
    .input(z.object({ job: z.number(), yes: z.boolean(), always: z.optional(z.enum(['machine', 'program'])) }))
    .output(ownerPolicySchema),
};
