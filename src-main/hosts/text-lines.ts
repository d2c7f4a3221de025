import type { Duplex } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

/** Calls `onLine` with each complete line. A line longer than `charsMax` characters destroys the connection. */
export function onLines(socket: Duplex, charsMax: number, onLine: (line: string) => void): void {
  const decoder = new StringDecoder('utf8');
  let partial: string[] = [];
  let chars = 0;
  socket.on('data', (bytes: Buffer) => {
    const [first = '', ...others] = decoder.write(bytes).split('\n');
    partial.push(first);
    chars += first.length;
    for (const other of others) {
      onLine(partial.join(''));
      partial = [other];
      chars = other.length;
    }
    if (chars > charsMax) socket.destroy(new Error('a line is too long'));
  });
}
