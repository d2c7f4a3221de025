import { expect, it } from 'vitest';
import { CoalescedTimers } from '../../../src-main/runtime/coalesced-timers.ts';
import { HeldClock } from './fakes.ts';

it('coalesced timers fire at the first poll after they are due, in order, once, and not if cancelled', () => {
  const clock = new HeldClock();
  const timers = new CoalescedTimers(clock);
  const fired: string[] = [];
  const set = (name: string, afterMs: number) => timers.set(afterMs, () => fired.push(name));
  set('later', 20);
  set('soon', 10);
  set('never', 10)();
  timers.fireDue();
  clock.pass(9);
  timers.fireDue();
  expect(fired).toEqual([]);
  clock.pass(1);
  expect(fired).toEqual([]);
  timers.fireDue();
  expect(fired).toEqual(['soon']);
  clock.pass(100);
  set('again', 0);
  timers.fireDue();
  timers.fireDue();
  expect(fired).toEqual(['soon', 'later', 'again']);
});
