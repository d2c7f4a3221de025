/** Reads and writes archives without external tools. The same files give the same bytes at any time and on any system. */
import { promisify } from 'node:util';
import { crc32, deflateRaw, gunzip, gzip } from 'node:zlib';

export interface ArchiveFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly isProgram?: boolean;
}

/** The modification time of every file: the earliest date that both tar and zip support. */
export const archiveSeconds = Date.UTC(1980, 0, 1) / 1_000;
const zipDate = 0x21;

const inOrder = (files: readonly ArchiveFile[]): readonly ArchiveFile[] =>
  files.toSorted((left, right) => (left.path < right.path ? -1 : 1));

/** Builds a `.tar.gz` in the POSIX ustar format. */
export function tarGzip(files: readonly ArchiveFile[]): Promise<Buffer> {
  const parts = inOrder(files).flatMap((file) => [
    tarHeader(file),
    file.bytes,
    Buffer.alloc((512 - (file.bytes.length % 512)) % 512),
  ]);
  return promisify(gzip)(Buffer.concat([...parts, Buffer.alloc(1_024)]));
}

function tarHeader({ path, bytes, isProgram = false }: ArchiveFile): Buffer {
  if (Buffer.byteLength(path) > 100) throw new Error(`${path} is too long a name for an archive`);
  const header = Buffer.alloc(512);
  const writeNumber = (value: number, at: number, width: number): void =>
    void header.write(value.toString(8).padStart(width - 1, '0'), at);
  header.write(path, 0);
  writeNumber(isProgram ? 0o755 : 0o644, 100, 8);
  writeNumber(0, 108, 8); // Owner
  writeNumber(0, 116, 8); // Group
  writeNumber(bytes.length, 124, 12);
  writeNumber(archiveSeconds, 136, 12);
  header.write('0', 156); // A regular file
  header.write('ustar\x0000', 257);
  // The checksum counts its own field as eight spaces.
  const sum = header.reduce((total, byte) => total + byte, 8 * 0x20);
  writeNumber(sum, 148, 7);
  header.write(' ', 155);
  return header;
}

/** Reads a file from a `.tar.gz`. Its path must fit the 100 bytes of a header's name field. */
export async function readFromTarGzip(archive: Uint8Array, path: string): Promise<Buffer | null> {
  const tar = await promisify(gunzip)(archive);
  const field = (at: number, width: number): string => tar.toString('utf8', at, at + width).split('\0')[0] ?? '';
  for (let at = 0; field(at, 100) !== '';) {
    const size = Number.parseInt(field(at + 124, 12), 8);
    if (field(at, 100) === path) return tar.subarray(at + 512, at + 512 + size);
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return null;
}

/** Builds a `.zip` as specified in section 4.3 of APPNOTE.TXT. */
export async function zip(files: readonly ArchiveFile[]): Promise<Buffer> {
  const bodies: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { path, bytes } of inOrder(files)) {
    const packed = await promisify(deflateRaw)(bytes);
    const name = Buffer.from(path);
    const header = Buffer.alloc(26);
    header.writeUInt16LE(20, 0); // Version needed
    header.writeUInt16LE(0x800, 2); // Names are UTF-8
    header.writeUInt16LE(8, 4); // Deflated
    header.writeUInt16LE(zipDate, 8);
    header.writeUInt32LE(crc32(bytes), 10);
    header.writeUInt32LE(packed.length, 14);
    header.writeUInt32LE(bytes.length, 18);
    header.writeUInt16LE(name.length, 22);
    const directoryFields = Buffer.alloc(14);
    directoryFields.writeUInt32LE(offset, 10);
    bodies.push(Buffer.from('PK\x03\x04'), header, name, packed);
    directory.push(Buffer.from('PK\x01\x02\x14\x00'), header, directoryFields, name);
    offset += 4 + header.length + name.length + packed.length;
  }
  const end = Buffer.alloc(18);
  end.writeUInt16LE(files.length, 4);
  end.writeUInt16LE(files.length, 6);
  end.writeUInt32LE(Buffer.concat(directory).length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...bodies, ...directory, Buffer.from('PK\x05\x06'), end]);
}
