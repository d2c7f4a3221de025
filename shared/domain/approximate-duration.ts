import { amount, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';

const secondMs = 1_000;
const minuteMs = 60_000;
const hourMs = 3_600_000;

/** Formats an estimated duration, such as `12 s`, `4 min` or `1.5 h`. */
export function formatApproximateDuration(ms: number): Text {
  if (ms < secondMs) return msg('status.underOneSecond');
  if (ms < 2 * minuteMs) return `${Math.round(ms / secondMs)} s`;
  if (ms < 2 * hourMs) return `${Math.round(ms / minuteMs)} min`;
  return amount(Math.round((2 * ms) / hourMs) / 2, 'h');
}
