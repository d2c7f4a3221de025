import { bytesText } from '../../../shared/domain/sizes.ts';
import type { Transfer } from '../files/transfers.ts';

/** “1.2 GiB of 3.0 GiB, 30.1 MiB/s, 60 s left”. What is only beginning has no rate yet. */
export function transferText({ bytes, total, bytesPerSecond }: Transfer): string {
  const far = `${bytesText(bytes)} of ${bytesText(total)}`;
  if (bytesPerSecond === 0) return far;
  const seconds = Math.ceil((total - bytes) / bytesPerSecond);
  const left = seconds < 120 ? `${String(seconds)} s` : `${String(Math.ceil(seconds / 60))} min`;
  return `${far}, ${bytesText(Math.round(bytesPerSecond))}/s, ${left} left`;
}
