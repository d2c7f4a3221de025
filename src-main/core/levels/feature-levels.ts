/**
 * Feature levels. A swarm runs several versions of Skein while its machines are updated one by one, so whatever changes
 * the meaning of the log waits until every member understands it: as etcd's cluster version, CockroachDB's cluster
 * version gates and Kafka's feature levels do.
 *
 * Each release adds at most one level. The numbers in between were used in development, and no swarm has them. See
 * docs/protocols/versions.md.
 */

/** Skein 0.1: jobs with priorities, locks and values. */
export const level3 = 3;

/** Skein 0.2: roles, queues, machine attributes, folders and links among a job's files, and most options of jobs. */
export const level32 = 32;

/**
 * Skein 0.3: attempts outlive sessions, and ordinary jobs are stored in job logs. Created files come back, placeholders are
 * quoted for shells, and jobs can have checkpoints, workspaces and terminals.
 */
export const level34 = 34;

/** Skein 0.4: packages, racing attempts, sizes of single tasks, and manifests signed in parts. */
export const level35 = 35;

/**
 * Skein 0.5: lease renewals without log entries, jobs that queue for locks, rejected results, memory estimates, and the
 * early exclusion of failing workers.
 */
export const level36 = 36;

/** Skein 0.6: pieces that are sized for particular machines, and that start while their file is still being cut. */
export const level37 = 37;

/** Gates everything that the next release adds: so far, results that list what a task deleted. */
export const upcomingLevel = 38;

/** The highest level that this version supports. @alias */
export const supportedLevel = upcomingLevel;

/**
 * Since Skein 0.2, a job log starts at this level and is then raised to the swarm's, so stored logs have entries of this
 * level. It gates the part of `level32` that such entries may use.
 */
export const firstJobLogLevel = 19;

/** The level assumed for versions that predate feature levels, and the initial level of their swarms. */
export const lowestLevel = 1;

/** Sanity limit on the level that other machines report. */
export const levelMax = 10_000;

/** A level that is never reached, for commands that the log must never hold. */
export const unreachableLevel = levelMax + 1;
