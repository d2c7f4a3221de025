/** The bounds on every queue, buffer and length in core, with the reason for each value. */

/** The most slots that a proposer keeps in flight. At 0.1 to 20 ms per round, 1,024 saturate any disk and LAN. */
export const slotsInFlightMax = 1_024;

/**
 * Estimated bytes a proposer keeps in flight; a single entry may exceed it. All accepted but unchosen entries go into
 * one promise, so this keeps an election after a burst of large values within one frame.
 */
export const bytesInFlightMax = 2 * 1_024 * 1_024;

/** Estimated bytes of requests in one message to the coordinator. */
export const bytesPerProposalMax = 1_024 * 1_024;

/**
 * Size of one frame between nodes. The largest message is the promise of an acceptor that lags by a full window of
 * large values.
 */
export const frameBytesMax = 32 * 1_024 * 1_024;

/** How far past its commit index an acceptor votes: twice the window, which bounds the size of a promise. */
export const votesAheadMax = 2 * slotsInFlightMax;

/** The most requests that a coordinator queues while the window is full; more are rejected with `limit-reached`. */
export const pendingRequestsMax = 20_000;

/** Unanswered requests per node; more are refused before they are sent. Also bounds the de-duplication table. */
export const outstandingRequestsMax = 4_096;

/** Unanswered linearizable reads per node; more fail at once. */
export const outstandingReadsMax = 4_096;

/** Clients retained for de-duplication, one per node process. The least recently used is evicted first. */
export const clientsMax = 1_000;

/** The most entries in one accept or learn message, which keeps a frame well under its byte limit. */
export const entriesPerMessageMax = 256;

/** The size of a snapshot chunk, in characters. */
export const snapshotChunkCharsMax = 256 * 1_024;

/**
 * Log entries between snapshots. Taking a snapshot blocks the node for some tens of milliseconds; on start, the entries
 * after the last snapshot are replayed. `entriesKeptBehindSnapshot` older entries are retained for members that lag a
 * little.
 */
export const entriesPerSnapshot = 30_000;
/** Estimated bytes of log entries that trigger a snapshot before `entriesPerSnapshot` is reached. */
export const bytesPerSnapshot = 24 * 1_024 * 1_024;
export const entriesKeptBehindSnapshot = 5_000;

/**
 * Log entries between checkpoints, at which machines compare their logs and states. Each retains `checkpointsKept` of
 * them.
 */
export const entriesPerCheckpoint = 1_000;
export const checkpointsKept = 16;
/**
 * State records digested per checkpoint, so that it takes a few milliseconds. A larger state is covered over several
 * checkpoints.
 */
export const recordsPerCheckpoint = 2_000;

/** Log entry sizes, in UTF-8 bytes: argv and env of a job, one environment value, a reason. */
export const jobSpecBytesMax = 64 * 1_024;
export const reasonCharsMax = 400;
/** Room for such a reason as encrypted UTF-8 in base64. */
export const encryptedReasonCharsMax = 1_700;
/** Length limits for machine, session and client ids in the log, and for display names. */
export const idCharsMax = 200;
export const nameCharsMax = 200;

/** Tasks in one job. When `jobsMax` jobs are retained, a new one evicts the oldest finished job. */
export const tasksPerJobMax = 100_000;
/** Tasks in a job whose items are only lines or numbers (`core/tasks/long-jobs.ts`). */
export const tasksPerLongJobMax = 1_000_000;
export const jobsMax = 1_000;
/** Finished jobs that stay in a full log because their results are undelivered. */
export const sparedJobsMax = jobsMax / 2;
export { firstLocalJob } from '../../../shared/domain/job-order.ts';

/** Assignments, progress reports or results in one log entry. */
export const tasksPerCommandMax = 256;

/** Attempts retained per task: the first one and the most recent ones. */
export const attemptsKeptMax = 8;

/** Lock limits: waiters per lock, holders per lock, names per request, and total locks held or waited for. */
export const waitersPerLockMax = 1_000;
export const holdersPerLockMax = 1_000;
export const locksPerRequestMax = 16;
export const locksMax = 10_000;

/** Default lock delay: how long a lost lock stays unavailable, because its holder's work may not have stopped yet. */
export const lockDelayDefaultMs = 15_000;
export const lockDelayMaxMs = 3_600_000;

/** Size of one key and one value. Small, because every machine stores and sends all of them. */
export const kvKeyCharsMax = 512;
export const kvValueBytesMax = 16 * 1_024;

/** Totals for the key-value store: keys, and UTF-8 bytes of keys and values. A snapshot serialises them within one step. */
export const kvKeysMax = 100_000;
export const kvBytesMax = 32 * 1_024 * 1_024;

/** Keys attached to one session; they are all deleted in one log entry. */
export const kvKeysPerSessionMax = 1_000;

/** Limits of one transaction: comparisons, operations per branch, and total UTF-8 bytes (the same as for a job spec). */
export const kvStepsPerTransactionMax = 64;
export const kvTransactionBytesMax = 64 * 1_024;

/** Changes retained for watchers, by count and by bytes. A watch that starts before the oldest one is refused. */
export const kvChangesKeptMax = 10_000;
export const kvChangesBytesMax = 16 * 1_024 * 1_024;

/**
 * Number of queues, and total messages and UTF-8 bytes across them. Bounded because every machine stores and sends them
 * all.
 */
export const queuesMax = 1_000;
export const queueMessagesMax = 100_000;
export const queueBytesMax = 32 * 1_024 * 1_024;
/**
 * Once queued messages total this many bytes, further bodies are stored as blobs on some machines instead of in the
 * log.
 */
export const queueBytesInLog = 16 * 1_024 * 1_024;
export const queueMessageBytesMax = 16 * 1_024;
/** Size of a message whose body is stored as a blob outside the log, and number of machines that store a copy. */
export const largeMessageBytesMax = 1_024 ** 3;
export const largeMessageCopiesMax = 3;
/** Messages in one log entry, and consumers waiting on one queue. */
export const messagesPerCommandMax = 64;
export const takersPerQueueMax = 1_000;

/** The largest swarm size. Skein is designed and tested for 50 members. */
export const membersMax = 500;

/** Larger blobs are hashed, sent and verified in pieces of this size. Their hashes depend on this value. */
export const pieceBytes = 4 * 1_024 * 1_024;

/** The most that one machine may publish in the DHT. Each member stores the records of many owners in memory. */
export const dhtRecordsMax = 1_000;
/** The same for the size of all its names and values in UTF-8. */
export const dhtBytesMax = 256 * 1_024;
