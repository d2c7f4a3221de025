import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { lockModes, lockStatusKinds } from '../domain/lock-status.ts';
import { absences } from '../domain/member.ts';
import { fencedFields, nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';
import { barrier } from './barrier.ts';

const modeSchema = z.enum(lockModes);

const holderSchema = z.object({
  node: nodeRefSchema,
  owner: z.string(),
  label: z.string(),
  token: z.number(),
  since: wallTimeSchema,
  /** The remaining lease of the holder's session according to the coordinator; null if no coordinator is reachable. */
  leaseLeftMs: z.nullable(z.number()),
  /** 0 if the holder's session has ended but the lock outlives it. */
  leaseMs: z.number(),
  reachable: z.boolean(),
  /** The kind of absence that an unreachable holder announced before it left. */
  away: z.optional(z.enum(absences)),
  /** Set if a task of this job holds the lock. */
  job: z.optional(z.number()),
  mode: modeSchema,
  /** The lock outlives the holder's session: only a release by that machine or a forced release frees it. */
  keeps: z.boolean(),
  /** The lock delay: how long the lock is withheld from others if this holder loses it. */
  delayMs: z.number(),
});

export const lockSchema = z.object({
  name: z.string(),
  /**
   * What to show. `held-offline`: a holder's machine is unreachable. `awaited`: nobody holds the lock, but its first
   * waiter cannot take it yet. `uncertain`: no coordinator is reachable, whether or not the lock was held.
   */
  status: z.object({ kind: z.enum(lockStatusKinds), text: textSchema }),
  /** The first entry of `holders`. */
  holder: z.nullable(holderSchema),
  /** In grant order. Readers that were granted together share a token. */
  holders: z.array(holderSchema),
  /** The permit count of a semaphore in use; null for a read-write lock. */
  permits: z.nullable(z.number()),
  /** Holders that lost the lock without releasing it. They still count as holders until their lock delay expires. */
  delays: z.array(
    z.object({
      node: nodeRefSchema,
      owner: z.string(),
      token: z.number(),
      at: wallTimeSchema,
      delayMs: z.number(),
      /** The remaining delay as measured by the coordinator; null on other machines. */
      leftMs: z.nullable(z.number()),
    }),
  ),
  /** The wait queue, first come first served. `names` lists all locks that a waiter requests together. */
  waiters: z.array(
    z.object({
      node: nodeRefSchema,
      owner: z.string(),
      label: z.string(),
      since: wallTimeSchema,
      mode: modeSchema,
      names: z.array(z.string()),
      /** Set if a job waits; `node` is then its submitter. */
      job: z.optional(z.number()),
    }),
  ),
  /**
   * Standby claims: wait-queue positions that a machine reserves for local clients that lock repeatedly. They yield to
   * other machines.
   */
  ready: z.array(z.object({ node: nodeRefSchema, places: z.number() })),
  /**
   * `delayed`: lost by its holder and not yet granted again. `uncertain`: no coordinator is reachable, so the holder
   * may have changed.
   */
  state: z.enum(['held', 'free', 'delayed', 'uncertain']),
  /** The most recent holders with their tokens, newest first. `remark` says who forced a release and why. */
  history: z.array(
    z.object({
      node: nodeRefSchema,
      owner: z.string(),
      token: z.number(),
      grantedAt: wallTimeSchema,
      endedAt: z.nullable(wallTimeSchema),
      cause: z.string(),
      mode: modeSchema,
      remark: textSchema,
      /** The parts of `remark`, if the release was forced. */
      forced: z.optional(z.object({ by: z.string(), reason: z.string() })),
    }),
  ),
});
export type Lock = z.infer<typeof lockSchema>;

export const locksViewSchema = z.object({ locks: z.array(lockSchema) });

const nameSchema = z.string().check(z.minLength(1), z.maxLength(200));

const namesSchema = z.array(nameSchema).check(z.minLength(1), z.maxLength(16));

export const labelCharsMax = 200;

const requestFields = {
  name: nameSchema,
  /** Further locks in the same mode, acquired all or none in one log entry. */
  also: z._default(z.array(nameSchema).check(z.maxLength(15)), []),
  label: z._default(z.string().check(z.maxLength(labelCharsMax)), ''),
  mode: z._default(modeSchema, 'exclusive'),
  /** For mode `permit`: the maximum number of concurrent holders. */
  permits: z._default(z.int().check(z.gte(1), z.lte(1_000)), 1),
  /** The lock delay: how long the lock is withheld from others if this holder loses it. Does not apply after a release. */
  delayMs: z._default(z.int().check(z.gte(0), z.lte(3_600_000)), 15_000),
};

export const lockHoldEventSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('waiting'), position: z.number() }),
  z.object({
    type: z.literal('granted'),
    token: z.number(),
    leaseMs: z.number(),
    /**
     * A marker to append, after a comma, to the `SKEIN_TREE` variable of a process that runs under the lock. On Linux
     * `guard` uses it to find descendants that leave the process group.
     */
    mark: z.optional(z.string()),
    /** Pass these as the `fences` of each write that is made under the lock. */
    fences: z.optional(z.array(z.string())),
  }),
  /** The lease could not be renewed in time: the holder must stop now. */
  z.object({ type: z.literal('lost'), reason: textSchema }),
]);

