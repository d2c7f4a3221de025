import { createHash } from 'node:crypto';
import { seededRandom, type Random } from '../../src-main/core/machine/random.ts';
import { CrashImages } from './crash-images.ts';
import { MemoryDisk, type DiskOperation, type DiskImage } from './memory-disk.ts';

/** A component under crash testing: how it writes, and how it recovers after a restart. */
export interface CrashTestWriter {
  readonly name: string;
  /** Writes random data to the disk, and adds a `promise` marker whenever durability is acknowledged. */
  record(disk: MemoryDisk, random: Random): Promise<void>;
  /** Returns what a restart finds, or why it refuses the disk. The recovery's own writes also go to `disk`. */
  recover(disk: MemoryDisk): Promise<{ readonly found: string } | { readonly refused: string }>;
}

export interface CrashStats {
  /** Distinct disk images that were recovered. */
  images: number;
  /** Points at which the power was cut. */
  moments: number;
  /** Images from a crash during recovery that were recovered again. */
  again: number;
  violation: string | null;
}

const sectorBytes = 16;
/** One recovery in this many is itself crashed, at each of its operations. */
const recoveryCrashOneIn = 80;
const secondImagesMax = 6;

/** Cuts the power after every operation of one run and recovers every possible disk image. Stops at the first violation. */
export async function enumerateCrashes(
  writer: CrashTestWriter,
  seed: number,
  options: { readonly imagesPerMoment: number; readonly tally: CrashStats },
): Promise<void> {
  const { tally } = options;
  const random = seededRandom(seed);
  const disk = new MemoryDisk();
  await writer.record(disk, random);
  const images = new CrashImages();
  let promise: DurabilityGuarantee = { contents: [''], certain: 0 };
  for (const [index, operation] of disk.operations.entries()) {
    images.follow(operation);
    if (operation.type === 'promise') promise = operation;
    tally.moments += 1;
    const seen = new Set<string>();
    for (const image of images.images({ sectorBytes, imagesMax: options.imagesPerMoment, random })) {
      const digest = digestOf(image);
      if (seen.has(digest)) continue;
      seen.add(digest);
      tally.images += 1;
      const twice = random.below(recoveryCrashOneIn) === 0;
      const problem = await checkRecovery(writer, image, promise, twice ? { random, tally } : null);
      if (problem === null) continue;
      tally.violation = `${writer.name}, seed ${seed}, after operation ${index} (${operation.type}): ${problem}`;
      return;
    }
  }
}

interface DurabilityGuarantee {
  readonly contents: readonly string[];
  readonly certain: number;
}

async function checkRecovery(
  writer: CrashTestWriter,
  image: DiskImage,
  promise: DurabilityGuarantee,
  again: { readonly random: Random; readonly tally: CrashStats } | null,
): Promise<string | null> {
  const disk = new MemoryDisk(image);
  const result = await writer.recover(disk);
  if ('refused' in result) return `refused: ${result.refused}`;
  if (!promise.contents.slice(promise.certain).includes(result.found))
    return `found ${JSON.stringify(result.found)}, promised ${JSON.stringify(promise.contents.slice(promise.certain))}`;
  return again === null
    ? null
    : crashDuringRecovery(writer, image, disk.operations, { promise, found: result.found }, again);
}

/** An interrupted recovery must do no harm, and a completed one must have made what it found durable. */
async function crashDuringRecovery(
  writer: CrashTestWriter,
  image: DiskImage,
  operations: readonly DiskOperation[],
  { promise, found }: { readonly promise: DurabilityGuarantee; readonly found: string },
  { random, tally }: { readonly random: Random; readonly tally: CrashStats },
): Promise<string | null> {
  const images = new CrashImages(image);
  const settled = { contents: [found], certain: 0 };
  for (const [index, operation] of operations.entries()) {
    images.follow(operation);
    const due = index === operations.length - 1 ? settled : promise;
    for (const second of images.images({ sectorBytes, imagesMax: secondImagesMax, random })) {
      tally.again += 1;
      const problem = await checkRecovery(writer, second, due, null);
      if (problem !== null) return `in its recovery, after operation ${index} (${operation.type}): ${problem}`;
    }
  }
  return null;
}

function digestOf(image: DiskImage): string {
  const hash = createHash('md5');
  for (const [path, bytes] of image) hash.update(path).update(`:${bytes.byteLength}:`).update(bytes);
  return hash.digest('base64');
}
