import { randomInt } from 'node:crypto';
import { wallTime } from '../../../shared/domain/ids.ts';
import { instant } from '../../core/machine/time.ts';
import type { Clock } from '../../ports/clock.ts';

/** Node fires longer timers immediately, so a longer wait is split into several timers. */
const timerMsMax = 2_000_000_000;

/** Waits longer than this get one millisecond of padding. */
const paddedAboveMs = 20;

function setTimer(afterMs: number, fire: () => void): () => void {
  const until = performance.now() + afterMs;
  let timer: NodeJS.Timeout;
  const wait = (): void => {
    const leftMs = until - performance.now();
    // Timers may fire a fraction of a millisecond early, but the port promises "no earlier". Padding long waits avoids
    // a second wake-up.
    const paddingMs = leftMs > paddedAboveMs ? 1 : 0;
    timer = setTimeout(
      () => (performance.now() < until ? wait() : fire()),
      Math.min(Math.max(1, Math.ceil(leftMs) + paddingMs), timerMsMax),
    );
    timer.unref();
  };
  wait();
  return () => clearTimeout(timer);
}

/** A wait ends on a multiple of the longest of these that divides it. */
const tickStepsMs = [500, 250, 200, 100];

/** The pending ticks by their time. It counts from the epoch, so that they tend to coincide with session renewals. */
const ticks = new Map<number, { readonly waiting: Set<() => void>; readonly cancel: () => void }>();

function onTick(withinMs: number, fire: () => void): () => void {
  const stepMs = tickStepsMs.find((ms) => withinMs >= ms && withinMs % ms === 0);
  if (stepMs === undefined) return setTimer(withinMs, fire);
  const now = performance.timeOrigin + performance.now();
  const at = now - (now % stepMs) + withinMs;
  const tick = ticks.get(at) ?? {
    waiting: new Set(),
    cancel: setTimer(at - now, () => {
      ticks.delete(at);
      for (const each of tick.waiting) each();
    }),
  };
  ticks.set(at, tick);
  // The same function may wait twice.
  const entry = (): void => fire();
  tick.waiting.add(entry);
  return () => {
    if (!tick.waiting.delete(entry) || tick.waiting.size > 0) return;
    tick.cancel();
    ticks.delete(at);
  };
}

/** This machine's clocks. Their timers do not keep the process alive. */
export const systemClock: Clock = {
  now: () => instant(performance.now()),
  wall: () => wallTime(Date.now()),
  setTimer,
  onTick,
};

/** An unpredictable random seed below 2^48. */
export function systemSeed(): number {
  return randomInt(2 ** 48 - 1);
}
