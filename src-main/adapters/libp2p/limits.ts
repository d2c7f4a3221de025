/** Limits and timeouts of the network. */
import { frameBytesMax } from '../../core/machine/limits.ts';

/** The send queue's limit for one slow peer. Further frames are dropped, which all higher protocols tolerate. */
export const frameQueueBytesMax = frameBytesMax + 8 * 1_024 * 1_024;
/** Small frames are joined up to about this size before they are sent. */
export const frameBatchBytes = 256 * 1_024;

/** Larger chunks gain nothing over TCP and make streams wait for each other. */
export const chunkBytesMax = 64 * 1_024;
/** A stream pauses above `readBufferBytesMax` and resumes below `readBufferBytesLow`. */
export const readBufferBytesMax = 512 * 1_024;
export const readBufferBytesLow = 128 * 1_024;
/** With a larger window, bytes in flight overrun the 4 MiB buffer of a paused stream, which is then reset. */
export const streamWindowBytesMax = 1_024 * 1_024;
/** Concurrent byte streams per connection. libp2p's default of 32 would silently reset a busy submitter's streams. */
export const byteStreamsPerPeerMax = 256;
/**
 * Streams that may arrive before this side has finished setting up a connection: all byte streams, and those of the other protocols.
 * One more closes the connection, and libp2p's default is 10.
 */
export const earlyStreamsMax = byteStreamsPerPeerMax + 32;
export const serviceNameBytesMax = 64;
export const openTimeoutMs = 10_000;
/** If a write makes no progress for this long, the reader is assumed dead or stuck. */
export const writeStallMs = 60_000;
export const headerTimeoutMs = 10_000;

/** The limit on accepted sockets that have sent nothing yet or are being ignored. Further ones are refused. */
export const silentSocketsMax = 256;
/** The longest time that a drill may disconnect the simulated network cable. */
export const cablePullMsMax = 5 * 60_000;

export const dialTimeoutMs = 5_000;
/** Without this timeout, each dead address in the local network costs 3 s, one after another. */
export const addressDialTimeoutMs = 2_000;
export const dialsAtOnceMax = 8;
/**
 * Added to the timeouts of a dial. When a room of machines starts at once, each does many handshakes together. On a busy machine, short
 * timeouts would cut them all off, and so again at every retry.
 */
export const handshakeAllowanceMs = (peers: number): number =>
  Math.min(15_000, Math.max(0, peers - dialsAtOnceMax) * 1_000);
export const addressesPerPeerMax = 16;
export const addressCharsMax = 200;

export const syncTimeoutMs = 15_000;

/** The largest gossip payload. Members ignore larger ones. */
export const gossipBytesMax = 63 * 1_024;
/** The most ids in an IHAVE or IWANT list. Gossipsub handles no more in one heartbeat. */
export const gossipIdsMax = 5_000;
/** The largest gossip frame accepted. It may hold several messages, and lists of ids. */
export const gossipFrameBytesMax = 1_024 * 1_024;
/** The largest signed record, with its value in base64. Members refuse larger ones. */
export const hashTableRecordBytesMax = 8 * 1_024;
/** How long a record is kept without renewal. kad-dht applies the same age when it answers other machines. */
export const hashTableRecordMs = 48 * 3_600_000;
/**
 * Provider records kept per machine. They expire after `providerValidityMs`, a day, which is also when unused blobs are
 * evicted.
 */
export const providedBlobsMax = 64;
export const providerValidityMs = 24 * 3_600_000;
export const hashTableTimeoutMs = 5_000;
export const pingTimeoutMs = 5_000;
/**
 * How long a silent connection has to answer a ping, by swarm size. A relay closes the circuits of a peer that it loses, so
 * the timeout of a relayed connection is only a safety net.
 */
export const livenessTimeoutMs = { few: 1_500, many: 5_000, relayed: 10_000 };
/** How long a redundant connection to a peer may be silent. libp2p closes a connection after two silent minutes. */
export const spareSilenceMs = { few: 30_000, many: 90_000 };
