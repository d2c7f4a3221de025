import { expect, it } from 'vitest';
import type { GpuVariables } from '../../../../../../shared/domain/gpu-variables.ts';
import type { Gpu } from '../../../../../../src-main/ports/gpu.ts';
import { GpuAllocator } from '../../../../../../src-main/services/jobs/run/resources/gpu-allocator.ts';

const uuids = ['GPU-a0', 'GPU-a1', 'GPU-b2'];
const nvidia = uuids.map((id): Gpu => ({ runtime: 'cuda', id, memoryBytes: 1 }));
const amd = uuids.map((uuid, at): Gpu => ({ runtime: 'rocm', id: String(at), uuid, memoryBytes: 1 }));
const cuda = (list: string) => ({ CUDA_VISIBLE_DEVICES: list });
const byBus = (list: string) => ({ ...cuda(list), CUDA_DEVICE_ORDER: 'PCI_BUS_ID' });

it.each<[GpuVariables, string, Gpu[]]>([
  [byBus('2, 1'), 'GPU-b2,GPU-a1', nvidia],
  [byBus('0,2,-1,1'), 'GPU-a0,GPU-b2', nvidia],
  [cuda('1,7,0'), '1', nvidia],
  [cuda('GPU-b,GPU-a'), 'GPU-b2', nvidia],
  [cuda('MIG-c3'), 'MIG-c3', nvidia],
  [cuda(''), '', nvidia],
  [cuda('-1'), '', nvidia],
  [cuda('junk,1'), '', nvidia],
  [{ NVIDIA_VISIBLE_DEVICES: '1' }, 'GPU-a1', nvidia],
  [{ NVIDIA_VISIBLE_DEVICES: '4,5,6' }, uuids.join(), nvidia],
  [{ NVIDIA_VISIBLE_DEVICES: 'all' }, uuids.join(), nvidia],
  [{ ROCR_VISIBLE_DEVICES: '1,GPU-B2', HIP_VISIBLE_DEVICES: '1' }, '2', amd],
  [{ GPU_DEVICE_ORDINAL: '0,2', ...cuda('1,2') }, '2', amd],
  [cuda(''), '', [{ runtime: 'other', id: '0', memoryBytes: 0 }]],
])('a node with %j offers the cards “%s”', async (owner, ids, installed) => {
  const offered = await new GpuAllocator(Promise.resolve(installed), owner).offered;
  expect(offered.map(({ id }) => id).join()).toBe(ids);
});

it.each<[GpuVariables, GpuVariables, GpuVariables, Gpu[]]>([
  [cuda('1,2'), {}, cuda('1,2'), nvidia],
  [cuda('1,2'), byBus('0,2'), cuda('2'), nvidia],
  [cuda('1,2'), cuda(''), cuda(''), nvidia],
  [cuda(''), cuda('0'), cuda(''), nvidia],
  [cuda('1'), cuda('0'), cuda('1'), []],
  [{ NVIDIA_VISIBLE_DEVICES: 'all' }, cuda('1'), cuda('1'), nvidia],
  [
    { HIP_VISIBLE_DEVICES: '2' },
    { ROCR_VISIBLE_DEVICES: '0' },
    { ROCR_VISIBLE_DEVICES: '2', HIP_VISIBLE_DEVICES: '0' },
    amd,
  ],
])('on a node with %j, a task with %j gets %j', async (owner, asked, given, installed) => {
  const env = await new GpuAllocator(Promise.resolve(installed), owner).restrict({ HOME: '/', ...asked });
  expect(env).toMatchObject({ HOME: '/', ...given });
  expect(env['CUDA_DEVICE_ORDER']).toBeUndefined();
});
