/** setTimeout and AbortSignal.timeout fire at once, or throw, for delays above 2^31 - 1 ms, which is 24.8 days. */
const timerMsMax = 2 ** 31 - 1;

// This folder is compiled without the types of Node or the DOM. Both have these functions.
declare function setTimeout(fire: () => void, afterMs: number): number | { unref(): void };
declare function clearTimeout(timer: unknown): void;

/**
 * Like setTimeout, but for any delay. Returns a cancel function. With `ref: false` the timer does not keep the process
 * alive.
 */
export function setLongTimeout(fire: () => void, afterMs: number, { ref = true } = {}): () => void {
  let timer: ReturnType<typeof setTimeout>;
  const wait = (leftMs: number): void => {
    timer = leftMs > timerMsMax ? setTimeout(() => wait(leftMs - timerMsMax), timerMsMax) : setTimeout(fire, leftMs);
    if (!ref && typeof timer === 'object') timer.unref();
  };
  wait(Math.max(0, afterMs));
  return () => clearTimeout(timer);
}
