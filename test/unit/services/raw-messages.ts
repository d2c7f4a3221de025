/** Speaks on a stream without the declared schemas, as an older or faulty machine would. */
import * as z from 'zod/mini';
import { message } from '../../../src-main/formats/request-type.ts';
import type { ByteStream } from '../../../src-main/ports/streams.ts';
import { Exchange } from '../../../src-main/services/common/exchange.ts';
import { frame } from '../../../src-main/wire/length-prefix.ts';

export const writeMessage = (stream: ByteStream, document: unknown): Promise<void> =>
  stream.write(frame(Buffer.from(JSON.stringify(document))));

export class StreamReader extends Exchange {
  constructor(stream: ByteStream) {
    super(stream, 'test');
  }

  message(bytesMax: number): Promise<unknown> {
    return this.next(message(bytesMax, z.unknown()));
  }
}
