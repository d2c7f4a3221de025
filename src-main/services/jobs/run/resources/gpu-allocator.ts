import { EventEmitter, once } from 'node:events';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { hasRequiredVram } from '../../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isGpuFree, type GpuMemory } from '../../../../core/tasks/memory/gpu-memory.ts';
import type { Gpu } from '../../../../ports/gpu.ts';
import { gpuVariableNames, gpuVariablesOf, type GpuVariables } from '../../../../../shared/domain/gpu-variables.ts';
import type { ProcessRunner } from '../../../../ports/process-runner.ts';
import { graphicsMax } from '../../../../../shared/domain/machine-attributes.ts';
import { isEmptyList, variablesFor, visibleGpus } from './visible-gpus.ts';

type Variables = Readonly<Record<string, string>>;

type UsageReader = (runtime: Gpu['runtime']) => Promise<ReadonlyMap<string, number>>;

/**
 * Other programs have filled too many of the cards. The task is handed back, to wait for any machine rather than this
 * one.
 */
export class GpusFilledError extends Error {}

/**
 * Gives each task that asks for graphics cards exclusive use of some, and keeps all tasks off the cards that the owner
 * has hidden.
 */
export class GpuAllocator {
  /** The cards that tasks can get. */
  readonly offered: Promise<readonly Gpu[]>;
  readonly #installed: Promise<readonly Gpu[]>;
  readonly #ownerVariables: GpuVariables;
  readonly #readUsage: UsageReader;
  #memory: ReadonlyMap<Gpu, GpuMemory> | undefined;
  #reading: Promise<void> | null = null;
  readonly #taken = new Set<Gpu>();
  readonly #events = new EventEmitter().setMaxListeners(0);

  /** `owner` holds the variables with which the node was started. */
  constructor(
    installed: Promise<readonly Gpu[]>,
    ownerVariables: GpuVariables = {},
    readUsage: UsageReader = async () => new Map(),
  ) {
    this.#readUsage = readUsage;
    this.#installed = installed;
    this.#ownerVariables = ownerVariables;
    this.offered = installed.then((gpus) => visibleGpus(gpus, ownerVariables).slice(0, graphicsMax));
  }

  /** How much of each offered card's memory other programs used at the last `refresh`. */
  get memory(): readonly GpuMemory[] | undefined {
    return this.#memory && [...this.#memory.values()];
  }

  /**
   * Reads the cards' memory use. A card that a task holds counts as unused, because the task is assumed to be its user.
   */
  refresh(): Promise<void> {
    const read = async (): Promise<void> => {
      const offered = await this.offered;
      const taken = new Set(this.#taken);
      const usage = offered.length === taken.size ? null : await this.#readUsage(offered[0]?.runtime ?? 'other');
      const usedOn = (gpu: Gpu): number => (taken.has(gpu) || this.#taken.has(gpu) ? 0 : (usage?.get(gpu.id) ?? 0));
      this.#memory = new Map(offered.map((gpu) => [gpu, { totalBytes: gpu.memoryBytes, usedBytes: usedOn(gpu) }]));
    };
    this.#reading ??= read().finally(() => {
      this.#reading = null;
    });
    return this.#reading;
  }

  /** Returns a runner whose processes see no hidden card, whatever variables their job sets. */
  wrapRunner(runner: Pick<ProcessRunner, 'start'>): Pick<ProcessRunner, 'start'> {
    const hidesNothing = Object.keys(this.#ownerVariables).every((name) => name === 'CUDA_DEVICE_ORDER');
    if (hidesNothing) return runner;
    return { start: async (request) => runner.start({ ...request, env: await this.restrict(request.env) }) };
  }

  /**
   * Rewrites a process's variables so that they select no hidden card. The process may choose among the visible cards,
   * or choose none. If it names only hidden cards, it gets all the visible ones.
   */
  async restrict(env: Variables): Promise<Variables> {
    const installed = await this.#installed;
    const ownerVariables = this.#ownerVariables;
    const requested = gpuVariablesOf(env);
    const allowed = visibleGpus(installed, ownerVariables);
    const isAllowed = ({ id }: Gpu): boolean => allowed.some((gpu) => gpu.id === id);
    const allowsAll = installed.length > 0 && installed.every((gpu) => gpu.runtime !== 'other' && isAllowed(gpu));
    if (allowsAll) return { ...ownerVariables, ...env };

    const requestedGpus = visibleGpus(installed, {
      ...requested,
      CUDA_DEVICE_ORDER: ownerVariables.CUDA_DEVICE_ORDER ?? '',
    });
    const chosen = requestedGpus.filter(isAllowed);
    // Windows ignores the case of names.
    const otherVariables = Object.entries(env).filter(
      ([name]) => !gpuVariableNames.some((gpuName) => gpuName === name.toUpperCase()),
    );
    const emptyList = [
      requested.CUDA_VISIBLE_DEVICES,
      requested.HIP_VISIBLE_DEVICES,
      requested.ROCR_VISIBLE_DEVICES,
    ].find(isEmptyList);
    return {
      ...Object.fromEntries(otherVariables),
      ...(installed.length > 0 && allowed.length === 0 && { CUDA_VISIBLE_DEVICES: '-1' }),
      ...ownerVariables,
      ...variablesFor(chosen.length > 0 ? chosen : allowed),
      ...(emptyList !== undefined && { CUDA_VISIBLE_DEVICES: emptyList, HIP_VISIBLE_DEVICES: '-1' }),
    };
  }

  /** Waits for enough suitable cards, and runs `task` with the variables that select them. */
  async use<Value>(
    { gpus: count = 0, needs = [] }: Pick<JobSpec, 'gpus' | 'needs'>,
    signal: AbortSignal,
    task: (variables: Variables) => Promise<Value>,
  ): Promise<Value> {
    if (count === 0) return task({});
    // The smallest cards that suffice are used first, which leaves the large ones for the tasks that need them.
    const suitable = (await this.offered)
      .filter(({ memoryBytes }) => hasRequiredVram(needs, memoryBytes))
      .sort((a, b) => a.memoryBytes - b.memoryBytes);
    if (suitable.length < count)
      throw failureError('precondition-failed', msg('placement.tooFewGpus', { count: suitable.length, needed: count }));

    let assigned: readonly Gpu[];
    for (;;) {
      await this.refresh();
      const usable = suitable.filter((gpu) =>
        isGpuFree(this.#memory?.get(gpu) ?? { totalBytes: 0, usedBytes: 0 }, needs),
      );
      if (usable.length < count) throw new GpusFilledError(english(msg('placement.gpusFilled')));
      assigned = usable.filter((gpu) => !this.#taken.has(gpu)).slice(0, count);
      if (assigned.length === count) break;
      await once(this.#events, 'freed', { signal });
    }
    for (const gpu of assigned) this.#taken.add(gpu);
    try {
      return await task(variablesFor(assigned));
    } finally {
      for (const gpu of assigned) this.#taken.delete(gpu);
      this.#events.emit('freed');
    }
  }
}
