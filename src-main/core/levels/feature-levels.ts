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
export const baseLevel = 40;

/** The highest level that this version supports. What it adds to the log is gated by this level until it is released. */
export const supportedLevel = 41;

/** A change of values or queues can carry the locks that enclose it, and is refused if one of them has been lost. */
export const fencedWritesLevel = 41;

/** A queue's message can say that it is a line. */
export const lineMessagesLevel = 41;

/** A message whose consumer or task lacked a program uses no try, goes behind the others, and can be removed by itself. */
export const missingProgramLevel = 41;

/** A task of `--each-message` whose results were rejected can be retried with its message. */
export const messageRetriesLevel = 41;

/** An attempt can keep its job's lock beyond its end, until its results are delivered. */
export const keptLocksLevel = 41;

/** A machine can say that it has views, and a job that it needs one. */
export const viewsLevel = 41;

/** A job's command and the reasons for its failures can be encrypted. */
export const hiddenCommandsLevel = 41;

/** A machine can say which locales it has, and a job which it uses. */
export const localesLevel = 41;

/** The level assumed for versions that predate feature levels, and the initial level of their swarms. */
export const lowestLevel = 1;

/** Sanity limit on the level that other machines report. */
export const levelMax = 10_000;

/** A level that is never reached, for commands that the log must never hold. */
export const unreachableLevel = levelMax + 1;
