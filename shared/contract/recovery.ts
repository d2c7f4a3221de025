import * as z from 'zod/mini';
import { nodeRefSchema, procedure, textSchema, wallTimeSchema } from './common-schemas.ts';

const adminSchema = z.object({ node: nodeRefSchema, reachable: z.boolean() });

/** A forced new quorum that an admin has requested and that has not started yet. */
export const recoveryOrderSchema = z.object({
  /** The admin that requested it first; that machine starts the new epoch. */
  by: nodeRefSchema,
  epoch: z.number(),
  /** The voters to abandon. */
  abandon: z.array(nodeRefSchema),
  /** The admins whose signatures count, and those who objected or withdrew their signature. */
  confirmedBy: z.array(nodeRefSchema),
  objectedBy: z.array(nodeRefSchema),
  /** Admins who could add a signature. */
  couldConfirm: z.array(adminSchema),
  /** How long until the order can be carried out with its current signatures: 0 for now, null for never. */
  waitMs: z.nullable(z.number()),
  /** Whether this machine can add a signature, and whether it can veto the order. */
  mayConfirm: z.boolean(),
  mayObject: z.boolean(),
});
export type RecoveryOrderView = z.infer<typeof recoveryOrderSchema>;

/** Procedures for recovering after a majority of the voters is lost. Part of the `swarm` area. */
export const recovery = {
  /** Queries every reachable machine and reports what a forced new quorum would keep and lose. Changes nothing. */
  recoverPlan: procedure.output(
    z.object({
      /** Why recovery is impossible or unnecessary; null if it can proceed. */
      obstacle: z.nullable(textSchema),
      warning: textSchema,
      epoch: z.number(),
      /** Voters that cannot be reached. */
      abandon: z.array(nodeRefSchema),
      /** Those of `abandon` that no longer belong to the swarm. */
      removed: z.optional(z.array(nodeRefSchema)),
      /** Voters that are online but have a new disk or a restored copy of an older one, so their votes are lost. */
      renewed: z.optional(z.array(nodeRefSchema)),
      /** The reachable machines, most up-to-date log first. */
      survivors: z.array(
        z.object({
          node: nodeRefSchema,
          epoch: z.number(),
          config: z.number(),
          committed: z.number(),
          votedThrough: z.number(),
        }),
      ),
      /** Either one of the other admins must confirm, or `singleAdminDelayMs` must pass (0 if one admin is enough). */
      otherAdmins: z.array(adminSchema),
      aloneAfterMs: z.number(),
      /** Recovery orders that are already pending. */
      orders: z.array(recoveryOrderSchema),
    }),
  ),
  /**
   * Forces a new quorum without the `abandon` machines, or confirms another admin's order. `abandon` must be exactly
   * the unreachable voters, optionally plus those that lost their votes. Requires the admin role. `opened` is null
   * while the order still needs a signature or more time.
   */
  recover: procedure
    .input(z.object({ abandon: z.array(z.string().check(z.maxLength(200))).check(z.maxLength(16)) }))
    .output(
      z.object({
        opened: z.nullable(z.object({ epoch: z.number(), from: z.number(), voters: z.array(nodeRefSchema) })),
        order: recoveryOrderSchema,
      }),
    ),
  /** Objects to every pending recovery order, and withdraws this machine's own. Requires the admin role. */
  recoverObject: procedure.output(z.object({ objected: z.number() })),
  /**
   * Lists requests that this machine held when recovery ended its epoch and that the swarm does not have. `done`
   * discards them.
   */
  recoverReview: procedure.input(z.object({ done: z._default(z.boolean(), false) })).output(
    z.object({
      items: z.array(z.object({ epoch: z.number(), by: nodeRefSchema, at: wallTimeSchema, what: textSchema })),
    }),
  ),
};
