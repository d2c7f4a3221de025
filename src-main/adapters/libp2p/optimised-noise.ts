import { noise } from '@chainsafe/libp2p-noise';
import type { ConnectionEncrypter, MessageStream, SecuredConnection } from '@libp2p/interface';
import { noiseCipher } from './noise-cipher.ts';

/** The size of each Noise message's length prefix. */
const lengthBytes = 2;

type Bytes = Parameters<MessageStream['send']>[0];
type EncrypterFactory = ReturnType<typeof noise>;

/** The interface of libp2p's internal decoder, which splits a connection's bytes into Noise messages. */
interface Decoder {
  /** The bytes of an incomplete message. */
  readonly buffer: Bytes;
  decode(arrived: Bytes): Iterable<Uint8Array>;
}

/**
 * Noise with less overhead per message, which matters for a log of small messages. Each message is sent in one write,
 * whereas libp2p writes the length and the body separately, as two packets that each wake the peer. Incomplete input is
 * detected by its length, whereas libp2p throws and catches an error with a stack trace each time.
 */
export function optimisedNoise(): EncrypterFactory {
  const create = noise({ crypto: noiseCipher });
  return (components) => {
    const encrypter = create(components);
    const { secureInbound, secureOutbound } = encrypter;
    const optimise =
      (secure: ConnectionEncrypter['secureInbound']): ConnectionEncrypter['secureInbound'] =>
      async (connection, options) => {
        joinWrites(connection);
        return withDecoder(await secure.call(encrypter, connection, options));
      };
    return Object.assign(encrypter, {
      secureInbound: optimise(secureInbound),
      secureOutbound: optimise(secureOutbound),
    });
  };
}

/** Joins the buffers of each `send` into one socket write. */
function joinWrites(connection: MessageStream): void {
  const send = connection.send.bind(connection);
  connection.send = (data) => send(data.subarray());
}

function withDecoder<Extension>(secured: SecuredConnection<Extension>): SecuredConnection<Extension> {
  const connection: MessageStream & { decoder?: Decoder } = secured.connection;
  if (connection.decoder !== undefined)
    connection.decoder = new NoiseMessageDecoder(connection.decoder.buffer.subarray());
  return secured;
}

/** Splits incoming bytes into complete Noise messages. */
export class NoiseMessageDecoder implements Decoder {
  #remainder: Uint8Array;

  /** `remainder` holds the bytes of a message that has already partly arrived. */
  constructor(remainder: Uint8Array = new Uint8Array(0)) {
    this.#remainder = remainder;
  }

  get buffer(): Uint8Array {
    return this.#remainder;
  }

  *decode(arrived: Bytes): Generator<Uint8Array, void> {
    const chunk = arrived.subarray();
    const bytes = this.#remainder.length === 0 ? chunk : Buffer.concat([this.#remainder, chunk]);
    this.#remainder = bytes;
    let at = 0;
    while (bytes.length - at >= lengthBytes) {
      const start = at + lengthBytes;
      const end = start + ((bytes[at] ?? 0) << 8) + (bytes[at + 1] ?? 0);
      if (end > bytes.length) break;
      at = end;
      this.#remainder = bytes.subarray(at);
      if (end > start) yield bytes.subarray(start, end);
    }
  }
}
