/**
 * Feature levels. A swarm runs several versions of Skein while its machines are updated one by one, so whatever changes
 * the meaning of the log waits until every member understands it: as etcd's cluster version, CockroachDB's cluster
 * version gates and Kafka's feature levels do.
 *
 * Each release adds at most one level. The numbers in between were used in development, and no swarm has them. See
 * docs/protocols/versions.md.
 */

/**
 * The level of the oldest release that this version works with. Services use all that it has without asking. A swarm that is still
 * below it is raised to it as soon as possible (`level-gate.ts`); only the rules in `core/frozen` tell the earlier levels apart.
 */
export const baseLevel = 39;

/** The highest level that this version supports. What it adds to the log is gated by this level until it is released. */
export const supportedLevel = 41;

/** Workers take the values of a job's variables from its manifest, so the log needs only their names. */
export const hiddenVariablesLevel = 40;

/** From this level on, every worker removes the ignored files that travel and that the submitter no longer has. */
export const exactMirrorsLevel = 40;

/** A task whose results were rejected keeps its list of outputs, and succeeds after all if the submitter accepts them. */
export const acceptedResultsLevel = 40;

/** A job can ask for the real home folder of its workers. */
export const realHomeLevel = 40;

/** Only a job's submitter and admins may cancel, hold, retry or reorder it. */
export const jobControlLevel = 40;

/** Only its submitter and admins read a job that is `restricted`. */
export const restrictedJobsLevel = 40;

/** A job can say that its command may have side effects, so that a started task is not repeated. */
export const sideEffectsLevel = 40;

/** A job can say that a schedule or watch has started it. */
export const scheduledJobsLevel = 40;

/** The level assumed for versions that predate feature levels, and the initial level of their swarms. */
export const lowestLevel = 1;

/** Sanity limit on the level that other machines report. */
export const levelMax = 10_000;

/** A level that is never reached, for commands that the log must never hold. */
export const unreachableLevel = levelMax + 1;
