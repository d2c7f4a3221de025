/** Copies bytes between open files. It blocks, and so runs in the file worker. */
import { readSync, writeSync } from 'node:fs';

const buffer = Buffer.allocUnsafeSlow(1_024 * 1_024);

/** `path` names the target in errors. */
export function copyRange(
  source: number,
  target: number,
  { at, bytes, path }: { readonly at: number; readonly bytes: number; readonly path: string },
  onWritten?: (bytes: number) => void,
): void {
  for (let done = 0; done < bytes;) {
    const count = readSync(source, buffer, 0, Math.min(buffer.length, bytes - done), at + done);
    if (count === 0) throw Object.assign(new Error('its stored bytes end too early'), { code: 'EIO', path });
    writeAll(target, buffer.subarray(0, count), onWritten);
    done += count;
  }
}

export function writeAll(file: number, bytes: Uint8Array, onWritten?: (bytes: number) => void): void {
  for (let at = 0; at < bytes.length;) {
    const count = writeSync(file, bytes, at);
    onWritten?.(count);
    at += count;
  }
}
