import type { FileBytes } from '../checks/file-bytes.ts';

const metaBytesMax = 4 * 1_024 ** 2;

/** The numbers are those of ITU-T H.273. */
interface Nclx {
  readonly primaries: number;
  readonly transfer: number;
}

/** How a HEIC file describes the colours of its main picture. Empty for other files. */
export async function readHeifColours(file: FileBytes): Promise<{ icc?: Buffer | undefined; nclx?: Nclx | undefined }> {
  try {
    const boxes = colourBoxes(await readMeta(file));
    const find = (type: RegExp) => boxes.find((box) => type.test(box.toString('latin1', 0, 4)))?.subarray(4);
    const nclx = find(/nclx/);
    const icc = find(/prof|rICC/);
    return {
      // libpng drops a profile with padding.
      icc: icc?.subarray(0, icc.readUInt32BE()),
      nclx: nclx && { primaries: nclx.readUInt16BE(0), transfer: nclx.readUInt16BE(2) },
    };
  } catch (error) {
    // A box is missing or too short. The decoder decides whether the file is damaged.
    if (error instanceof RangeError) return {};
    throw error;
  }
}

/** Whether a HEIC file has other pictures than its main one. Tiles, thumbnails, and gain and depth maps do not count. */
export async function hasFurtherPictures(file: FileBytes): Promise<boolean> {
  try {
    const meta = await readMeta(file);
    const pitm = child(meta, 'pitm');
    const iref = child(meta, 'iref');
    const iinf = child(meta, 'iinf');
    const parts = new Set([pitm.readUIntBE(4, idBytes(pitm))]);
    const width = idBytes(iref);
    for (const { type, body } of boxesIn(iref.subarray(4))) {
      if (type === 'thmb' || type === 'auxl') parts.add(body.readUIntBE(0, width));
      if (type === 'dimg')
        for (let at = width + 2; at < body.length; at += width) parts.add(body.readUIntBE(at, width));
    }
    return [...boxesIn(iinf.subarray(4 + idBytes(iinf)))].some(({ body }) => {
      const bytes = body[0] === 2 ? 2 : 4;
      return (
        /hvc1|av01|grid/.test(body.toString('latin1', 6 + bytes, 10 + bytes)) && !parts.has(body.readUIntBE(4, bytes))
      );
    });
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** Whether an auxiliary picture or metadata belongs to several pictures. Throws a RangeError for a damaged file. */
export async function hasSharedParts(file: FileBytes): Promise<boolean> {
  const iref = child(await readMeta(file), 'iref');
  return [...boxesIn(iref.subarray(4))].some(
    ({ type, body }) => /auxl|cdsc|thmb/.test(type) && body.readUInt16BE(idBytes(iref)) > 1,
  );
}

async function readMeta({ read }: FileBytes): Promise<Buffer> {
  for (let at = 0, count = 0; count < 16; count++) {
    const box = await read(at, 16);
    const bytes = box.readUInt32BE() === 1 ? Number(box.readBigUInt64BE(8)) : box.readUInt32BE();
    if (bytes < 8) break;
    if (box.toString('latin1', 4, 8) === 'meta') return read(at + 12, Math.min(bytes - 12, metaBytesMax));
    at += bytes;
  }
  return Buffer.alloc(0);
}

function* boxesIn(parent: Buffer): Generator<{ readonly type: string; readonly body: Buffer }> {
  for (let at = 0; at + 8 <= parent.length && parent.readUInt32BE(at) >= 8; at += parent.readUInt32BE(at))
    yield {
      type: parent.toString('latin1', at + 4, at + 8),
      body: parent.subarray(at + 8, at + parent.readUInt32BE(at)),
    };
}

const child = (parent: Buffer, name: string): Buffer =>
  [...boxesIn(parent)].find(({ type }) => type === name)?.body ?? Buffer.alloc(0);

/** Item numbers take two bytes in version 0 of a box. */
const idBytes = (box: Buffer): number => (box[0] === 0 ? 2 : 4);

/** Those of the primary item, then those of its first tile. A gain map or a depth map has others. */
function colourBoxes(meta: Buffer): readonly Buffer[] {
  const pitm = child(meta, 'pitm');
  const iref = child(meta, 'iref');
  const iprp = child(meta, 'iprp');
  const primary = pitm.readUIntBE(4, idBytes(pitm));
  const tile = [...boxesIn(iref.subarray(4))]
    .find(({ type, body }) => type === 'dimg' && body.readUIntBE(0, idBytes(iref)) === primary)
    ?.body.readUIntBE(idBytes(iref) + 2, idBytes(iref));
  const ipma = child(iprp, 'ipma');
  const properties = [...boxesIn(child(iprp, 'ipco'))];
  const indexBytes = 1 + (ipma.readUInt8(3) % 2);
  const own = new Array<Buffer>();
  const ofTile = new Array<Buffer>();
  for (let at = 8; at < ipma.length;) {
    const item = ipma.readUIntBE(at, idBytes(ipma));
    const count = ipma.readUInt8(at + idBytes(ipma));
    at += idBytes(ipma) + 1;
    for (const end = at + count * indexBytes; at < end; at += indexBytes) {
      const property = properties[(ipma.readUIntBE(at, indexBytes) % 2 ** (8 * indexBytes - 1)) - 1];
      if (property?.type === 'colr' && item === primary) own.push(property.body);
      if (property?.type === 'colr' && item === tile) ofTile.push(property.body);
    }
  }
  return [...own, ...ofTile];
}
