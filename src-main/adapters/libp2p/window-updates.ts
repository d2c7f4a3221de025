import type { Stream } from '@libp2p/interface';

/** The members of a Yamux stream that the `Stream` interface omits. */
interface WindowedStream {
  readonly recvWindow: number;
  readonly recvWindowCapacity: number;
  sendWindowUpdate: () => void;
}

const isWindowed = (stream: object): stream is WindowedStream =>
  'recvWindow' in stream && 'recvWindowCapacity' in stream && 'sendWindowUpdate' in stream;

/**
 * Makes a stream send a window update only once half of its window is used, as other Yamux implementations do. libp2p
 * sends one for every message: an extra packet that is encrypted, decrypted and wakes the sender.
 */
export function batchWindowUpdates(stream: Stream): void {
  if (!isWindowed(stream) || Object.hasOwn(stream, 'sendWindowUpdate')) return;
  const update = stream.sendWindowUpdate.bind(stream);
  stream.sendWindowUpdate = () => {
    if (stream.recvWindowCapacity < stream.recvWindow / 2) update();
  };
}
