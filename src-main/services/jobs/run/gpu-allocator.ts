import { EventEmitter, once } from 'node:events';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { hasRequiredVram } from '../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Gpu } from '../../../ports/gpu.ts';

type Variables = Readonly<Record<string, string>>;

/** Gives each task that asks for graphics cards its own. */
export class GpuAllocator {
  readonly #gpus: Promise<readonly Gpu[]>;
  readonly #taken = new Set<Gpu>();
  readonly #events = new EventEmitter().setMaxListeners(0);

  constructor(gpus: Promise<readonly Gpu[]>) {
    this.#gpus = gpus;
  }

  /** Waits for enough suitable cards, and runs `task` with the variables that select them. */
  async use<Value>(
    { gpus: count = 0, needs = [] }: Pick<JobSpec, 'gpus' | 'needs'>,
    signal: AbortSignal,
    task: (variables: Variables) => Promise<Value>,
  ): Promise<Value> {
    if (count === 0) return task({});
    // The smallest cards that suffice are used first, which leaves the large ones for the tasks that need them.
    const suitable = (await this.#gpus)
      .filter(({ memoryBytes }) => hasRequiredVram(needs, memoryBytes))
      .sort((a, b) => a.memoryBytes - b.memoryBytes);
    if (suitable.length < count)
      throw new FailureError(
        fail('precondition-failed', msg('placement.tooFewGpus', { count: suitable.length, needed: count })).failure,
      );
    const free = (): readonly Gpu[] => suitable.filter((gpu) => !this.#taken.has(gpu));
    while (free().length < count) await once(this.#events, 'freed', { signal });
    const own = free().slice(0, count);
    for (const gpu of own) this.#taken.add(gpu);
    try {
      return await task(variablesFor(own));
    } finally {
      for (const gpu of own) this.#taken.delete(gpu);
      this.#events.emit('freed');
    }
  }
}

function variablesFor(gpus: readonly Gpu[]): Variables {
  const ids = gpus.map(({ id }) => id).join(',');
  if (gpus[0]?.runtime === 'cuda') return { CUDA_VISIBLE_DEVICES: ids, NVIDIA_VISIBLE_DEVICES: ids };
  if (gpus[0]?.runtime !== 'rocm') return {};
  // HIP numbers only the cards that ROCr has left visible.
  const visible = gpus.map((_, at) => at).join(',');
  return { ROCR_VISIBLE_DEVICES: ids, HIP_VISIBLE_DEVICES: visible, CUDA_VISIBLE_DEVICES: visible };
}
