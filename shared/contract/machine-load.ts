import * as z from 'zod/mini';
import { procedure, wallTimeSchema } from './common-schemas.ts';

/** How many minutes of load history a machine retains. */
export const loadMinutesMax = 1_440;

/** A time series, oldest first. Null marks a step without data: the machine was asleep, off or not running Skein. */
const seriesOf = (value: z.ZodMiniNumber) => z.array(z.nullable(value)).check(z.maxLength(loadMinutesMax));
const share = z.number().check(z.gte(0), z.lte(1));
const count = z.int().check(z.gte(0));

/** The load history of one machine, in steps of equal length. */
export const loadStepsSchema = z.object({
  stepMs: count,
  /** Average CPU usage across all cores. */
  cores: seriesOf(share),
  /** Average memory in use. */
  memoryBytes: seriesOf(count),
  /** Skein tasks that ran during any part of the step. */
  tasks: seriesOf(count),
});

export const machineLoadSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** `silent`: it is online but did not respond in time. `older` is not used. */
  state: z.enum(['here', 'away', 'older', 'silent']),
  /**
   * The machine's last report, even if it does not respond now; null if it never reported. `lastAt` is the start of the
   * last step.
   */
  told: z.nullable(z.extend(loadStepsSchema, { lastAt: wallTimeSchema })),
});
export type MachineLoad = z.infer<typeof machineLoadSchema>;

/** Queries the machines directly on every call, so call it only while the result is being displayed. */
export const loads = procedure
  .input(
    z.object({
      /** Machine ids or names; all members by default. */
      machines: z.optional(z.array(z.string()).check(z.maxLength(1_024))),
      /** How many minutes of history to return. */
      minutes: z._default(z.int().check(z.gte(1), z.lte(loadMinutesMax)), 60),
      /** The length of a step, in minutes. */
      step: z._default(z.int().check(z.gte(1), z.lte(240)), 1),
    }),
  )
  .output(z.object({ machines: z.array(machineLoadSchema) }));
