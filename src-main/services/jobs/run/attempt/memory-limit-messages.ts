/** The messages for tasks that were killed for exceeding a memory limit. */
import { byteAmount, toSizeOption } from '../../../../../shared/domain/byte-sizes.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

/** The task was killed while its memory still grew, so the suggested limit is higher than the peak seen. */
const headroomFactor = 1.25;
const gibibyte = 1_024 ** 3;
/** A suggested limit is rounded up to whole gibibytes, or to this step if it is smaller than one. */
const smallStepBytes = 64 * 1_024 ** 2;

/**
 * Explains that a task was killed for exceeding its job's or its machine's memory limit, and suggests a `--memory`
 * value.
 */
export function memoryLimitMessage(usedBytes: number, requestedBytes: number | undefined): Text {
  const neededBytes = headroomFactor * Math.max(usedBytes, requestedBytes ?? 0);
  const step = neededBytes > gibibyte ? gibibyte : smallStepBytes;
  const next = toSizeOption(Math.ceil(neededBytes / step) * step);
  const used = byteAmount(usedBytes);
  return requestedBytes === undefined
    ? msg('run.overSharedMemory', { used, next })
    : msg('run.overRequestedMemory', { used, requested: toSizeOption(requestedBytes), next });
}

/**
 * Explains that a task was killed as the largest consumer when other members' tasks together exceeded the memory that
 * the owner shares.
 */
export const sharedMemoryLimitMessage = (usedBytes: number): Text =>
  msg('run.overOwnerMemoryLimit', { used: byteAmount(usedBytes) });
