import { availableParallelism } from 'node:os';
import * as z from 'zod/mini';
import {
  allowlistEntriesMax,
  consentSubjects,
  noLimits,
  filesPerSecondMin,
  type AcceptLimits,
} from '../../shared/domain/accept-limits.ts';
import type { AcceptPolicy } from '../../shared/domain/member.ts';
import { noSharingConditions, type SharingConditions } from '../../shared/domain/sharing-conditions.ts';
import { WeeklyHours } from './weekly-hours.ts';
import { byName, nodeIdField, count, flag, orElse, timeField, validElements, ifValid } from './fields.ts';

export const slotsMax = 1_024;

/** Stands for the swarm's id in a permission that is given before joining. */
export const nextSwarm = 'next';

const positive = z.int().check(z.gte(1));
const words = z.readonly(z.array(z.string()));
const limits: z.ZodMiniType<AcceptLimits> = z.object({
  only: z.array(z.string()).check(z.maxLength(allowlistEntriesMax)),
  saved: z.optional(z.array(z.object({ name: z.string(), argv: words, numbers: words, words, input: z.boolean() }))),
  asks: z.boolean(),
  answers: z.array(z.object({ about: z.enum(consentSubjects), value: z.string(), yes: z.boolean() })),
  cores: z.optional(positive),
  memoryBytes: z.optional(positive),
});
const conditions: z.ZodMiniType<SharingConditions> = z.object({
  hours: z.string().check(z.refine((hours) => WeeklyHours.parse(hours).ok)),
  onMains: z.boolean(),
  nobodyHere: z.boolean(),
});
export const acceptPolicyField: z.ZodMiniType<AcceptPolicy> = z.union([
  z.object({ from: z.enum(['nobody', 'everyone']) }),
  z.object({ from: z.literal('listed'), members: z.array(nodeIdField) }),
]);

/** A restriction that cannot be read makes the whole file invalid. Other settings return to their defaults. */
export const policySchema = z.object({
  accepts: acceptPolicyField,
  /** The list that `accepts` last had, which is offered again after a time of nobody or everyone. It permits nothing. */
  lastListed: ifValid(z.array(nodeIdField)),
  /** The members whose tasks run outside the sandbox. */
  fullRights: validElements(nodeIdField),
  /** The departures whose machines have been taken out of these permissions. */
  departures: ifValid(byName(count)),
  /** Restricts which of the accepted members' jobs may run. */
  limits: z._default(limits, noLimits),
  slots: count.check(z.lte(slotsMax)),
  /** When the machine runs other members' tasks. */
  when: z._default(conditions, noSharingConditions),
  /** Whether others may wake the machine when work is waiting for it. */
  wakes: flag,
  /** Prevents idle sleep while the machine works and is on mains. */
  staysAwake: orElse(z.boolean(), true),
  /** While set, no new tasks start: until `until`, or until resumed if `until` is null. */
  paused: orElse(z.object({ until: orElse(timeField, null) }), null),
  /** Quota for the files that jobs leave on this machine; null selects the default. */
  keepBytes: orElse(count, null),
  /** File transfer limit in bytes per second, for each direction; null for no limit. At zero, nothing would ever arrive. */
  filesPerSecond: orElse(
    z.pipe(
      count,
      z.transform((rate) => Math.max(filesPerSecondMin, rate)),
    ),
    null,
  ),
  /** Tags by which jobs can select this machine. */
  tags: validElements(z.string()),
  /** The id of the swarm whose admins may manage this machine. */
  managedBy: ifValid(z.string()),
  /** False until the owner has chosen whose work to accept: "nobody" may be a choice or just the default. */
  decided: ifValid(z.boolean()),
  /** The id of the swarm that the permissions were given to, or `nextSwarm`. Releases up to 0.4 leave it out. */
  swarm: z.optional(z.string()),
});

/** The owner's settings for this machine. Other machines can change them only with `managedBy`. */
export type OwnerPolicy = Readonly<Omit<z.infer<typeof policySchema>, 'decided' | 'swarm' | 'departures'>>;

export const closedPolicy = policySchema.parse({
  accepts: { from: 'nobody' },
  slots: Math.min(slotsMax, availableParallelism()),
  decided: false,
});
