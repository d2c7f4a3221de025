import { connect } from 'node:net';
import type { ClientContext, ClientLink } from '@orpc/client';
import { lightweightRpcPath, callTextProtocol } from '../../../../shared/contract/rpc-frames.ts';
import { RpcLink, type RpcLinkOptions } from './rpc-link.ts';
import { contractHeader, contractVersion } from '../../../../shared/contract/version.ts';
import { onLines } from '../../text-lines.ts';
import { connectTimeoutMs, NoAnswerError, refusalIn, refusedStatus } from './control-socket-path.ts';

/** An open RPC channel to a node. */
export interface NodeChannel {
  readonly link: ClientLink<ClientContext>;
  /** The node's API contract version. */
  readonly contract: number;
  /** Resolves when the channel closes, from either side. */
  readonly closed: Promise<void>;
  close(): void;
}

/** A hung node never closes its side. */
const closeTimeoutMs = 2_000;
const messageCharsMax = 100 * 1_024 * 1_024;
const upgradeRequest = [
  'GET',
  lightweightRpcPath,
  'HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade:',
  callTextProtocol,
];

export interface TextChannelOptions extends RpcLinkOptions {
  /** If true, the channel keeps this process alive only while a call is pending. */
  readonly letsExit?: boolean;
  /** Gives up connecting. It does not close a channel that is open. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Upgrades a connection on the control socket to the newline-delimited RPC protocol. Resolves with null if the node
 * does not support it, and rejects if no node responds or the node refuses the connection.
 */
export function openTextChannel(path: string, options: TextChannelOptions): Promise<NodeChannel | null> {
  return new Promise((resolve, reject) => {
    options.signal?.throwIfAborted();
    const socket = connect({ path });
    const closed = new Promise<void>((done) => socket.once('close', () => done()));
    const giveUp = (): void => void socket.destroy();
    options.signal?.addEventListener('abort', giveUp);
    void closed.then(() => options.signal?.removeEventListener('abort', giveUp));
    let contract = contractVersion;
    let onMessage: ((message: string) => void) | null = null;
    const readHeaderLine = (text: string): void => {
      const [name = '', value = ''] = text.trimEnd().split(/:? /, 2);
      if (name === 'HTTP/1.1' && value === String(refusedStatus)) {
        // The body is the last line.
        onMessage = (line) => void (line.startsWith('{') && socket.destroy(refusalIn(line)));
        return;
      }
      if (name === 'HTTP/1.1' && value !== '101') {
        socket.destroy();
        resolve(null);
      }
      if (name === contractHeader) contract = Number(value);
      if (name !== '') return;
      socket.setTimeout(0);
      options.signal?.removeEventListener('abort', giveUp);
      const link = new RpcLink(
        {
          send: (message) => socket.write(`${message}\n`),
          onMessage: (handler) => (onMessage = handler),
          onClose: (handler) => void closed.then(handler),
        },
        options.letsExit === true
          ? { ...options, onBusy: (isBusy) => (isBusy || socket.writableEnded ? socket.ref() : socket.unref()) }
          : options,
      );
      if (options.letsExit === true) socket.unref();
      resolve({ link, contract, closed, close: () => socket.ref().setTimeout(closeTimeoutMs).end() });
    };
    onLines(socket, messageCharsMax, (text) => (onMessage ?? readHeaderLine)(text));
    socket.setTimeout(connectTimeoutMs, () => socket.destroy(new NoAnswerError()));
    // Once the channel is open, errors are reported by its closing.
    socket.on('error', reject);
    void closed.then(() => reject(new Error('the node closed the connection')));
    socket.write(`${upgradeRequest.join(' ')}\r\n\r\n`);
  });
}
