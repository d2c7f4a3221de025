import * as z from 'zod/mini';
import { procedure, textSchema } from './common-schemas.ts';

const firewallRuleSchema = z.object({
  firewall: z.string(),
  /** Whether the rule is for this machine's operating system. */
  applies: z.boolean(),
  commands: z.array(z.string()),
  /** How to do the same in this machine's system settings, if they offer it. */
  steps: z.optional(textSchema),
});
export type FirewallRule = z.infer<typeof firewallRuleSchema>;

export const findingSchema = z.object({
  about: z.enum(['network', 'discovery', 'reach', 'identity', 'clock', 'swarm', 'files']),
  state: z.enum(['good', 'notice', 'bad']),
  text: textSchema,
  /** The suggested next step; empty if there is none. */
  next: textSchema,
  /** The error that `text` or `next` quotes. It may name a command or a file. */
  quoted: z.optional(textSchema),
  /** Present if the suggested fix is to open this machine's firewall. */
  rules: z.optional(z.array(firewallRuleSchema)),
});
export type Finding = z.infer<typeof findingSchema>;

/** Procedures that diagnose why machines cannot discover or reach each other. Part of the `swarm` area. */
export const diagnosis = {
  /** Probes this machine's network for a few seconds, and tests files on demand. Changes nothing. */
  diagnose: procedure.output(z.object({ findings: z.array(findingSchema) })),
  /**
   * Gives a cloned machine a new identity. Its key and membership are set aside without notifying the swarm, so the
   * original keeps both. So is its mail, and `notice` says where. Skein restarts immediately.
   */
  renew: procedure.output(z.object({ renewed: z.boolean(), notice: z.optional(textSchema) })),
  /** Declares this machine to be the one that keeps a key which was cloned. The members then deliver its mail here. */
  keepKey: procedure.output(z.object({ kept: z.boolean() })),
};
