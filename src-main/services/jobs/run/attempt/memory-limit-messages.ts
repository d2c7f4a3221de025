import { byteAmount, toSizeOption } from '../../../../../shared/domain/byte-sizes.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

/** The task was killed while its memory still grew, so the suggested limit is higher than the peak seen. */
const headroomFactor = 1.25;
const gibibyte = 1_024 ** 3;
const sixteenth = 1_024 ** 3 / 16;

/**
 * Explains that a task was killed for exceeding its job's or its machine's memory limit, and suggests a `--memory`
 * value.
 */
export function memoryLimitMessage(tookBytes: number, askedBytes: number | undefined): Text {
  const wanted = headroomFactor * Math.max(tookBytes, askedBytes ?? 0);
  const step = wanted > gibibyte ? gibibyte : sixteenth;
  const next = toSizeOption(Math.ceil(wanted / step) * step);
  const took = byteAmount(tookBytes);
  return askedBytes === undefined
    ? msg('run.overSharedMemory', { used: took, next })
    : msg('run.overRequestedMemory', { used: took, requested: toSizeOption(askedBytes), next });
}

/**
 * Explains that a task was killed as the largest consumer when other members' tasks together exceeded the memory that
 * the owner shares.
 */
export const sharedMemoryLimitMessage = (tookBytes: number): Text =>
  msg('run.overOwnerMemoryLimit', { used: byteAmount(tookBytes) });
