import * as z from 'zod/mini';
import { count, ifValid, timeField } from './fields.ts';
import { acceptPolicyField } from './owner-policy.ts';

/** Larger values are outside the range of `Date`. */
const dateField = timeField.check(z.refine((time) => Math.abs(time) <= 8.64e15));

const unavailabilityField = z.union([
  z.object({ why: z.enum(['battery', 'person']) }),
  z.object({ why: z.literal('hours'), until: dateField }),
]);

/** The settings and conditions behind a machine's advertised capacity, which only says "no slots" or "nobody". */
export const machineReportSchema = z.object({
  /** The highest feature level of its version. */
  supports: count,
  /** As its owner set them, also while the machine is paused or unavailable. */
  slots: count,
  accepts: acceptPolicyField,
  limits: z.object({
    only: z.array(z.string()),
    asks: z.boolean(),
    cores: z.optional(count),
    memoryBytes: z.optional(count),
  }),
  paused: z.nullable(z.object({ until: z.nullable(dateField) })),
  unavailable: ifValid(unavailabilityField),
  problem: ifValid(z.enum(['disk-full', 'faulty'])),
  managed: z.boolean(),
});
export type MachineReport = z.infer<typeof machineReportSchema>;

/** `revision` orders the reports that one process sends. */
export const numberedReportSchema = z.object({ process: z.string(), revision: count, report: machineReportSchema });
export type NumberedReport = z.infer<typeof numberedReportSchema>;
