import * as z from 'zod/mini';
import { procedure } from './base.ts';

const firewallRuleSchema = z.object({
  firewall: z.string(),
  /** Whether it is for this machine's operating system. */
  applies: z.boolean(),
  commands: z.array(z.string()),
});
export type FirewallRule = z.infer<typeof firewallRuleSchema>;

export const findingSchema = z.object({
  about: z.enum(['network', 'discovery', 'reach', 'identity', 'clock', 'swarm']),
  state: z.enum(['good', 'notice', 'bad']),
  text: z.string(),
  /** What to do about it; empty when there is nothing. */
  next: z.string(),
  /** Present if the next step is to open this machine's firewall. */
  rules: z.optional(z.array(firewallRuleSchema)),
});
export type Finding = z.infer<typeof findingSchema>;

/** Why machines do not see or reach each other: a part of the area `swarm`. */
export const diagnosis = {
  /** Tries this machine's network for some seconds. Changes nothing. */
  diagnose: procedure.output(z.object({ findings: z.array(findingSchema) })),
  /**
   * Makes this machine a new one, for a copy of another: its key and its place in the swarm are put aside, and nobody is told,
   * so that the other one keeps both. Skein starts again at once.
   */
  renew: procedure.output(z.object({ renewed: z.boolean() })),
};
