import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { balancePolicies } from '../domain/balance-policies.ts';
import { failureSchema, nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';

/** Names are lower-cased so that registration and lookup always match. */
export const serviceNameSchema = z
  .string()
  .check(
    z.toLowerCase(),
    z.regex(
      /^[a-z0-9][a-z0-9._-]{0,62}$/,
      'takes up to 63 letters, digits and . _ -, and starts with a letter or digit',
    ),
  );

const machineText = z.string().check(z.minLength(1), z.maxLength(200));
const portSchema = z.int().check(z.gte(1), z.lte(65_535));

const instanceSchema = z.object({
  id: z.string(),
  node: nodeRefSchema,
  speaks: z.enum(['http', 'tcp']),
  version: z.string(),
  tags: z.array(z.string()),
  since: wallTimeSchema,
  /** `skipped` after it has failed; `offline` while its machine is, and then the text is that machine's status. */
  status: z.object({ kind: z.enum(['available', 'skipped', 'offline']), text: textSchema }),
  roundTripMs: z.nullable(z.number()),
  /** Counts of this machine's calls and connections to the instance. */
  open: z.number(),
  done: z.number(),
  failed: z.number(),
  /** How much longer the instance is skipped because it failed; normally 0. */
  restsMs: z.number(),
});

export const serviceSchema = z.object({
  name: z.string(),
  /** The instances are not interchangeable, so a call must name a machine or a policy. */
  needsChoice: z.optional(z.boolean()),
  instances: z.array(instanceSchema),
});
export type Service = z.infer<typeof serviceSchema>;

const servicesViewSchema = z.object({ services: z.array(serviceSchema) });

const instanceSelection = {
  name: serviceNameSchema,
  /** Name or id of the one machine to use. */
  on: z.optional(machineText),
  /** Balances over all instances, even if they are not of one group. */
  policy: z.optional(z.enum(balancePolicies)),
};

/** By the id of each allowed caller, the number of its last departure from the swarm when it was named. */
const pinnedCallersSchema = z.record(z.string(), z.number());

/** The instances that a forwarded port stays with. */
const pinSchema = z.object({ group: z.string().check(z.maxLength(200)), machine: machineText });

/** Services that machines provide to each other. Calls of any size use HTTP: see `docs/services.md`. */
export const services = {
  /** Lists the services and their instances. */
  list: procedure.output(viewOf(servicesViewSchema)),
  /** Streams the list of services whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(servicesViewSchema))),
  /**
   * Registers a local process as a service instance until the subscription ends. Each frame reports the state of the
   * registration.
   */
  offer: procedure
    .input(
      z.object({
        name: serviceNameSchema,
        target: z.union([
          /** Without `host`, both loopback addresses are tried for each connection. */
          z.object({ port: portSchema, host: z.optional(z.enum(['127.0.0.1', '::1'])) }),
          z.object({ path: z.string().check(z.maxLength(1_000)) }),
          /** The node itself answers each call with its request body, for trying services out. */
          z.object({ echo: z.literal(true) }),
        ]),
        /** An `http` instance accepts calls; a `tcp` instance only forwarded connections. */
        speaks: z._default(z.enum(['http', 'tcp']), 'http'),
        version: z._default(z.string().check(z.maxLength(60)), ''),
        tags: z._default(z.array(z.string().check(z.maxLength(60))).check(z.maxLength(20)), []),
        /**
         * Health check path, requested every two seconds; it must return 2xx or 3xx. Without it, accepting connections
         * counts as healthy.
         */
        checkPath: z.optional(z.string().check(z.maxLength(1_000), z.regex(/^\/[!-~]*$/, 'begins with /'))),
        /** Calls are idempotent: one that may have started can be retried on another instance. */
        isRepeatable: z._default(z.boolean(), false),
        /** Whether each call runs a command. Only if this is false is a GET retried without `isRepeatable`. */
        isCommand: z.optional(z.boolean()),
        /**
         * Calls are balanced only between instances of the same group. A port without one is a group of its own, unless it
         * is repeatable.
         */
        group: z.optional(z.string().check(z.minLength(1), z.maxLength(60))),
        /** Names or ids of the machines that may call; otherwise all but observers. */
        callers: z.optional(z.array(machineText).check(z.minLength(1), z.maxLength(100))),
        /** To resume, pass that of the frames. It replaces `callers`, so that one that has left since stays excluded. */
        pinnedCallers: z.optional(pinnedCallersSchema),
      }),
    )
    .output(
      eventIterator(
        z.object({
          instance: z.string(),
          isOffered: z.boolean(),
          reason: textSchema,
          pinnedCallers: z.optional(pinnedCallersSchema),
          /** The names of the callers that have left the swarm. They may no longer call, even if they join again. */
          departedCallers: z.optional(z.array(z.string())),
        }),
      ),
    ),
  /**
   * Calls an HTTP service: POST with a `body`, otherwise GET. Waits for 30 seconds, and returns the first 65,536
   * characters of the answer. `exitCode` is 0 unless the service is a command that failed; `stderr` then has the
   * end of its standard error. A redirect fails the call.
   */
  call: procedure
    .input(
      z.object({
        name: serviceNameSchema,
        on: instanceSelection.on,
        path: z._default(z.string().check(z.maxLength(1_000)), '/'),
        body: z._default(z.string().check(z.maxLength(65_536)), ''),
      }),
    )
    .output(
      z.object({
        machine: nodeRefSchema,
        status: z.number(),
        exitCode: z.number(),
        stderr: z.string(),
        text: z.string(),
        isCut: z.boolean(),
      }),
    ),
  /**
   * Listens on a port on 127.0.0.1 and forwards each connection to an instance of the service, until the subscription
   * ends. The port stays with one group of instances; to resume, pass the `port` and `pin` of the events.
   */
  forward: procedure
    .input(z.object({ ...instanceSelection, port: z.optional(portSchema), pin: z.optional(pinSchema) }))
    .output(
      eventIterator(
        z.discriminatedUnion('type', [
          z.object({ type: z.literal('listening'), port: z.number(), pin: z.optional(pinSchema) }),
          z.object({
            type: z.literal('connected'),
            machine: z.string(),
            reason: textSchema,
            pin: z.optional(pinSchema),
          }),
          z.object({ type: z.literal('failed'), failure: failureSchema }),
        ]),
      ),
    ),
};
