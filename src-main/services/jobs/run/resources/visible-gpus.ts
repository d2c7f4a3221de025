/**
 * Reads and writes the environment variables that select graphics cards, such as `CUDA_VISIBLE_DEVICES`. Skein has to
 * interpret them itself, because the vendors' tools ignore them and list every card.
 */
import type { GpuVariables } from '../../../../../shared/domain/gpu-variables.ts';
import type { Gpu } from '../../../../ports/gpu.ts';

/** Whether a list of cards says that there are none. */
export const isEmptyList = (list: string | undefined): boolean =>
  list !== undefined && /^\s*(-|none|NoDevFiles|$)/.test(list);

/** Which of the installed cards a program with these variables can use. */
export function visibleGpus(installed: readonly Gpu[], env: GpuVariables): readonly Gpu[] {
  const { CUDA_VISIBLE_DEVICES: cuda, ROCR_VISIBLE_DEVICES: rocr, HIP_VISIBLE_DEVICES: hip } = env;
  if (installed[0]?.runtime === 'cuda') return visibleToCuda(installed, env);
  if (installed[0]?.runtime !== 'rocm') return [cuda, rocr, hip].some(isEmptyList) ? [] : installed;
  // HIP and OpenCL each number the cards that ROCr has left visible.
  const exposed = select(installed, rocr);
  return select(exposed, hip ?? cuda).filter((gpu) => select(exposed, env.GPU_DEVICE_ORDINAL).includes(gpu));
}

function visibleToCuda(installed: readonly Gpu[], env: GpuVariables): readonly Gpu[] {
  const { CUDA_VISIBLE_DEVICES: list, NVIDIA_VISIBLE_DEVICES: forContainer = '' } = env;
  if (list === undefined) {
    // In a container the other cards are already gone, and the list has the host's numbers.
    const isApplied = /^(all|void|)$/.test(forContainer) || forContainer.split(',').length >= installed.length;
    return isApplied && forContainer !== 'none' ? installed : select(installed, forContainer);
  }
  // nvidia-smi's query does not list the partitions of a card.
  if (list.startsWith('MIG-'))
    return list
      .split(',')
      .filter((id) => id.startsWith('MIG-'))
      .map((id) => ({ runtime: 'cuda', id, memoryBytes: 0 }));
  if (env.CUDA_DEVICE_ORDER === 'PCI_BUS_ID' || installed.length === 1) return select(installed, list);
  // By default CUDA numbers the fastest card first, and only CUDA knows which that is. So a number is passed on as the
  // card's id, and is assumed to mean the card with the least memory.
  const memoryBytes = Math.min(...installed.map((gpu) => gpu.memoryBytes));
  const numbered = installed.map((gpu, index) => ({ ...gpu, id: String(index), memoryBytes }));
  return select(installed, list, numbered);
}

/**
 * The cards that a variable's value selects. The list has indices into `numbered` and unique prefixes of UUIDs, and
 * ends at its first invalid entry (CUDA Programming Guide, "CUDA Environment Variables").
 */
function select(gpus: readonly Gpu[], list: string | undefined, numbered = gpus): readonly Gpu[] {
  if (list === undefined) return gpus;
  const selected: Gpu[] = [];
  for (const entry of list.split(',').map((item) => item.trim().toUpperCase())) {
    const [gpu, ambiguous] = entry.startsWith('GPU-')
      ? gpus.filter(({ id, uuid = id }) => uuid.toUpperCase().startsWith(entry))
      : [numbered[Number.parseInt(entry, 10)]];
    if (gpu === undefined || ambiguous !== undefined || selected.includes(gpu)) break;
    selected.push(gpu);
  }
  return selected;
}

/** The variables that select these cards. */
export function variablesFor(gpus: readonly Gpu[]): GpuVariables {
  const ids = gpus.map(({ id }) => id).join(',');
  if (gpus[0]?.runtime === 'cuda') {
    // Container runtimes number the cards differently than CUDA does, so they are only given UUIDs.
    const hasNumbers = /(^|,)\d/.test(ids);
    return hasNumbers ? { CUDA_VISIBLE_DEVICES: ids } : { CUDA_VISIBLE_DEVICES: ids, NVIDIA_VISIBLE_DEVICES: ids };
  }
  if (gpus[0]?.runtime !== 'rocm') return {};
  const indices = gpus.map((_, index) => index).join(',');
  return {
    ROCR_VISIBLE_DEVICES: ids,
    HIP_VISIBLE_DEVICES: indices,
    CUDA_VISIBLE_DEVICES: indices,
    GPU_DEVICE_ORDINAL: indices,
  };
}
