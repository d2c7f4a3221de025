import * as z from 'zod/mini';
import { roles } from '../domain/member.ts';
import { fencedFields, nodeRefSchema, procedure, wallTimeSchema } from './common-schemas.ts';
import { installations } from '../domain/installation.ts';

/** These change nothing, so they are not recorded. */
export const managedReads = [
  'policy.get',
  'policy.questions',
  'disk.kept',
  'host.process',
  'host.log',
  'management.changes',
  // Only speeds up copies that are being made anyway.
  'swarm.handOver',
] as const;

/** The procedures that an admin can call on a machine that allows management. */
export const managedProcedures = [
  ...managedReads,
  'policy.set',
  'policy.pause',
  'policy.resume',
  'policy.drain',
  'disk.free',
  'host.restart',
] as const;

export const managementChangeSchema = z.object({
  at: wallTimeSchema,
  by: nodeRefSchema,
  procedure: z.string(),
  /** The procedure's input. */
  input: z.optional(z.unknown()),
});
export type ManagementChange = z.infer<typeof managementChangeSchema>;

export const machineInfoSchema = z.object({
  /** Whether the machine's owner lets admins manage it. */
  isManaged: z.boolean(),
  installation: z.catch(z.nullable(z.enum(installations)), null),
});
export type MachineInfo = z.infer<typeof machineInfoSchema>;

const machine = z.string().check(z.maxLength(200));

/** What an admin does to other machines. `machine` is a name or an id. */
export const management = {
  /** Asks a machine about itself. Null if it is offline. */
  about: procedure.input(z.object({ machine })).output(z.object({ info: z.nullable(machineInfoSchema) })),
  /** Calls a procedure on another machine. Fails with `not-authorised` unless this one is an admin and that one allows it. */
  call: procedure
    .input(z.object({ machine, procedure: z.enum(managedProcedures), input: z.optional(z.unknown()), ...fencedFields }))
    .output(z.object({ output: z.unknown() })),
  /** The last changes that admins made to this machine from elsewhere, newest first. */
  changes: procedure.output(z.array(managementChangeSchema)),
  /** Renames this machine, for which an admin must be online, or as an admin another that allows management. Schedules that use the old name keep working. */
  rename: procedure
    .input(z.object({ machine, name: z.string().check(z.maxLength(200)), ...fencedFields }))
    .output(nodeRefSchema),
  /** Changes another member's role, also while it is offline. */
  setRole: procedure.input(z.object({ machine, role: z.enum(roles), ...fencedFields })).output(nodeRefSchema),
};
