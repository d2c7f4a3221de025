/** The flow-control window: how many bytes of one body may be in flight or unread. */
const windowBytes = 512 * 1_024;

export interface BodySource {
  /** Grants the sender credit for this many more bytes. */
  readonly grant: (bytes: number) => void;
  /** Called when the reader cancels the stream. */
  readonly cancel: () => void;
}

/** A response body that arrives in chunks under credit-based flow control. */
export class StreamedBody {
  readonly stream: ReadableStream<Uint8Array>;
  #controller: ReadableStreamDefaultController<Uint8Array> | null = null;
  #credit = 0;

  constructor({ grant, cancel }: BodySource) {
    this.stream = new ReadableStream<Uint8Array>(
      {
        start: (controller) => void (this.#controller = controller),
        pull: ({ desiredSize }) => {
          const more = (desiredSize ?? 0) - this.#credit;
          if (more < windowBytes / 2) return;
          this.#credit += more;
          grant(more);
        },
        cancel,
      },
      new ByteLengthQueuingStrategy({ highWaterMark: windowBytes }),
    );
  }

  push(bytes: Uint8Array): void {
    this.#credit -= bytes.length;
    this.#controller?.enqueue(bytes);
  }

  end(): void {
    this.#controller?.close();
  }

  fail(error: unknown): void {
    this.#controller?.error(error);
  }
}
