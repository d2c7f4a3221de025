import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';
import { summarySchema } from './summary.ts';

/**
 * Procedures for the node process and its host machine. The desktop app uses them to report system events that only it
 * receives.
 */
export const host = {
  /**
   * Describes the node's process. With `checkInstalled`, it fails with `precondition-failed` unless the installed
   * version could take this node's place.
   */
  process: procedure.input(z.nullish(z.object({ checkInstalled: z.optional(z.boolean()) }))).output(
    z.object({
      version: z.string(),
      /** Whether an installer has replaced the node's executable since the node started. */
      isReplaced: z.boolean(),
      /** The answer to `checkInstalled`. */
      installedVersion: z.optional(z.string()),
      /** The Node.js that runs the node. */
      executable: z.string(),
      /** The node's command-line arguments. */
      args: z.array(z.string()),
      /** The variables of the node's environment that hide graphics cards. */
      gpuVariables: z.record(z.string(), z.string()),
      /** The jobs that commands on this machine wait for. */
      awaitedJobs: z.optional(z.array(z.number())),
      /** Changes with every restart. */
      startedAt: z.number(),
    }),
  ),
  /**
   * Stops the node shortly after answering, and starts it again. Running tasks are interrupted. With `installed`, it checks and
   * loads the version that is installed on the machine; otherwise it keeps the running one.
   */
  restart: procedure.input(z.nullish(z.object({ installed: z.optional(z.boolean()) }))).output(z.null()),
  /** A summary for a tray icon and notifications, whenever it changes and at most once a second. */
  watch: procedure.output(eventIterator(summarySchema)),
  /** The last lines of the node's log, oldest first. Each is JSON, cut off after 4,096 characters. */
  log: procedure.output(z.object({ lines: z.array(z.string()) })),
  /**
   * Reports whether someone is using this machine. A report expires after 15 seconds. `idleSeconds` counts from the
   * last keyboard or mouse input; null if unknown.
   */
  reportUse: procedure
    .input(z.object({ idleSeconds: z.nullable(z.number().check(z.nonnegative())), isOnBattery: z.boolean() }))
    .output(z.null()),
  /** Reports that the machine is about to sleep, or has woken up. */
  reportSleep: procedure.input(z.object({ isAsleep: z.boolean() })).output(z.null()),
};
