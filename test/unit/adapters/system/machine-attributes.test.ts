import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseVersionOutput, queryVersion } from '../../../../src-main/adapters/process/executable-version.ts';
import { graphicsCards, parseGpuNames } from '../../../../src-main/adapters/process/graphics-cards.ts';
import { createAttributeProbe } from '../../../../src-main/adapters/system/machine-attributes.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-survey-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function writeKernelFile(path: string, text: string): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true });
  await writeFile(join(root, path), text);
}

it('reports the OS, cores, memory and disk of this machine', async () => {
  const { cores, memoryBytes, diskBytes, os } = await createAttributeProbe(root, async () => [])();
  expect(os).toBe(process.platform);
  for (const amount of [cores, memoryBytes, diskBytes]) expect(amount).toBeGreaterThan(0);
});

it('lists each graphics card once on Linux, and omits display-only adapters', async () => {
  await writeKernelFile(
    'proc/driver/nvidia/gpus/0000:01:00.0/information',
    'Model: \t\t NVIDIA GeForce RTX 3060\nIRQ: 96\n',
  );
  await writeKernelFile('sys/class/drm/renderD128/device/uevent', 'DRIVER=nvidia\nPCI_ID=10DE:2504\n');
  await writeKernelFile('sys/class/drm/renderD129/device/uevent', 'DRIVER=i915\nPCI_ID=8086:4680\n');
  await writeKernelFile('sys/class/drm/renderD130/device/uevent', 'DRIVER=v3d\nOF_NAME=gpu\n');
  await writeKernelFile('sys/class/drm/card0/device/uevent', 'DRIVER=ast\nPCI_ID=1A03:2000\n');
  expect(await graphicsCards('linux', root)).toEqual(['NVIDIA GeForce RTX 3060', 'Intel', 'v3d']);
  expect(await graphicsCards('linux', join(root, 'none'))).toEqual([]);
});

it('parses graphics card names from macOS and Windows output', () => {
  const mac = 'Graphics/Displays:\n\n    Apple M2:\n\n      Chipset Model: Apple M2\n      Type: GPU\n';
  expect(parseGpuNames(mac, /^\s*Chipset Model: (.+)$/gm)).toEqual(['Apple M2']);
  expect(parseGpuNames('NVIDIA GeForce GTX 1650\r\nIntel(R) UHD Graphics\r\n', /^(.+)$/gm)).toEqual([
    'NVIDIA GeForce GTX 1650',
    'Intel(R) UHD Graphics',
  ]);
});

it('extracts the version from --version output, and queries a real executable', async () => {
  const answers = {
    'ffmpeg version 6.1.1-3ubuntu5 Copyright (c) 2000-2023\nbuilt with gcc 13 (Ubuntu 13.2.0)': '6.1.1',
    'ffmpeg version N-113007-g8d24a28d06\nbuilt with gcc 13.2.0': null,
    'Python 3.11.2': '3.11.2',
    'openjdk version "17.0.9" 2023-10-17': '17.0.9',
    'openjdk version "21" 2023-09-19': '21',
    'less 590 (GNU regular expressions)': '590',
    '\nThis is perl 5, version 36, subversion 0 (v5.36.0) built for x86_64': '5.36.0',
    'unknown option': null,
  };
  for (const [answer, version] of Object.entries(answers))
    expect([answer, parseVersionOutput(answer)]).toEqual([answer, version]);
  expect(await queryVersion(process.execPath)).toBe(process.versions.node);
  expect(await queryVersion(join(root, 'nothing'))).toBeNull();
});
