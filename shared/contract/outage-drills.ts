import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';

/**
 * Limits on a drill's duration. A shorter outage would go unnoticed; a longer one would keep people waiting for a
 * healthy machine.
 */
export const drillMsMin = 15_000;
export const drillMsMax = 5 * 60_000;

const text = textSchema.check(z.maxLength(1_000));

/** The report of an outage drill (a machine disconnected on purpose), as observed by another machine. */
export const drillReportSchema = z.object({
  id: z.string().check(z.maxLength(40)),
  machine: nodeRefSchema,
  /** The machine that requested the drill. */
  by: nodeRefSchema,
  /** The machine that made these observations. */
  seenBy: nodeRefSchema,
  beganAt: wallTimeSchema,
  forMs: z.number(),
  /** `back`: reconnected, but the affected jobs are still running. `over`: the report is final. */
  state: z.enum(['out', 'back', 'over']),
  /** The observed events in order, with the time since the drill started. */
  steps: z
    .array(
      z.object({
        afterMs: z.number(),
        kind: z.enum(['noticed', 'coordinator', 'silence', 'given-up', 'tasks', 'lock', 'refused', 'back']),
        text,
      }),
    )
    .check(z.maxLength(100)),
  /** The outcome of the affected jobs, counted from the log; null while the machine is disconnected. */
  result: z.nullable(z.object({ good: z.boolean(), text })),
});
export type DrillReport = z.infer<typeof drillReportSchema>;

export const drillsViewSchema = z.object({
  /** Newest first. */
  outages: z.array(drillReportSchema),
  /** Set while this machine itself is disconnected by a drill. */
  own: z.nullable(z.object({ leftMs: z.number(), by: nodeRefSchema })),
});
export type DrillsView = z.infer<typeof drillsViewSchema>;

const machine = z.string().check(z.maxLength(200));

/** Outage drills: disconnect a machine on purpose to check that no work is lost. */
export const outages = {
  /** Streams the running drills and the reports of earlier ones. */
  watch: procedure.output(eventIterator(viewOf(drillsViewSchema))),
  /** Describes in sentences what a drill would stop (null if nothing) and what it would change. */
  preview: procedure
    .input(z.object({ machine }))
    .output(z.object({ stops: z.nullable(textSchema), effects: z.array(textSchema) })),
  /**
   * Makes the machine behave as if its network cable were unplugged for `forMs`, after which it reconnects by itself.
   * Requires the admin role unless the target is this machine.
   */
  begin: procedure
    .input(z.object({ machine, forMs: z.number().check(z.gte(drillMsMin), z.lte(drillMsMax)) }))
    .output(z.object({ id: z.string() })),
  /** Ends this machine's drill early. */
  end: procedure.output(z.object({ wasOut: z.boolean() })),
};
