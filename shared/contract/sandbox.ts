import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';

const settingsSchema = z.object({
  on: z.boolean(),
  /** Whether sandboxed tasks may use the network. They get one of their own, without this machine's local servers. */
  network: z.boolean(),
  /** They use this machine's network instead, and so reach the servers on its `localhost`. It ends with `network: false`. */
  sharesNetwork: z.optional(z.boolean()),
});
export type SandboxConfig = z.infer<typeof settingsSchema>;

const sandboxSchema = z.extend(settingsSchema, {
  /** Why the sandbox does not work on this machine, according to a test run just now; null if it works. */
  flaw: z.nullable(z.string()),
  /** Why sandboxed tasks have no outgoing access although they may, and the remedy. */
  networkFlaw: z.optional(z.string()),
  /** Set if the network needs a download of the program `pasta`. With an outdated one, closed ports time out instead of refusing. */
  pastaNeed: z.optional(z.enum(['missing', 'outdated'])),
});
export type SandboxState = z.infer<typeof sandboxSchema>;

/** Controls whether other members' tasks can see the files of this machine's user. */
export const sandbox = {
  /** Returns the settings and the state of the sandbox. While no work is accepted, they are those that a yes will bring. */
  get: procedure.output(sandboxSchema),
  /**
   * Changes the settings of the sandbox. Fails with `precondition-failed` if the sandbox would not work. Running tasks
   * are not affected. `download` first gets `pasta` from conda-forge.
   */
  set: procedure.input(z.partial(z.extend(settingsSchema, { download: z.boolean() }))).output(sandboxSchema),
};
