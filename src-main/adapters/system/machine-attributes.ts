import { statfs } from 'node:fs/promises';
import { arch, availableParallelism, cpus, platform, totalmem } from 'node:os';
import type { AttributeProbe } from '../../ports/attribute-probe.ts';

/**
 * Returns a function that reads this machine's attributes. `folder` is where tasks run; `graphicsCards` returns the GPU
 * names.
 */
export function createAttributeProbe(folder: string, graphicsCards: () => Promise<readonly string[]>): AttributeProbe {
  // The hardware does not change while the machine is on, so it is read once.
  const fixed = readFixedAttributes(graphicsCards);
  return async () => ({ ...(await fixed), diskBytes: await freeBytes(folder) });
}

async function readFixedAttributes(
  graphicsCards: () => Promise<readonly string[]>,
): Promise<Omit<Awaited<ReturnType<AttributeProbe>>, 'diskBytes'>> {
  return {
    os: platform(),
    arch: arch(),
    processor: oneLine(cpus()[0]?.model ?? ''),
    cores: availableParallelism(),
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.MAX_SAFE_INTEGER),
    graphics: (await graphicsCards()).map(oneLine),
  };
}

const nameCharsMax = 100;

const oneLine = (name: string): string => name.replace(/\s+/g, ' ').trim().slice(0, nameCharsMax);

async function freeBytes(folder: string): Promise<number> {
  const disk = await statfs(folder).catch(() => null);
  return disk === null ? 0 : disk.bavail * disk.bsize;
}
