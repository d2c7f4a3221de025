/**
 * Feature levels. A swarm runs several versions of Skein while its machines are updated one by one, so whatever changes
 * the meaning of the log waits until every member understands it: as etcd's cluster version, CockroachDB's cluster
 * version gates and Kafka's feature levels do.
 *
 * Each release adds at most one level. The numbers in between were used in development, and no swarm has them. See
 * docs/protocols/versions.md.
 */

/** The level that introduced each capability. Never change one that has been released. */
export const levelOf = {
  // Skein 0.1
  priorities: 3,
  ticketedLocks: 3,

  // Skein 0.2, in job logs too: those start at this level and are then raised to the swarm's, so stored logs have entries of it
  jobLogs: 19,
  decentralizedJobs: 19,
  describedMachines: 19,
  jobDependencies: 19,
  machineChoice: 19,
  missingExecutables: 19,
  privateJobs: 19,
  signedJobs: 19,
  stopConditions: 19,

  // Skein 0.2
  acceptLimits: 32,
  avoidedMachines: 32,
  arrangedJobs: 32,
  batchedRenewals: 32,
  deepPrefetch: 32,
  earlyLockRelease: 32,
  executableQueries: 32,
  fileSizes: 32,
  jobLimits: 32,
  longJobs: 32,
  machineAttributes: 32,
  memoryPeaks: 32,
  namedPlaceholders: 32,
  placementPolicies: 32,
  queues: 32,
  requirementAlternatives: 32,
  resultLists: 32,
  roles: 32,
  runOnce: 32,
  separateFileLists: 32,
  slowHeartbeats: 32,
  standardInput: 32,
  /** Symbolic links, folders and packed files among stored files. */
  trees: 32,
  wakeOnLan: 32,
  workflowDependencies: 32,

  // Skein 0.3
  /** Attempts outlive sessions, and ordinary jobs are stored in job logs, which have deputies. */
  resilientJobs: 34,
  attributesInJobLogs: 34,
  batchedPosts: 34,
  batches: 34,
  checkpoints: 34,
  compressedFileLists: 34,
  createdFiles: 34,
  gpus: 34,
  outputFiles: 34,
  privateFileLists: 34,
  quotedPlaceholders: 34,
  residentJobs: 34,
  resultHandOn: 34,
  terminals: 34,
  workspaces: 34,

  // Skein 0.4
  deletedJobs: 35,
  inputsInPlace: 35,
  leftoverFiles: 35,
  management: 35,
  pacedTransfers: 35,
  packages: 35,
  races: 35,
  runTimes: 35,
  searchPieces: 35,
  taskSizes: 35,
  unifiedCopies: 35,

  // Skein 0.5
  jobInfo: 36,
  lockQueues: 36,
  memoryEstimates: 36,
  rejectedResults: 36,
  setupFailures: 36,
  unloggedRenewals: 36,
  verification: 36,

  // Skein 0.6
  /** Pieces that are sized for particular machines, and that start while their file is still being cut. */
  plannedPieces: 37,

  // Skein 0.7
  /** Results that list what a task changed and deleted. */
  changeReports: 38,
  delayedCopies: 38,
  keptSeats: 38,
  manyDhtRecords: 38,
  releaseOneHolder: 38,
  reportFrames: 38,

  // Skein 0.8
  /** Workspaces drop the ignored files that their submitter has changed or deleted, and can start afresh. */
  followedFiles: 39,
  /** A manifest's long list of shared inputs is stored in chunks. */
  chunkedFileLists: 39,

  // The next release has level 40. New capabilities go here.
} as const;

/** What the machines at some level can do. */
export type Capabilities = Readonly<Record<keyof typeof levelOf, boolean>>;

const capabilitiesByLevel = new Map<number, Capabilities>();

export function canAt(level: number): Capabilities {
  const can =
    capabilitiesByLevel.get(level) ??
    (Object.fromEntries(Object.entries(levelOf).map(([name, since]) => [name, level >= since])) as Capabilities);
  capabilitiesByLevel.set(level, can);
  return can;
}

/** The highest level that this version supports. */
export const supportedLevel = 40;

/** The level assumed for versions that predate feature levels, and the initial level of their swarms. */
export const lowestLevel = 1;

/** Sanity limit on the level that other machines report. */
export const levelMax = 10_000;

/** A level that is never reached, for commands that the log must never hold. */
export const unreachableLevel = levelMax + 1;
