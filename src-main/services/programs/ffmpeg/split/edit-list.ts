/** FFmpeg writes an MP4 file's edit list, but has no option for where it ends. See ISO/IEC 14496-12, section 8.6.6. */
import { open } from 'node:fs/promises';
import { assert } from '../../../../../shared/assert.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { openBytes, type FileBytes } from '../../checks/file-bytes.ts';
import { boxesIn, type Box } from '../../checks/truncation.ts';

/** Hides what the first track of a file that FFmpeg wrote would show from `seconds` on. */
export async function endEditList(path: string, seconds: number): Promise<void> {
  await using file = await openBytes(path);
  const header = await file.read((await findBox(file, ['moov', 'mvhd'])).contents, 24);
  const ticksPerSecond = header.readUInt32BE(header[0] === 1 ? 20 : 12);
  const list = await findBox(file, ['moov', 'trak', 'edts', 'elst']);
  // An entry has a duration, a start and a rate of four bytes. The first two have eight bytes in version 1.
  const width = (await file.read(list.contents, 1))[0] === 1 ? 8 : 4;
  const duration = Buffer.alloc(8);
  duration.writeBigUInt64BE(BigInt(Math.floor(seconds * ticksPerSecond)));
  await using handle = await open(toFsPath(path), 'r+');
  await handle.write(duration, 8 - width, width, list.end - (2 * width + 4));
}

async function findBox(file: FileBytes, types: readonly string[]): Promise<Box> {
  let box: Box | undefined = { type: '', contents: 0, end: file.size };
  for (const wanted of types) {
    box = (await boxesIn(file, box)).find(({ type }) => type === wanted);
    assert(box !== undefined, `FFmpeg writes the box ${wanted}`);
  }
  return box;
}
