import { ctrlCReason } from '../../../../shared/domain/attach.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { decodeMessage, type ValueOfMessage } from '../../../formats/request-type.ts';
import { messages } from '../../../formats/requests.ts';
import type { BulkConnection, BulkConnections } from '../../../ports/bulk-connections.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { LocalSocket, LocalSockets, PortTarget } from '../../../ports/local-sockets.ts';
import { streamOverBulkConnection } from '../../calls/bulk-stream.ts';
import { pipeBothWays } from '../../calls/tunnel.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { malformed } from '../../common/exchange.ts';
import { succeeds } from '../../common/succeeds.ts';
import { attemptFolderName } from '../../files/task-folders/attempt-folder.ts';
import { ResumableStream } from './resumable-stream.ts';

export const attachService = 'attach';
export type AttachRequest = ValueOfMessage<typeof messages.attach>;

/**
 * How long a task waits for its client: at the start, and after losing it. A laptop with a terminal may sleep
 * overnight.
 */
const clientWaitMs = { first: 30_000, pipe: 600_000, terminal: 24 * 3_600_000 };
const portConnectMs = 2_000;

/** A task's end of the connection to its submitter. */
export interface Attachment {
  /** The task's standard input and output, if its job is `interactive`. */
  readonly stream: ResumableStream;
  /** Aborted when the submitter asks the process to end, or has gone. After Ctrl+C, the reason is `ctrlCReason`. */
  readonly interrupt: AbortController;
  close(): void;
}

interface Entry extends Attachment {
  readonly work: AttemptWork;
  readonly port: PortTarget | null;
  /** The id of the first client that attached to the standard streams. Only that client may reconnect. */
  client: string | null;
  connections: number;
  cancelTimeout: () => void;
}

/**
 * Lets submitters reach their running tasks on this machine: their standard streams, their port, or to interrupt them.
 */
export class AttachedTasks {
  readonly #clock: Clock;
  readonly #sockets: LocalSockets;
  readonly #entries = new Map<string, Entry>();

  constructor(bulk: BulkConnections, sockets: LocalSockets, clock: Clock) {
    this.#clock = clock;
    this.#sockets = sockets;
    bulk.handle(attachService, (connection) => this.#serve(connection));
  }

  /** Makes an attempt reachable until the attachment is closed. */
  add(work: AttemptWork, port: PortTarget | null): Attachment {
    const name = attemptFolderName(work.key);
    const entry: Entry = {
      work,
      port,
      client: null,
      connections: 0,
      cancelTimeout: () => undefined,
      stream: new ResumableStream(this.#clock),
      interrupt: new AbortController(),
      close: () => {
        this.#entries.delete(name);
        entry.cancelTimeout();
        entry.stream.abort();
      },
    };
    if (work.spec.interactive !== undefined)
      entry.cancelTimeout = this.#clock.setTimer(clientWaitMs.first, entry.close);
    this.#entries.set(name, entry);
    return entry;
  }

  /** Carries out a request. Null if the task does not run here yet, or the request is not allowed. */
  async open({ attempt, channel, client }: AttachRequest, from: NodeId): Promise<LocalSocket | 'done' | null> {
    const entry = this.#entries.get(attempt);
    if (entry?.work.submitter !== from) return null;
    const { port } = entry;
    const { interactive } = entry.work.spec;
    if (channel === 'port') return port === null ? null : this.#sockets.connect(port, portConnectMs).catch(() => null);
    if (channel === 'interrupt' || channel === 'ctrl-c') {
      entry.interrupt.abort(channel === 'ctrl-c' ? ctrlCReason : undefined);
      return 'done';
    }
    if (interactive === undefined) return null;
    entry.client ??= client;
    if (entry.client !== client) return null;
    entry.cancelTimeout();
    return entry.stream;
  }

  async #serve(connection: BulkConnection): Promise<void> {
    const bytes = Buffer.alloc(messages.attach.bytesMax);
    await connection.read(bytes);
    const request = decodeMessage(messages.attach, bytes);
    if (request === undefined) throw malformed('an invalid “attach” request');
    const entry = this.#entries.get(request.attempt);
    const opened = await this.open(request, connection.peer);
    // The reply is 1 if the request is accepted. If it cannot be written, the next use of the connection fails too, and
    // cleans up.
    await succeeds(connection.write(Uint8Array.of(Number(opened !== null))));
    if (entry === undefined || opened === null || opened === 'done') return;
    if (opened !== entry.stream) return pipeBothWays(streamOverBulkConnection(connection), opened);

    entry.connections++;
    entry.cancelTimeout();
    await entry.stream.carryOver(connection);
    entry.connections--;
    if (entry.connections > 0 || entry.stream.closed.aborted) return;
    // A client that has left does not connect again, even if its last acknowledgement was lost.
    if (entry.stream.hasReadAll) return entry.close();
    entry.cancelTimeout = this.#clock.setTimer(clientWaitMs[entry.work.spec.interactive ?? 'pipe'], entry.close);
  }
}
