/** Bounds and times of the network, each with its reason. */
import { frameBytesMax } from '../../core/machine/limits.ts';

/** Frames waiting for one slow peer. Past it frames are dropped, which every protocol above survives. */
export const frameQueueBytesMax = frameBytesMax + 8 * 1_024 * 1_024;
/** Small frames are joined up to about this size before they are sent. */
export const frameBatchBytes = 256 * 1_024;

/** Larger chunks gain nothing over TCP and make streams wait for each other. */
export const chunkBytesMax = 64 * 1_024;
/** A stream stops reading above the first and goes on below the second. */
export const readBufferBytesMax = 512 * 1_024;
export const readBufferBytesLow = 128 * 1_024;
/** Above this window, bytes already on their way overrun the 4 MiB buffer of a paused stream, which is then reset. */
export const streamWindowBytesMax = 1_024 * 1_024;
/** Exchanges open at once per connection; the library's 32 would reset a busy submitter's streams silently. */
export const exchangesPerPeerMax = 256;
export const serviceNameBytesMax = 64;
export const openTimeoutMs = 10_000;
/** A writer that makes no progress for this long faces a dead or stuck reader. */
export const writeStallMs = 60_000;
export const headerTimeoutMs = 10_000;

/** Machines that have connected and said nothing yet, or get no answer; one more is refused. */
export const silentSocketsMax = 256;
/** A cable that is pulled to try it out is in again after this time at the latest. */
export const outMsMax = 5 * 60_000;

export const dialTimeoutMs = 5_000;
/** A dead address in the same network otherwise costs 3 s, one after another. */
export const addressDialTimeoutMs = 2_000;
export const dialsAtOnceMax = 8;
export const addressesPerPeerMax = 16;
export const addressCharsMax = 200;

/** One membership exchange: the set itself and a bounded list of addresses. */
export const syncBytesMax = 6 * 1_024 * 1_024;
export const syncTimeoutMs = 15_000;

/**
 * The payload of a gossip message. Released versions stop reading a peer's gossip after a frame above 64 KiB. Sender, topic and
 * signature take about 250 bytes of a frame, and each graft or prune that gossipsub piggybacks about 60. With our settings it never
 * sends IHAVE lists, so nobody asks it for the batches of messages that answer IWANT.
 */
export const gossipBytesMax = 63 * 1_024;
/** The frames that are accepted. Released versions may send more than they accept themselves. */
export const gossipFrameBytesMax = 1_024 * 1_024;
/** A signed record, with its value in base64. Released versions refuse larger ones. */
export const hashTableRecordBytesMax = 8 * 1_024;
/** How long a record is kept without renewal. kad-dht applies the same age when it answers other machines. */
export const hashTableRecordMs = 48 * 3_600_000;
/** Of one machine. Each member keeps those of many, in memory. */
export const hashTableRecordsMax = 16;
export const hashTableTombstonesMax = 64;
/** Contents that one machine has told of, and how long the others know it: unused ones leave their stores after a day, too. */
export const providedContentsMax = 64;
export const providedMs = 24 * 3_600_000;
export const hashTableTimeoutMs = 5_000;
export const pingTimeoutMs = 5_000;
/**
 * How long a silent connection has to answer a ping, by swarm size. A relay closes the circuits of a peer that it loses, so
 * the timeout of a relayed connection is only a safety net.
 */
export const livenessTimeoutMs = { few: 1_500, many: 5_000, relayed: 10_000 };
/** How long a second connection to a peer may be silent. libp2p closes one after two minutes. */
export const spareSilenceMs = { few: 30_000, many: 90_000 };
