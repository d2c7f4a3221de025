import { expect, it } from 'vitest';
import { GpuAllocator, GpusFilledError } from '../../../../../../src-main/services/jobs/run/resources/gpu-allocator.ts';

const gibibyte = 1_024 ** 3;
const cards = ['GPU-a', 'GPU-b'].map((id) => ({ runtime: 'cuda' as const, id, memoryBytes: 12 * gibibyte }));

function cardFor(used: number[], needs: string[] = []) {
  const usage = new Map(cards.map(({ id }, at) => [id, used[at]! * gibibyte]));
  const allocator = new GpuAllocator(Promise.resolve(cards), {}, async () => usage);
  return allocator.use({ gpus: 1, needs }, new AbortController().signal, async (env) => env['CUDA_VISIBLE_DEVICES']);
}

it('a task gets no card that another program has filled', async () => {
  expect(await cardFor([11, 0])).toBe('GPU-b');
  expect(await cardFor([5, 0], ['vram>=10G'])).toBe('GPU-b');
  await expect(cardFor([11, 7])).rejects.toThrow(GpusFilledError);
});

it('a card that only shows the desktop is free', async () => {
  expect(await cardFor([1.5, 0], ['vram>=12G'])).toBe('GPU-a');
});
