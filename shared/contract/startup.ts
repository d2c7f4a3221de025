import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';

/** `on` is null if the operating system does not manage this node's startup. */
const startupSchema = z.object({ on: z.nullable(z.boolean()) });

/** Controls whether Skein starts when the user logs in. */
export const startup = {
  /** Tells whether Skein starts at login. */
  get: procedure.output(startupSchema),
  /** Sets whether Skein starts at login. Takes effect at the next login; the running node is not affected. */
  set: procedure.input(z.object({ on: z.boolean() })).output(startupSchema),
};
