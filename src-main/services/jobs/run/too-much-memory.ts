import { bytesText, typedSize } from '../../../../shared/domain/sizes.ts';

/** It was ended while it grew: nobody knows how far it would have gone. */
const moreThanSeen = 1.25;
const [gibibyte, sixteenth] = [1_024 ** 3, 1_024 ** 3 / 16];

/** Why a task was ended that took more memory than its job says, or than its machine has for it, and what to say the next time. */
export function tooMuchMemory(tookBytes: number, askedBytes: number | undefined): string {
  const wanted = moreThanSeen * Math.max(tookBytes, askedBytes ?? 0);
  const step = wanted > gibibyte ? gibibyte : sixteenth;
  const next = typedSize(Math.ceil(wanted / step) * step);
  const took = bytesText(tookBytes);
  return askedBytes === undefined
    ? `it took ${took} of memory, more than its machine lends others; submit it again with --memory ${next}`
    : `it took ${took} of memory, more than the ${typedSize(askedBytes)} that it asked for; submit it again with --memory ${next}`;
}

/** Why one was ended that took the most of what the owner of its machine lends others. */
export const tooMuchLent = (tookBytes: number): string =>
  `it took ${bytesText(tookBytes)} of memory, and with the work of others more than the owner of that machine lends`;