export const locks = {
  /** Lists the locks with their holders and waiters. */
  list: procedure.output(viewOf(locksViewSchema)),
  /** Streams the list of locks whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(locksViewSchema))),
  /**
   * Holds a lock for as long as the caller reads the stream. Emits `waiting` (if it must wait), then `granted`, and
   * `lost` as soon as the lease may have expired. Ending the call releases the lock.
   */
  hold: procedure
    .input(
      z.object({
        ...requestFields,
        wait: z._default(z.boolean(), true),
        waitMs: z.optional(z.number()),
      }),
    )
    .output(eventIterator(lockHoldEventSchema)),
  /**
   * Acquires a lock that outlives this call, this process and its session: only `release` on this machine or a forced
   * release frees it, or this machine's removal from the swarm. Waits up to `waitMs` (0: no waiting); fails with
   * `precondition-failed` or `timed-out`.
   */
  acquire: procedure
    .input(
      z.object({
        ...requestFields,
        waitMs: z._default(z.number(), 0),
        /** Makes the call idempotent: if this request has been granted before, it returns that token. */
        requestId: z.optional(z.uuid()),
      }),
    )
    .output(z.object({ token: z.number(), names: z.array(z.string()) })),
  /** Releases locks taken with `acquire` on this machine, either all of `names` or none. */
  release: procedure
    .input(z.object({ names: namesSchema, token: z.number() }))
    .output(z.object({ released: z.boolean() })),
  /** Downgrades an exclusive lock held through this node to a shared one, keeping the token. */
  downgrade: procedure
    .input(z.object({ name: nameSchema, token: z.number() }))
    .output(z.object({ downgraded: z.boolean() })),
  /** Returns one lock in detail. */
  show: procedure.input(z.object({ name: nameSchema })).output(viewOf(lockSchema)),
  /**
   * Registers the process group that runs under a held lock. Before the lock is released or may be lost, the group is
   * asked to stop and then killed, even if the node or the caller hangs or dies. A call without `pid` announces a
   * process that is about to start with the `mark`, so a crash in between leaves no orphan. `isOver` reports that the
   * process exited by itself; descendants in their own sessions, such as a service, may then keep running.
   */
  guard: procedure
    .input(
      z.object({
        name: nameSchema,
        token: z.number(),
        pid: z.optional(z.int().check(z.gte(2))),
        isOver: z._default(z.boolean(), false),
      }),
    )
    .output(
      z.object({
        guarded: z.boolean(),
        /** With `isOver`: whether the lock was held until now. */
        isHeld: z.optional(z.boolean()),
      }),
    ),
  /**
   * Takes part in a barrier for as long as the caller reads the stream. Start the work when `round` is set; afterwards end
   * the call, and call again with `isDone`.
   */
  barrier,
  /** Takes the lock from its holder. Fails with `precondition-failed` if the current token is not the given one. */
  forceRelease: procedure
    .input(
      z.object({
        name: nameSchema,
        token: z.number(),
        reason: z.string().check(z.minLength(1), z.maxLength(400)),
        ...fencedFields,
      }),
    )
    .output(z.object({ released: z.boolean() })),
};
