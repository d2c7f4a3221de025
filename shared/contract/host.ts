import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';

/** The node's process and the machine under it. The desktop app uses these, because only it gets some events from the system. */
export const host = {
  process: procedure.output(
    z.object({
      version: z.string(),
      /** An installer has replaced the node's program since it started. */
      isReplaced: z.boolean(),
      /** The command-line arguments it was started with. */
      args: z.array(z.string()),
    }),
  ),
  /** A report expires after 15 seconds. `idleSeconds` counts from the last keyboard or mouse input; null if unknown. */
  reportUse: procedure
    .input(z.object({ idleSeconds: z.nullable(z.number().check(z.nonnegative())), isOnBattery: z.boolean() }))
    .output(z.null()),
  /** The machine is about to sleep, or has woken up. */
  reportSleep: procedure.input(z.object({ isAsleep: z.boolean() })).output(z.null()),
};
