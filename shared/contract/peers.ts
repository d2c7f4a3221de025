import { eventIterator } from '@orpc/contract';
import {
  allowlistEntriesMax,
  consentsMax,
  filesPerSecondMin,
  programCharsMax,
  sharedMemoryMin,
} from '../domain/accept-limits.ts';
import { allowedNameCharsMax } from '../domain/allowed-commands.ts';
import { absences, coordinationPins, roles } from '../domain/member.ts';
import { taskStates } from '../domain/task.ts';
import { fencedFields, nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';
import { knownProgramSchema } from './known-programs.ts';
import { loads } from './machine-load.ts';
import { machineStatusSchema } from './machine-status.ts';
import { taskStatusSchema } from './task-status.ts';
import * as z from 'zod/mini';

const hostedTaskSchema = z.object({
  job: z.number(),
  index: z.number(),
  sandboxed: z.boolean(),
  /** `own` may reach other machines, and `shared` also the servers on this one's `localhost`. */
  network: z.enum(['none', 'own', 'shared']),
  /** False if the owner's present rules would refuse the task, or give it fewer rights. */
  isAllowed: z.boolean(),
});
export type HostedTask = z.infer<typeof hostedTaskSchema>;

export const acceptSchema = z.discriminatedUnion('from', [
  z.object({ from: z.literal('nobody') }),
  z.object({ from: z.literal('everyone') }),
  z.object({ from: z.literal('listed'), members: z.array(z.string()) }),
]);

/** See `MachineAttributes` for the meaning of the fields. */
export const machineAttributesSchema = z.object({
  os: z.string(),
  arch: z.string(),
  processor: z.string(),
  cores: z.number(),
  memoryBytes: z.number(),
  diskBytes: z.number(),
  graphics: z.array(z.string()),
  vram: z.optional(z.array(z.number())),
  hasView: z.optional(z.boolean()),
  tags: z.array(z.string()),
});

const assignedTaskSchema = z.object({
  job: z.number(),
  index: z.number(),
  /** The job's name. */
  name: z.string(),
  label: z.nullable(z.string()),
  submitter: z.optional(nodeRefSchema),
  state: z.enum(taskStates),
  status: taskStatusSchema,
  keepRunning: z.optional(z.boolean()),
  percent: z.optional(z.number()),
});

export const peerSchema = z.object({
  id: z.string(),
  name: z.string(),
  self: z.boolean(),
  role: z.enum(roles),
  status: machineStatusSchema,
  /** Whether the machine lets admins manage it; absent if that is not known. */
  managed: z.optional(z.boolean()),
  state: z.enum(['online', 'unreachable', 'never-seen']),
  /** The kind of absence that an unreachable machine announced before it left. */
  away: z.optional(z.enum(absences)),
  /** Whether the machine is a voter in the current configuration. */
  voter: z.boolean(),
  coordinator: z.boolean(),
  /** The machine's priority as coordinator, from the log; null for a non-voter that has not been ranked yet. */
  rank: z.nullable(z.number()),
  pin: z.enum(coordinationPins),
  os: z.string(),
  arch: z.string(),
  memoryBytes: z.nullable(z.number()),
  /** The memory in use by all of its programs; absent if not reported. */
  memoryUsedBytes: z.optional(z.number()),
  /** The machine's last reported attributes, also while it is offline; absent if it never reported them. */
  facts: z.optional(machineAttributesSchema),
  slots: z.nullable(z.number()),
  /** The slots in use. More than `slots` while a paused machine finishes its tasks. */
  running: z.number(),
  /** The number of tasks assigned to the machine, and the first few. Their state is `unknown` while it is unreachable. */
  assigned: z.optional(z.object({ count: z.number(), first: z.array(assignedTaskSchema) })),
  /** Whether the machine is reachable and accepts this machine's jobs now. */
  available: z.optional(z.boolean()),
  /** The last reported CPU usage, from 0 to 1 across all cores; null if not reported. */
  load: z.nullable(z.number()),
  loadAgeMs: z.nullable(z.number()),
  /** The Skein version that the machine reported when it last started; empty if not reported. */
  version: z.string(),
  /** The highest feature level that its version supports; null if not reported. */
  supports: z.nullable(z.number()),
  /** A description of what the machine runs for other members. */
  accepts: textSchema,
  rttMs: z.nullable(z.number()),
  addresses: z.array(z.string()),
  /** The member that relays the connection to this peer; absent if the connection is direct or there is none. */
  via: z.optional(nodeRefSchema),
  /**
   * Absent for machines that are online or may not be woken. Otherwise, how long ago and how often the machine was sent
   * a wake-up.
   */
  wakeable: z.optional(z.object({ wokenAgoMs: z.nullable(z.number()), times: z.number() })),
  /** How many log slots the machine is known to hold, for voters and learners in contact with the coordinator. */
  committed: z.nullable(z.number()),
  lastSeen: z.nullable(wallTimeSchema),
  joinedAt: wallTimeSchema,
});
export type Peer = z.infer<typeof peerSchema>;

/** Reported when machines run different Skein versions: new features stay off until all machines support them. */
export const versionSkewSchema = z.object({
  /** The feature level that the swarm uses, and the highest that this machine supports. */
  level: z.number(),
  supports: z.number(),
  /** Names of machines that run an older version or have not reported their version. */
  waitsFor: z.array(z.string()),
  /** The version skew as a sentence for display. */
  words: textSchema,
});

export type VersionSkew = z.infer<typeof versionSkewSchema>;

export const peersViewSchema = z.object({
  peers: z.array(peerSchema),
  /** Null unless versions differ. */
  versions: z.nullable(versionSkewSchema),
});
export type PeersView = z.infer<typeof peersViewSchema>;

const machineLinksSchema = z.object({
  id: z.string(),
  /** One for each member that it is connected to. `via` is the relay. The bytes are those of files, since it started. */
  links: z.array(
    z.object({ id: z.string(), via: z.optional(z.string()), sentBytes: z.number(), receivedBytes: z.number() }),
  ),
});
export type MachineLinks = z.infer<typeof machineLinksSchema>;

export const peers = {
  /** Lists the members and their states. */
  list: procedure.output(viewOf(peersViewSchema)),
  /** Streams the list of members whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(peersViewSchema))),
  /** Measures the round-trip time to a member. */
  ping: procedure.input(z.object({ id: z.string() })).output(z.object({ rttMs: z.number() })),
  /** Connects to the member at `HOST[:PORT]` and remembers the address. Fails with `bad-input`, `not-a-member` or `peer-unreachable`. */
  connect: procedure.input(z.object({ address: z.string().check(z.maxLength(300)) })).output(nodeRefSchema),
  /** Returns the load history of machines, for the last day at most. */
  loads,
  /** Asks each reachable machine for its connections, on every call. Those that are slow are left out. */
  links: procedure.output(z.object({ machines: z.array(machineLinksSchema) })),
  /** The programs that a job can name in `uses`, and how to install them. */
  knownPrograms: procedure.output(z.array(knownProgramSchema)),
  /**
   * Asks a machine whether it has these executables, and their versions; null where it does not tell. A machine answers
   * only members whose tasks it accepts.
   */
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
  /** Sets a machine's coordinator preference for the whole swarm. Requires the admin role. */
  pin: procedure
    .input(z.object({ id: z.string(), pin: z.enum(coordinationPins), ...fencedFields }))
    .output(z.object({ pin: z.enum(coordinationPins) })),
  /**
   * Asks the members on a sleeping machine's network to wake it, and returns which members did. The machine takes about
   * a minute to come online. Fails with `not-authorised` if its owner does not allow waking, or `peer-unreachable` if
   * no member is on its network.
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

/** A null `until` means paused until the machine's user resumes it. */
export const pauseSchema = z.nullable(z.object({ until: z.nullable(wallTimeSchema) }));

/** See `SharingConditions` for the meaning of the fields. */
const sharingConditionsSchema = z.object({
  hours: z.string().check(z.maxLength(1_000)),
  onMains: z.boolean(),
  nobodyHere: z.boolean(),
});

/** The owner's permanent answer to consent requests, either for everything a machine submits or for one executable. */
const standingConsentSchema = z.object({
  about: z.enum(['machine', 'program']),
  value: z.string(),
  /** The display name of the machine or executable. */
  name: z.string(),
  yes: z.boolean(),
});
export type StandingConsent = z.infer<typeof standingConsentSchema>;

/** Work that awaits the owner's consent: all jobs of one machine that use the same executable. */
export const consentRequestSchema = z.object({
  /** The id of the first job, which identifies the request when answering. */
  id: z.number(),
  jobs: z.array(z.number()),
  name: z.string(),
  machine: nodeRefSchema,
  program: z.string(),
  command: z.string(),
  /** The number of waiting tasks. */
  tasks: z.number(),
  since: wallTimeSchema,
});
export type ConsentRequest = z.infer<typeof consentRequestSchema>;

/** A command that the owner allows exactly as written, formatted for display. */
const allowedCommandSchema = z.object({
  command: z.string(),
  /** The placeholders that submitters may fill in: `numbers` with an integer, `words` with plain words. */
  numbers: z.array(z.string()),
  words: z.array(z.string()),
  /** The command's executable, if it is known to launch arbitrary commands, which a job's files could then control. */
  starter: z.nullable(z.string()),
});
export type AllowedCommandView = z.infer<typeof allowedCommandSchema>;

const allowedSavedJobSchema = z.object({
  name: z.string(),
  commands: z.array(allowedCommandSchema),
  /** Whether the saved job still has these commands. If not, jobs newly created from it do not run. */
  state: z.enum(['same', 'changed', 'gone']),
});
export type AllowedSavedJob = z.infer<typeof allowedSavedJobSchema>;

const savedJobOptionSchema = z.object({
  name: z.string(),
  about: z.string(),
  commands: z.array(allowedCommandSchema),
  /** A fingerprint of these commands. Given to `policy.set`, it ensures that no other commands are allowed. */
  mark: z.string(),
  /** Why the saved job cannot be allowed; null if it can. */
  refusal: z.nullable(textSchema),
});
export type SavedJobOption = z.infer<typeof savedJobOptionSchema>;

const ownerPolicySchema = z.object({
  accepts: acceptSchema,
  /** The ids of the machines that were last listed in `accepts`, even if it now says nobody or everyone. */
  lastListed: z.optional(z.array(z.string())),
  /** Whether accepted work runs in the sandbox. Accepting a further machine turns it on, unless the owner has turned it off. */
  sandboxed: z.boolean(),
  /** The ids of the machines whose accepted work runs outside the sandbox. */
  fullRights: z.array(z.string()),
  /** Restricts accepted work to these executables and saved jobs (`saved:NAME`); empty for no restriction. */
  only: z.array(z.string()),
  /** The saved jobs in `only`, as they were when the owner allowed them. */
  saved: z.array(allowedSavedJobSchema),
  /** Whether the owner is asked before any task of another machine runs. */
  asks: z.boolean(),
  answers: z.array(standingConsentSchema),
  /** The unfinished jobs that the owner has declined. `answer` can still allow them. */
  declined: z.optional(z.array(z.pick(consentRequestSchema, { id: true, machine: true, command: true }))),
  /** The total cores and memory available to other members' tasks; null for no limit. */
  cores: z.nullable(z.number()),
  memoryBytes: z.nullable(z.number()),
  slots: z.number(),
  /** When the machine runs other members' tasks. Its own jobs always run. */
  when: sharingConditionsSchema,
  /** Whether other machines may wake this one when work is waiting for it. */
  wakes: z.boolean(),
  /** Prevents idle sleep while the machine runs tasks or transfers files on mains power. */
  staysAwake: z.boolean(),
  /** While paused, the machine takes no new tasks, regardless of the other settings. */
  paused: pauseSchema,
  /** The quota for files retained from jobs; null lets the machine choose. */
  keepBytes: z.nullable(z.number()),
  /** The bandwidth limit for file transfers in each direction, in bytes per second; null for no limit. */
  filesPerSecond: z.nullable(z.number()),
  /** Tags that jobs can use to select this machine. */
  tags: z.array(z.string()),
  /** Whether the admins of this swarm may manage the machine from theirs. */
  management: z.boolean(),
});

export type Policy = z.infer<typeof ownerPolicySchema>;

const policyFieldsSchema = z.object({
  accepts: z.optional(acceptSchema),
  /** Names or ids. If omitted, a machine that is no longer accepted loses them. An admin cannot set this from elsewhere. */
  fullRights: z.optional(z.array(z.string())),
  only: z.optional(z.array(z.string().check(z.maxLength(programCharsMax))).check(z.maxLength(allowlistEntriesMax))),
  /** Saved jobs in `only` to allow in their current form. The others stay as they were when first allowed. */
  anew: z.optional(
    z
      .array(z.object({ name: z.string().check(z.maxLength(allowedNameCharsMax)), mark: z.optional(z.string()) }))
      .check(z.maxLength(allowlistEntriesMax)),
  ),
  /** If omitted, accepting nobody withdraws it. */
  management: z.optional(z.boolean()),
  asks: z.optional(z.boolean()),
  /** The standing answers to keep. */
  answers: z.optional(
    z.array(z.pick(standingConsentSchema, { about: true, value: true })).check(z.maxLength(consentsMax)),
  ),
  cores: z.optional(z.nullable(z.int().check(z.gte(1), z.lte(1_024)))),
  memoryBytes: z.optional(z.nullable(z.int().check(z.gte(sharedMemoryMin)))),
  slots: z.optional(z.number().check(z.gte(0), z.lte(1_024))),
  when: z.optional(sharingConditionsSchema),
  wakes: z.optional(z.boolean()),
  staysAwake: z.optional(z.boolean()),
  keepBytes: z.optional(z.nullable(z.int().check(z.gte(0)))),
  filesPerSecond: z.optional(z.nullable(z.int().check(z.gte(filesPerSecondMin)))),
  tags: z.optional(z.array(z.string().check(z.maxLength(100))).check(z.maxLength(100))),
});

const policyChangeSchema = z.extend(policyFieldsSchema, {
  /**
   * The values that the caller's edit started from. Of these fields only the difference is applied, so that what others
   * have changed meanwhile stays.
   */
  base: z.optional(
    z.pick(policyFieldsSchema, {
      accepts: true,
      fullRights: true,
      only: true,
      answers: true,
      when: true,
      tags: true,
      management: true,
    }),
  ),
});
export type PolicyChange = z.infer<typeof policyChangeSchema>;

const pauseMsSchema = z.number().check(z.gte(1_000), z.lte(31_536_000_000));

export const policy = {
  /** Returns this machine's sharing policy. */
  get: procedure.output(ownerPolicySchema),
  /** Changes this machine's sharing policy. */
  set: procedure.input(policyChangeSchema).output(ownerPolicySchema),
  /**
   * Stops taking new tasks for `forMs` or until `resume`; running tasks continue. Persists across restarts. `until`, a time on
   * the machine's clock, overrides `forMs`.
   */
  pause: procedure
    .input(z.object({ forMs: z.nullable(pauseMsSchema), until: z.optional(z.int().check(z.gte(0), z.lte(8.64e15))) }))
    .output(ownerPolicySchema),
  /**
   * Pauses this machine and starts to move its tasks that have `state` or `keepRunning`. Returns their number. With
   * `forMs` the pause ends by itself, but no sooner than one that is already set.
   */
  drain: procedure
    .input(z.nullish(z.object({ forMs: z.optional(pauseMsSchema) })))
    .output(z.object({ moving: z.number(), withState: z.optional(z.array(z.string())), paused: pauseSchema })),
  /** Takes new tasks again after a pause. */
  resume: procedure.output(ownerPolicySchema),
  /** Lists the saved jobs that the owner can allow, each with the commands that this would permit. */
  offers: procedure.output(z.array(savedJobOptionSchema)),
  /** Lists other members' tasks that are running here, each with the rights that it was started with. */
  running: procedure.output(z.array(hostedTaskSchema)),
  /** Lists the work that awaits the owner's consent. */
  questions: procedure.output(z.array(consentRequestSchema)),
  /**
   * Records the owner's decision on a waiting job; with `always`, also for everything from its machine or with its
   * executable. Fails with `not-found` if the job is not awaiting consent.
   */
  answer: procedure
    .input(z.object({ job: z.number(), yes: z.boolean(), always: z.optional(z.enum(['machine', 'program'])) }))
    .output(ownerPolicySchema),
};
