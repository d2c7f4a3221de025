import { failureError } from '../shared/domain/failure.ts';
import type { NodeId } from '../shared/domain/ids.ts';
import type { ByteStream } from '../src-main/ports/streams.ts';
import { chunkBytesMax } from '../src-main/services/common/exchange.ts';

/** One direction of a stream. Written data is delivered in chunks of at most `pieceBytes`. */
class Pipe {
  readonly #pieceBytes: number;
  #pieces: Uint8Array[] = [];
  #ended = false;
  #broken: string | null = null;
  #wake: (() => void) | null = null;

  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  write(bytes: Uint8Array): Promise<void> {
    if (this.#broken !== null) return Promise.reject(failureError('peer-unreachable', this.#broken));
    for (let offset = 0; offset < bytes.length; offset += this.#pieceBytes) {
      this.#pieces.push(Uint8Array.from(bytes.subarray(offset, offset + this.#pieceBytes)));
    }
    this.#wake?.();
    return Promise.resolve();
  }

  end(): void {
    this.#ended = true;
    this.#wake?.();
  }

  break(reason: string): void {
    this.#broken ??= reason;
    this.#wake?.();
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const piece = this.#pieces.shift();
      if (piece !== undefined) yield piece;
      else if (this.#broken !== null) throw failureError('peer-unreachable', this.#broken);
      else if (this.#ended) return;
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }
}

/** Creates the two ends of an in-process stream. */
export function streamPair(
  left: NodeId,
  right: NodeId,
  pieceBytes = chunkBytesMax,
): { readonly atLeft: ByteStream; readonly atRight: ByteStream } {
  const there = new Pipe(pieceBytes);
  const back = new Pipe(pieceBytes);
  const side = (peer: NodeId, out: Pipe, into: Pipe): ByteStream => ({
    peer,
    write: (bytes) => out.write(bytes),
    chunks: into.chunks(),
    closeWrite: async () => out.end(),
    abort: (reason) => {
      out.break(reason);
      into.break(reason);
    },
  });
  return { atLeft: side(right, there, back), atRight: side(left, back, there) };
}
