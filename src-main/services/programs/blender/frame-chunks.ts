import type { SceneReport } from './scene-report.ts';

type Frames = SceneReport['frames'];

/** More chunks than slots let fast machines take more of them. */
const chunksPerSlot = 3;
/** A chunk's frames return together, and are lost together. Fewer would load the scene too often. */
const framesPerChunkMax = 16;
const chunksMax = 10_000;

export const frameCount = ({ first, last, step }: Frames): number => Math.floor((last - first) / step) + 1;

/** A power of two, so that `--new-only` mostly finds the same chunks although a machine has come or gone. */
export function framesPerChunk(frames: number, slots: number): number {
  const even = 2 ** Math.floor(Math.log2(Math.max(1, frames / (chunksPerSlot * Math.max(1, slots)))));
  return Math.max(Math.min(even, framesPerChunkMax), Math.ceil(frames / chunksMax));
}

/** Ranges such as `1-7`, which start and end with frames of the scene. */
export function chunksOf(frames: Frames, size: number): string[] {
  const count = frameCount(frames);
  const frameAt = (at: number): number => frames.first + Math.min(at, count - 1) * frames.step;
  return Array.from(
    { length: Math.ceil(count / size) },
    (_, at) => `${frameAt(at * size)}-${frameAt((at + 1) * size - 1)}`,
  );
}
