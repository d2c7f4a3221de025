/**
 * Local network privacy in macOS 15 tells programs apart by their executable's UUID, and misbehaves if two share one (Apple's TN3179).
 * Prebuilt Electron and Node have the same UUID in every app that ships them.
 */
import { createHash } from 'node:crypto';
import { glob, readFile, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';

/** From `mach-o/loader.h`. */
const MH_MAGIC_64 = 0xfeed_facf;
const LC_UUID = 0x1b;
const commandCountAt = 16;
const headerBytes = 32;
const commandHeaderBytes = 8;
const uuidBytes = 16;

/** The UUID of a 64-bit executable for one CPU, as a view into `file`. Null for other files. */
export function uuidIn(file: Buffer): Buffer | null {
  if (file.length < headerBytes || file.readUInt32LE(0) !== MH_MAGIC_64) return null;
  let at = headerBytes;
  for (
    let left = file.readUInt32LE(commandCountAt);
    left > 0 && at + commandHeaderBytes + uuidBytes <= file.length;
    left--
  ) {
    if (file.readUInt32LE(at) === LC_UUID) return file.subarray(at + commandHeaderBytes).subarray(0, uuidBytes);
    at += Math.max(commandHeaderBytes, file.readUInt32LE(at + 4));
  }
  return null;
}

/**
 * Gives the app's own executable, its helpers and its Node new UUIDs, which voids their signatures. Like a linker's, each is the same
 * in every build from the same input.
 */
export async function assignOwnUuids(contents: string, appId: string): Promise<void> {
  const executables = ['MacOS/*', 'Frameworks/*.app/Contents/MacOS/*', 'Resources/skein/lib/node'];
  for await (const name of glob(executables, { cwd: contents })) {
    const path = join(contents, name);
    const file = await readFile(path);
    const uuid = uuidIn(file);
    if (uuid === null) throw new Error(`${path} is not a Mach-O executable for one CPU, with a UUID`);
    createHash('sha256')
      .update(uuid)
      .update(`${appId} ${name.replaceAll(sep, '/')}`)
      .digest()
      .copy(uuid);
    // Version 8 and the variant of RFC 9562.
    uuid.writeUInt8(0x80 | (uuid.readUInt8(6) & 0x0f), 6);
    uuid.writeUInt8(0x80 | (uuid.readUInt8(8) & 0x3f), 8);
    await writeFile(path, file);
  }
}
