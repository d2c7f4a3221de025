import * as z from 'zod/mini';
import { nodeRefSchema, textSchema } from './common-schemas.ts';

/** What a machine is doing. The node derives it, and clients only show it. */
export const machineStatusSchema = z.object({
  /**
   * `paused`, `disk-full`, `faulty` and `no-slots` start no tasks, but may be finishing some. `unavailable` runs only
   * its own, because of its hours, its battery or its user. `maybe-paused` is not used.
   * The last four are offline.
   */
  kind: z.enum([
    'working',
    'idle',
    'paused',
    'unavailable',
    'no-slots',
    'maybe-paused',
    'disk-full',
    'faulty',
    'connecting',
    'too-old',
    'asleep',
    'off',
    'unreachable',
    'never-seen',
  ]),
  /** Such as “Paused until 18:00, 2 tasks to finish”. */
  text: textSchema,
  /** How many tasks a restart would interrupt; 0 while the machine is offline. */
  tasks: z.number(),
});
export type MachineStatus = z.infer<typeof machineStatusSchema>;

/** One of the steps that together let a machine start a waiting job. */
export const adviceSchema = z.object({
  /** The machine that would then run the job. */
  machine: nodeRefSchema,
  action: z.enum([
    'turn-on',
    'wake',
    'update',
    'free-disk',
    'repair',
    'set-role',
    'resume',
    'set-slots',
    'accept',
    'share-always',
    'allow-program',
    'raise-limit',
    'approve',
  ]),
  /** The step as one sentence, without the command. */
  text: textSchema,
  /** A shell command that takes the step; absent if it has to be done by hand. */
  command: z.optional(z.string()),
  /** Where to take the step: on this machine if it may, otherwise on `machine` or on an admin's. */
  runOn: nodeRefSchema,
});
export type Advice = z.infer<typeof adviceSchema>;
