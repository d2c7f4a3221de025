import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { graphicsMax } from '../../../shared/domain/machine-attributes.ts';
import { readCommandOutput } from './command-output.ts';

/** The root under which `/proc` and `/sys` are read; tests override it. */
const linuxRoot = '/';

const vendors: Readonly<Record<string, string>> = { '0x10de': 'NVIDIA', '0x1002': 'AMD', '0x8086': 'Intel' };

/** For platforms other than Linux: the command that lists the GPUs, and the pattern that extracts their names. */
const queries: Partial<
  Record<NodeJS.Platform, { readonly argv: readonly [string, ...string[]]; readonly name: RegExp }>
> = {
  darwin: { argv: ['system_profiler', 'SPDisplaysDataType'], name: /^\s*Chipset Model: (.+)$/gm },
  win32: {
    argv: ['powershell.exe', '-NoProfile', '-Command', '(Get-CimInstance Win32_VideoController).Name'],
    name: /^(.+)$/gm,
  },
};

/** The names of the GPUs capable of compute or 3D rendering; empty if they cannot be determined. */
export async function graphicsCards(system = process.platform, root = linuxRoot): Promise<readonly string[]> {
  const query = queries[system];
  const names =
    query === undefined
      ? await linuxCards(root)
      : parseGpuNames((await readCommandOutput(query.argv)) ?? '', query.name);
  return names.slice(0, graphicsMax);
}

/** Extracts the GPU names from the output of `system_profiler` or PowerShell. */
export const parseGpuNames = (output: string, name: RegExp): readonly string[] =>
  [...output.matchAll(name)].flatMap(([, found = '']) => found.trim() || []);

/** Reads `/proc` and `/sys`, because many machines lack `lspci`. Only NVIDIA's driver reports model names. */
async function linuxCards(root: string): Promise<readonly string[]> {
  const nvidia = join(root, 'proc/driver/nvidia/gpus');
  const named = (await readFromEachEntry(nvidia, 'information')).map(
    (text) => /^Model:\s*(.+)$/m.exec(text)?.[1]?.trim() ?? 'NVIDIA',
  );
  const drm = join(root, 'sys/class/drm');
  // Skip cards without a render node, such as the management consoles of servers.
  const others = (await readFromEachEntry(drm, 'device/uevent', /^renderD/)).map((text) => {
    const vendor = vendors[`0x${/^PCI_ID=([\dA-F]{4}):/m.exec(text)?.[1]?.toLowerCase() ?? ''}`];
    return vendor ?? /^DRIVER=(.+)$/m.exec(text)?.[1] ?? 'unknown';
  });
  return [...named, ...others.filter((name) => named.length === 0 || name !== 'NVIDIA')];
}

async function readFromEachEntry(folder: string, file: string, entry = /./): Promise<readonly string[]> {
  const entries = await readdir(folder).catch(() => []);
  const texts = entries
    .filter((name) => entry.test(name))
    .sort()
    .map((name) => readFile(join(folder, name, file), 'utf8').catch(() => ''));
  return (await Promise.all(texts)).filter((text) => text !== '');
}
